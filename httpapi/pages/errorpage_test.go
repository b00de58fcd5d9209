package pages_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestSavedFormIsConfirmedEvenIfItsNextPageIsForbidden(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[2],"as_teachers":true,"since":"2026-11-01"}`)
	s.Form(world.AdminID, "/admin/groups/handover", "was.1=2&head.1=1", http.StatusSeeOther)

	class := s.OpenRoll(world.TeacherID, world.RollOfFriday).All().Save()
	first := s.Get(world.TeacherID, class).Header.Get("Location")
	if !strings.HasPrefix(first, "/?") {
		t.Fatalf("%s leads to %q, want the first page", class, first)
	}
	s.WantWords(world.TeacherID, first, "The roll call for that day is saved.", "!Ani")

	// A page for another role is treated alike, and both pages stay forbidden without a saved form.
	for _, path := range []string{"/groups/1", "/admin/groups"} {
		s.Want(s.Get(world.TeacherID, path+"?did=called"), http.StatusSeeOther, "")
		s.Want(s.Get(world.TeacherID, path), http.StatusForbidden, "")
	}
}
