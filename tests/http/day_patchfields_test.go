package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestEndsOfSpecialHoursCanBeChanged(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /special-days",
		`{"name":"Ramadan","first":"2026-12-07","last":"2026-12-18","kind":"hours",
		"sessions":[{"start":"07:30","end":"13:45"}]}`)

	const ends = `"ends":[null,null,null,null,"11:00",null,null]`
	s.Must(world.AdminID, "PATCH /special-days/1", "{"+ends+"}")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /special-days/1", "").Bytes), ends)
}

func TestStandInCanBeTiedToALeaveAfterwards(t *testing.T) {
	t.Parallel()
	s := world.NewSmallSchool(t, true)
	s.Must(world.AdminID, "POST /notes", `{"user_id":2,"first":"2027-01-13","last":"2027-01-14","code":"sick"}`)
	s.Want(s.NameBayu(world.AdminID, `"first":"2027-01-13","last":"2027-01-14"`), http.StatusCreated, "")
	s.Must(world.AdminID, "PATCH /duties/2", `{"note_id":1}`)
	s.Want(s.Get(world.TheSubstitute, world.RollOfClass), http.StatusOK, "")

	s.Must(world.AdminID, "PATCH /notes/1", `{"state":"withdrawn"}`)
	s.Want(s.Get(world.TheSubstitute, world.RollOfClass), http.StatusForbidden, "")
}
