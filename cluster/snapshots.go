package cluster

import (
	"context"
	"errors"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/logs"
)

// SnapshotPolicy is when a node takes a snapshot of its state: when the log has grown by a share
// of the state's size. A snapshot writes the whole state, so each byte of log then costs a
// bounded number of bytes of snapshots, with ten thousand records and with ten million.
type SnapshotPolicy struct {
	// Share of the state's size that the log must have grown by. Optional: 0.5.
	Share float64
	// MinGrowth in bytes, whatever the share is. Optional: 32 MiB.
	MinGrowth int64
	// Trailing is how many entries before a snapshot stay in the log, for followers that were
	// away for a while. Optional: 10240.
	Trailing uint64
}

func (p SnapshotPolicy) orDefault() SnapshotPolicy {
	if p.Share <= 0 {
		p.Share = 0.5
	}
	if p.MinGrowth <= 0 {
		p.MinGrowth = 32 << 20
	}
	if p.Trailing == 0 {
		p.Trailing = 10_240
	}
	return p
}

// due reports whether the log has grown enough for a state of that size.
func (p SnapshotPolicy) due(grown, state int64) bool {
	return grown >= max(p.MinGrowth, int64(p.Share*float64(state)))
}

const (
	keptSnapshots = 2
	snapshotEvery = time.Second
	snapshotAgain = 5 * time.Second // after one that failed
	// A snapshot is written at this many bytes a second at most, so that it does not delay the
	// sync of the log. The writer pauses after each step.
	snapshotRate = 64 << 20
	snapshotStep = 1 << 20

	never = math.MaxUint64 // as raft's own threshold, which counts entries
)

// takeSnapshots takes snapshots by the policy, after deletions and after damage, until ctx ends. A damaged state
// is repaired first.
func (n *Node) takeSnapshots(ctx context.Context) {
	written := n.logs.Written()
	grown := n.logSinceSnapshot()
	repairs := repairer{Node: n, limit: logs.NewLimit(n.clock.Now)}
	for {
		if !repairs.repair(ctx) {
			if n.pause(ctx, snapshotAgain, nil) != nil {
				return
			}
			continue
		}
		if now := n.logs.Written(); now > written {
			grown += int64(now - written)
			written = now
		}
		wait := snapshotEvery
		if err := n.mendSnapshot(); err != nil && ctx.Err() == nil {
			n.log.Warn("cannot replace a damaged snapshot yet", "error", err)
			wait = snapshotAgain
		}
		if err := n.purge(ctx); err != nil && ctx.Err() == nil {
			n.log.Warn("cannot purge deleted data yet", "error", err)
			wait = snapshotAgain
		}
		if n.snapshotDue(grown) {
			if n.snapshot() {
				grown = 0
			} else {
				wait = snapshotAgain
			}
		}
		if n.pause(ctx, wait, nil) != nil {
			return
		}
	}
}

// snapshot takes a snapshot and reports whether there is a new one.
func (n *Node) snapshot() bool {
	start := n.clock.Now()
	err := n.wait(n.raft.Snapshot())
	switch {
	case err == nil:
		took := n.clock.Now().Sub(start)
		n.cfg.Observe.Snapshotted(took)
		n.log.Info("snapshot taken", "took_ms", took.Milliseconds())
		return true
	case errors.Is(err, raft.ErrNothingNewToSnapshot), errors.Is(err, fsm.ErrReplaying), errors.Is(err, raft.ErrRaftShutdown):
	default:
		n.log.Warn("cannot take a snapshot", "error", err)
	}
	return false
}

// logSinceSnapshot returns the bytes of the log after the newest snapshot, when this node was
// started.
func (n *Node) logSinceSnapshot() int64 {
	first, err := n.logs.FirstIndex()
	if err != nil {
		return 0 // the store has stopped the process
	}
	last, err := n.logs.LastIndex()
	if err != nil {
		return 0
	}
	bytes := int64(0)
	for i := max(n.snapshotIndex()+1, first); i <= last && n.life.Err() == nil; i++ {
		var l raft.Log
		if n.logs.GetLog(i, &l) == nil {
			bytes += int64(len(l.Data))
		}
	}
	return bytes
}

// snapshotIndex returns the index of the newest snapshot; 0 if none can be read.
func (n *Node) snapshotIndex() uint64 {
	if list, err := n.snapshots.FileSnapshotStore.List(); err == nil && len(list) > 0 {
		return list[0].Index
	}
	return 0
}

func (n *Node) stateSize() int64 {
	info, err := os.Stat(n.path(datadir.State))
	if err != nil {
		return 0
	}
	return info.Size()
}

// cleanSnapshots removes the incomplete snapshots that a crash has left. Call it before raft starts.
func (n *Node) cleanSnapshots() error {
	names, err := filepath.Glob(filepath.Join(n.path(datadir.Snapshots), "*.tmp"))
	for _, name := range names {
		err = errors.Join(err, os.RemoveAll(name))
	}
	return err
}

// throttle returns a fsm.Raft.Throttle that keeps snapshots at snapshotRate. One snapshot is
// written at a time.
func (n *Node) throttle() func(int) {
	bytes := 0
	return func(more int) {
		if bytes += more; bytes < snapshotStep {
			return
		}
		d := time.Duration(float64(bytes) / snapshotRate * float64(time.Second))
		bytes = 0
		_ = n.pause(n.life, d, nil) // when the node stops, writing fails by itself
	}
}
