package siteclock

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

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
	n.judge(others...)
	return n
}

func (n *node) follow(t attendance.Millis, others ...Reading) {
	n.Follow(View{Time: t, Agreed: true}, Evidence{Stored: n.stored, History: 1, Others: others, Quorum: true})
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
				n.judge(c.others...)
				n.want(c.want, c.doubt)
			})
		}
	}
}

func TestTimeIsDisputedUntilTheSecondSurvivorIsSet(t *testing.T) {
	for _, trust := range []Trust{ByMachine, BySource, ByPerson} {
		n := startConfirmed(t, 3, trust)
		n.judge(clocks(morning)...)
		n.want(evening, "")
		before := n.Status().Disputed

		n.pc.shows, n.pc.synchronized = morning, false
		n.judge(clocks(morning)...)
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
		n.judge(clocks(wrong, wrong)...)
		n.want(morning, Split)
	}
	n.judge(clocks(morning, wrong, wrong)...)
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
	n.judge(clocks(morning)...)
	n.want(morning, "")
}

func TestCopiedTimeThatNoClockShowsIsInDoubt(t *testing.T) {
	pc := &machine{origin: time.Now(), shows: morning}
	n := &node{New(pc, nil), t, pc, evening}
	n.Judge(Evidence{Stored: evening, History: 1})
	n.follow(evening, clocks(morning)...)
	n.judge(clocks(morning)...)
	n.want(evening, Split)
}
