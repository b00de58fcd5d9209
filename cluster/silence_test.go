package cluster

import "testing"

func TestLookAtTheContactKeepsARunningLeader(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, steadyLeader)
	g.startAll()
	leader := g.leader()
	g.checkIn(leader, 1, "before")
	term := g.nodes[leader].raft.CurrentTerm()
	for i, n := range g.nodes {
		before := n.raft.ReloadableConfig()
		if err := n.checkTimeouts(); err != nil || n.raft.ReloadableConfig() != before {
			t.Errorf("n%d: %+v became %+v: %v", i+1, before, n.raft.ReloadableConfig(), err)
		}
	}
	g.checkIn((leader+1)%3, 2, "after")
	if now := g.nodes[leader].raft.CurrentTerm(); now != term {
		t.Errorf("term %d became %d", term, now)
	}
}
