package siteclock

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// absent is the time of a voter that does not respond.
const absent = 0

// clocks returns unconfirmed readings.
func clocks(times ...attendance.Millis) (all []Reading) {
	for _, t := range times {
		all = append(all, Reading{Time: t})
	}
	return all
}

// startConfirmed returns one of several voters that all show the evening with the same trust.
func startConfirmed(t *testing.T, voters int, trust Trust) *node {
	others := slices.Repeat([]Reading{{evening, trust}}, voters-1)
	n := start(t, evening, others...)
	n.pc.synchronized = trust == BySource
	if trust == ByPerson {
		n.Set(evening)
	}
	n.evaluate(others...)
	return n
}

func (n *node) follow(t attendance.Millis, others ...Reading) {
	n.followView(View{Time: t, Agreed: true}, others...)
}

func (n *node) followView(v View, others ...Reading) {
	n.Follow(v, Evidence{Stored: n.stored, History: 1, Others: voters(others...), Voters: n.voters, Quorum: true})
}

// successor returns a node that has just started, and has copied the time of n.
func (n *node) successor(shows attendance.Millis, others ...Reading) *node {
	pc := &machine{origin: time.Now(), shows: shows}
	next := &node{New(pc, nil), n.t, pc, n.stored, n.voters}
	next.Evaluate(Evidence{Stored: n.stored, History: 1})
	next.followView(n.Status().View, others...)
	return next
}

// wantDisputed checks that the time continues with a warning, and that other nodes may copy it.
func (n *node) wantDisputed(at attendance.Millis) {
	n.t.Helper()
	n.want(at, "")
	if disputed, set := n.Status().Disputed, n.WasSet(); !disputed || set {
		n.t.Errorf("disputed %t, set %t, want only disputed", disputed, set)
	}
}

func TestOnlyRespondingVotersDecideAfterAPause(t *testing.T) {
	for name, c := range map[string]struct {
		voters int
		others []Reading
		want   attendance.Millis
		doubt  Doubt
	}{
		"one of three is dead":             {3, clocks(morning), morning, ""},
		"one of three stood still":         {3, clocks(morning, evening), morning, ""},
		"one of five is dead":              {5, clocks(morning, morning, morning), morning, ""},
		"two of five are dead":             {5, clocks(morning, morning), morning, ""},
		"two are dead and one stood still": {5, clocks(morning, evening), morning, ""},
		"the other survivor is in 2010":    {3, clocks(in2010), morning, ""},
		"the other survivor is behind":     {3, clocks(morning - 7*hour), evening, Split},
		"the other survivor is ahead":      {3, clocks(morning + 7*hour), evening, Split},
	} {
		for _, trust := range []Trust{ByMachine, BySource, ByPerson} {
			t.Run(fmt.Sprint(name, " with trust ", trust), func(t *testing.T) {
				n := startConfirmed(t, c.voters, trust)
				n.pc.shows, n.pc.synchronized = morning, false
				n.evaluate(c.others...)
				n.want(c.want, c.doubt)
			})
		}
	}
}

func TestTimeIsDisputedUntilTheSecondSurvivorIsSet(t *testing.T) {
	for _, trust := range []Trust{ByMachine, BySource, ByPerson} {
		n := startConfirmed(t, 3, trust)
		n.evaluate(clocks(morning)...)
		n.want(evening, "")
		before := n.Status().Disputed

		n.pc.shows, n.pc.synchronized = morning, false
		n.evaluate(clocks(morning)...)
		n.want(morning, "")
		if after := n.Status().Disputed; !before || after {
			t.Errorf("trust %d: disputed before %t, after %t", trust, before, after)
		}
	}
}

func TestOutvotedClocksDoNotWinWhenVotersDie(t *testing.T) {
	const wrong = morning + 7*hour
	n := start(t, morning, clocks(morning, morning, morning, morning)...)
	n.follow(morning, clocks(morning, morning, wrong, wrong)...)
	for range 2 {
		n.evaluate(clocks(absent, absent, wrong, wrong)...)
		n.wantDisputed(morning)
	}
	n.evaluate(clocks(morning, absent, wrong, wrong)...)
	n.want(morning, "")
	n.wantNoStep()
}

func TestSuccessorMakesTheStepThatItsLeaderHasMissed(t *testing.T) {
	n := startConfirmed(t, 3, ByMachine)
	n.pc.shows = morning
	n.follow(evening, clocks(morning, morning)...)
	if !n.Status().Disputed {
		t.Error("the leader's time is undisputed, although no clock shows it")
	}
	n.evaluate(clocks(morning)...)
	n.want(morning, "")
}

func TestUnconfirmedCopiedTimeYieldsToTheClocks(t *testing.T) {
	for _, others := range [][]Reading{clocks(morning), clocks(evening, morning)} {
		n := startConfirmed(t, 3, ByMachine).successor(morning, others...)
		n.evaluate(others...)
		n.want(morning, "")
	}
}

func TestPausedVoterWithholdsItsTimeUntilAQuorumVotes(t *testing.T) {
	for _, trust := range []Trust{ByMachine, BySource, ByPerson} {
		n := startConfirmed(t, 3, trust)
		n.pc.shows, n.pc.synchronized = morning, false
		n.Evaluate(Evidence{Stored: evening, History: 1})
		before := n.WasSet()
		n.evaluate(clocks(morning, morning)...)
		n.want(morning, "")
		if after := n.WasSet(); !before || after {
			t.Errorf("trust %d: withheld before %t, after %t", trust, before, after)
		}
	}
}

func TestReturnOfAWrongClockMovesNothing(t *testing.T) {
	const wrong = morning + 7*hour
	for _, third := range []attendance.Millis{wrong, absent} {
		n := start(t, wrong, Reading{morning, BySource}, Reading{Time: third})
		for _, others := range [][]Reading{
			clocks(morning, third), clocks(morning), clocks(morning, wrong), clocks(absent, wrong),
		} {
			for _, leader := range []*node{n, n.successor(wrong, others...)} {
				leader.evaluate(others...)
				leader.wantDisputed(morning)
				leader.wantNoStep()
			}
		}
	}
}

func TestTimeOfAPersonSurvivesRestartsInTurn(t *testing.T) {
	const now, wrong = morning + 2*day, morning + 2*day + 7*hour
	n := start(t, morning+7*hour, clocks(morning+7*hour, morning+7*hour)...)
	n.Set(morning)
	n.evaluate(clocks(morning + 7*hour)...)
	n.work(2 * day)
	for _, shown := range [][]Reading{clocks(now, now), clocks(wrong, now), clocks(wrong), clocks(wrong, wrong)} {
		others := voters(shown...)
		for i := range others {
			others[i].Machine = wrong
		}
		n.evaluateVoters(others)
		n.want(now, "")
	}

	n = n.successor(wrong, clocks(wrong, wrong)...)
	n.evaluate(clocks(wrong, wrong)...)
	n.wantDisputed(now)
}

func TestSettingOneClockDoesNotLetOtherWrongClocksWin(t *testing.T) {
	const wrong = morning + 7*hour
	n := start(t, wrong, Reading{morning, BySource}, Reading{Time: wrong})
	n.evaluate(clocks(in2010, wrong)...)
	n.wantDisputed(morning)

	next := n.successor(wrong, clocks(in2010, wrong)...)
	next.evaluate(clocks(in2010, wrong)...)
	next.wantDisputed(morning)
	next.evaluate(clocks(morning, wrong)...)
	next.wantDisputed(morning)
}

func TestPauseOfOneWrongClockDoesNotLetTheWrongClocksWin(t *testing.T) {
	const wrong = morning - hour
	n := start(t, wrong, Reading{morning, BySource}, Reading{Time: wrong}, Reading{Time: wrong})
	n.evaluate(clocks(absent, wrong, wrong)...)
	n.evaluate(clocks(absent, wrong, wrong-20*minute)...)
	n.wantDisputed(morning)
	n.wantNoStep()
}

func TestLossOfTheQuorumDoesNotEndASplit(t *testing.T) {
	alone := Evidence{Stored: evening, History: 1}
	for name, end := range map[string]func(*node){
		"a quorum agrees":  func(n *node) { n.evaluate(clocks(morning)...) },
		"a person sets it": func(n *node) { n.Set(morning); n.Evaluate(alone) },
		"a source answers": func(n *node) { n.pc.synchronized = true; n.Evaluate(alone) },
	} {
		t.Run(name, func(t *testing.T) {
			n := start(t, morning, clocks(morning+2*hour, morning+7*hour)...)
			n.Evaluate(alone)
			n.want(evening, Split)

			end(n)
			n.want(morning, "")
		})
	}
}

func TestUnconfirmedTimeYieldsToAMajorityOfAllVoters(t *testing.T) {
	const wrong = morning + 7*hour
	for name, c := range map[string]struct {
		others    []Reading
		confirmed bool
		want      attendance.Millis
	}{
		"two of three":       {others: clocks(morning, morning), want: morning},
		"three of five":      {others: clocks(morning, morning, morning, absent), want: morning},
		"two of five":        {others: clocks(morning, morning, absent, absent), want: wrong},
		"two that differ":    {others: clocks(morning, morning+20*minute), want: wrong},
		"two flat batteries": {others: clocks(in2010, in2010), want: wrong},
		"a confirmed time":   {others: clocks(morning, morning), confirmed: true, want: wrong},
	} {
		t.Run(name, func(t *testing.T) {
			n := start(t, wrong)
			n.pc.synchronized = c.confirmed
			n.evaluate()
			n.pc.synchronized = false

			// The node meets each clock alone first, so that none counts as set later.
			n.voters = 1 + len(c.others)
			for _, v := range voters(c.others...) {
				n.evaluateVoters([]Voter{v})
			}
			n.want(wrong, "")
			n.evaluate(c.others...)
			n.want(c.want, "")
		})
	}
}

func TestAgreedTimeContinuesAcrossARestoreIfItIsPlausible(t *testing.T) {
	for name, c := range map[string]struct {
		own    attendance.Millis
		others Reading
	}{
		"the leader is ahead":      {morning + 7*hour, Reading{Time: morning}},
		"the leader is behind":     {morning - 7*hour, Reading{Time: morning}},
		"the leader is in 2010":    {in2010, Reading{Time: morning}},
		"the others have a source": {morning + 7*hour, Reading{morning, BySource}},
		"the others are in 2010":   {morning, Reading{Time: in2010}},
		"the others are in 2037":   {morning, Reading{Time: in2037}},
	} {
		t.Run(name, func(t *testing.T) {
			pc := &machine{origin: time.Now(), shows: c.own}
			n := &node{New(pc, nil), t, pc, 0, 3}
			n.Evaluate(Evidence{History: 1, Others: voters(c.others, c.others), Voters: 3, Quorum: true})
			n.want(c.others.Time, "")

			for _, back := range []int{0, 0, 1, 2} {
				others := voters(c.others, c.others)[:back]
				n.Evaluate(Evidence{
					Stored: evening, History: 2, Others: others, Voters: 1 + back, Quorum: true,
				})
				n.want(morning, "")
			}
			confirmed := c.others.Trust == BySource
			want := attendance.ClockRun{Began: morning, After: evening, IsStart: true, Checked: confirmed}
			if step, _ := n.NextStep(); step.Next != want {
				t.Errorf("the restore begins the run %+v, want %+v", step.Next, want)
			}
			n.wantNoStep()
		})
	}
}
