package cluster

import (
	"slices"
	"testing"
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
	g := newGroup(t, 3)
	g.startAll()
	leader := g.leader()
	term := g.nodes[leader].raft.CurrentTerm()
	for i, n := range g.nodes {
		if i != leader {
			to, _ := n.leaderTarget()
			if n.refuses(t.Context(), to) {
				t.Errorf("n%d takes the leader for ended", i+1)
			}
		}
	}
	if now := g.nodes[leader].raft.CurrentTerm(); now != term {
		t.Errorf("term %d became %d", term, now)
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
