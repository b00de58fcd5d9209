package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// markRestored makes the state a backup that is restored now.
func (s school) markRestored() {
	s.t.Helper()
	if err := s.node.machine.State().Update(func(tx *store.Tx) error {
		loss := store.LossAfter(tx.Meta(), attendance.MillisOf(s.clock.Now()))
		tx.SetMeta(func(m *store.Meta) { m.Epoch++ })
		return tx.AddLoss(loss)
	}); err != nil {
		s.t.Fatal(err)
	}
}

func TestAbsenceFromBeforeARestoreIsUnknownUntilTheRollCallIsSavedAgain(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		taken, day string
		isInBackup bool
	}{
		"restored during the session": {taken: "07:20", day: monday},
		"in the backup":               {taken: "08:20", day: monday, isInBackup: true},
		"entered after the session":   {taken: "19:00", day: tuesday},
		"restored after nine days":    {taken: "08:20", day: "2026-12-02"},
	} {
		t.Run(name, func(t *testing.T) {
			lost, s := newSchoolByRoll(t), newSchoolByRoll(t)
			if c.isInBackup {
				lost = s
			}
			lost.setClock(monday, c.taken)
			first := lost.openRoll(teacherID, rollOfClass).all().set(budiID, "absent").kept()
			second := lost.openRoll(teacherID, rollOfClass).kept()

			s.setClock(c.day, "10:00")
			s.markRestored()
			s.resend(first, second)
			s.wantClass(monday, "present, unknown, present")

			s.setClock(c.day, "10:05")
			s.openRoll(teacherID, "/groups/1/roll-call?date="+monday).save()
			s.wantClass(monday, "present, absent, present")
			if c.day == monday { // The later days of the other cases still lack their roll calls.
				wantAbsent(t, s.page(teacherID, "/groups/1"), "data-restored")
			}
		})
	}
}

func TestRestoreKeepsTheAbsencesOfOtherSessions(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	s.setClock(monday, "19:00")
	s.openRoll(teacherID, rollOfClass).all().set(budiID, "absent").save()
	s.setClock(tuesday, "10:00")
	s.markRestored()
	s.wantClass(monday, "present, absent, present")
}

func TestMonthThatWasClosedWithADoubtedAbsenceStaysAsSigned(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	s.openRoll(teacherID, rollOfClass).all().set(budiID, "absent").save()
	s.setClock(monday, "10:00")
	loss := store.LossAfter(s.storedMeta(), attendance.MillisOf(s.clock.Now()))

	// Version 0.6.0 has signed this absence as if nothing were lost.
	s.setClock("2026-12-02", "10:00")
	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":1}`)
	if err := s.node.machine.State().Update(func(tx *store.Tx) error { return tx.AddLoss(loss) }); err != nil {
		t.Fatal(err)
	}
	s.wantClass(monday, "present, absent, present")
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
		lost, s := newSchoolByRoll(t), newSchoolByRoll(t)
		lost.checkInAt(c.arrival, aniID, "in")
		form := lost.openRoll(teacherID, rollOfClass).kept()
		if c.isFrom060 {
			form.values.Set(fmt.Sprint("evidence_", aniID), "check_in")
		}

		s.setClock(monday, "10:00")
		s.markRestored()
		wantAbsent(t, s.resend(form), "kept=")
		s.wantAni(monday, c.want)
	}
}

func TestLessonCanBeEnteredForAWeekAfterARestore(t *testing.T) {
	t.Parallel()
	lost, s := newLessonSchool(t), newLessonSchool(t)
	form := lost.openLesson(subjectTeacherID, newMaths).kept()
	s.setClock("2026-12-02", "10:00")
	s.markRestored()

	s.setClock("2026-12-09", "10:00")
	s.resend(form)
	s.setClock("2026-12-10", "10:00")
	s.want(s.send(subjectTeacherID, "DELETE /lessons/1", ""), http.StatusForbidden, "forbidden")
}
