package cluster

import (
	"errors"
	"sync"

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

// outdatedPeers lists the processes that run such a binary. A restart, as after an upgrade, raises a peer's generation.
type outdatedPeers struct {
	mu         sync.Mutex
	generation map[string]uint64 // by server id
}

func (o *outdatedPeers) add(id string, generation uint64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.generation == nil {
		o.generation = make(map[string]uint64)
	}
	o.generation[id] = generation
}

func (o *outdatedPeers) remove(id string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.generation, id)
}

func (o *outdatedPeers) contains(p transport.Peer) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	generation, ok := o.generation[p.ID]
	return ok && generation == p.Generation
}

// refuseOutdated closes the Raft connections of a peer whose probe has failed with errOutdated, refuses new ones, and
// reports the refusal.
func (n *Node) refuseOutdated(peer transport.Target) {
	// If the peer has restarted since its response, the next successful probe removes it again.
	n.outdated.add(peer.ID, n.seen.of(peer.ID))
	n.listener.Drop(n.refusesRaft)
	n.refusals.add(peer, transport.ProtocolRPC, refusedAt{OtherVersion, n.clock.Now()})
}

// refusesRaft reports whether a connection carries Raft for an outdated peer. The node RPC stays open for the probes.
func (n *Node) refusesRaft(p transport.Peer) bool {
	return p.Protocol == transport.ProtocolRaft && n.outdated.contains(p)
}

// admitPeer implements transport.Config.Admit.
func (n *Node) admitPeer(p transport.Peer) error {
	if n.refusesRaft(p) {
		return transport.ErrVersion
	}
	return n.admit(p)
}
