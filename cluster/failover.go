package cluster

import (
	"context"
	"errors"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/errno"
)

// Raft replaces a leader when its heartbeats have been missing for a while, because a slow network must
// not depose it. A process that has ended needs no such patience: its connections end, and its machine
// refuses new ones. The first follower that sees this starts an election at once.

const (
	// successionPause is how long each follower waits for the ones before it in the configuration, times
	// Config.RaftMultiplier. If all of them started at once, each would vote for itself.
	successionPause = 150 * time.Millisecond
	refusalTimeout  = 500 * time.Millisecond
)

// noteLost notes that a connection from another server has ended. It does not block.
func (n *Node) noteLost(p transport.Peer) {
	to, ok := n.leaderTarget()
	if !ok || to.ID != p.ID {
		return
	}
	for {
		select {
		case n.lost <- to:
			return
		case <-n.lost: // of an earlier leader, or of another connection to this one
		}
	}
}

// succeed starts an election whenever the process of the leader has ended.
func (n *Node) succeed(ctx context.Context) {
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

// elect starts an election after the followers that come first have had their time, unless there is a new
// leader.
func (n *Node) elect(ctx context.Context, ended string) {
	place := n.placeAfter(ended)
	contact, pause := n.raft.LastContact(), successionPause*time.Duration(n.cfg.RaftMultiplier)
	if place < 0 || n.pause(ctx, time.Duration(place)*pause, nil) != nil {
		return
	}
	// Without a leader, this node is deciding about a vote for another one. A vote that it grants is a contact.
	if _, _, leader := n.role(); leader == "" && n.pause(ctx, pause, nil) != nil {
		return
	}
	role, _, leader := n.role()
	if role == Follower && (leader == "" || leader == ended) && n.raft.LastContact().Equal(contact) {
		n.log.Info("process of the leader has ended: starting an election", "leader", transport.NodeName(ended))
		n.transport.Elect()
	}
}
