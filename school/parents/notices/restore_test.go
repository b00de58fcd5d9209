package notices

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// restore returns to the state after a number of entries, and restarts the senders.
func (s *school) restore(entries int) {
	s.Restore(entries)
	note := attendance.RestoreNote("new epoch", s.Clock.Now(), "root")
	s.Do(attendance.Audit{Action: attendance.RestoredAction, Note: note})
	for _, n := range s.nodes {
		n.restart()
	}
}

// wantCode fails unless a pupil has an attendance code in today's first session.
func (s *school) wantCode(pupil uint64, want attendance.Code) {
	s.T.Helper()
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		v := newView(tx, Settings{}, s.Now())
		l, err := v.dayCodes(pupil, v.today)
		s.Must(err)
		if got := l.mark(1).Code; got != want {
			s.T.Errorf("pupil %d has %v, want %v", pupil, got, want)
		}
		return nil
	}))
}

func TestMissingCardInALostIntervalIsUnknownUntilATeacherDecides(t *testing.T) {
	s := newSchool(t)
	s.arrive(allBut(1, 2)...)
	backup := s.Entries()
	s.jump("07:30")
	s.restore(backup)
	s.runUntil("08:02")
	s.wantCode(1, attendance.Unknown)
	s.wantStates()

	s.jump("20:00")
	s.correct(2, attendance.Absent)
	s.jump("21:00")
	s.restore(s.Entries()) // A later restore keeps the first interval.
	s.wantCode(1, attendance.Unknown)
	s.wantCode(2, attendance.Absent)

	s.jump("30:50")
	s.arrive(allBut(1)...)
	s.jump("32:01")
	s.wantCode(1, attendance.Absent)
}

func TestResentCardRepeatsNoArrivalMessage(t *testing.T) {
	s := newFollowedSchool(t, []uint64{1, 2})
	backup := s.Entries()
	s.jump("06:40")
	s.arrive(1)
	s.runUntil("06:42")
	s.wantPassages("p1 in 06:40")

	s.restore(backup)
	s.deliver(s.at("06:40"), 1)
	s.jump("06:45")
	s.arrive(2)
	s.runUntil("06:48")
	s.wantPassages("p2 in 06:45")
}

func TestResentCardRepeatsARetractionOnlyIfAPersonReleasesIt(t *testing.T) {
	s := newSchool(t)
	s.morning(1, 2)
	s.runUntil("08:02")
	s.wantStates("1 absent sent", "2 absent sent")
	s.taken = nil
	backup := s.Entries()
	s.jump("08:20")
	s.arrive(1)
	s.runUntil("08:22")
	s.wantTaken("p1 is recorded as late, and arrived at 08:20")

	s.restore(backup)
	s.runUntil("08:24")
	s.deliver(s.at("08:20"), 1)
	s.runUntil("08:26")
	s.wantTaken()
	s.wantStates("1 absent sent", "1 retraction restored", "2 absent sent")

	s.arrive(2)
	s.runUntil("08:28")
	s.wantTaken("p2 is recorded as late, and arrived at 08:26")
	s.decide(Decision{})
	s.runUntil("08:30")
	s.wantTaken("p1 is recorded as late, and arrived at 08:20")
}

func TestCorrectionThatIsEnteredAgainRepeatsNoRetraction(t *testing.T) {
	s := newSchool(t)
	s.morning(1)
	s.runUntil("08:02")
	backup := s.Entries()
	s.correct(1, attendance.Sick)
	s.runUntil("08:04")
	s.wantStates("1 absent sent", "1 retraction sent")

	s.restore(backup)
	s.runUntil("08:06")
	s.correct(1, attendance.Sick)
	s.runUntil("08:08")
	s.wantStates("1 absent sent", "1 retraction restored")
}
