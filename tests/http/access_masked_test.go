package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

const (
	wholeBadges  = `"identifiers":[{"kind":"card","value":"0563537489"},{"kind":"machine_pin","value":"66551"}]`
	maskedBadges = `"identifiers":[{"kind":"card","value":"******7489"},{"kind":"machine_pin","value":"******"}]`
)

func TestCardAndPINAreWholeOnlyForThoseWhoManageThem(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	stream := s.Subscribe(world.AdminID, "")
	stream.Next("hello")
	s.Must(world.AdminID, "PATCH /users/5", "{"+wholeBadges+"}")
	s.Must(world.AdminID, "POST /groups", `{"name":"PKL","kind":"department","members":[5],"teachers":[2]}`)
	s.AssignHours(`"group_id":3,"replaces_class":true`, "08:00", "16:00")

	world.WantParts(t, fmt.Sprint(stream.Next("event")["text"]), maskedBadges)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/audit"), "0563537489", "66551")
	want := func(who int, request, part string) {
		t.Helper()
		world.WantParts(t, string(s.Must(who, request, "").Bytes), part)
	}
	want(world.AdminID, "GET /logs", maskedBadges)
	want(world.AdminID, "GET /users", wholeBadges)
	want(world.CitraID, "GET /users/5", wholeBadges)
	want(world.CitraID, "GET /session", wholeBadges)

	// The head of the work placement cannot confirm a guess either.
	searches := []string{"GET /users?q=66551", "GET /users?identifier=card:0563537489"}
	want(world.TeacherID, "GET /users", maskedBadges)
	want(world.TeacherID, "GET /users/5", maskedBadges)
	for _, request := range searches {
		want(world.TeacherID, request, `"items":[]`)
	}

	s.Must(world.AdminID, "PATCH /groups/2", `{"add_teachers":[2]}`)
	for _, request := range append(searches, "GET /users/5") {
		want(world.TeacherID, request, wholeBadges)
	}
}

func TestMaskedCardAndPINAreNeverStored(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "PATCH /users/5", "{"+wholeBadges+"}")

	for _, change := range [][2]string{
		{"PATCH /users/5", `{"name":"Citra Dewi",` + maskedBadges + "}"},
		{"PATCH /users/5", "{" + maskedBadges + "}"},
		{"PUT /users/5/identifiers/machine_pin", `{"value":"******"}`},
	} {
		world.WantParts(t, string(s.Must(world.AdminID, change[0], change[1]).Bytes), "Citra Dewi", wholeBadges)
	}

	for request, body := range map[string]string{
		"PUT /users/5/identifiers/card":        `{"value":"******1234"}`,
		"PUT /users/4/identifiers/machine_pin": `{"value":"******"}`,
		"POST /users":                          `{"name":"Dewi","role":"student",` + maskedBadges + "}",
	} {
		r := s.Send(world.AdminID, request, body)
		s.Want(r, http.StatusBadRequest, "invalid_body")
		world.WantParts(t, string(r.Bytes), "is masked")
	}
}
