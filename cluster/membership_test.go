package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/store"
)

// fastPromotion shortens the time until a non-voter is promoted.
func fastPromotion(_ int, c *Config) { c.Stabilization = 300 * time.Millisecond }

// oneFounder makes the first node found the cluster and the others join it.
func oneFounder(i int, c *Config) {
	fastPromotion(i, c)
	c.BootstrapExpect = 1
	if i == 0 {
		c.Join = nil
	}
}

// votes returns the configuration at node i: whether each server, by name, is a voter.
func (g *group) votes(i int) map[string]bool {
	out := make(map[string]bool)
	for _, s := range g.nodes[i].servers() {
		name := transport.NodeName(s.target.ID)
		if _, twice := out[name]; twice {
			g.t.Errorf("two servers have the name %s", name)
		}
		out[name] = s.voter
	}
	return out
}

// awaitVoters waits until exactly these servers are in the configuration at node i, all as voters.
func (g *group) awaitVoters(i int, names ...string) {
	g.t.Helper()
	g.await(fmt.Sprint("voters ", names), func() bool {
		voters := 0
		votes := g.votes(i)
		for _, name := range names {
			if votes[name] {
				voters++
			}
		}
		return voters == len(names) && len(votes) == len(names)
	})
}

// loadPause is the pause between two requests of a load.
const loadPause = 5 * time.Millisecond

// load proposes commands through some nodes until stop is called, which returns how many were
// decided. Each command is repeated until there is a result.
func (g *group) load(through ...int) (stop func() int) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	accepted := make([]int, len(through))
	for w, i := range through {
		n := g.nodes[i]
		wg.Go(func() {
			for round := 0; ctx.Err() == nil; round++ {
				req := checkIn(uint64(w+1), fmt.Sprint("load-", w, "-", round))
				req.Command.Body = attendance.Audit{Action: "load", Subject: fmt.Sprint(round)}
				for done := false; !done && ctx.Err() == nil; {
					if r, err := n.Propose(ctx, req); err == nil {
						if r.Outcome.Status != attendance.DoneStatus {
							g.t.Errorf("load: %+v", r.Outcome)
						}
						accepted[w]++
						done = true
					}
					// Without a pause the load would starve the nodes.
					_ = n.pause(ctx, loadPause, nil) // the loop checks ctx
				}
			}
		})
	}
	g.t.Cleanup(func() { // when the test fails before it calls stop
		cancel()
		wg.Wait()
	})
	return func() int {
		cancel()
		wg.Wait()
		sum := 0
		for _, a := range accepted {
			sum += a
		}
		return sum
	}
}

// awaitEqual waits until all nodes have the same state.
func (g *group) awaitEqual(at, want int) {
	g.t.Helper()
	g.await("equal states", func() bool {
		all, err := g.nodes[at].Compare(g.ctx())
		if err != nil || len(all) != want {
			return false
		}
		for _, c := range all {
			if c.Err != "" || c.State != all[0].State || c.Chain != all[0].Chain {
				return false
			}
		}
		return true
	})
}

func TestClusterGrowsAndShrinks(t *testing.T) {
	t.Parallel()
	var leaving [5]atomic.Pointer[Node] // removed nodes, whose disks are full
	g := newGroup(t, 5, oneFounder, func(i int, c *Config) {
		c.Free = func() (uint64, error) {
			if leaving[i].Load() != nil {
				return 0, nil
			}
			return 1 << 40, nil
		}
		c.OnRemoval = func() (left store.OutboxDepth) {
			n := leaving[i].Load()
			if _, err := n.Propose(n.life, checkIn(4, "last of "+n.Name())); err != nil {
				left.Waiting = 1
			}
			return left
		}
	})
	ended := make(chan error, 100) // a node that halts must never wait for the test
	for i := range g.configs {
		g.configs[i].Halt = func(err error) { ended <- fmt.Errorf("n%d: %w", i+1, err) }
	}
	g.start(0)
	g.await("the first node is ready", func() bool { _, ok := g.nodes[0].IsLeader(); return ok })
	stop := g.load(0)
	g.start(1)
	g.awaitVoters(0, "n1", "n2")
	g.await("there is a warning about two voters", func() bool {
		w := g.nodes[1].Status().Warnings
		return len(w) == 1 && w[0] == TwoVoters
	})
	g.start(2)
	g.awaitVoters(0, "n1", "n2", "n3")
	g.start(3)
	g.start(4)
	g.awaitVoters(0, "n1", "n2", "n3", "n4", "n5")
	g.await("autopilot reports health", func() bool {
		s := g.nodes[3].Status()
		return s.Health.Known && s.Health.Healthy && s.Health.Tolerance == 2 && s.CanLose == 2 && s.Quorum == 3 && len(s.Warnings) == 0
	})
	// Two nodes are removed, one of them the leader, through a follower.
	leader := g.leader()
	via, gone := (leader+1)%5, []int{leader, (leader + 2) % 5}
	for _, i := range gone {
		leaving[i].Store(g.nodes[i])
		g.await("the disk is full", g.nodes[i].disk.low.Load)
		if err := g.nodes[via].Remove(g.ctx(), g.configs[i].Name); err != nil {
			t.Fatalf("remove n%d: %v", i+1, err)
		}
	}
	g.await("three are left", func() bool { return len(g.votes(via)) == 3 })
	for range gone {
		select {
		case err := <-ended:
			if !errors.Is(err, ErrRemoved) {
				t.Errorf("halted: %v", err)
			}
		case <-time.After(waitLimit):
			t.Fatal("a removed server has not halted")
		}
	}
	if n := stop(); n == 0 {
		t.Error("nothing was decided")
	}
	for _, i := range gone {
		if r := g.checkIn(via, 4, "last of "+g.configs[i].Name); !r.Outcome.Replayed {
			t.Errorf("the queue of n%d was not decided before it halted", i+1)
		}
	}
	g.checkIn(via, 3, "after")
	// A removed server does not start again.
	again := gone[1]
	g.stop(again)
	if n, err := Start(g.ctx(), g.configs[again]); !errors.Is(err, datadir.ErrRetired) || !strings.Contains(err.Error(), ErrRemoved.Error()) {
		if err == nil {
			n.close() //nolint:errcheck // the test has failed
		}
		t.Errorf("started again: %v", err)
	}
	// Without the marker it applies for admission, and is refused again.
	if err := os.Remove(filepath.Join(g.configs[again].DataDir, datadir.RetiredMarker)); err != nil {
		t.Fatal(err)
	}
	g.start(again)
	leaving[again].Store(g.nodes[again])
	select {
	case err := <-ended:
		if !errors.Is(err, ErrRemoved) || !errors.Is(err, datadir.ErrRetired) {
			t.Errorf("halted: %v", err)
		}
	case <-time.After(waitLimit):
		t.Fatal("a removed server has started again and not halted")
	}
	if votes := g.votes(via); len(votes) != 3 {
		t.Errorf("members are %v", votes)
	}
}

func TestRemoveRefusesToLoseTheQuorum(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3, steadyLeader, fastPromotion)
	g.startAll()
	leader := g.leader()
	follower, other := (leader+1)%3, (leader+2)%3
	for _, i := range []int{leader, follower} {
		if err := g.nodes[i].Remove(g.ctx(), "unknown"); !errors.Is(err, ErrUnknownServer) {
			t.Errorf("an unknown name at n%d: %v", i+1, err)
		}
	}
	down := g.configs[other].Name
	g.stop(other)
	g.await("the node is reported as down", func() bool {
		for _, s := range g.nodes[leader].Status().Nodes {
			if s.Name == down {
				return !s.Reachable
			}
		}
		return false
	})
	// Of the two remaining voters only one would respond.
	if err := g.nodes[follower].Remove(g.ctx(), g.configs[follower].Name); !errors.Is(err, ErrQuorumAtRisk) {
		t.Errorf("a voter that the quorum needs: %v", err)
	}
	// The stopped voter can be removed, then one of two, but never the last.
	if err := g.nodes[follower].Remove(g.ctx(), g.nodes[leader].mustID(t, down)); err != nil {
		t.Errorf("the stopped voter: %v", err)
	}
	g.configs[follower].Halt = func(error) {}
	g.nodes[follower].cfg.Halt = func(error) {} // it halts when it is removed
	if err := g.nodes[leader].Remove(g.ctx(), g.configs[follower].Name); err != nil {
		t.Errorf("one of two: %v", err)
	}
	if err := g.nodes[leader].Remove(g.ctx(), g.configs[leader].Name); !errors.Is(err, ErrQuorumAtRisk) {
		t.Errorf("the last voter: %v", err)
	}
	g.checkIn(leader, 1, "alone")
}

// mustID returns the server id of a name.
func (n *Node) mustID(t *testing.T, name string) string {
	t.Helper()
	m, err := n.configuration()
	if err != nil {
		t.Fatal(err)
	}
	s, err := m.named(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(s.ID)
}

func TestReplicaIsNotPromoted(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 4, fastPromotion, func(i int, c *Config) {
		c.BootstrapExpect = 3
		c.NonVoter = i == 3
	})
	g.start(3) // first: it must not found a cluster
	for i := range 3 {
		g.start(i)
	}
	g.await("all four are members", func() bool { return g.nodes[0].member() && len(g.votes(0)) == 4 })
	first := g.checkIn(0, 1, "k1")
	r := g.checkIn(3, 2, "k2") // forwarded by the replica
	g.await("the replica has applied both", func() bool { return g.nodes[3].Applied() >= max(first.Index, r.Index) })
	g.await("the replica is fresh", func() bool { return !g.nodes[3].Freshness().Stale })
	g.await("the replica has been stable for longer than a promotion takes", func() bool {
		leader := g.nodes[g.leader()]
		pilot := leader.leader.pilot.Load()
		if pilot == nil || pilot.GetState() == nil {
			return false
		}
		s := pilot.GetState().Servers[raft.ServerID(g.nodes[3].self)]
		return s != nil && s.Health.IsStable(time.Now(), 3*g.configs[3].Stabilization)
	})
	s := g.nodes[1].Status()
	g.await("another node reports all as healthy", func() bool {
		s = g.nodes[1].Status()
		return s.Health.Known && s.Health.Healthy
	})
	for _, n := range s.Nodes {
		if replica := n.Name == "n4"; n.Voter == replica || n.Replica != replica || !n.Healthy {
			t.Errorf("%+v", n)
		}
	}
	if s.Quorum != 2 || s.CanLose != 1 {
		t.Errorf("quorum %d, can lose %d", s.Quorum, s.CanLose)
	}
	// After a restart without NonVoter the replica is promoted.
	g.stop(3)
	g.configs[3].NonVoter = false
	g.start(3)
	g.awaitVoters(0, "n1", "n2", "n3", "n4")
}

func TestServerWhoseNameIsInUseIsNotReplaced(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 4, fastPromotion, func(i int, c *Config) {
		c.BootstrapExpect = 3
		if i == 3 {
			c.Name = "n2"
		}
	})
	for i := range 3 {
		g.start(i)
	}
	g.await("three members", func() bool { return g.nodes[0].member() && len(g.votes(0)) == 3 })
	old := g.nodes[1].self
	logged := make(chan string, 1)
	g.configs[3].Log = slog.New(logHook{hook: func(m string) {
		if m == "not admitted to the cluster yet" {
			select {
			case logged <- m:
			default: // a node must never wait for the test
			}
		}
	}})
	g.start(3)
	select {
	case <-logged:
	case <-time.After(waitLimit):
		t.Fatal("the refusal was not logged")
	}
	if g.nodes[3].member() {
		t.Error("the node was admitted")
	}
	if _, known := g.nodes[0].mustConfiguration(t).find(old); !known {
		t.Error("a running server was replaced")
	}
}

func (n *Node) mustConfiguration(t *testing.T) configuration {
	t.Helper()
	m, err := n.configuration()
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestCheckRemoval(t *testing.T) {
	t.Parallel()
	server := func(name string, s raft.ServerSuffrage) raft.Server {
		return raft.Server{ID: raft.ServerID(name + "-1"), Suffrage: s}
	}
	v := func(names ...string) (c configuration) {
		for _, name := range names {
			c.servers = append(c.servers, server(name, raft.Voter))
		}
		return c
	}
	withReplica := v("a")
	withReplica.servers = append(withReplica.servers, server("r", raft.Nonvoter))
	for what, c := range map[string]struct {
		of    configuration
		gone  string
		alive string
		want  error
	}{
		"unknown":                       {v("a", "b", "c"), "x-1", "abc", ErrUnknownServer},
		"the only one":                  {v("a"), "a-1", "a", ErrQuorumAtRisk},
		"the only voter beside replica": {withReplica, "a-1", "ar", ErrQuorumAtRisk},
		"a replica":                     {withReplica, "r-1", "a", nil},
		"one of two":                    {v("a", "b"), "b-1", "ab", nil},
		"the stopped one of two":        {v("a", "b"), "b-1", "a", nil},
		"the running one of two":        {v("a", "b"), "a-1", "a", ErrQuorumAtRisk},
		"the stopped one of three":      {v("a", "b", "c"), "c-1", "ab", nil},
		"a running one of three":        {v("a", "b", "c"), "b-1", "ab", ErrQuorumAtRisk},
		"one of four, one is down":      {v("a", "b", "c", "d"), "d-1", "abc", nil},
		"one of five, two are down":     {v("a", "b", "c", "d", "e"), "c-1", "abc", ErrQuorumAtRisk},
		"a stopped one of five":         {v("a", "b", "c", "d", "e"), "e-1", "abc", nil},
		"no server responds":            {v("a", "b", "c"), "c-1", "", ErrQuorumAtRisk},
	} {
		err := c.of.checkRemoval(c.gone, func(id string) bool {
			for _, a := range c.alive {
				if string(a)+"-1" == id {
					return true
				}
			}
			return false
		})
		if !errors.Is(err, c.want) || (c.want == nil) != (err == nil) {
			t.Errorf("%s: %v, want %v", what, err, c.want)
		}
	}
}
