package pages_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestDeletingARollCallUndoesIt(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "09:00")
	s.Must(world.TeacherID, "POST /roll-calls", world.WrongRollCall)
	s.Must(world.TeacherID, "DELETE /roll-calls/1", "", "Idempotency-Key", world.Key1)
	s.WantDayMarks(world.AniID, world.Monday, "unknown")
	s.WantDayMarks(world.BudiID, world.Monday, "unknown")

	retry := s.Must(world.TeacherID, "DELETE /roll-calls/1", "", "Idempotency-Key", world.Key1)
	if retry.Header.Get("Idempotency-Replayed") != "true" {
		t.Error("the retry is not marked as replayed")
	}
	s.Want(s.Send(world.TeacherID, "DELETE /roll-calls/1", ""), http.StatusNotFound, "not_found")
}

func TestUndoPageAsksOnlyAboutManyPeople(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "09:00")
	call := fmt.Sprint("/undo/", s.Must(world.TeacherID, "POST /roll-calls", world.WrongRollCall).At("seq"))
	const sick = `{"user_id":4,"first":"2026-11-24","code":"sick"}`
	note := fmt.Sprint("/undo/", s.Must(world.TeacherID, "POST /notes", sick).At("seq"))
	world.WantParts(t, s.Page(world.AdminID, "/admin/audit"), `action="`+call+`"`, `action="`+note+`"`)

	s.WantDone(s.Form(world.TeacherID, note, "return=/groups/1", http.StatusSeeOther), "/groups/1", "undone")
	s.WantDayMarks(world.BudiID, world.Tuesday, "unknown")

	const back = "return=%2Fgroups%2F1%2Froll-call%3Fdate%3D2026-11-23"
	asked := s.Form(world.TeacherID, call, back, http.StatusOK)
	world.WantParts(t, string(asked.Bytes), `name="return" value="/groups/1/roll-call?date=2026-11-23"`)
	s.WantWords(world.TeacherID, call, "The roll counts as not taken.", "note of 1 person is deleted")
	s.WantDayMarks(world.AniID, world.Monday, "sick")

	confirmed := s.Form(world.TeacherID, call, back+"&confirmed=true", http.StatusSeeOther)
	world.WantParts(t, confirmed.Header.Get("Location"), "/groups/1/roll-call?date=2026-11-23&did=undone")
	s.WantDayMarks(world.AniID, world.Monday, "unknown")
	s.WantWords(world.TeacherID, call, "This is already undone.")
	s.WantWords(world.AdminID, "/admin/audit", "undid a roll call", "undid an entry")
}
