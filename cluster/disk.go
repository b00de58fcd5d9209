package cluster

import (
	"context"
	"fmt"
	"sync/atomic"
)

// disk is whether there is room for this node's files. A bbolt file that cannot grow stops the
// process; before that the node transfers leadership, refuses commands and reports it. It still
// follows: it must store what the others decide.
type disk struct {
	low  atomic.Bool
	free atomic.Uint64
}

const (
	diskEvery = leaderEvery
	// The disk has room again at an eighth more than the minimum, so that a disk at the minimum
	// does not change the state again and again.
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
		// No reason to stop: files that cannot be written stop the process.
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
