package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

// A page may stay open across an upgrade. Its form then lacks a field that today's form sends, and the server must not
// guess that field.
func TestFormsOfOutdatedPagesStoreNothing(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock("2026-12-01", "07:20")
	const today = "2026-12-01"

	for name, form := range map[string]struct {
		who        int
		path, body string
	}{
		"a note without its kind of dates": {
			world.TeacherID, "/people/3/days/" + today + "/notes", "form=sick&code=sick&last=2026-12-02&first=" + today,
		},
		"a request without its kind of dates": {world.AniID, "/history", "code=sick&first=" + today},
		"a request with its day in when":      {world.AniID, "/history", "code=sick&when=2026-12-02&first=" + today},
		"a check-in without its date":         {world.TeacherID, "/people/3/check-in", "type=in"},
		"a roll call without its rows": {
			world.TeacherID, "/groups/1/roll-call", "pick.4=on&session=1&date=" + today,
		},
		"a closing without its group": {world.AdminID, "/recap?month=2026-11", "anyway=on"},
		"settings with the first counted day": {
			world.AdminID, "/admin/params", s.SettingsForm() + "&school_name=SMA&step=apply&counts_from=2026-12-02",
		},
	} {
		before := s.Node.Proposals()
		r := s.PostForm(form.who, form.path, form.body)
		if stored := s.Node.Proposals() - before; r.StatusCode != http.StatusBadRequest || stored != 0 {
			t.Errorf("%s: status %d and %d commands, want 400 and none", name, r.StatusCode, stored)
		}
	}
}
