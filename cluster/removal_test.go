package cluster

import (
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/cluster/datadir"
)

// A removed server stops for good, and the next leader may drop a removal that was not committed.
func TestServerLearnsOnlyOfACommittedRemoval(t *testing.T) {
	t.Parallel()
	var held atomic.Int32 // number of the node whose log hangs
	resumed := make(chan struct{})
	g := newGroup(t, 3, steadyLeader, func(i int, c *Config) {
		c.BeforeWrite = func(file string) error {
			if file == datadir.Log && int(held.Load()) == i+1 {
				<-resumed
			}
			return nil
		}
	})
	resume := sync.OnceFunc(func() { close(resumed) })
	t.Cleanup(resume)
	g.startAll()
	first := g.leader()
	leader, stays, leaves := g.nodes[first], (first+1)%3, (first+2)%3
	id := g.nodes[leaves].self
	g.await("all nodes answer", func() bool { return leader.Status().CanLose == 1 })
	g.stop(leaves)

	held.Store(int32(stays + 1))
	done := make(chan error, 1)
	go func() { done <- leader.removeServer(g.ctx(), id) }()
	g.await("the removal is in the log", func() bool {
		_, member := leader.mustConfiguration(t).find(id)
		return !member
	})
	if got := leader.confirmMember(g.ctx(), id); got.result != later {
		t.Errorf("before the commit: %+v", got)
	}

	resume()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if got := leader.confirmMember(g.ctx(), id); got.result != removed {
		t.Errorf("after the commit: %+v", got)
	}
}
