package notices

import (
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
)

var (
	errUnclear    = &gateway.Error{Class: gateway.ErrUnknown, Fault: gateway.Unclear}
	errRestricted = &gateway.Error{Class: gateway.ErrRefused, Fault: gateway.Restricted}
)

// looksDownUntil runs the senders up to a time, and reports whether the gateway has counted as failing meanwhile.
func (s *school) looksDownUntil(clock string) (isDown bool) {
	for s.Now() < s.at(clock) {
		s.runFor(time.Second)
		isDown = isDown || s.nodes[s.leader].sender.Report().IsFailing
	}
	return isDown
}

// wantFaults checks the error codes of all notices, in the order of their pupils.
func (s *school) wantFaults(want ...gateway.Fault) {
	s.T.Helper()
	var got []gateway.Fault
	for _, n := range s.notices() {
		got = append(got, gateway.Fault(n.Fault))
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("the faults are %q, want %q", got, want)
	}
}

func TestUnclearErrorsGiveThreeCopiesAndARetraction(t *testing.T) {
	s := newSchool(t)
	s.answer = always(errUnclear)
	s.morning(1, 11)
	if !s.looksDownUntil("08:10") || len(s.taken) != 2*3 {
		t.Errorf("the gateway took %v, or counted as working", s.taken)
	}
	s.wantFaults(gateway.Unclear, gateway.Unclear)

	// A tap that is undone brings no fourth copy.
	s.answer, s.taken = nil, nil
	tap := s.correct(1, attendance.Present)
	s.runFor(5 * time.Second)
	s.remove(attendance.CorrectionFact, tap)
	s.runUntil("08:12")
	s.wantStates("1 absent failed", "1 retraction withdrawn", "11 absent failed")

	s.correct(1, attendance.Present)
	s.runUntil("08:13")
	s.wantTaken("p1 is recorded as present")
}

func TestUnclearErrorsOfOneNumberAreAttributedToThatNumber(t *testing.T) {
	for i, bad := range []uint64{1, 2, 11} {
		s := newSchool(t)
		s.answer = only(bad, errUnclear)
		s.morning(1, 2, 11)
		if s.looksDownUntil("08:01") {
			t.Errorf("the number of pupil %d has made the gateway look down", bad)
		}

		want := make([]gateway.Fault, 3)
		want[i] = gateway.WrongNumber
		s.wantFaults(want...)
	}
}

func TestUnclearTriesOutlastARestartOfTheGateway(t *testing.T) {
	s := newSchool(t)
	s.answer = always(errLost)
	s.morning(1)
	s.runFor(110 * time.Second)
	s.answer = nil
	s.runUntil("08:03")
	s.wantStates("1 absent sent")
}

func TestRestrictedAccountTriesEachMessageOnceAndSlowly(t *testing.T) {
	s := newSchool(t)
	s.answer = always(errRestricted)
	s.morning(1, 2, 11)
	if s.looksDownUntil("08:10") || len(s.attempts) != 3 {
		t.Errorf("the gateway had %d attempts, or counted as failing", len(s.attempts))
	}
	s.wantGaps(30 * time.Second)
	s.wantFaults(gateway.Restricted, gateway.Restricted, gateway.Restricted)
}

func TestPausesVaryByUpToAHalf(t *testing.T) {
	s := newSchool(t)
	s.configure(func(m *Settings) { m.Pause = MaxPause })
	s.morning(1, 2, 11, 12)
	s.runUntil("08:06")

	var gaps []time.Duration
	for i, at := range s.attempts[1:] {
		gaps = append(gaps, at.Sub(s.attempts[i]))
	}
	least, most := slices.Min(gaps), slices.Max(gaps)
	if len(gaps) != 3 || least == most || least < time.Minute || most > 90*time.Second {
		t.Errorf("the pauses are %v", gaps)
	}
}
