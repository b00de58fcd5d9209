package cluster

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/cluster/transport"
)

// The followers of a leader whose process has ended do not wait for its heartbeats.
func TestEndedLeaderIsReplacedAtOnce(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, func(_ int, c *Config) {
		c.RaftMultiplier = 20
		c.Halt = func(error) {} // of the node without a port
	})
	g.startAll()
	ended := g.leader()
	if err := g.nodes[ended].listener.Close(); err != nil { // for the others, its process has ended
		t.Fatal(err)
	}
	var next *Node
	g.await("another leader", func() bool {
		i := slices.IndexFunc(g.nodes, func(n *Node) bool { return n != g.nodes[ended] && n.isLeader() })
		if i >= 0 {
			next = g.nodes[i]
		}
		return i >= 0
	})
	patience := next.raftConfig(false).HeartbeatTimeout
	g.await("the election is recorded", func() bool { return next.Status().Elections[0].Leader == next.Name() })
	if took := next.Status().Elections[0].Leaderless; took >= patience {
		t.Errorf("new leader after %v: the followers have waited for heartbeats, %v", took, patience)
	}
	won := next.Status().Elections[0]
	if won.Former != g.nodes[ended].Name() || won.Called.After(won.At) || won.At.Sub(won.Called) > won.Leaderless {
		t.Errorf("the winner reports %+v after the end of %s", won, g.nodes[ended].Name())
	}
	for i, n := range g.nodes {
		g.await("all have the times of the winner, and stand no more", func() bool {
			s := n.Status()
			return i == ended || s.Candidate.IsZero() && slices.Equal(s.Elections[0].encode(), won.encode())
		})
	}
	g.checkIn((ended+1)%3, 1, "after")
}

// A connection that ends says nothing about a leader whose machine accepts new ones.
func TestRunningLeaderIsNotReplaced(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, steadyLeader)
	g.startAll()
	first := g.leader()
	leader := g.nodes[first]
	term := leader.raft.CurrentTerm()

	for _, i := range []int{(first + 1) % 3, (first + 2) % 3} {
		n := g.nodes[i]
		g.await("the follower knows the leader", func() bool { return n.Status().Leader == leader.Name() })
		for range 2 { // The follower takes the second report only after it has acted on the first.
			n.noteLost(transport.Peer{ID: leader.self})
			g.await("the follower takes the report", func() bool { return len(n.lost) == 0 })
		}

		// Raft handles its requests in order, so an election would begin before this entry arrives.
		r := g.checkIn(i, 1, n.Name())
		g.await("the follower applies a later entry", func() bool { return n.Applied() >= r.Index })
		if now := n.raft.CurrentTerm(); now != term {
			t.Fatalf("term %d became %d after %s lost a connection", term, now, n.Name())
		}
	}
}

func TestExactlyOneOfTwoFollowersStands(t *testing.T) {
	for name, c := range map[string]struct {
		earlier, later probe
		laterStands    bool
	}{
		"equal logs":            {probe{lastIndex: 9}, probe{lastIndex: 9}, true},
		"longer log":            {probe{lastIndex: 10}, probe{lastIndex: 9}, false},
		"newer log":             {probe{lastTerm: 3, lastIndex: 8}, probe{lastTerm: 2, lastIndex: 9}, false},
		"healthier":             {probe{}, probe{diskLow: true}, false},
		"unhealthy, longer log": {probe{}, probe{diskLow: true, lastIndex: 1}, true},
	} {
		if c.earlier.yieldsTo(c.later, true) != c.laterStands || c.later.yieldsTo(c.earlier, false) == c.laterStands {
			t.Errorf("%s: the wrong followers stand", name)
		}
	}
	if !(probe{lastIndex: 10}).yieldsTo(probe{role: Candidate, lastIndex: 10}, false) {
		t.Error("a follower stands against a candidate")
	}
}
