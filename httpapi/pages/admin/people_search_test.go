package admin_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestPagesSearchByWordsAndTheAPIDoesNot(t *testing.T) {
	t.Parallel()
	const name, query = "Siti Nur Aisyah", "siti+aisyah"
	s := world.NewRollSchool(t)
	s.Must(world.AdminID, "PATCH /users/3", `{"name":"`+name+`"}`)
	s.CheckInAt("07:21", world.AniID, "in")

	for _, path := range []string{
		"/admin/people?q=", "/desk?q=", "/pupils?q=", "/records?q=", "/admin/time?q=", "/admin/audit?who=",
		"/api/v1/attendances?format=csv&by_words=true&q=",
	} {
		world.WantParts(t, s.Page(world.AdminID, path+query), name)
	}
	world.WantParts(t, s.Page(world.AdminID, "/records?q="+query), "/api/v1/attendances?by_words=true")

	for _, path := range []string{"/api/v1/users?q=", "/api/v1/attendances?format=csv&q="} {
		world.WantAbsent(t, s.Page(world.AdminID, path+query), name)
	}
	// A pasted list adds each single match without asking.
	s.Form(world.AdminID, "/admin/groups/1/join", "as=member&who="+query, http.StatusUnprocessableEntity)
}

func TestSearchForAClassMayLeaveOutWords(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	for _, name := range []string{"XI IPA 2", "XII IPA 2", "XI IPA 21"} {
		s.Must(world.AdminID, "POST /groups", `{"kind":"class","name":"`+name+`"}`)
	}

	page := s.Page(world.AdminID, "/admin/groups?q=xi+2")
	world.WantParts(t, page, "XI IPA 2")
	world.WantAbsent(t, page, "XII IPA 2", "XI IPA 21")
	world.WantAbsent(t, s.Page(world.AdminID, "/api/v1/groups?q=xi+2"), "IPA")
}

func TestHomeHasASearchFieldForStaff(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	world.WantParts(t, s.Page(world.AdminID, "/admin"), `action="/admin/people" role="search"`)
	world.WantParts(t, s.Page(world.TeacherID, "/?later=true"), `action="/pupils" role="search"`)
	world.WantAbsent(t, s.Page(world.AniID, "/"), `role="search"`)

	s.AssignDuty("principal")
	world.WantParts(t, s.Page(world.TeacherID, "/dashboard"), `action="/pupils" role="search"`)
}
