package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
)

// This file covers two concerns of a node that has just started. Its status reports "starting" while it catches up, so
// that a normal boot does not look like a failure. And if an older binary has left a long log, the node takes a
// snapshot before Raft starts, so that later starts need not read that log.

const (
	// These constants limit how long a node reports that it is still starting. Without a working leader, the limit is
	// startAlone times Config.RaftMultiplier, because a longer wait suggests a failure of another node or of the
	// network. With a working leader, it is startBehind, because the node may have a long log to replay or to fetch.
	startAlone  = 10 * time.Second
	startBehind = 10 * time.Minute
)

// isStarting reports whether this node is still catching up after its start, with no sign of a failure.
func (n *Node) isStarting() bool {
	// The start is over once the state has been proven up to date, or once the node has stopped making progress.
	if !n.fresh.get().IsZero() || n.stall.get() != "" {
		return false
	}
	since, limit := n.started, startAlone*time.Duration(n.cfg.RaftMultiplier)
	if n.member() {
		since = n.raftStarted
	}
	if n.hasWorkingLeader() {
		limit = startBehind
	}
	return n.cfg.Clock.Now().Sub(since) < limit
}

// hasWorkingLeader reports whether this node leads, or reaches a leader that is not stalled.
func (n *Node) hasWorkingLeader() bool {
	_, _, leader := n.role()
	p := n.peers.get(leader)
	return leader == n.self || p.reachable(n.clock.Now()) && p.stall == ""
}

// noteRest records whether this node starts restAfter or more after stored, the time of its last entry. Such a start
// counts as an idle period, in which a snapshot disturbs no check-ins.
func (n *Node) noteRest(stored attendance.Millis) {
	n.rested = n.cfg.Clock.Now().Sub(stored.Time()) >= restAfter
}

// coverOldLog takes a snapshot before Raft reads a long log that an older binary has left. The next start is then fast,
// however soon this node is stopped. The node can start even if the snapshot fails.
//
// A long log written by this version is left to takeSnapshots. A power cut under load may leave such a log, and a
// snapshot would then take far longer than reading it.
func (n *Node) coverOldLog() {
	// A snapshot would make the rollback of a migration impossible. And from BoundedLogLevel on, the cluster's command
	// level (the version of its log commands) guarantees that every node limits the length of its log.
	if n.migration != nil || n.level() >= attendance.BoundedLogLevel {
		return
	}
	entries := n.entriesSinceSnapshot()
	isLong := func(grown int64) bool { return n.cfg.Snapshots.isLong(entries, grown, n.stateSize(), false) }

	// The number of entries is tested first, because adding up their bytes reads every entry.
	if !isLong(0) && !isLong(n.logSinceSnapshot()) {
		return
	}

	n.log.Info("taking a snapshot before the start", "entries", entries)
	if err := n.snapshotAtRest(); err != nil {
		n.log.Warn("cannot take a snapshot before the start", "error", err)
	}
}

// snapshotAtRest takes a snapshot before Raft starts. It does not compact the log, which Raft does after its own next
// snapshot.
func (n *Node) snapshotAtRest() error {
	if err := n.checkSnapshotRoom(); err != nil {
		return err
	}
	m, err := n.meta()
	if err != nil {
		return err
	}
	if !n.logContinues(m) {
		return fmt.Errorf("the log lacks entry %d of state.db", m.Applied)
	}
	if err := n.confirmMembers(); err != nil {
		return err
	}
	return n.writeSnapshot(n.life, snapshotName{})
}

// confirmMembers returns an error unless the Raft configuration in state.db also appears in the newest snapshot or in a
// later log entry. Raft trusts the configuration in a new snapshot, but the copy in state.db has no checksum, and
// differs from Raft's after a restore.
func (n *Node) confirmMembers() error {
	next, _, err := n.describeState(snapshotName{})
	if err != nil {
		return err
	}
	list, err := n.snapshots.FileSnapshotStore.List()
	if err != nil {
		return err
	}
	covered := uint64(0)
	if len(list) > 0 {
		if slices.Equal(next.Configuration.Servers, list[0].Configuration.Servers) {
			return nil
		}
		covered = list[0].Index
	}

	members := raft.EncodeConfiguration(next.Configuration)
	for index := covered + 1; index <= next.Index; index++ {
		var entry raft.Log
		if err := n.logs.GetLog(index, &entry); err != nil {
			return fmt.Errorf("read entry %d: %w", index, err)
		}
		if entry.Type == raft.LogConfiguration && bytes.Equal(entry.Data, members) {
			return nil
		}
	}
	return errors.New("the log does not confirm the members in state.db")
}
