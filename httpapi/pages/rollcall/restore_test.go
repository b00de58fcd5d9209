package rollcall_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestAbsenceFromBeforeARestoreIsUnknownUntilTheRollCallIsSavedAgain(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		taken, day string
		isInBackup bool
	}{
		"restored during the session": {taken: "07:20", day: world.Monday},
		"in the backup":               {taken: "08:20", day: world.Monday, isInBackup: true},
		"entered after the session":   {taken: "19:00", day: world.Tuesday},
		"restored after nine days":    {taken: "08:20", day: "2026-12-02"},
	} {
		t.Run(name, func(t *testing.T) {
			lost, s := world.NewSchoolByRoll(t), world.NewSchoolByRoll(t)
			if c.isInBackup {
				lost = s
			}
			lost.SetClock(world.Monday, c.taken)
			first := keptRoll(lost.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "absent"))
			second := keptRoll(lost.OpenRoll(world.TeacherID, world.RollOfClass))

			s.SetClock(c.day, "10:00")
			s.MarkRestored()
			sendAgain(s, first, second)
			s.WantClass(world.Monday, "present, unknown, present")

			s.SetClock(c.day, "10:05")
			s.OpenRoll(world.TeacherID, "/groups/1/roll-call?date="+world.Monday).Save()
			s.WantClass(world.Monday, "present, absent, present")
			if c.day == world.Monday { // The later days of the other cases still lack their roll calls.
				world.WantAbsent(t, s.Page(world.TeacherID, "/groups/1"), "data-restored")
			}
		})
	}
}

func TestRestoreKeepsTheAbsencesOfOtherSessions(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	s.SetClock(world.Monday, "19:00")
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "absent").Save()
	s.SetClock(world.Tuesday, "10:00")
	s.MarkRestored()
	s.WantClass(world.Monday, "present, absent, present")
}

func TestMonthThatWasClosedWithADoubtedAbsenceStaysAsSigned(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "absent").Save()
	s.SetClock(world.Monday, "10:00")
	loss := store.LossAfter(s.StoredMeta(), attendance.MillisOf(s.Clock.Now()))

	// Version 0.6.0 has signed this absence as if nothing were lost.
	s.SetClock("2026-12-02", "10:00")
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":1}`)
	if err := s.Node.Machine.State().Update(func(tx *store.Tx) error { return tx.AddLoss(loss) }); err != nil {
		t.Fatal(err)
	}
	s.WantClass(world.Monday, "present, absent, present")
}

func TestResentRollCallNeverMakesALateArrivalPunctual(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		arrival, want string
		isFrom060     bool
	}{
		{arrival: "07:40", want: "late"},
		{arrival: "07:40", want: "unknown", isFrom060: true},
		{arrival: "07:00", want: "present", isFrom060: true},
	} {
		lost, s := world.NewSchoolByRoll(t), world.NewSchoolByRoll(t)
		lost.CheckInAt(c.arrival, world.AniID, "in")
		form := keptRoll(lost.OpenRoll(world.TeacherID, world.RollOfClass))
		if c.isFrom060 {
			form.values.Set(fmt.Sprint("evidence_", world.AniID), "check_in")
		}

		s.SetClock(world.Monday, "10:00")
		s.MarkRestored()
		world.WantAbsent(t, sendAgain(s, form), "kept=")
		s.WantAni(world.Monday, c.want)
	}
}

func TestLessonCanBeEnteredForAWeekAfterARestore(t *testing.T) {
	t.Parallel()
	lost, s := world.NewLessonSchool(t), world.NewLessonSchool(t)
	form := keptLesson(lost.OpenLesson(world.SubjectTeacherID, world.NewMaths))
	s.SetClock("2026-12-02", "10:00")
	s.MarkRestored()

	s.SetClock("2026-12-09", "10:00")
	sendAgain(s, form)
	s.SetClock("2026-12-10", "10:00")
	s.Want(s.Send(world.SubjectTeacherID, "DELETE /lessons/1", ""), http.StatusForbidden, "forbidden")
}
