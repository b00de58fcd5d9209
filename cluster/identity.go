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

// identity is what makes this node one certain server of one certain cluster. It is kept in
// node.db.
type identity struct {
	own  *store.Node
	halt func(error)

	cluster    atomic.Pointer[attendance.ClusterID] // nil before this node belongs to one
	epoch      atomic.Uint64                        // of the membership; servers of other epochs are refused
	settled    atomic.Bool                          // node.db records that this server may not lose its log
	leftBehind atomic.Bool                          // the cluster was recovered from another node's disk
	seen       generations
}

// load reads what node.db knows.
func (i *identity) load(member bool) error {
	id, err := i.own.Cluster()
	if err != nil {
		return err
	}
	epoch, err := i.own.Epoch()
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
func (i *identity) Own() *store.Node { return i.own }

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
	return strconv.ParseUint(i.own.Incarnation(), 16, 64)
}

// settle records that this server may not lose its log. From then on it may vote.
func (i *identity) settle() error {
	if err := i.own.SetMember(); err != nil {
		return err
	}
	i.settled.Store(true)
	return nil
}

// admit implements transport.Config.Admit.
func (i *identity) admit(p transport.Peer) error {
	if newer, err := i.seen.check(p); err != nil || !newer {
		return err
	}
	// Once for each start of a peer, and without the lock: other peers must get their answers
	// while the disk writes.
	if err := i.own.SetSeen(p.ID, p.Generation); err != nil {
		i.halt(fmt.Errorf("write node.db: %w: check the disk, then restart this node", err))
		return err
	}
	return i.seen.record(p)
}

// generations has the highest generation seen of each server. A lower one comes from an old
// copy of a data directory, the same one under another run from a second process on it. Both
// have forgotten votes and may not take part. The listener cuts the open connections of the
// older process.
type generations struct {
	mu      sync.Mutex
	highest map[string]uint64
	run     map[string]uint64
}

// check refuses an old process, and reports whether p is of a newer generation than any
// recorded.
func (g *generations) check(p transport.Peer) (newer bool, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	highest, known := g.highest[p.ID]
	if !known || p.Generation > highest {
		return true, nil
	}
	return false, g.take(p)
}

// record records a generation that has been written to disk.
func (g *generations) record(p transport.Peer) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if p.Generation > g.highest[p.ID] {
		g.highest[p.ID] = p.Generation
		delete(g.run, p.ID)
	}
	return g.take(p) // a newer one, or another run of it, may have come meanwhile
}

// take accepts p if it is of the highest generation and of the first run seen of that.
func (g *generations) take(p transport.Peer) error {
	if run, running := g.run[p.ID]; p.Generation < g.highest[p.ID] || running && run != p.Run {
		return transport.ErrStaleGeneration
	}
	if g.run == nil {
		g.run = make(map[string]uint64)
	}
	g.run[p.ID] = p.Run
	return nil
}
