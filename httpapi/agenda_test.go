package httpapi_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestAddressOpensTheFirstTab(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	wantParts(t, s.page(aniID, "/"), `class="checkin"`)
	wantAbsent(t, s.page(teacherID, "/"), `class="checkin"`)

	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"principal","first":"2026-11-01","last":"2027-06-30"}`)
	for who, want := range map[int]string{adminID: "/admin", teacherID: "/dashboard"} {
		r := s.get(who, "/?lang=en")
		if r.StatusCode != http.StatusSeeOther || r.Header.Get("Location") != want {
			t.Errorf("user %d: %d to %q, want %s", who, r.StatusCode, r.Header.Get("Location"), want)
		}
		if !strings.Contains(r.Header.Get("Set-Cookie"), "hadir_lang=en") {
			t.Errorf("user %d has lost the choice of the language", who)
		}
	}
}

func TestLocationIsAskedForOnlyWithAnArea(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	wantAbsent(t, s.page(aniID, "/"), "data-locate")

	s.must(adminID, "POST /places", campus)
	wantParts(t, s.page(aniID, "/"), "data-locate")
}
