package cluster

import (
	"slices"
	"testing"
	"time"

	"hadir/attendance"
	"hadir/cluster/faults"
)

// followers returns the other nodes of a leader, in the order in which it considers them as successors.
func (g *group) followers(leader int) (all []int) {
	for _, s := range g.nodes[leader].servers() {
		if !s.self {
			all = append(all, slices.IndexFunc(g.configs, func(c Config) bool { return c.Name == s.name() }))
		}
	}
	return all
}

func TestSuccessorOfAWrongClockHasNoReasonToGiveWay(t *testing.T) {
	t.Parallel()
	free, disks := diskSpace(3)
	g, all := newFaultyGroup(t, disks)
	g.awaitAllVoters()
	at := g.leader()
	leader, followers := g.nodes[at], g.followers(at)
	first, second := followers[0], followers[1]
	successor := func(off time.Duration) string {
		const skew = 2000
		s, _ := leader.successorOfWrongClock(leader.clock.Now(), attendance.Millis(off.Milliseconds()), skew)
		return s.name()
	}
	probe := func(i int) peerProbe { return leader.peers.get(g.nodes[i].self) }

	all[first].Set(faults.State{ClockSeconds: -3600})
	g.await("the leader knows of the clock that is behind", func() bool {
		return probe(first).ahead(leader.clock.Now()) < -3_000_000
	})
	g.await("the right clock is chosen", func() bool {
		chosen := successor(0)
		if chosen == g.configs[first].Name {
			t.Fatal("the successor's clock is an hour behind")
		}
		return chosen == g.configs[second].Name
	})
	g.await("for a leader that is an hour ahead, the other clock is the right one", func() bool {
		return successor(time.Hour) == g.configs[first].Name
	})

	free[second].Store(10)
	g.await("the leader knows of the full disk", func() bool { return probe(second).diskLow })
	if chosen := successor(0); chosen != "" {
		t.Errorf("the successor is %s, want none: one clock is wrong, and one disk is full", chosen)
	}
}

func TestRightClockLeadsBetweenTwoWrongOnes(t *testing.T) {
	t.Parallel()
	g, all := newFaultyGroup(t)
	g.awaitAllVoters()
	leader := g.leader()
	g.checkIn(leader, 1, "before")
	followers := g.followers(leader)

	all[followers[0]].Set(faults.State{ClockSeconds: -3600})
	all[leader].Set(faults.State{ClockSeconds: 3600})

	g.await("the node with the right clock leads", g.nodes[followers[1]].isLeader)
	r := g.checkIn(leader, 2, "after")
	off := time.Since(r.Outcome.DecidedAt.Time())
	if r.Outcome.Status != attendance.AcceptedStatus || off.Abs() > time.Minute {
		t.Errorf("%+v, off by %s", r.Outcome, off)
	}
}
