package admin_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestTwoClassesCannotHaveTheSameName(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const form = "key=" + world.Key1 + "&kind=class&name=VII+A"
	s.Form(world.AdminID, "/admin/groups", form, http.StatusSeeOther)
	s.Form(world.AdminID, "/admin/groups", form, http.StatusSeeOther) // A retry finds its own class.

	for _, name := range []string{"VII+A", "7A", "vii+a"} {
		for _, path := range []string{"/admin/groups", "/admin/groups/1"} {
			refused := s.Form(world.AdminID, path, "kind=class&name="+name, http.StatusBadRequest)
			world.WantParts(t, world.WordsOf(string(refused.Bytes)), "Kelas VII A sudah ada")
		}
	}

	club := s.Must(world.AdminID, "POST /groups", `{"name":"7a","kind":"department"}`).Doc["id"]
	for route, body := range map[[2]string]string{
		{"POST", "/groups"}:                     `{"name":"Kelas 7-A","kind":"class"}`,
		{"PATCH", "/groups/1"}:                  `{"name":"7A"}`,
		{"PATCH", fmt.Sprint("/groups/", club)}: `{"kind":"class"}`,
	} {
		refused := s.Do(world.AdminID, route[0], "/api/v1"+route[1], body)
		s.Want(refused, http.StatusBadRequest, "invalid_body")
		world.WantParts(t, string(refused.Bytes), "class_exists")
	}
}

func TestPupilWhoBecomesATeacherLeavesHerClass(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	taken := fmt.Sprintf(`{"role":"teacher","email":%q}`, s.Must(world.AdminID, "GET /users/4", "").Doc["email"])
	s.Want(s.Do(world.AdminID, "PATCH", "/api/v1/users/3", taken), http.StatusConflict, "email_taken")
	s.WantPupilsOn(1, s.DateIn(0), world.AniID, world.BudiID)

	s.Must(world.AdminID, "PATCH /users/3", `{"role":"teacher"}`)
	s.WantPupilsOn(1, s.DateIn(0), world.BudiID)
	s.WantPupilsOn(1, s.DateIn(-1), world.AniID, world.BudiID)
}
