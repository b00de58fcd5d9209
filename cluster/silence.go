package cluster

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

// A follower gives up a leader that has been silent for the heartbeat timeout. Raft checks that timeout only at random
// moments, up to two timeouts apart, and the first candidate is refused until a second follower has checked, too. The
// followers therefore trigger the check as soon as the timeout has passed, one after the other. The pre-vote still
// applies, so a follower with a bad link cannot depose a leader that the others can reach.

// checkSilence makes raft check its contact with the leader if it is this node's turn. It returns the time until the
// next call. While the leader responds, that is the next tick, which needs no wake-up of its own.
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

// placeAfter returns the position of this node among the voters other than a leader, or -1.
func (n *Node) placeAfter(leader string) int {
	others := slices.DeleteFunc(n.servers(), func(s server) bool { return !s.voter || s.target.ID == leader })
	return slices.IndexFunc(others, func(s server) bool { return s.self })
}

// checkTimeouts makes Raft act on its timeouts now: a follower checks its contact with the leader, and a candidate
// restarts its timer if the election timeout has changed. Raft does both when the heartbeat timeout is lowered.
func (n *Node) checkTimeouts() error {
	usual := n.raft.ReloadableConfig()
	higher := usual
	higher.HeartbeatTimeout++
	higher.ElectionTimeout++ // It must not be shorter than the heartbeat timeout.
	if err := n.raft.ReloadConfig(higher); err != nil {
		return err
	}
	return n.raft.ReloadConfig(usual)
}
