package http_test

import (
	"fmt"
	"net/http"
	"testing"
)

func TestTwoClassesCannotHaveTheSameName(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const form = "key=" + key1 + "&kind=class&name=VII+A"
	s.form(adminID, "/admin/groups", form, http.StatusSeeOther)
	s.form(adminID, "/admin/groups", form, http.StatusSeeOther) // A retry finds its own class.

	for _, name := range []string{"VII+A", "7A", "vii+a"} {
		for _, path := range []string{"/admin/groups", "/admin/groups/1"} {
			refused := s.form(adminID, path, "kind=class&name="+name, http.StatusBadRequest)
			wantParts(t, wordsOf(string(refused.body)), "Kelas VII A sudah ada")
		}
	}

	club := s.must(adminID, "POST /groups", `{"name":"7a","kind":"department"}`).doc["id"]
	for route, body := range map[[2]string]string{
		{"POST", "/groups"}:                     `{"name":"Kelas 7-A","kind":"class"}`,
		{"PATCH", "/groups/1"}:                  `{"name":"7A"}`,
		{"PATCH", fmt.Sprint("/groups/", club)}: `{"kind":"class"}`,
	} {
		refused := s.do(adminID, route[0], "/api/v1"+route[1], body)
		s.want(refused, http.StatusBadRequest, "invalid_body")
		wantParts(t, string(refused.body), "class_exists")
	}
}

func TestPupilWhoBecomesATeacherLeavesHerClass(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	taken := fmt.Sprintf(`{"role":"teacher","email":%q}`, s.must(adminID, "GET /users/4", "").doc["email"])
	s.want(s.do(adminID, "PATCH", "/api/v1/users/3", taken), http.StatusConflict, "email_taken")
	s.wantPupilsOn(1, s.dateIn(0), aniID, budiID)

	s.must(adminID, "PATCH /users/3", `{"role":"teacher"}`)
	s.wantPupilsOn(1, s.dateIn(0), budiID)
	s.wantPupilsOn(1, s.dateIn(-1), aniID, budiID)
}
