package cluster

import (
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file lets a node that has just started report "starting" while it catches up, so that a normal boot does not
// look like a failure.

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
