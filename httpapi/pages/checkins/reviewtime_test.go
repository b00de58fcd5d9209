package checkins_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

var lostReceipt = attendance.CheckIn{ReceivedAt: attendance.LostReceipt}

func TestReviewShowsTheMachinesTimeAndTakesAnother(t *testing.T) {
	t.Parallel()
	s, body := world.NewRestartedSchool(t)
	body.ClientTime = body.ReceivedAt + 120_000
	ani, budi := s.AfterRestart(world.AniID, body), s.AfterRestart(world.BudiID, body)
	citra := s.AfterRestart(world.CitraID, body)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/reviews")), "According to the device 23 Nov 2026 06:52:00",
		"Received by n3 23 Nov 2026 06:50:00", "If accepted, it counts at 23 Nov 2026 06:50:00", "Another time")

	for _, wrong := range []string{"soon", "2026-11-23T09:01", "2025-11-23T06:50"} {
		page := string(s.Form(world.AdminID, budi, "decision=accept&timestamp="+wrong, http.StatusBadRequest).Bytes)
		world.WantParts(t, page, `value="`+wrong+`"`, `id="wrong-timestamp"`)
	}
	s.Form(world.AdminID, ani, "decision=accept&timestamp=", http.StatusSeeOther)
	s.Form(world.AdminID, budi, "decision=accept&timestamp=2026-11-23T07:40", http.StatusSeeOther)
	s.Form(world.AdminID, citra, "decision=reject&timestamp=2026-11-23T06:40", http.StatusSeeOther)
	s.WantClass(world.Monday, "present, late 40, absent")
}

func TestLostTimeIsUnknownOnEveryPageAndIsAskedFor(t *testing.T) {
	t.Parallel()
	s, _ := world.NewRestartedSchool(t)
	review := s.AfterRestart(world.AniID, lostReceipt)
	claim := lostReceipt
	claim.Offline, claim.ClientTime = true, attendance.MillisOf(s.Clock.Now().Add(-130*time.Minute))
	s.AfterRestart(world.BudiID, claim)
	s.AfterRestart(world.CitraID, claim)
	wantNoYear := func() {
		t.Helper()
		for _, path := range []string{"/reviews", "/admin/audit", "/records", "/desk", "/groups/1", "/dashboard"} {
			world.WantAbsent(t, s.Page(world.AdminID, path), "10000-", " 10000", "9999-", "0001-")
		}
	}

	wantNoYear()
	page := s.Page(world.AdminID, "/reviews")
	world.WantParts(t, page, "Time unknown", "When was this check-in?", "Accept all 2")
	world.WantAbsent(t, page, texttest.Phrase(t, "reviews.counts_at", "it counts at"))
	world.WantParts(t, string(s.Form(world.AdminID, review, "decision=accept", http.StatusBadRequest).Bytes),
		`id="wrong-timestamp"`)
	s.Form(world.AdminID, review, "decision=accept&timestamp=2026-11-23T06:55", http.StatusSeeOther)
	world.WantParts(t, s.DayMarks("user_id=3&date="+world.Monday), "present")
	wantNoYear()
}
