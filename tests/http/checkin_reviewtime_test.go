package http_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// afterRestart sends a check-in that has waited under a doubtful clock, and returns the path of its review.
func (s school) afterRestart(user uint64, body attendance.CheckIn) string {
	s.t.Helper()
	body.UserID, body.Kind = user, attendance.In
	body.Recorded, body.WallClock = true, true
	sender := attendance.Principal{Kind: attendance.UserPrincipal, ID: user}
	command := attendance.Command{Principal: sender, Key: "waited", Node: "n3", Body: body}
	result, err := s.node.Propose(s.t.Context(), cluster.Request{Command: command, ReceivedAt: s.clock.Now()})
	if err != nil || result.Outcome.Status != attendance.ReviewStatus {
		s.t.Fatalf("%+v: %v", result.Outcome, err)
	}
	return fmt.Sprint("/reviews/", result.Outcome.Seq)
}

// newRestartedSchool returns a school on Monday at 09:00, and a check-in that its machine has dated 06:50.
func newRestartedSchool(t *testing.T) (school, attendance.CheckIn) {
	t.Helper()
	s := newRollSchool(t)
	s.setClock(monday, "09:00")
	return s, attendance.CheckIn{ReceivedAt: attendance.MillisOf(s.clock.Now().Add(-130 * time.Minute)), InDoubt: true}
}

var lostReceipt = attendance.CheckIn{ReceivedAt: attendance.LostReceipt}

func TestReviewShowsTheMachinesTimeAndTakesAnother(t *testing.T) {
	t.Parallel()
	s, body := newRestartedSchool(t)
	body.ClientTime = body.ReceivedAt + 120_000
	ani, budi := s.afterRestart(aniID, body), s.afterRestart(budiID, body)
	citra := s.afterRestart(citraID, body)
	wantParts(t, wordsOf(s.page(adminID, "/reviews")), "According to the device 23 Nov 2026 06:52:00",
		"Received by n3 23 Nov 2026 06:50:00", "If accepted, it counts at 23 Nov 2026 06:50:00", "Another time")

	for _, wrong := range []string{"soon", "2026-11-23T09:01", "2025-11-23T06:50"} {
		page := string(s.form(adminID, budi, "decision=accept&timestamp="+wrong, http.StatusBadRequest).body)
		wantParts(t, page, `value="`+wrong+`"`, `id="wrong-timestamp"`)
	}
	s.form(adminID, ani, "decision=accept&timestamp=", http.StatusSeeOther)
	s.form(adminID, budi, "decision=accept&timestamp=2026-11-23T07:40", http.StatusSeeOther)
	s.form(adminID, citra, "decision=reject&timestamp=2026-11-23T06:40", http.StatusSeeOther)
	s.wantClass(monday, "present, late 40, absent")
}

func TestAPIGivesAReviewAnotherTime(t *testing.T) {
	t.Parallel()
	s, body := newRestartedSchool(t)
	review := s.afterRestart(aniID, body)
	decide := func(decision, clock string) reply {
		doc := fmt.Sprintf(`{"decision":%q,"timestamp":%q}`, decision, local(monday, clock))
		return s.do(adminID, "POST", "/api/v1"+review, doc)
	}
	s.want(decide("reject", "07:40"), http.StatusBadRequest, "invalid_body")
	s.want(decide("accept", "09:01"), http.StatusBadRequest, "invalid_body")

	accepted := decide("accept", "07:40")
	s.want(accepted, http.StatusOK, "")
	wantParts(t, string(accepted.body), `"timestamp":"2026-11-23T00:40:00.000Z"`)
	wantParts(t, string(s.get(adminID, "/api/v1/logs").body),
		`"time_given":true`, `"received_at":"2026-11-22T23:50:00.000Z"`)
}

func TestLostTimeIsUnknownOnEveryPageAndIsAskedFor(t *testing.T) {
	t.Parallel()
	s, _ := newRestartedSchool(t)
	review := s.afterRestart(aniID, lostReceipt)
	claim := lostReceipt
	claim.Offline, claim.ClientTime = true, attendance.MillisOf(s.clock.Now().Add(-130*time.Minute))
	s.afterRestart(budiID, claim)
	s.afterRestart(citraID, claim)
	wantNoYear := func() {
		t.Helper()
		for _, path := range []string{"/reviews", "/admin/audit", "/records", "/desk", "/groups/1", "/dashboard"} {
			wantAbsent(t, s.page(adminID, path), "10000-", " 10000", "9999-", "0001-")
		}
	}

	wantNoYear()
	page := s.page(adminID, "/reviews")
	wantParts(t, page, "Time unknown", "When was this check-in?", "Accept all 2")
	wantAbsent(t, page, texttest.Phrase(t, "reviews.counts_at", "it counts at"))
	wantParts(t, string(s.form(adminID, review, "decision=accept", http.StatusBadRequest).body), `id="wrong-timestamp"`)
	s.form(adminID, review, "decision=accept&timestamp=2026-11-23T06:55", http.StatusSeeOther)
	wantParts(t, s.dayMarks("user_id=3&date="+monday), "present")
	wantNoYear()
}
