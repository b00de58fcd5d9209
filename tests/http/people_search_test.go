package http_test

import (
	"net/http"
	"testing"
)

func TestPagesSearchByWordsAndTheAPIDoesNot(t *testing.T) {
	t.Parallel()
	const name, query = "Siti Nur Aisyah", "siti+aisyah"
	s := newRollSchool(t)
	s.must(adminID, "PATCH /users/3", `{"name":"`+name+`"}`)
	s.checkInAt("07:21", aniID, "in")

	for _, path := range []string{
		"/admin/people?q=", "/desk?q=", "/pupils?q=", "/records?q=", "/admin/time?q=", "/admin/audit?who=",
		"/api/v1/attendances?format=csv&by_words=true&q=",
	} {
		wantParts(t, s.page(adminID, path+query), name)
	}
	wantParts(t, s.page(adminID, "/records?q="+query), "/api/v1/attendances?by_words=true")

	for _, path := range []string{"/api/v1/users?q=", "/api/v1/attendances?format=csv&q="} {
		wantAbsent(t, s.page(adminID, path+query), name)
	}
	// A pasted list adds each single match without asking.
	s.form(adminID, "/admin/groups/1/join", "as=member&who="+query, http.StatusUnprocessableEntity)
}

func TestSearchForAClassMayLeaveOutWords(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	for _, name := range []string{"XI IPA 2", "XII IPA 2", "XI IPA 21"} {
		s.must(adminID, "POST /groups", `{"kind":"class","name":"`+name+`"}`)
	}

	page := s.page(adminID, "/admin/groups?q=xi+2")
	wantParts(t, page, "XI IPA 2")
	wantAbsent(t, page, "XII IPA 2", "XI IPA 21")
	wantAbsent(t, s.page(adminID, "/api/v1/groups?q=xi+2"), "IPA")
}

func TestHomeHasASearchFieldForStaff(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	wantParts(t, s.page(adminID, "/admin"), `action="/admin/people" role="search"`)
	wantParts(t, s.page(teacherID, "/?later=true"), `action="/pupils" role="search"`)
	wantAbsent(t, s.page(aniID, "/"), `role="search"`)

	s.assignDuty("principal")
	wantParts(t, s.page(teacherID, "/dashboard"), `action="/pupils" role="search"`)
}
