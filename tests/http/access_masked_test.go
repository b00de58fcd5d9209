package http_test

import (
	"fmt"
	"net/http"
	"testing"
)

const (
	wholeBadges  = `"identifiers":[{"kind":"card","value":"0563537489"},{"kind":"machine_pin","value":"66551"}]`
	maskedBadges = `"identifiers":[{"kind":"card","value":"******7489"},{"kind":"machine_pin","value":"******"}]`
)

func TestCardAndPINAreWholeOnlyForThoseWhoManageThem(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	stream := s.subscribe(adminID, "")
	stream.next("hello")
	s.must(adminID, "PATCH /users/5", "{"+wholeBadges+"}")
	s.must(adminID, "POST /groups", `{"name":"Pramuka","kind":"department","members":[5],"teachers":[2]}`)

	wantParts(t, fmt.Sprint(stream.next("event")["text"]), maskedBadges)
	wantAbsent(t, s.page(adminID, "/admin/audit"), "0563537489", "66551")
	want := func(who int, request, part string) {
		t.Helper()
		wantParts(t, string(s.must(who, request, "").body), part)
	}
	want(adminID, "GET /logs", maskedBadges)
	want(adminID, "GET /users", wholeBadges)
	want(citraID, "GET /users/5", wholeBadges)
	want(citraID, "GET /session", wholeBadges)

	// The teacher of the club cannot confirm a guess either.
	searches := []string{"GET /users?q=66551", "GET /users?identifier=card:0563537489"}
	want(teacherID, "GET /users", maskedBadges)
	want(teacherID, "GET /users/5", maskedBadges)
	for _, request := range searches {
		want(teacherID, request, `"items":[]`)
	}

	s.must(adminID, "PATCH /groups/2", `{"add_teachers":[2]}`)
	for _, request := range append(searches, "GET /users/5") {
		want(teacherID, request, wholeBadges)
	}
}

func TestMaskedCardAndPINAreNeverStored(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "PATCH /users/5", "{"+wholeBadges+"}")

	for _, change := range [][2]string{
		{"PATCH /users/5", `{"name":"Citra Dewi",` + maskedBadges + "}"},
		{"PATCH /users/5", "{" + maskedBadges + "}"},
		{"PUT /users/5/identifiers/machine_pin", `{"value":"******"}`},
	} {
		wantParts(t, string(s.must(adminID, change[0], change[1]).body), "Citra Dewi", wholeBadges)
	}

	for request, body := range map[string]string{
		"PUT /users/5/identifiers/card":        `{"value":"******1234"}`,
		"PUT /users/4/identifiers/machine_pin": `{"value":"******"}`,
		"POST /users":                          `{"name":"Dewi","role":"student",` + maskedBadges + "}",
	} {
		r := s.send(adminID, request, body)
		s.want(r, http.StatusBadRequest, "invalid_body")
		wantParts(t, string(r.body), "is masked")
	}
}
