package cluster

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/errno"
)

// Raft replaces a leader only after a timeout, because a slow network must not depose it. If the leader's process has
// exited, there is no need to wait: its connections close, and its machine refuses new ones. The followers then compare
// their logs, and the one that can win starts an election at once. If that fails, the timeout still applies.

// refusalTimeout bounds the check whether the leader's process has exited.
const refusalTimeout = 500 * time.Millisecond

// noteLost is called when an inbound Raft connection closes. If it came from the leader, noteLost notifies
// watchLeaderExit. It does not block.
func (n *Node) noteLost(p transport.Peer) {
	to, ok := n.leaderTarget()
	if !ok || to.ID != p.ID {
		return
	}
	for {
		select {
		case n.lost <- to:
			return
		case <-n.lost: // Drop an older notification to make room.
		}
	}
}

// watchLeaderExit tries to start an election each time the leader's process has exited. It runs until ctx ends.
func (n *Node) watchLeaderExit(ctx context.Context) {
	for {
		select {
		case leader := <-n.lost:
			// A firewall also refuses connections, while the process behind it runs.
			if !n.blockedTo(leader.ID) && n.refuses(ctx, leader) {
				n.elect(ctx, leader.ID)
			}
		case <-ctx.Done():
			return
		}
	}
}

// refuses reports whether a machine refuses connections to a node, as it does when the process has ended.
func (n *Node) refuses(ctx context.Context, to transport.Target) bool {
	ctx, cancel := context.WithTimeout(ctx, refusalTimeout)
	defer cancel()
	for { // the port of a process that is ending may close after its connections
		conn, err := n.listener.Dial(ctx, transport.ProtocolRPC, to, refusalTimeout)
		if err == nil {
			conn.Close() //nolint:errcheck // nothing was sent
			return false
		}
		if errors.Is(err, errno.ConnRefused) {
			return true
		}
		if n.pause(ctx, retryPause, nil) != nil {
			return false
		}
	}
}

// elect starts an election if this node is the best successor of a leader whose process has exited. A follower may
// still be storing that leader's last entries, so the comparison is repeated for up to one election timeout.
func (n *Node) elect(ctx context.Context, ended string) {
	ctx, cancel := context.WithTimeout(ctx, n.raft.ReloadableConfig().ElectionTimeout)
	defer cancel()
	// Go on only while this node is a voter that still follows the leader that has exited.
	follows := func() bool {
		role, _, leader := n.role()
		return role == Follower && leader == ended && n.placeAfter(ended) >= 0
	}
	for follows() {
		writes := n.logs.Writes() // The counter is odd during a write, which would invalidate the comparison.
		isBest := writes%2 == 0 && n.isSuccessor(ctx, ended) && n.logs.Writes() == writes
		if isBest && follows() && n.transport.Elect() {
			n.log.Info("process of the leader has ended: starting an election", "leader", transport.NodeName(ended))
			return
		}
		if n.pause(ctx, retryPause, nil) != nil {
			return
		}
	}
}

// isSuccessor requests the status (a probe) of the other reachable voters, and reports whether this node is the best
// candidate among them. ended is the server id of the leader that has exited.
func (n *Node) isSuccessor(ctx context.Context, ended string) bool {
	own := n.ownProbe()
	// isLater becomes true once the loop has passed this node in the configuration.
	isLater := false
	for _, s := range n.servers() {
		isLater = isLater || s.self
		id := s.target.ID
		// Only the other voters that still respond can compete.
		if s.self || !s.voter || id == ended || !n.answers(id) {
			continue
		}
		if n.probe(ctx, s) && own.yieldsTo(n.peers.get(id).probe, isLater) {
			return false
		}
	}
	return ctx.Err() == nil
}

// yieldsTo reports whether the voter that sent p should leave the election to other, because other has already begun an
// election or is the better candidate. isLater reports whether other comes later in the Raft configuration.
//
// The more recent log wins, because its owner would refuse to vote for the other node. Between equal logs, a healthy
// node wins, and then the later node. A Raft candidate goes through the configuration in order, so a later node sends
// its vote requests before it stores its own vote, and the disk writes overlap.
func (p probe) yieldsTo(other probe, isLater bool) bool {
	if other.role == Stopping {
		return false
	}
	if other.role == Candidate || other.term > p.term {
		return true
	}
	if order := cmp.Or(cmp.Compare(other.lastTerm, p.lastTerm), cmp.Compare(other.lastIndex, p.lastIndex)); order != 0 {
		return order > 0
	}
	if other.canLead() != p.canLead() {
		return other.canLead()
	}
	return isLater
}
