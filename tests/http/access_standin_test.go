package http_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestWiderPermissionsOfThePrincipal(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		request, body string
		isAdded       bool // by the switch
	}{
		{"POST /closings", `{"month":"2026-12"}`, true},
		{"POST /corrections", `{"user_id":2,"date":"2026-12-01","code":"present","reason":"x"}`, true},
		{"PATCH /notes/1", `{"state":"approved"}`, true},
		{"POST /duties", `{"user_id":8,"kind":"stand_in","group_id":1,"first":"2027-01-13"}`, true},
		{"GET /duties", "", true},

		{"POST /duties", `{"user_id":8,"kind":"front_desk","first":"2027-01-13"}`, false},
		{"PATCH /duties/1", `{"last":"2028-06-30"}`, false},
		{"PATCH /duties/1", `{"kind":"stand_in","group_id":1}`, false},
		{"DELETE /duties/1", "", false},
		{"POST /corrections", `{"user_id":7,"date":"2027-01-12","code":"present","reason":"x"}`, false},
		{"POST /notes", `{"first":"2027-01-12","code":"sick","state":"approved"}`, false},
		{"POST /notes", `{"first":"2026-12-01","code":"sick"}`, false},
		{"POST /special-days", `{"name":"Libur","first":"2027-01-13","kind":"off"}`, false},
		{"POST /guardians", `{"user_id":3,"phone":"081234567890"}`, false},
	} {
		for _, isWider := range []bool{false, true} {
			s := world.NewSmallSchool(t, isWider)
			s.Must(world.AniID, "POST /notes", `{"first":"2027-01-13","code":"sick"}`)
			if s.IsDone(s.Send(world.TheOtherTeacher, c.request, c.body)) && c.isAdded {
				t.Errorf("a teacher may %s %s", c.request, c.body)
			}
			if got := s.IsDone(s.Send(world.TheHeadmistress, c.request, c.body)); got != (isWider && c.isAdded) {
				t.Errorf("wider rights %t: %s %s is done: %t", isWider, c.request, c.body, got)
			}
		}
	}
}

func TestStandInEndsWithTheLeave(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ request, body, want string }{
		{"PATCH /notes/1", `{"text":"Demam"}`, "xx"},
		{"PATCH /notes/1", `{"first":"2027-01-13"}`, ".x"},
		{"PATCH /notes/1", `{"last":"2027-01-12"}`, ".."},
		{"PATCH /notes/1", `{"state":"refused"}`, ".."},
		{"PATCH /notes/1", `{"state":"withdrawn"}`, ".."},
		{"DELETE /notes/1", "", ".."},
		{"DELETE /duties/2", "", ".."},
	} {
		s := world.NewSmallSchool(t, true)
		const days = `"first":"2027-01-12","last":"2027-01-14"`
		s.Must(world.AdminID, "POST /notes", `{"user_id":2,"code":"sick",`+days+`}`)
		s.Want(s.NameBayu(world.TheHeadmistress, days+`,"note_id":1`), http.StatusCreated, "")
		s.Must(world.TheHeadmistress, c.request, c.body)
		s.WantRepairs(world.TheSubstitute, c.want, world.Jan12, world.Jan13)
		isListed := strings.Contains(world.WordsOf(s.Page(world.AdminID, "/admin/duties")),
			"Stand-in · X-1 · Every day · 12")
		if isListed != (c.want == "xx") {
			t.Errorf("after %s %s, the duty is listed as before: %t", c.request, c.body, isListed)
		}
	}
}
