package http_test

import (
	"net/http"
	"testing"
)

func TestEndsOfSpecialHoursCanBeChanged(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /special-days", `{"name":"Ramadan","first":"2026-12-07","last":"2026-12-18","kind":"hours",
		"sessions":[{"start":"07:30","end":"13:45"}]}`)

	const ends = `"ends":[null,null,null,null,"11:00",null,null]`
	s.must(adminID, "PATCH /special-days/1", "{"+ends+"}")
	wantParts(t, string(s.must(adminID, "GET /special-days/1", "").body), ends)
}

func TestStandInCanBeTiedToALeaveAfterwards(t *testing.T) {
	t.Parallel()
	s := newSmallSchool(t, true)
	s.must(adminID, "POST /notes", `{"user_id":2,"first":"2027-01-13","last":"2027-01-14","code":"sick"}`)
	s.want(s.nameBayu(adminID, `"first":"2027-01-13","last":"2027-01-14"`), http.StatusCreated, "")
	s.must(adminID, "PATCH /duties/2", `{"note_id":1}`)
	s.want(s.get(theSubstitute, rollOfClass), http.StatusOK, "")

	s.must(adminID, "PATCH /notes/1", `{"state":"withdrawn"}`)
	s.want(s.get(theSubstitute, rollOfClass), http.StatusForbidden, "")
}
