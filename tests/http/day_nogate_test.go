package http_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestSchoolWithoutAGateIsNotAskedForCardsKiosksOrCheckOuts(t *testing.T) {
	t.Parallel()
	s := newSchool(t, withoutDemo)
	s.checkInAt("06:50", aniID, "in")
	s.setClock(monday, "19:00")
	day := "/people/3/days/" + monday
	asks := []struct {
		who        int
		path, text string
	}{
		{adminID, "/admin/checklist", `id="step-cards"`},
		{adminID, "/admin/checklist", `id="step-kiosk"`},
		{adminID, "/records", `href="/doubts"`},
		{adminID, "/admin/restored", `href="/admin/cards"`},
		{teacherID, "/groups/1", "no check-out"},
		{teacherID, "/groups?show=all", "no check-out"},
		{teacherID, day, "no check-out"},
		{teacherID, day, `name="type" value="out"`},
		{aniID, "/", "no check-out"},
		{aniID, "/", `name="type" value="out"`},
	}
	wantAsked := func(want bool) {
		t.Helper()
		for _, a := range asks {
			if got := strings.Contains(s.page(a.who, a.path), a.text); got != want {
				t.Errorf("%s has %q: %t, want %t", a.path, a.text, got, want)
			}
		}
	}
	wantAsked(true)

	s.wantDone(s.postForm(adminID, "/admin/checklist/gate", "gate=no"), "/admin/checklist", "switch_off")
	wantAsked(false)
	s.wantPage(s.get(teacherID, "/check-in"), http.StatusOK, `name="type" value="out"`) // The staff need it.
	if r := s.must(adminID, "GET /days?user_id=3", ""); !strings.Contains(string(r.body), "no_check_out") {
		t.Errorf("the API has lost its flag: %s", r.body)
	}

	s.wantPage(s.postForm(adminID, "/admin/checklist/gate", "gate=perhaps"), http.StatusBadRequest)
	s.wantDone(s.postForm(adminID, "/admin/checklist/gate", "gate=yes"), "/admin/checklist", "switch_on")
	wantAsked(true)
}
