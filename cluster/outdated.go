package cluster

import (
	"errors"

	"github.com/hadir-school/hadir/cluster/transport"
)

// This file refuses a member whose binary is older than the previous release. Such a member would stop when the leader
// raises the command level, and a majority of them would take the cluster down.
//
// The handshake does not contain the level, so the first probe detects the member. Its probes then count as failed, and
// its Raft connections are refused. Until that probe, the two nodes may exchange entries, which both can apply. The
// level cannot rise meanwhile, because a leader first needs successful probes of a majority (askClocks).

// errOutdated means that a peer supports less than attendance.MinLevel.
var errOutdated = errors.New("the peer is older than the previous release")

// refuseOutdated closes the Raft connections of a peer whose probe has failed with errOutdated, refuses new ones, and
// reports the refusal.
func (n *Node) refuseOutdated(peer transport.Target) {
	// If the peer has restarted since its response, the next successful probe removes it again.
	n.outdated.add(peer.ID, n.seen.of(peer.ID))
	n.listener.Drop(n.refusesRaft)
	n.refuseProbe(peer, OtherVersion)
}
