package cluster

import (
	"fmt"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/internal/clock"
)

func TestTimeOfAVoterMustBeAgreedAndFitTheStoredData(t *testing.T) {
	t.Parallel()
	now := time.Now()
	stored := attendance.MillisOf(now)
	for name, c := range map[string]struct {
		view siteclock.View
		want bool
	}{
		"agreed":              {siteclock.View{Time: stored + attendance.HourMillis, Agreed: true}, true},
		"not agreed":          {siteclock.View{Time: stored}, false},
		"before the data":     {siteclock.View{Time: stored - attendance.HourMillis, Agreed: true}, false},
		"long after the data": {siteclock.View{Time: stored + 2*siteclock.MaxGap, Agreed: true}, false},
	} {
		voters := []peerProbe{{}, {probe: probe{site: siteProbe{View: c.view}}, asked: now}}
		if view, ok := votersTime(voters, stored, now); ok != c.want || ok && view != c.view {
			t.Errorf("%s: %+v, %t", name, view, ok)
		}
	}
}

func TestNodeFollowsALeaderOnlyAfterItHasComparedTheClocks(t *testing.T) {
	t.Parallel()
	g, _ := newFaultyGroup(t)
	g.awaitAllVoters()
	for _, hasCompared := range []bool{true, false} {
		g.await(fmt.Sprint("the node follows the leader: ", hasCompared), func() bool {
			i := g.leader()
			leader, follower := g.nodes[i], g.nodes[(i+1)%3]
			if !hasCompared {
				leader.leader.clockTerm.Store(leader.raft.CurrentTerm() - 1)
			}

			now := follower.clock.Now()
			_, term, id := follower.role()
			p := follower.peers.get(id)
			follower.adjusting.Lock()
			defer follower.adjusting.Unlock()
			view, follows := follower.leadersTime(follower.servers(), true, now)
			isCurrent := p.term == term && follower.isRecent(p, now) && p.view(now).Agreed
			return isCurrent && follows == hasCompared && view.Agreed == hasCompared
		})
	}
}

// resumedClock is the clock of a virtual machine that was paused for some time.
type resumedClock struct {
	clock.Clock
	pause time.Duration
}

func (c *resumedClock) Now() time.Time { return clock.Step(c.Clock.Now(), c.pause) }

func TestPausedNodeWithholdsItsTimeAndDropsEarlierProbes(t *testing.T) {
	t.Parallel()
	machine, n := &resumedClock{Clock: clock.System{}}, new(Node)
	n.site = siteclock.New(machine, nil)
	n.site.Set(attendance.MillisOf(machine.Now()))
	n.site.Evaluate(siteclock.Evidence{Quorum: true})
	for _, pause := range []time.Duration{0, 15 * time.Hour} {
		machine.pause = pause
		var p probe
		if err := p.decodeSite(n.encodeSiteProbe()); err != nil {
			t.Fatal(err)
		}
		n.noteSleep(machine.Now())
		if want := pause == 0; p.site.Agreed != want || n.woke.IsZero() != want {
			t.Errorf("after a pause of %s: agreed %t, woke at %s", pause, p.site.Agreed, n.woke)
		}
	}
}

func TestConfirmationSettlesDifferentClocksUnlessItIsDisputed(t *testing.T) {
	t.Parallel()
	s := Status{Nodes: []NodeStatus{{}, {ClockAhead: 15 * time.Hour}}}
	for _, disputed := range []bool{false, true} {
		s.Time.Checked, s.Time.Disputed = true, disputed
		if got := s.ClocksDiffer(); got != disputed {
			t.Errorf("disputed %t: the clocks differ: %t", disputed, got)
		}
	}
}
