package cluster

import (
	"context"
	"fmt"
	"sync/atomic"
)

// disk records the free space for this node's files.
//
// A bbolt file that cannot grow would stop the process. So when the free space falls below Config.MinFree, the node
// transfers leadership, refuses commands and reports the problem. It still stores the entries that the leader sends.
type disk struct {
	low  atomic.Bool
	free atomic.Uint64
}

const (
	diskEvery = leaderEvery
	// A low disk recovers only at an eighth above the minimum, so that the state does not flap. With a minimum of 256
	// MiB, the node accepts commands again at 288 MiB.
	recoveryShare = 8
)

func (n *Node) watchDisk(ctx context.Context) {
	for {
		n.measureDisk()
		if n.awaitTick(ctx, diskEvery, nil) != nil {
			return
		}
	}
}

func (n *Node) measureDisk() {
	free, err := n.cfg.Free()
	if err != nil {
		// The node keeps running. If the disk is really full, the next failed write stops it.
		n.log.Warn("cannot read free disk space", "error", err)
		return
	}
	n.disk.free.Store(free)
	minimum := n.cfg.MinFree
	switch low := n.disk.low.Load(); {
	case !low && free < minimum:
		n.disk.low.Store(true)
		n.log.Error("disk is nearly full, refusing commands: free disk space",
			"dir", n.cfg.DataDir, "free_mib", free>>20, "wanted_mib", minimum>>20)
	case low && free >= minimum+minimum/recoveryShare:
		n.disk.low.Store(false)
		n.log.Info("disk has room again", "dir", n.cfg.DataDir, "free_mib", free>>20)
	}
}

// checkDisk returns ErrDiskLow while this node refuses commands.
func (n *Node) checkDisk() error {
	if n.disk.low.Load() {
		return fmt.Errorf("%w: %d MiB are free and %d are wanted", ErrDiskLow, n.disk.free.Load()>>20, n.cfg.MinFree>>20)
	}
	return nil
}
