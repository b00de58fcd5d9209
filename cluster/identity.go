package cluster

import (
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/advice"
	"github.com/hadir-school/hadir/store"
)

// identity records which server this node is, and which cluster it belongs to. It is stored in node.db.
type identity struct {
	nodeDB *store.Node
	halt   func(error)

	cluster    atomic.Pointer[attendance.ClusterID] // nil until this node has founded or joined a cluster
	epoch      atomic.Uint64                        // increases with each recovery; servers of other epochs are refused
	settled    atomic.Bool                          // see settle
	leftBehind atomic.Bool                          // the cluster was recovered without this node
	seen       generations
}

// load reads the identity from node.db. member reports whether this node has a Raft log.
func (i *identity) load(member bool) error {
	id, err := i.nodeDB.Cluster()
	if err != nil {
		return err
	}
	epoch, err := i.nodeDB.Epoch()
	if err != nil {
		return err
	}
	i.epoch.Store(epoch)
	if member && id.IsZero() {
		return errors.New("this node has a log, but node.db does not contain its cluster: " + advice.NewNode)
	}
	if member {
		i.cluster.Store(&id)
		i.settled.Store(true)
	}
	return nil
}

// Own returns node.db, which stores this node's unreplicated data. It remains open until Shutdown.
func (i *identity) Own() *store.Node { return i.nodeDB }

// Cluster implements transport.Identity.
func (i *identity) Cluster() transport.Cluster {
	id := i.clusterID()
	if id.IsZero() {
		return transport.Cluster{}
	}
	return transport.Cluster{ID: id.String(), Epoch: i.epoch.Load(), Admitted: true}
}

func (i *identity) clusterID() attendance.ClusterID {
	if id := i.cluster.Load(); id != nil {
		return *id
	}
	return attendance.ClusterID{}
}

// incarnation returns the random number of this data directory.
func (i *identity) incarnation() (uint64, error) {
	return strconv.ParseUint(i.nodeDB.Incarnation(), 16, 64)
}

// settle records in node.db that this server has a Raft log. A settled server refuses to start if its log is missing,
// because it would have forgotten its votes. Only a settled server may become a voter.
func (i *identity) settle() error {
	if err := i.nodeDB.SetMember(); err != nil {
		return err
	}
	i.settled.Store(true)
	return nil
}

// admit refuses a peer that runs on an outdated copy of its data directory.
func (i *identity) admit(p transport.Peer) error {
	// An outdated copy is refused. A known generation is accepted without a write.
	if newer, err := i.seen.check(p); err != nil || !newer {
		return err
	}
	// This write happens once per start of a peer. It runs without the lock, so that the handshakes of other peers do
	// not wait for the disk.
	if err := i.nodeDB.SetSeen(p.ID, p.Generation); err != nil {
		i.halt(fmt.Errorf("write node.db: %w: check the disk, then restart this node", err))
		return err
	}
	return i.seen.record(p)
}

// generations detects peers that run on a copy of a data directory. Such a peer may have forgotten votes, and must be
// refused.
//
// A generation counts the starts from a data directory, and a run is a random number that identifies a process. For
// example, after n2 has connected with generation 7, generation 6 comes from an outdated copy. Generation 7 with
// another run comes from a second process on a copy. Generation 8 is accepted, and the listener then closes the
// connections of generation 7.
type generations struct {
	mu      sync.Mutex
	highest map[string]uint64 // highest generation seen, by server id
	run     map[string]uint64 // first process seen with that generation, by server id
}

// check reports whether p has a newer generation than any recorded for its server. Otherwise, it returns the result of
// take.
func (g *generations) check(p transport.Peer) (newer bool, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	highest, known := g.highest[p.ID]
	if !known || p.Generation > highest {
		return true, nil
	}
	return false, g.take(p)
}

// of returns the highest generation seen for a server.
func (g *generations) of(id string) uint64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.highest[id]
}

// record records a generation that has been written to disk.
func (g *generations) record(p transport.Peer) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if p.Generation > g.highest[p.ID] {
		g.highest[p.ID] = p.Generation
		delete(g.run, p.ID)
	}
	return g.take(p) // Another process of this server may have connected during the write.
}

// take returns ErrStaleGeneration unless p has the highest generation, and is the first process seen with that
// generation. The caller holds g.mu.
func (g *generations) take(p transport.Peer) error {
	// p is older than the newest known start, or another process has already connected with this generation.
	if run, running := g.run[p.ID]; p.Generation < g.highest[p.ID] || running && run != p.Run {
		return transport.ErrStaleGeneration
	}
	if g.run == nil {
		g.run = make(map[string]uint64)
	}
	g.run[p.ID] = p.Run
	return nil
}
