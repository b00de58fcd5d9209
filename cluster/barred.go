package cluster

import (
	"maps"
	"sync"

	"github.com/hadir-school/hadir/cluster/transport"
)

// This file keeps a member out of Raft: one whose binary is too old (outdated.go), or whose history contradicts this
// node's (history.go). The node RPC stays open for the probes.

// barredPeers lists processes of other members. A restart raises a peer's generation, so the peer is checked anew.
type barredPeers struct {
	mu         sync.Mutex
	generation map[string]uint64 // by server id
}

func (b *barredPeers) add(id string, generation uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.generation == nil {
		b.generation = make(map[string]uint64)
	}
	b.generation[id] = generation
}

func (b *barredPeers) remove(id string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.generation, id)
}

func (b *barredPeers) contains(p transport.Peer) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	generation, ok := b.generation[p.ID]
	return ok && generation == p.Generation
}

// current returns the ids of the listed servers that have not restarted since.
func (b *barredPeers) current(seen *generations) (ids []string) {
	b.mu.Lock()
	listed := maps.Clone(b.generation)
	b.mu.Unlock()

	for id, generation := range listed {
		if seen.of(id) == generation {
			ids = append(ids, id)
		}
	}
	return ids
}

// refusesRaft reports whether a connection carries Raft for a barred peer.
func (n *Node) refusesRaft(p transport.Peer) bool {
	return p.Protocol == transport.ProtocolRaft && (n.outdated.contains(p) || n.diverged.contains(p))
}

// admitPeer implements transport.Config.Admit.
func (n *Node) admitPeer(p transport.Peer) error {
	switch {
	case !n.refusesRaft(p):
		return n.admit(p)
	case n.outdated.contains(p):
		return transport.ErrVersion
	}
	return errOtherHistory
}
