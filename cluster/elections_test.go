package cluster

import "testing"

func TestViewChangesWithAMemberThatDoesNotAnswer(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	n := g.nodes[0]
	g.await("the leader is ready", func() bool { _, ok := n.IsLeader(); return ok })
	before := n.view()
	if err := n.awaitChange(n.raft.AddNonvoter("a-1", "127.0.0.1:1", unconditional, changeTimeout)); err != nil {
		t.Fatal(err)
	}
	if n.view() == before {
		t.Errorf("the view is still %+v", before)
	}
}
