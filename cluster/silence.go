package cluster

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

// This file shortens the failover after a leader has fallen silent. Raft checks the heartbeat timeout only at random
// moments, up to two timeouts apart. The first candidate is also refused until a second follower has noticed the
// timeout. Each follower therefore triggers the check itself when the timeout has passed. They take turns, so that they
// do not split the vote: with a timeout of 500 ms, the first checks after 500 ms, and the second about 40 ms later.
//
// The pre-vote still applies, so a follower with a bad link cannot depose a leader that the others can reach.

// checkSilence makes Raft check the heartbeat timeout if the leader is silent and this node's turn has come. It returns
// the time until it should be called again. While the leader responds, that is the next regular tick, so an idle node
// needs no extra wake-up.
func (n *Node) checkSilence(t timeouts) time.Duration {
	untilTick := clock.UntilTick(n.clock, watchEvery)
	role, _, leader := n.role()
	if role != Follower || leader == "" {
		return untilTick
	}
	place := n.placeAfter(leader)
	if place < 0 {
		return untilTick
	}

	due := t.heartbeat + time.Duration(place)*t.turn
	silence := time.Since(n.raft.LastContact()) //nolint:forbidigo // raft reads the system's clock
	if silence < due {
		return min(due-silence, untilTick)
	}
	if err := n.checkTimeouts(); err != nil {
		n.log.Error("cannot check the contact with the leader", "error", err)
	}
	return untilTick
}

// placeAfter returns this node's position among the voters, not counting leader. It returns -1 if this node is not
// among them.
func (n *Node) placeAfter(leader string) int {
	others := slices.DeleteFunc(n.servers(), func(s server) bool { return !s.voter || s.target.ID == leader })
	return slices.IndexFunc(others, func(s server) bool { return s.self })
}

// checkTimeouts makes Raft act on its timeouts now: a follower checks its contact with the leader, and a candidate
// restarts its timer if the election timeout has changed. Raft does both when the heartbeat timeout is lowered.
func (n *Node) checkTimeouts() error {
	usual := n.raft.ReloadableConfig()
	// Raise the timeouts by a nanosecond, so that setting them back counts as lowering them.
	higher := usual
	higher.HeartbeatTimeout++
	higher.ElectionTimeout++ // It must not be shorter than the heartbeat timeout.
	if err := n.raft.ReloadConfig(higher); err != nil {
		return err
	}
	return n.raft.ReloadConfig(usual)
}
