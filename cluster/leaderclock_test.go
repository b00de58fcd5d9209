package cluster

import (
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// wantRightTime fails unless a check-in through a node is accepted at the true time.
func (g *group) wantRightTime(through int, user uint64, key string) {
	g.t.Helper()
	r := g.checkIn(through, user, key)
	off := time.Since(r.Outcome.DecidedAt.Time())
	if r.Outcome.Status != attendance.AcceptedStatus || off.Abs() > 30*time.Second {
		g.t.Errorf("%s: %+v, off by %s", key, r.Outcome, off)
	}
}

func TestLeaderWithAWrongClockStaysAndStampsTheMedian(t *testing.T) {
	t.Parallel()
	for _, by := range []int64{7 * 3600, -7 * 3600} {
		g, all := newFaultyGroup(t)
		g.awaitAllVoters()
		leader := g.leader()
		g.wantRightTime(leader, 1, "before")
		other := (leader + 1) % 3

		all[leader].Set(faults.State{ClockSeconds: by})
		all[other].Set(faults.State{ClockSeconds: -by})
		g.wantRightTime(leader, 2, "at once")
		g.await("the leader knows the clocks", func() bool {
			return slices.ContainsFunc(g.nodes[leader].Status().Nodes, func(n NodeStatus) bool {
				return n.ClockAhead.Abs() > 13*time.Hour
			})
		})
		g.nodes[leader].keepTime()
		g.wantRightTime(other, 3, "later")
		for i, n := range g.nodes {
			if off := time.Now().Round(0).Sub(n.Clock().Now()); off.Abs() > 30*time.Second {
				t.Errorf("the time of node %d is off by %s", i, off)
			}
		}
	}
}

func TestReplicatedClockDecidesBetweenTwoNodes(t *testing.T) {
	t.Parallel()
	g, all := newFaultyGroup(t)
	g.awaitAllVoters()
	g.wantRightTime(g.leader(), 1, "before")
	g.arrival(1)
	for i := range g.nodes {
		g.stop(i)
	}
	all[0].Set(faults.State{ClockSeconds: -3600})
	g.start(0)
	g.start(1)
	g.wantRightTime(0, 2, "after")
}

func TestTwoClocksThatDifferByHoursWaitForAPersonOrAThird(t *testing.T) {
	t.Parallel()
	for name, settle := range map[string]func(*group){
		"person": func(g *group) { g.nodes[0].SetTime(g.ctx(), attendance.MillisOf(time.Now())) },
		"third":  func(g *group) { g.start(2) },
	} {
		t.Run(name, func(t *testing.T) {
			g, all := newFaultyGroup(t)
			g.awaitAllVoters()
			g.wantRightTime(g.leader(), 1, "before")
			for i := range g.nodes {
				g.stop(i)
			}
			all[0].Set(faults.State{ClockSeconds: 15 * 3600})
			g.start(0)
			g.start(1)
			for _, n := range g.nodes[:2] {
				g.await("the time is in doubt", func() bool { return n.Status().Time.Doubt == siteclock.Split })
			}

			settle(g)
			g.wantRightTime(0, 2, "after")
			g.await("only a person ends the warning", func() bool {
				return g.nodes[1].Status().ClocksDiffer() == (name == "third")
			})
		})
	}
}

// newAlone returns a single node with a check-in, and the faults of its clock.
func newAlone(t *testing.T) (*group, *faults.Faults) {
	f := faults.New()
	g := newGroup(t, 1, noSeeds, func(_ int, c *Config) { c.Clock = faults.Clock{Faults: f} })
	g.startAll()
	g.await("the level is raised", func() bool { return g.nodes[0].level() == attendance.Level })
	g.wantRightTime(0, 1, "before")
	return g, f
}

func (g *group) restartWith(f *faults.Faults, ahead time.Duration) *Node {
	g.stop(0)
	f.Set(faults.State{ClockSeconds: int64(ahead / time.Second)})
	g.start(0)
	g.await("the node leads", func() bool { _, ok := g.nodes[0].IsLeader(); return ok })
	return g.nodes[0]
}

func (g *group) timeCorrections() (all []attendance.TimeCorrection) {
	err := g.nodes[0].state.View(func(tx *store.ReadTx) (err error) {
		all, err = tx.TimeCorrections()
		return err
	})
	if err != nil {
		g.t.Fatal(err)
	}
	return all
}

// arrival returns the time of the last record of a user on the first node, or 0.
func (g *group) arrival(user uint64) (at attendance.Millis) {
	if _, err := g.nodes[0].Read(g.ctx(), Read{Consistency: Strong}, func(tx *store.ReadTx) error {
		page, _, err := tx.Attendances(store.Query{UserID: user, To: attendance.Forever, Limit: 1})
		for _, r := range page {
			at = r.At
		}
		return err
	}); err != nil {
		g.t.Fatal(err)
	}
	return at
}

func TestNothingIsDecidedInAnotherYearUntilAPersonGivesTheTime(t *testing.T) {
	t.Parallel()
	for doubt, years := range map[siteclock.Doubt]time.Duration{siteclock.Behind: -17, siteclock.Ahead: 11} {
		g, f := newAlone(t)
		n := g.restartWith(f, years*365*24*time.Hour)
		// A single attempt, because the context of Propose may end during a retry.
		_, err := n.attempt(g.ctx(), checkIn(2, "early"))
		if !errors.Is(err, ErrNoLeader) || !errors.Is(err, ErrTimeUnknown) || n.Status().Time.Doubt != doubt {
			t.Errorf("%s: %v, %+v", doubt, err, n.Status().Time)
		}
		n.SetTime(g.ctx(), attendance.MillisOf(time.Now()))
		g.wantRightTime(0, 2, "after")
	}
}

func TestTimeSourceGivesTheCheckInsSinceTheStartTheirTime(t *testing.T) {
	t.Parallel()
	g, f := newAlone(t)
	g.configs[0].Synchronized = func() bool { return time.Since(g.configs[0].Clock.Now().Round(0)).Abs() < time.Hour }
	before := g.restartWith(f, 7*time.Hour).Clock().Now()
	first := g.arrival(1)
	g.checkIn(0, 2, "wrong")
	f.Set(faults.State{})

	g.await("the record has its right time", func() bool {
		at := g.arrival(2)
		return at != 0 && time.Since(at.Time()).Abs() < time.Since(before)+time.Second
	})
	g.wantRightTime(0, 3, "after")
	if g.arrival(1) != first || len(g.timeCorrections()) != 0 {
		t.Errorf("the record from before the start has moved, or shifts are left: %+v", g.timeCorrections())
	}
}

// awaitOneOffer waits for a proposed time correction of the given size, and fails if user 2's record has moved.
func (g *group) awaitOneOffer(by time.Duration, arrival attendance.Millis) {
	g.t.Helper()
	g.await("a shift is offered or done", func() bool {
		return len(g.timeCorrections()) > 0 || g.arrival(2) != arrival
	})
	all := g.timeCorrections()
	if len(all) != 1 || all[0].State != attendance.TimeCorrectionOffered ||
		(all[0].By.Duration()-by).Abs() > time.Second {
		g.t.Errorf("shifts %+v, want an offer of %s", all, by)
	}
	if got := g.arrival(2); got != arrival {
		g.t.Errorf("the record has moved by %s", (got - arrival).Duration())
	}
}

func TestClockThatIsSetBackOnlyProposesACorrection(t *testing.T) {
	t.Parallel()
	for _, trusted := range []bool{false, true} {
		g, f := newAlone(t)
		g.configs[0].TrustClock = trusted
		g.restartWith(f, 7*time.Hour)
		g.checkIn(0, 2, "since the start")
		arrival := g.arrival(2)
		f.Set(faults.State{ClockSeconds: 6 * 3600})
		g.awaitOneOffer(-time.Hour, arrival)
	}
}

func TestFixingAFastClockProposesACorrection(t *testing.T) {
	t.Parallel()
	const fast = 12 * time.Minute
	for name, setRight := range map[string]func(*group, *faults.Faults){
		"while the node runs": func(_ *group, f *faults.Faults) { f.Set(faults.State{}) },
		"while it is off":     func(g *group, f *faults.Faults) { g.restartWith(f, 0) },
	} {
		t.Run(name, func(t *testing.T) {
			g, f := newAlone(t)
			g.restartWith(f, fast)
			g.checkIn(0, 2, "fast")
			setRight(g, f)
			g.await("a shift is offered", func() bool { return len(g.timeCorrections()) == 1 })
			g.wantRightTime(0, 3, "after")
			if s := g.timeCorrections()[0]; s.State != attendance.TimeCorrectionOffered || s.By >= 0 {
				t.Errorf("shift %+v", s)
			}
		})
	}
}

func TestStepBackAfterWeeksProposesCorrectingTheLastWeek(t *testing.T) {
	t.Parallel()
	const month = 30 * 24 * 3600
	slept := new(atomic.Int64)
	f := faults.New()
	g := newGroup(t, 1, noSeeds, func(_ int, c *Config) { c.Clock = sleeper{faults.Clock{Faults: f}, slept} })
	g.startAll()
	g.await("the level is raised", func() bool { return g.nodes[0].level() == attendance.Level })
	g.checkIn(0, 1, "a month ago")
	slept.Store(int64(month * time.Second))
	g.checkIn(0, 2, "today")
	arrival := g.arrival(2)

	f.Set(faults.State{ClockSeconds: -2 * 3600})
	g.awaitOneOffer(-2*time.Hour, arrival)
	if s := g.timeCorrections()[0]; s.Until-s.From != maxShifted {
		t.Errorf("the offer covers %s", (s.Until - s.From).Duration())
	}
}

func TestTrustedClockIsBelievedForTwoYearsAfterTheStoredData(t *testing.T) {
	t.Parallel()
	doubts := map[time.Duration]siteclock.Doubt{-1: siteclock.Behind, 300: "", 365: "", 731: siteclock.Ahead}
	for days, want := range doubts {
		g, f := newAlone(t)
		g.configs[0].TrustClock = true
		n := g.restartWith(f, days*24*time.Hour)
		n.keepTime()
		if s := n.Status().Time; s.Doubt != want || s.Trust != siteclock.ByMachine || s.IsSettled() != (days == 300) {
			t.Errorf("after %d days: %+v", days, s)
		}
	}
}

func TestClockThatIsSetAheadOnlyProposesACorrection(t *testing.T) {
	t.Parallel()
	g, f := newAlone(t)
	g.restartWith(f, 0)
	g.wantRightTime(0, 2, "since the start")
	first := g.arrival(2)
	awaitOffer := func(seconds int64) {
		t.Helper()
		f.Set(faults.State{ClockSeconds: seconds})
		g.await("the offer follows the clock", func() bool {
			var by attendance.Millis
			for _, s := range g.timeCorrections() {
				by += s.By
			}
			return (by.Duration() - time.Duration(seconds)*time.Second).Abs() < time.Second
		})
	}
	awaitOffer(24 * 3600)
	awaitOffer(15 * 3600)
	awaitOffer(0)
	if g.arrival(2) != first || len(g.timeCorrections()) != 0 {
		t.Errorf("the record has moved, or shifts are left: %+v", g.timeCorrections())
	}
}

func TestClockThatIsALittleBehindIsFollowedAtOnce(t *testing.T) {
	t.Parallel()
	g, f := newAlone(t)
	g.restartWith(f, 5*time.Minute)
	g.checkIn(0, 2, "ahead")
	g.restartWith(f, 0)
	g.wantRightTime(0, 3, "after")
}

func TestRestoreKeepsTheTimeAlthoughTheLeadersClockIsWrong(t *testing.T) {
	t.Parallel()
	backup, _ := newBackup(t)
	g, all := newFaultyGroup(t, newSignInKeys)
	g.awaitAllVoters()
	leader := g.leader()
	n := g.nodes[leader]
	g.await("the cluster is founded", n.leader.isFounded)
	all[leader].Set(faults.State{ClockSeconds: 7 * 3600})
	g.await("the leader's clock is outvoted", func() bool { return !n.Clock().WasSet() })

	if _, err := g.restore(leader, backup); err != nil {
		t.Fatal(err)
	}
	g.wantRightTime(leader, 6, "after")
}

func TestRestoreInAnotherYearPutsTheTimeInDoubt(t *testing.T) {
	t.Parallel()
	backup, _ := newBackup(t)
	late := func(_ int, c *Config) { c.Clock = skewedClock{by: 11 * 365 * 24 * time.Hour} }
	g := newGroup(t, 1, noSeeds, newSignInKeys, late)
	g.startAll()
	g.await("the cluster is founded", g.nodes[0].leader.isFounded)
	done, err := g.restore(0, backup)
	if err != nil {
		t.Fatal(err)
	}
	doubt, stored := g.nodes[0].Status().Time.Doubt, metaOf(t, g.nodes[0]).Clock
	if doubt != siteclock.Ahead || stored != done.Backup.Clock {
		t.Errorf("doubt %q, and the stored time is %s", doubt, stored.Time())
	}
}

func TestRestartDoesNotEndTheWeekAfterALongGap(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	g := newGroup(t, 1)
	for _, c := range []struct {
		later   time.Duration
		settled bool
	}{{0, true}, {90 * day, false}, {91 * day, false}, {98 * day, true}} {
		g.configs[0].Clock = skewedClock{by: c.later}
		g.start(0)
		g.checkIn(0, 1, c.later.String())
		if got := g.nodes[0].Status().Time.IsSettled(); got != c.settled {
			t.Errorf("after %d days: settled %t", c.later/day, got)
		}
		g.stop(0)
	}
}

func TestErasureIsPurgedInTheWeekAfterALongGap(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1)
	g.startAll()
	g.do(0, attendance.DeactivateUser{UserID: 2})
	g.stop(0)
	g.configs[0].Clock = skewedClock{by: (attendance.CoordinateDays + 2) * 24 * time.Hour}
	g.start(0)
	g.do(0, attendance.EraseUser{UserID: 2})
	g.awaitPurge(0)
	if g.nodes[0].Status().Time.IsSettled() {
		t.Error("the time is settled")
	}
}

// sleeper is the clock of a machine that a test lets sleep.
type sleeper struct {
	faults.Clock
	slept *atomic.Int64
}

func (s sleeper) Now() time.Time { return clock.Step(s.Clock.Now(), time.Duration(s.slept.Load())) }

func (s sleeper) Boot() (string, time.Duration) {
	return "boot", time.Since(processStart) + time.Duration(s.slept.Load())
}

var processStart = time.Now()

func TestNodesThatSleepTogetherKeepTheirTime(t *testing.T) {
	t.Parallel()
	c := sleeper{slept: new(atomic.Int64)}
	g := newGroup(t, 3, func(_ int, cfg *Config) { cfg.Clock = c })
	g.startAll()
	g.awaitAllVoters()
	g.checkIn(g.leader(), 1, "before the sleep")
	g.await("all nodes know the time", func() bool {
		return !slices.ContainsFunc(g.nodes, func(n *Node) bool {
			s := n.Status().Time
			return !s.Agreed || s.Paused
		})
	})

	c.slept.Store(int64(2 * time.Hour))
	for _, n := range g.nodes {
		n.keepTime() // with the probes from before the sleep
		s := n.Status().Time
		if s.Paused || (s.Time-s.Machine).Duration().Abs() > time.Minute {
			t.Errorf("%s: %+v", n.cfg.Name, s)
		}
	}
}

func TestNonVoterSharesTheDoubtOfItsLeader(t *testing.T) {
	t.Parallel()
	f := faults.New()
	g := newGroup(t, 2, func(i int, c *Config) {
		if i == 0 {
			c.BootstrapExpect, c.Join = 1, nil
			c.Clock = faults.Clock{Faults: f}
		} else {
			c.BootstrapExpect, c.NonVoter = 0, true
		}
	})
	g.start(0)
	g.start(1)
	g.checkIn(1, 1, "before")

	hasDoubt := func() bool { return g.nodes[1].Status().Time.Doubt == siteclock.Behind }
	f.Set(faults.State{ClockSeconds: -17 * 365 * 86400})
	g.await("the non-voter doubts the time", hasDoubt)
	f.Set(faults.State{})
	g.await("it knows the time again", func() bool { return !hasDoubt() })
	g.checkIn(1, 2, "after")
}

func (g *group) countShifted(s attendance.TimeCorrection) (count int) {
	if err := g.nodes[0].state.View(func(tx *store.ReadTx) error {
		for _, err := range tx.Shifted(s) {
			if err != nil {
				return err
			}
			count++
		}
		return nil
	}); err != nil {
		g.t.Fatal(err)
	}
	return count
}

func TestLeaderDecidesNothingAtATimeThatNoQuorumHasAgreedOn(t *testing.T) {
	t.Parallel()
	g, _ := newFaultyGroup(t, steadyLeader)
	g.awaitAllVoters()
	g.wantRightTime(g.leader(), 1, "before")
	leader := g.leader()
	n := g.nodes[leader]
	e, err := n.storedEvidence(true)
	if err != nil {
		t.Fatal(err)
	}

	// A leader has such a time if its clock ends a doubt while it has no recent probes.
	n.adjusting.Lock()
	n.site.Follow(siteclock.View{Time: n.site.Status().Time}, e)
	err = n.leader.checkPropose(anyEpoch)
	n.adjusting.Unlock()
	if !errors.Is(err, ErrNoLeader) {
		t.Errorf("error %v, want %v", err, ErrNoLeader)
	}

	g.wantRightTime(leader, 2, "after the next comparison")
}
