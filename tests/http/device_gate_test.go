package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestCardLinkedOnALaterDayWaitsForAPerson(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "06:55")
	r := s.Must(world.DeviceID, "POST /checkins", `{"type":"in","card":"51e69621","card_format":"hex_reversed"}`)
	if r.Doc["status"] != "review" || r.Doc["reason"] != "unknown_card" {
		t.Fatalf("unknown card: %s", r.Bytes)
	}
	world.WantParts(t, string(s.Must(world.AdminID, "GET /reviews?all=true", "").Bytes),
		`"user_id":0,"card":"`+world.AniCard)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /reviews", "").Bytes)+"|"+
		string(s.Must(world.TeacherID, "GET /reviews?all=true", "").Bytes),
		`{"items":[]`, `|{"items":[]`)

	s.SetClock(world.Tuesday, "07:00")
	s.Want(s.Get(world.AdminID, fmt.Sprint("/desk/cards/", r.Doc["seq"])), http.StatusNotFound, "")
	s.GiveCard(world.AniID, world.AniCard)
	world.WantParts(t, s.Page(world.AdminID, "/reviews"), "Ani", "the card or PIN was not enrolled")
	s.Must(world.AdminID, fmt.Sprint("POST /reviews/", r.Doc["seq"]), `{"decision":"accept"}`)
	if got := s.DayMarks("user_id=3&date=" + world.Monday); got != "present" {
		t.Errorf("letter %q", got)
	}
}
