package cluster

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/store"
)

// TestReplicaDoesNotConfirmLeadership disconnects the leader from all other voters but not from a
// read replica. raft itself would count the responses of the replica and consider the leader valid
// until its lease ends.
func TestReplicaDoesNotConfirmLeadership(t *testing.T) {
	t.Parallel()
	proxies := make([]*proxy, 4)
	g := newGroup(t, 4, fastPromotion, func(i int, c *Config) {
		c.BootstrapExpect = 3
		c.NonVoter = i == 3
		c.RaftMultiplier = 6 // a long lease, during which the test runs
		proxies[i] = newProxy(t, c.PeerAddr)
		t.Cleanup(proxies[i].close) // after the nodes have ended
		c.PeerAdvertise = proxies[i].ln.Addr().String()
	})
	for i := range g.nodes {
		g.start(i)
	}
	g.await("four members", func() bool { return g.nodes[0].member() && len(g.votes(0)) == 4 })
	leader := g.leader()
	g.await("the leader is ready", func() bool { _, ok := g.nodes[leader].IsLeader(); return ok })
	strong := func(i int, d time.Duration) error {
		ctx, cancel := context.WithTimeout(context.Background(), d)
		defer cancel()
		_, err := g.nodes[i].Read(ctx, Read{Consistency: Strong}, func(*store.ReadTx) error { return nil })
		return err
	}
	g.await("the replica serves a strong read", func() bool { return strong(3, 5*time.Second) == nil })
	g.await("the leader serves a strong read", func() bool { return strong(leader, 5*time.Second) == nil })
	for i := range 3 {
		if i != leader {
			proxies[i].freeze(true)
		}
	}
	if err := g.nodes[leader].proof.prove(); err == nil {
		t.Error("a leader without a majority has confirmed its leadership")
	}
	if err := strong(leader, 300*time.Millisecond); err == nil {
		t.Error("a leader without a majority has served a strong read")
	}
	for i := range 3 {
		proxies[i].freeze(false)
	}
	g.await("strong reads continue", func() bool { return strong(leader, 5*time.Second) == nil })
}

// TestLateResponsesDoNotConfirmLeadership holds back what the followers respond to the leader, while one of them
// takes over and decides a check-in. The responses then arrive during a proof of the old leader.
func TestLateResponsesDoNotConfirmLeadership(t *testing.T) {
	t.Parallel()
	proxies := make([]*proxy, 3)
	g := newGroup(t, 3, func(i int, c *Config) {
		c.RaftMultiplier = 8 // a long lease, during which the test runs
		proxies[i] = newProxy(t, c.PeerAddr)
		t.Cleanup(proxies[i].close) // after the nodes have ended
		c.PeerAdvertise = proxies[i].ln.Addr().String()
	})
	g.startAll()
	old := g.leader()
	next, other := (old+1)%3, (old+2)%3
	g.awaitEqual(old, 3)

	// A leader has two requests in flight to each follower: a heartbeat and entries.
	proxies[next].hold(2)
	proxies[other].hold(2)
	g.await("the responses are held back", func() bool { return proxies[next].holdsAll() && proxies[other].holdsAll() })
	proxies[old].freeze(true)
	defer proxies[old].freeze(false)
	g.nodes[next].transport.Elect()
	g.checkIn(next, 1, "at the successor")

	// A proof that waits for the late responses gets them.
	release := time.AfterFunc(100*time.Millisecond, func() { proxies[other].hold(0) })
	defer release.Stop()
	if err := g.nodes[old].proof.prove(); err == nil {
		t.Error("the old leader has confirmed its leadership after a decision of its successor")
	}
	proxies[next].hold(0)
	proxies[other].hold(0)
}

func TestWitnessConfirmsOnlyWithAMajorityInTheLeadersTerm(t *testing.T) {
	const term = 7
	for _, tc := range []struct {
		name   string
		voters int // n0 is the leader, and the servers after the voters are read replicas
		reader witness
		want   bool
	}{
		{"one of three voters", 3, witness{"n1", term}, true},
		{"later term", 3, witness{"n1", term + 1}, false},
		{"earlier term", 3, witness{"n1", term - 1}, false},
		{"request of 0.5.0", 3, witness{"n1", decodeTerm(nil)}, false},
		{"read replica", 3, witness{"n3", term}, false},
		{"removed server", 3, witness{"n9", term}, false},
		{"the leader itself", 3, witness{"n0", term}, false},
		{"one of four voters", 4, witness{"n1", term}, false},
	} {
		servers := make([]server, 5)
		for i := range servers {
			servers[i] = server{target: transport.Target{ID: fmt.Sprint("n", i)}, voter: i < tc.voters, self: i == 0}
		}
		if got := tc.reader.confirms(term, servers); got != tc.want {
			t.Errorf("%s: got %t, want %t", tc.name, got, tc.want)
		}
	}
}
