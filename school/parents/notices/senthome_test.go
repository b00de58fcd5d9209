package notices

import (
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
)

const (
	sentHome = "Dear parent, p1 (X-1) was sent home ill on Monday, 23 November 2026 at 10:15. " +
		"Please contact the homeroom teacher. Thank you.\nThe school"
	stayed = "p1 is recorded as present, and arrived at 06:00"
)

// newCaringSchool returns a school at 10:15 that reports illnesses. All pupils have come.
func newCaringSchool(t *testing.T) *school {
	s := newSchool(t)
	s.configure(func(c *Settings) { c.SentHome = true })
	s.arrive(allBut()...)
	s.jump("10:15")
	return s
}

// sendHome sends pupil 1 home ill as of Monday at 10:15, and runs the senders for some time.
func (s *school) sendHome(wait time.Duration, changes ...func(*attendance.Note)) attendance.Outcome {
	s.T.Helper()
	n := attendance.Note{
		UserID: 1, Dates: attendance.Dates{First: s.monday, Last: s.monday + 1}, Code: attendance.Sick,
		State: attendance.Approved, Reason: attendance.SentHome, From: attendance.Bound{Set: true, At: 10*60 + 15},
	}
	for _, change := range changes {
		change(&n)
	}
	entered := s.Put(n)
	s.runFor(wait)
	return entered
}

func TestIllnessIsToldOnce(t *testing.T) {
	s := newCaringSchool(t)
	s.sendHome(time.Minute)
	if taken := s.wantTaken(sentHome); len(taken) == 1 && taken[0].Kind != gateway.SentHome {
		t.Errorf("the kind is %q", taken[0].Kind)
	}

	s.elect(1)
	s.sendHome(2 * time.Minute)
	s.jump("30:50") // The note lasts until Tuesday.
	s.arrive(allBut(1)...)
	s.runFor(2 * time.Minute)
	s.wantTaken()
}

func TestIllnessHasNoMessage(t *testing.T) {
	with := func(change func(*attendance.Note)) func(*school) {
		return func(s *school) { s.sendHome(0, change) }
	}
	enteredAt := func(clock string) func(*school) {
		return func(s *school) {
			s.jump(clock)
			s.sendHome(0)
		}
	}
	for name, enter := range map[string]func(*school){
		"by default": func(s *school) {
			s.configure(func(*Settings) {})
			s.sendHome(0)
		},
		"reported by the mother": func(s *school) {
			s.requestFromLink()
			s.sendHome(0)
		},
		"undone at once":   func(s *school) { s.remove(attendance.NoteFact, s.sendHome(10*time.Second)) },
		"not ill":          with(func(n *attendance.Note) { n.Code = attendance.Excused }),
		"only requested":   with(func(n *attendance.Note) { n.State = attendance.Requested }),
		"a sick note":      with(func(n *attendance.Note) { n.Reason = 0 }),
		"in the evening":   enteredAt("19:00"),
		"on the next days": enteredAt("54:30"),
	} {
		t.Run(name, func(t *testing.T) {
			s := newCaringSchool(t)
			enter(s)
			s.runFor(2 * time.Minute)
			for _, m := range s.taken {
				if strings.HasPrefix(m.Text, "p1 ") || m.Kind == gateway.SentHome {
					t.Errorf("the gateway took %q", m.Text)
				}
			}
		})
	}
}

func TestIllnessThatIsTakenBackIsRetracted(t *testing.T) {
	s := newCaringSchool(t)
	for _, want := range [][]string{{sentHome, stayed}, {sentHome, stayed}, nil} {
		s.remove(attendance.NoteFact, s.sendHome(time.Minute))
		s.runFor(2 * time.Minute)
		s.wantTaken(want...)
	}
}

func TestSickNoteRetractsNoIllness(t *testing.T) {
	s := newCaringSchool(t)
	entered := s.sendHome(time.Minute)
	s.correct(1, attendance.Sick)
	s.remove(attendance.NoteFact, entered)
	s.runFor(2 * time.Minute)
	s.wantTaken(sentHome)
}

func TestIllnessWaitsForTheGateway(t *testing.T) {
	s := newCaringSchool(t)
	s.answer = func(gateway.Message) error {
		return &gateway.Error{Class: gateway.ErrUnavailable, Fault: gateway.Other}
	}
	s.sendHome(2 * time.Minute)
	s.answer = nil
	s.runFor(5 * time.Minute)
	s.wantTaken(sentHome)
}

func TestUnclearIllnessIsRepeatedUnderOneID(t *testing.T) {
	s := newCaringSchool(t)
	s.answer = func(gateway.Message) error { return &gateway.Error{Class: gateway.ErrUnknown, Fault: gateway.NoAnswer} }
	s.sendHome(10 * time.Minute)
	taken := s.wantTaken(sentHome, sentHome, sentHome)
	for _, m := range taken {
		if m.ID != taken[0].ID {
			t.Errorf("the ids %s and %s differ", m.ID, taken[0].ID)
		}
	}
}

func TestIllnessIsRetractedWithTheValuesOfAnyRetraction(t *testing.T) {
	s := newCaringSchool(t)
	s.configure(func(c *Settings) { c.SentHome, c.Texts.Retraction = true, "{name} {absences}" })
	s.Put(attendance.Correction{UserID: 1, Day: s.monday - 3, Session: 1, Code: attendance.Absent, Reason: "paper"})
	s.remove(attendance.NoteFact, s.sendHome(time.Minute))
	s.runFor(2 * time.Minute)
	s.wantTaken(sentHome, "p1 1")
}

func TestFailedIllnessIsKnownUntilOneIsSent(t *testing.T) {
	s := newCaringSchool(t)
	wantFailed := func(want bool) {
		t.Helper()
		got, err := schooltest.Read(s.School, 1, func(scope *access.Scope) (bool, error) {
			return HasFailedSentHome(scope, 1, s.monday)
		})
		s.Must(err)
		if got != want {
			t.Errorf("the message has failed: %t, want %t", got, want)
		}
	}
	s.remove(attendance.NoteFact, s.sendHome(time.Minute))
	s.runFor(2 * time.Minute)
	wantFailed(false)

	s.answer = func(gateway.Message) error {
		return &gateway.Error{Class: gateway.ErrUnavailable, Fault: gateway.Other}
	}
	s.sendHome(2 * time.Minute)
	wantFailed(true)
	s.answer = nil
	s.runFor(5 * time.Minute)
	wantFailed(false)
}
