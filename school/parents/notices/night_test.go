package notices

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestRetractionWaitsForTheMorning(t *testing.T) {
	for name, evening := range map[string]func(*school){
		"note at night": func(s *school) {
			s.jump("23:30")
			s.note(1, attendance.Sick, attendance.Approved)
		},
		"gateway that is back at night": func(s *school) {
			s.jump("20:58")
			s.answer = always(errDown)
			s.note(1, attendance.Sick, attendance.Approved)
			s.runUntil("21:00")
			s.answer = nil
			s.jump("23:30")
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.morning(1)
			s.runUntil("08:01")
			s.wantTaken("p1 absent")

			evening(s)
			s.runUntil("23:35")
			s.jump("29:58")
			s.runUntil("30:00")
			s.wantTaken()
			s.wantStates("1 absent sent", "1 retraction waiting")

			s.runUntil("30:01")
			s.wantTaken("p1 is recorded as sick")
		})
	}
}

func TestRemovedNumberGetsNoRetraction(t *testing.T) {
	s := newSchool(t)
	stranger := s.Put(attendance.Guardian{UserID: 1, Phone: phoneOf(101)})
	s.morning(1)
	s.runUntil("08:01")
	s.wantTaken("p1 absent", "p1 absent")

	s.remove(attendance.GuardianFact, stranger)
	s.correct(1, attendance.Sick)
	s.runUntil("08:03")
	for _, m := range s.wantTaken("p1 is recorded as sick") {
		if m.Phone != string(phoneOf(1)) {
			t.Errorf("the retraction went to %s", m.Phone)
		}
	}
}
