package siteclock

import (
	"cmp"
	"strconv"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
)

const (
	minute = attendance.Millis(60_000)
	day    = attendance.DayMillis

	// evening is the last stored time: Monday, 4 January 2027, 15:20 in Jakarta.
	evening = attendance.Millis(1_799_050_800_000)
	morning = evening + 15*hour + 20*minute // Tuesday 06:40
	in2010  = attendance.Millis(1_262_304_000_000)
	in2037  = morning + 3650*day
)

// machine is a PC whose clock a test sets.
type machine struct {
	clock.System
	origin       time.Time
	awake, slept time.Duration
	shows        attendance.Millis
	synchronized bool
}

func (m *machine) Now() time.Time {
	t := m.origin.Add(m.awake)
	return clock.Step(t, m.shows.Time().Sub(t.Round(0)))
}

func (m *machine) Boot() (string, time.Duration) { return "boot", m.awake + m.slept }

// node is a Clock with its machine and the stored time.
type node struct {
	*Clock
	t      *testing.T
	pc     *machine
	stored attendance.Millis
	voters int
}

func start(t *testing.T, shows attendance.Millis, others ...Reading) *node {
	pc := &machine{origin: time.Now(), shows: shows}
	n := &node{New(pc, func() bool { return pc.synchronized }), t, pc, evening, 1 + len(others)}
	n.Evaluate(Evidence{Stored: evening, History: 1}) // before it knows the others
	n.evaluate(others...)
	return n
}

// voters identifies each reading by its position. A zero reading is an absent voter.
func voters(readings ...Reading) (all []Voter) {
	for i, r := range readings {
		if r != (Reading{}) {
			all = append(all, Voter{r, strconv.Itoa(i), r.Time})
		}
	}
	return all
}

func (n *node) evaluate(others ...Reading) { n.evaluateVoters(voters(others...)) }

func (n *node) evaluateVoters(others []Voter) {
	n.Evaluate(Evidence{Stored: n.stored, History: 1, Others: others, Voters: n.voters, Quorum: true})
}

// work lets time pass, and stores an entry if the time is known.
func (n *node) work(d attendance.Millis) {
	n.pc.awake += d.Duration()
	n.pc.shows += d
	if s := n.Status(); s.Doubt == "" && !s.Jumped {
		n.stored = s.Time
	}
}

func (n *node) set(to attendance.Millis) {
	n.pc.shows = to
	n.evaluate()
}

func (n *node) want(at attendance.Millis, doubt Doubt) {
	n.t.Helper()
	if s := n.Status(); s.Time != at || s.Doubt != doubt || attendance.MillisOf(n.Now()) != at {
		n.t.Errorf("%s with doubt %q, want %s with %q", s.Time.Time(), s.Doubt, at.Time(), doubt)
	}
}

func (n *node) wantStep(from, by attendance.Millis, state attendance.TimeCorrectionState) {
	n.t.Helper()
	var step attendance.TimeCorrection
	for next, ok := n.NextStep(); ok; next, ok = n.NextStep() {
		n.Stored(next)
		step = cmp.Or(step, next.TimeCorrection)
	}
	if step.From == step.Until {
		step.State = 0 // It covers nothing.
	}
	if step.From != from || step.By != by || step.State != state {
		n.t.Errorf("step %+v, want one from %d by %d in state %d", step, from, by, state)
	}
}

func (n *node) wantNoStep() { n.t.Helper(); n.wantStep(0, 0, 0) }

func TestStartBelievesOnlyAPlausibleClock(t *testing.T) {
	for name, c := range map[string]struct {
		shows, want attendance.Millis
		others      []Reading
		doubt       Doubt
	}{
		"the next morning":   {shows: morning, want: morning},
		"after the holidays": {shows: morning + 60*day, want: morning + 60*day},
		"a little behind":    {shows: evening - 9*minute, want: evening - 9*minute},
		"one an hour behind": {shows: evening - hour, others: []Reading{{Time: evening}}, want: evening},
		"three hours behind": {shows: evening - 3*hour, want: evening, doubt: Behind},
		"a flat battery":     {shows: in2010, want: evening, doubt: Behind},
		"a wrong year":       {shows: morning + 365*day, want: evening, doubt: Ahead},
		"two flat of three":  {shows: in2010, others: []Reading{{Time: in2010}, {Time: morning}}, want: morning},
		"three apart": {
			shows: evening, others: []Reading{{Time: morning + hour}, {Time: morning}}, want: evening, doubt: Split,
		},
		"two of three agree": {shows: evening, others: []Reading{{Time: morning}, {Time: morning}}, want: morning},
		"two a little apart": {shows: morning + 20*minute, others: []Reading{{Time: morning}}, want: morning},
		"one stood still":    {shows: morning, others: []Reading{{Time: evening}}, want: evening, doubt: Split},
		"a source against two": {
			shows: morning, others: []Reading{{Time: morning}, {in2037, BySource}}, want: in2037,
		},
		"a person over a source": {
			shows: in2010, others: []Reading{{morning, ByPerson}, {in2037, BySource}}, want: morning,
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := start(t, c.shows, c.others...)
			n.want(c.want, c.doubt)
			n.wantNoStep()
		})
	}
}

func TestDoubtEndsWithACorrectionASourceOrAPerson(t *testing.T) {
	for name, end := range map[string]func(*node){
		"correction": func(n *node) { n.pc.shows = morning },
		"source":     func(n *node) { n.pc.shows, n.pc.synchronized = morning, true },
		"person":     func(n *node) { n.Set(morning) },
	} {
		t.Run(name, func(t *testing.T) {
			for _, wrong := range []attendance.Millis{in2010, in2037} {
				n := start(t, wrong)
				received := n.Now()
				n.work(hour)
				n.evaluate()
				if s := n.Status(); s.Doubt == "" || s.Time != evening+hour || s.IsSettled() {
					t.Errorf("after an hour: %+v", s)
				}
				end(n)
				n.evaluate()
				n.want(morning, "")
				n.wantNoStep()
				if age := n.Now().Sub(received); age != time.Hour {
					t.Errorf("a check-in of an hour ago is %s old", age)
				}
			}
		})
	}
}

func TestSystemClockChangeWaitsForTheNextEvaluation(t *testing.T) {
	n := start(t, morning)
	n.pc.shows = in2037
	n.want(morning, "")
	n.evaluate()
	n.want(morning, Ahead)
	n.set(morning)
	n.want(morning, "")
	n.wantNoStep()
}

func TestSleepIsNoStep(t *testing.T) {
	n := start(t, morning)
	n.pc.slept, n.pc.shows = time.Hour, morning+hour
	n.want(morning+hour, "")
	n.evaluate()
	n.wantNoStep()
}

func TestPauseOfAMachineThatMaySleepProposesNoCorrection(t *testing.T) {
	for _, hasSource := range []bool{false, true} {
		n := start(t, morning)
		evaluate := func() {
			n.Evaluate(Evidence{Stored: n.stored, History: 1, Voters: 1, Quorum: true, Sleeps: true})
		}
		n.work(5 * minute)
		n.pc.shows, n.pc.synchronized = morning+50*minute, hasSource
		evaluate()
		n.want(morning+50*minute, "")
		n.wantStep(morning, 45*minute, 0)

		n.work(5 * minute)
		n.Set(morning + 2*hour)
		evaluate()
		n.wantStep(morning+50*minute, 65*minute, attendance.TimeCorrectionOffered)
	}
}

func TestStepsOfTheClock(t *testing.T) {
	const offered, running = attendance.TimeCorrectionOffered, attendance.TimeCorrectionRunning
	for name, c := range map[string]struct {
		starts, works, by attendance.Millis
		checked, source   bool // a source has answered before the step, and at it
		want              attendance.TimeCorrectionState
		doubt             Doubt
	}{
		"drift":                       {starts: morning, works: hour, by: -3 * minute},
		"back from the BIOS's time":   {starts: morning + 7*hour, works: 5 * minute, by: -7 * hour, want: offered},
		"back before what was stored": {starts: morning + 7*hour, works: 5 * minute, by: -day, doubt: Behind},
		"back after a day of work":    {starts: morning + 7*hour, works: day, by: -7 * hour, doubt: Behind},
		"two hours back after a day":  {starts: morning, works: day, by: -2 * hour, want: offered},
		"ahead":                       {starts: evening + minute, works: 5 * minute, by: 15 * hour, want: offered},
		"ahead by a source": {
			starts: evening + minute, works: 5 * minute, by: 15 * hour, source: true, want: running,
		},
		"by a source after a whole day": {starts: evening + minute, works: day, by: hour, source: true, want: offered},
		"a paused virtual machine":      {starts: morning, by: hour, checked: true, source: true, want: offered},
	} {
		t.Run(name, func(t *testing.T) {
			n := start(t, c.starts)
			n.pc.synchronized = c.checked
			n.evaluate()
			n.work(c.works)
			n.pc.synchronized = c.source
			n.set(c.starts + c.works + c.by)
			switch {
			case c.doubt != "":
				n.want(c.starts+c.works, c.doubt)
				n.wantNoStep()
			case c.want == 0:
				n.want(c.starts+c.works+c.by, "")
				n.wantNoStep()
			default:
				n.want(c.starts+c.works+c.by, "")
				n.wantStep(c.starts, c.by, c.want)
			}
		})
	}
}

func TestProposedCorrectionCoversTheTimesBeforeADriftBackward(t *testing.T) {
	const latest = morning + 2*hour
	for name, drift := range map[string]func(*node){
		"as the leader": func(n *node) { n.set(latest - 9*minute) },
		"as a follower": func(n *node) {
			n.pc.shows = latest - 9*minute
			leader := n.Status().View
			leader.Time = n.pc.shows
			n.Follow(leader, Evidence{Stored: n.stored, History: 1, Quorum: true})
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := start(t, morning+hour)
			n.wantNoStep()
			n.work(hour)
			drift(n)
			n.work(minute)

			// The second proposal belongs to a new run, so it must not reach as far as the first.
			for _, until := range []attendance.Millis{latest + 1, latest - 38*minute + 1} {
				n.set(n.pc.shows - 30*minute)
				step, _ := n.NextStep()
				if step.TimeCorrection.Until != until || step.TimeCorrection.By != -30*minute {
					t.Errorf("proposed %+v, want a correction by -30 minutes until %d", step.TimeCorrection, until)
				}
				n.Stored(step)
			}
		})
	}
}

func TestClockMayBeBehindUntilItIsCheckedAndAfterAStepBack(t *testing.T) {
	n := start(t, morning)
	n.Set(morning + day)
	n.evaluate()
	n.wantStep(morning, day, attendance.TimeCorrectionOffered)
	n.set(morning + 2*day)
	n.wantStep(morning+day, day, 0)
	n.set(morning + day)
	n.wantStep(morning+2*day, -day, attendance.TimeCorrectionOffered)
	for _, from := range []attendance.Millis{morning + day, morning + 2*day} {
		n.set(from + day)
		n.wantStep(from, day, attendance.TimeCorrectionOffered)
	}
}

func TestTimeOfAPersonLastsUntilTheMachineIsSet(t *testing.T) {
	n := start(t, in2010)
	n.Set(morning)
	for days := range attendance.Millis(3) {
		n.evaluate()
		n.want(morning+days*day, "")
		n.work(day)
	}
	n.set(morning + 3*day + minute)
	n.want(morning+3*day+minute, "")
}

func TestTimeOfAPersonStaysForgottenWhenTheMachineIsSetBack(t *testing.T) {
	n := start(t, morning)
	n.Set(morning + hour)
	n.evaluate()
	n.set(morning + 25*minute)
	n.set(morning)
	n.want(morning, "")
}

func TestLossOfAVoterOrOfItsSourceMovesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		own, other attendance.Millis // by which the clocks that stay are ahead
		lost       Trust
	}{
		"the middle of three minutes":   {3 * minute, -3 * minute, ByMachine},
		"the middle of fifteen minutes": {15 * minute, -15 * minute, ByMachine},
		"a source, and one is ahead":    {7 * hour, 0, BySource},
		"a source, and two are ahead":   {7 * hour, 7 * hour, BySource},
		"a source, and two are behind":  {-15 * minute, -15 * minute, BySource},
		"a source, and two are flat":    {in2010 - morning, in2010 - morning, BySource},
	} {
		t.Run(name, func(t *testing.T) {
			n := start(t, morning+c.own, Reading{Time: morning + c.other}, Reading{morning, c.lost})
			n.work(day)
			now := morning + day
			other := Reading{Time: now + c.other}

			n.Evaluate(Evidence{Stored: now, History: 1})
			n.want(now, "")
			n.evaluate(other)
			n.want(now, "")
			n.evaluate(other, Reading{Time: now})
			n.want(now, "")
			n.evaluate(other, Reading{now, c.lost})
			n.want(now, "")
			n.wantNoStep()
		})
	}
}

func TestClockThatIsBehindDoesNotEndTheDoubtByCatchingUp(t *testing.T) {
	n := start(t, evening-3*hour)
	n.work(4 * hour)
	n.evaluate()
	n.want(evening+4*hour, Behind)

	n = start(t, morning)
	n.work(day)
	n.set(morning + day - 3*hour)
	n.work(4 * hour)
	n.evaluate()
	n.want(morning+day+4*hour, Behind)
}

func TestRestoreDeterminesTheTimeLikeAStart(t *testing.T) {
	for _, c := range []struct {
		shows, want attendance.Millis
		doubt       Doubt
	}{{in2010, evening, Behind}, {in2037, evening, Ahead}, {morning, morning, ""}} {
		pc := &machine{origin: time.Now(), shows: c.shows}
		n := &node{New(pc, nil), t, pc, 0, 1}
		n.evaluate()
		n.want(c.shows, "")
		n.Evaluate(Evidence{Stored: evening, History: 2, Quorum: true})
		n.want(c.want, c.doubt)
	}
}

func TestNothingExpiresInTheWeekAfterALongGap(t *testing.T) {
	if !start(t, morning+3*day).Status().IsSettled() {
		t.Error("a weekend unsettles the time")
	}
	for name, settle := range map[string]func(*node){
		"a week":       func(n *node) { n.work(day) },
		"a person":     func(n *node) { n.Set(n.pc.shows) },
		"a correction": func(n *node) { n.pc.shows = morning + 6*day; n.Set(n.pc.shows) },
	} {
		n := start(t, morning+30*day)
		n.work(6 * day)
		n.evaluate()
		before := n.Status().IsSettled()
		settle(n)
		n.evaluate()
		if after := n.Status().IsSettled(); before || !after {
			t.Errorf("%s: settled before %t, after %t", name, before, after)
		}
	}
}
