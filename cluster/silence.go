package cluster

import (
	"context"
	"slices"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

// A follower gives up a leader that has been silent for the heartbeat timeout. But raft compares the times only at
// random moments, up to two timeouts apart, and the first follower is refused until the second has looked, too. So the
// followers make raft look when the timeout has passed, one after the other. The timeout stays the same, and so does
// the pre-vote: a follower with a bad link cannot depose a leader that the others hear.

// turnPause is the time between the looks of two followers, times Config.RaftMultiplier. If they looked at once, each
// would vote for itself.
const turnPause = 40 * time.Millisecond

// watchSilence makes raft notice a silent leader in time.
func (n *Node) watchSilence(ctx context.Context) {
	timeout := n.raftConfig(false).HeartbeatTimeout
	for wait := timeout; n.pause(ctx, wait, nil) == nil; {
		wait = n.checkSilence(timeout)
	}
}

// checkSilence makes raft check its contact with the leader if it is this node's turn. It returns the time until the
// next call. While the leader responds, that is the next tick, which needs no wake-up of its own.
func (n *Node) checkSilence(timeout time.Duration) time.Duration {
	untilTick := clock.UntilTick(n.clock, watchEvery)
	role, _, leader := n.role()
	if role != Follower || leader == "" {
		return untilTick
	}
	place := n.placeAfter(leader)
	if place < 0 {
		return untilTick
	}

	due := timeout + time.Duration(place*n.cfg.RaftMultiplier)*turnPause
	silence := time.Since(n.raft.LastContact()) //nolint:forbidigo // raft reads the system's clock
	if silence < due {
		return min(due-silence, untilTick)
	}
	if err := n.checkContact(); err != nil {
		n.log.Error("cannot check the contact with the leader", "error", err)
	}
	return timeout
}

// placeAfter returns the position of this node among the voters other than a leader, or -1.
func (n *Node) placeAfter(leader string) int {
	others := slices.DeleteFunc(n.servers(), func(s server) bool { return !s.voter || s.target.ID == leader })
	return slices.IndexFunc(others, func(s server) bool { return s.self })
}

// checkContact makes raft compare its last contact with the timeout now. It does so when the timeout is lowered.
func (n *Node) checkContact() error {
	usual := n.raft.ReloadableConfig()
	lower := usual
	lower.HeartbeatTimeout--
	if err := n.raft.ReloadConfig(lower); err != nil {
		return err
	}
	return n.raft.ReloadConfig(usual)
}
