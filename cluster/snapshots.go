package cluster

import (
	"context"
	"errors"
	"math"
	"os"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/logs"
)

// SnapshotPolicy controls when a node takes a snapshot. There are two triggers. The first is the growth of the log
// relative to the size of the state, which limits disk usage. The second is the number of log entries, which limits
// startup time, because Raft reads every entry after the newest snapshot twice.
type SnapshotPolicy struct {
	// Share is the log growth that triggers a snapshot, as a fraction of the state's size. Optional: 0.5.
	Share float64
	// MinGrowth is a lower bound on that growth, in bytes. Optional: 32 MiB.
	MinGrowth int64
	// Entries is the number of entries since the newest snapshot that triggers a snapshot even under load. An idle node
	// takes a snapshot at a fifth of this number, so that snapshots rarely coincide with peak load. The limit grows by
	// Entries for every full 2 GiB of state: with 5 GiB, it is three times as high. Optional: 10240.
	Entries uint64
	// Trailing is the number of entries that remain in the log after a snapshot, so that a follower can catch up after
	// a short outage. Optional: 10240.
	Trailing uint64
}

func (p SnapshotPolicy) orDefault() SnapshotPolicy {
	if p.Share <= 0 {
		p.Share = 0.5
	}
	if p.MinGrowth <= 0 {
		p.MinGrowth = 32 << 20
	}
	if p.Entries == 0 {
		p.Entries = 10_240
	}
	if p.Trailing == 0 {
		p.Trailing = 10_240
	}
	return p
}

// due reports whether a log that has grown by the given number of bytes needs a snapshot. state is the size of
// state.db.
func (p SnapshotPolicy) due(grown, state int64) bool {
	return grown >= max(p.MinGrowth, int64(p.Share*float64(state)))
}

// isLong reports whether reading the log would delay the next start too much. entries and grown are the number and the
// bytes of the entries after the newest snapshot, and state is the size of state.db. lull reports whether the node is
// idle, which lowers the limit; see SnapshotPolicy.Entries.
func (p SnapshotPolicy) isLong(entries uint64, grown, state int64, lull bool) bool {
	// length is the log's size in entries, with large commands counting extra, scaled down for a large state.
	length := (entries + uint64(grown)/bytesPerEntry) / uint64(1+state/largeState)
	return length >= p.Entries || lull && length > p.Entries/lullShare
}

const (
	// bytesPerEntry is the number of command bytes that delay a start as much as one additional entry.
	bytesPerEntry = 4 << 10
	// largeState is the size of state.db for which the limit on entries grows by SnapshotPolicy.Entries. Without that,
	// a large school would write snapshots continuously.
	largeState = 2 << 30
	// A lull is an idle period, in which a snapshot disturbs no check-ins. It begins after lullAfter without an entry,
	// or when the node starts restAfter or more after its last entry. A shorter outage may end during the morning rush.
	// In a lull, the limit on entries is divided by lullShare.
	lullAfter = time.Minute
	restAfter = time.Hour
	lullShare = 5

	keptSnapshots = 2
	snapshotEvery = time.Second
	snapshotAgain = 5 * time.Second // after one that failed
	// A snapshot is written at this many bytes a second at most, so that it does not delay the
	// sync of the log. The writer pauses after each step.
	snapshotRate = 64 << 20
	snapshotStep = 1 << 20

	// snapshotGrace is how long a stopping node waits for a snapshot in progress before it aborts the snapshot.
	snapshotGrace = time.Second

	never = math.MaxUint64 // disables Raft's threshold, which ignores disk space
)

// growth tracks how much the log has grown since the newest snapshot, and how long it has been idle.
type growth struct {
	bytes   int64
	idle    time.Duration // counted in rounds, so that a step of the clock changes nothing
	written uint64        // LogStore.Written in the last round
}

// note updates g once per round of takeSnapshots. written is the result of LogStore.Written.
func (g *growth) note(written uint64) {
	g.idle += snapshotEvery
	if written > g.written {
		g.bytes += int64(written - g.written)
		g.written, g.idle = written, 0
	}
}

// takeSnapshots does all maintenance of the snapshots, until ctx ends. In each round, it removes the files of failed
// snapshots, repairs a damaged state.db, replaces a damaged snapshot, overwrites the traces of deleted personal data (a
// purge), and takes a snapshot if the SnapshotPolicy calls for it. Work that is not urgent waits until the node has
// caught up after its start.
func (n *Node) takeSnapshots(ctx context.Context) {
	limit := logs.NewLimit(n.clock.Now)
	repairs := repairer{Node: n, limit: limit}
	var grown growth
	started := false
	for {
		if err := n.snapshots.removeAbandoned(); err != nil && limit.Allow("abandoned") {
			n.log.Warn("cannot remove the files of a failed snapshot yet", "error", err)
		}
		if !repairs.repair(ctx) {
			if n.pause(ctx, snapshotAgain, nil) != nil {
				return
			}
			continue
		}
		grown.note(n.logs.Written())
		if !started && !n.isStarting() {
			started = true
			n.verifySnapshot()
			grown.bytes = n.logSinceSnapshot()
			if n.rested { // The node was off for long, so it starts in a lull.
				grown.idle = lullAfter
			}
		}
		wait := clock.UntilTick(n.clock, snapshotEvery)
		if err := n.replaceDamagedSnapshot(); err != nil && ctx.Err() == nil {
			n.log.Warn("cannot replace a damaged snapshot yet", "error", err)
			wait = snapshotAgain
		}
		if !n.attemptPurge(ctx, limit) {
			wait = snapshotAgain
		}
		// Take a snapshot to limit the disk usage, or to shorten the next start.
		isDue := n.cfg.Snapshots.due(grown.bytes, n.stateSize()) || started && n.shortensStart(grown)
		n.snapshotWaits.Store(isDue && !n.hasSnapshotRoom(limit))
		if isDue {
			if !n.snapshotWaits.Load() && n.snapshot() {
				grown.bytes = 0
			} else {
				wait = snapshotAgain
			}
		}
		if n.pause(ctx, wait, nil) != nil {
			return
		}
	}
}

// shortensStart reports whether to take a snapshot to speed up the next start.
func (n *Node) shortensStart(grown growth) bool {
	return n.cfg.Snapshots.isLong(n.entriesSinceSnapshot(), grown.bytes, n.stateSize(), grown.idle >= lullAfter)
}

// hasSnapshotRoom reports whether a snapshot fits on the disk, and logs the reason if it does not.
func (n *Node) hasSnapshotRoom(limit *logs.Limit) bool {
	err := n.checkSnapshotRoom()
	if err != nil && limit.Allow("room") {
		n.log.Warn("no room for a snapshot, so the log grows and each start takes longer: free disk space",
			"error", err)
	}
	return err == nil
}

// entriesSinceSnapshot returns how many applied entries follow the newest snapshot.
func (n *Node) entriesSinceSnapshot() uint64 {
	applied := n.Applied()
	newest, err := n.snapshots.newest()
	if err != nil {
		return applied // the next snapshot reports the error
	}
	return applied - min(applied, newest.index)
}

// snapshot takes a snapshot and reports whether there is a new one.
func (n *Node) snapshot() bool {
	start := n.clock.Now()
	err := n.wait(n.raft.Snapshot())
	if err != nil {
		isEarly := errors.Is(err, raft.ErrNothingNewToSnapshot) || errors.Is(err, fsm.ErrReplaying)
		if !isEarly && n.life.Err() == nil {
			n.log.Warn("cannot take a snapshot", "error", err)
		}
		return false
	}
	took := n.clock.Now().Sub(start)
	n.cfg.Observe.Snapshotted(took)
	n.log.Info("snapshot taken", "took_ms", took.Milliseconds())
	return true
}

// logSinceSnapshot returns the bytes of the log after the newest snapshot.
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
		_ = n.pause(n.life, d, nil) // a node that stops writes at full speed
	}
}
