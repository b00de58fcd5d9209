package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/longtest"
)

// In each round a user is erased while one node has a fault. Then all nodes must catch up, and in the end they must
// have every decision that was acknowledged. The simulation checks the same in memory, so one round is the default.
func TestPurgesUnderFaultsKeepEveryDecision(t *testing.T) {
	t.Parallel()
	rounds := 1
	if longtest.Enabled(t) {
		rounds = 30
	}
	g, all := newFaultyGroup(t, func(_ int, c *Config) { c.BoltLog, c.RaftMultiplier = false, 2 })
	g.await("the newest level", func() bool { return g.nodes[0].level() == attendance.Level })

	var nodes [3]atomic.Pointer[Node]
	var acknowledged [3]map[attendance.Command]uint64 // seq of the decision
	var hasAcknowledged [3]atomic.Bool
	load, stopLoad := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	defer func() { stopLoad(); wg.Wait() }()
	for i := range nodes {
		nodes[i].Store(g.nodes[i])
		acknowledged[i] = make(map[attendance.Command]uint64)
		wg.Go(func() {
			for k := 0; nodes[i].Load().pause(load, 10*time.Millisecond, nil) == nil; k++ {
				ctx, cancel := context.WithTimeout(load, 2*time.Second)
				request := checkIn(uint64(1+k%9), fmt.Sprint(i, "-", k))
				if r, err := nodes[i].Load().Propose(ctx, request); err == nil {
					acknowledged[i][request.Command] = r.Outcome.Seq
					hasAcknowledged[i].Store(true)
				}
				cancel()
			}
		})
	}

	r := rand.New(rand.NewPCG(1, 1))
	for round := range rounds {
		faulty := r.IntN(3)
		at := (faulty + 1) % 3
		switch round % 3 {
		case 0:
			g.stop(faulty)
		case 1:
			all[faulty].Set(faults.State{Mute: true})
		case 2:
			all[faulty].Set(faults.State{Lossy: true, WriteMillis: 300})
		}
		g.eraseNewUser(at, round)
		all[faulty].Set(faults.State{})
		if g.nodes[faulty] == nil {
			g.start(faulty)
			nodes[faulty].Store(g.nodes[faulty])
		}
		if r.IntN(2) == 0 {
			ctx, cancel := context.WithTimeout(load, 2*time.Second)
			t.Logf("round %d, transfer: %v", round, g.nodes[at].TransferLeadership(ctx)) // it may fail
			cancel()
		}

		want := g.checkIn(at, 1, fmt.Sprint("round-", round)).Index
		for i, n := range g.nodes {
			if err := n.waitApplied(g.ctx(), want); err != nil {
				t.Fatalf("round %d, fault of n%d: n%d stays at entry %d of %d", round, faulty+1, i+1, n.Applied(), want)
			}
		}
	}
	for i := range nodes { // A node that has just restarted may not have completed a request yet.
		g.await(fmt.Sprintf("n%d has acknowledged a check-in", i+1), hasAcknowledged[i].Load)
	}
	stopLoad()
	wg.Wait()

	g.awaitEqual(0, 3)
	for i, decisions := range acknowledged {
		if err := g.nodes[i].state.View(func(tx *store.ReadTx) error {
			for c, seq := range decisions {
				if out, known, err := tx.Answered(c); !known || out.Seq != seq {
					t.Errorf("%s was event %d, and is %+v: %v", c.Key, seq, out, err)
				}
			}
			return nil
		}); err != nil || len(decisions) == 0 {
			t.Errorf("n%d has acknowledged %d decisions: %v", i+1, len(decisions), err)
		}
	}
}

// eraseNewUser creates and erases a user at a node, and waits until that node has purged its files.
func (g *group) eraseNewUser(at, round int) {
	g.t.Helper()
	n := g.nodes[at]
	do := func(body attendance.Body) Result {
		c := n.system(body)
		c.Key = fmt.Sprint(body.Op(), round)
		r, err := n.Propose(g.ctx(), Request{Command: c})
		if err != nil || r.Outcome.Status != attendance.DoneStatus {
			g.t.Fatalf("%s: %+v, %v", c.Key, r.Outcome, err)
		}
		return r
	}
	created := do(attendance.PutUser{Name: "X", Email: fmt.Sprint(round, "@example.test"), Role: attendance.Student})
	do(attendance.EraseUser{UserID: created.Outcome.ID})
	g.await("the node has purged its files", func() bool {
		index, err := n.nodeDB.Purged()
		return err == nil && index > created.Index
	})
}
