package notices

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/incomplete"
)

// ramadanOf070 returns the hours that release 0.7.0 stored when only the start was moved to 08:00.
func ramadanOf070() attendance.Hours {
	h := attendance.NewHours(8*60, 12*60)
	h.AbsentFrom = 8 * 60
	return h
}

func TestRamadanMorningSendsNoFalseMessage(t *testing.T) {
	for name, c := range map[string]struct {
		hours       attendance.Hours
		before, due string
	}{
		"stored by 0.7.0":   {ramadanOf070(), "08:11", "08:12"},
		"saved by the form": {attendance.NewHours(8*60, 12*60), "09:00", "09:01"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.setHours(c.hours)
			s.morning(1, 2, 11)
			s.runUntil("08:04")
			s.arrive(1)
			s.runUntil("08:10")
			s.arrive(2)
			s.runUntil(c.before)
			s.wantTaken()

			s.runUntil(c.due)
			s.wantTaken("p11 absent")
			s.wantStates("11 absent sent")
		})
	}
}

func TestLeavePostponesAnAbsenceWithAnEarlyCutOff(t *testing.T) {
	s := newSchool(t)
	s.setHours(ramadanOf070())
	s.Put(attendance.Note{
		UserID: 1, Dates: attendance.Dates{First: s.monday, Last: s.monday}, Code: attendance.Excused,
		State: attendance.Approved, Until: attendance.Bound{Set: true, At: 9 * 60},
	})
	s.morning(1)
	s.jump("08:59")
	s.runUntil("09:11")
	s.wantTaken()
	s.runUntil("09:12")
	s.wantTaken("p1 absent")
}

// The teacher misses the pupil at 08:03. The pupil checks in at 08:06, and that check-in waits in a queue.
func TestAbsentMarkBeforeLatenessDoesNotOutweighAQueuedCheckIn(t *testing.T) {
	s := newSchool(t)
	s.setHours(ramadanOf070())
	s.morning(1)
	s.runUntil("08:03")
	s.miss(1)
	s.reasons = incomplete.Queued
	s.runUntil("08:15")
	s.wantStates("1 absent queued")

	s.deliver(s.at("08:06"), 1)
	s.reasons = 0
	s.runUntil("08:17")
	s.wantTaken()
}
