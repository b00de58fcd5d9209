package overview_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestSchoolWithoutAGateIsNotAskedForCardsKiosksOrCheckOuts(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, world.WithoutDemo)
	s.CheckInAt("06:50", world.AniID, "in")
	s.SetClock(world.Monday, "19:00")
	day := "/people/3/days/" + world.Monday
	asks := []struct {
		who        int
		path, text string
	}{
		{world.AdminID, "/admin/checklist", `id="step-cards"`},
		{world.AdminID, "/admin/checklist", `id="step-kiosk"`},
		{world.AdminID, "/records", `href="/doubts"`},
		{world.AdminID, "/admin/restored", `href="/admin/cards"`},
		{world.TeacherID, "/groups/1", "no check-out"},
		{world.TeacherID, "/groups?show=all", "no check-out"},
		{world.TeacherID, day, "no check-out"},
		{world.TeacherID, day, `name="type" value="out"`},
		{world.AniID, "/", "no check-out"},
		{world.AniID, "/", `name="type" value="out"`},
	}
	wantAsked := func(want bool) {
		t.Helper()
		for _, a := range asks {
			if got := strings.Contains(s.Page(a.who, a.path), a.text); got != want {
				t.Errorf("%s has %q: %t, want %t", a.path, a.text, got, want)
			}
		}
	}
	wantAsked(true)

	s.WantDone(s.PostForm(world.AdminID, "/admin/checklist/gate", "gate=no"), "/admin/checklist", "switch_off")
	wantAsked(false)
	s.WantPage(s.Get(world.TeacherID, "/check-in"), http.StatusOK, `name="type" value="out"`) // The staff need it.
	if r := s.Must(world.AdminID, "GET /days?user_id=3", ""); !strings.Contains(string(r.Bytes), "no_check_out") {
		t.Errorf("the API has lost its flag: %s", r.Bytes)
	}

	s.WantPage(s.PostForm(world.AdminID, "/admin/checklist/gate", "gate=perhaps"), http.StatusBadRequest)
	s.WantDone(s.PostForm(world.AdminID, "/admin/checklist/gate", "gate=yes"), "/admin/checklist", "switch_on")
	wantAsked(true)
}
