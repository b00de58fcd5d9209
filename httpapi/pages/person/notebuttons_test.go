package person_test

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestEditedNoteIsWithdrawnInsteadOfUndone(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AniID, "POST /notes", `{"first":"2026-11-23","code":"sick"}`)
	// The page of another day lists the note with its own buttons.
	const day, undo = "/people/3/days/" + world.Sunday, `name="state" value="undone"`
	for _, change := range []string{`{"last":"2026-11-25"}`, `{"text":"flu"}`, `{"code":"excused"}`} {
		s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"requested"}`)
		s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"approved"}`)
		world.WantParts(t, s.Page(world.TeacherID, day), undo)

		s.Must(world.TeacherID, "PATCH /notes/1", change)
		page := s.Page(world.TeacherID, day)
		if strings.Contains(page, undo) || !strings.Contains(page, `value="withdrawn">Withdraw<`) {
			t.Errorf("after %s: %s", change, world.WordsOf(page))
		}
	}
}

func TestRowOfARequestNamesItsReason(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	s.Must(world.SariID, "POST /notes", `{"first":"2026-11-23","reason":"annual_leave"}`)
	s.Must(world.TonoID, "POST /notes", `{"first":"2026-11-23","reason":"official_travel"}`)
	s.WantWords(world.TeacherID, "/groups/3", "requests annual leave", "requests official travel")
}
