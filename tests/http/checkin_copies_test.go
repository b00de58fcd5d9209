package http_test

import (
	"fmt"
	"net/http"
	"reflect"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// proposeAnisCopy proposes Ani's arrival under key1 from the outbox of n3, which received it at the given time.
func (s school) proposeAnisCopy(day, clock string) {
	s.t.Helper()
	received, err := time.Parse(time.RFC3339, local(day, clock))
	if err != nil {
		s.t.Fatal(err)
	}
	command := attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: aniID}, Key: key1, Node: "n3",
		Body: attendance.CheckIn{UserID: aniID, Kind: attendance.In, Recorded: true},
	}
	if _, err := s.node.Propose(s.t.Context(), cluster.Request{Command: command, ReceivedAt: received}); err != nil {
		s.t.Fatal(err)
	}
}

func TestEveryViewShowsTheEarliestReceipt(t *testing.T) {
	t.Parallel()
	for _, resent := range []string{"07:12", "07:40"} {
		s := newSchool(t)
		s.setClock(monday, resent)
		first := s.checkIn(aniID, key1, `{"type":"in"}`)
		s.want(first, http.StatusCreated, "")

		s.setClock(monday, "11:00")
		s.proposeAnisCopy(monday, "07:09")
		s.wantAni(monday, "present")
		const seen = `"first_seen_at":"2026-11-23T00:09:00.000Z"`
		wantParts(t, string(s.checkIn(aniID, key1, `{"type":"in"}`).body), `"status":"accepted"`, seen)
		wantParts(t, string(s.must(aniID, "GET /checkins/"+key1, "").body), `"status":"accepted"`, seen)
		wantParts(t, string(s.must(adminID, "GET /attendances?user_id=3&from="+monday, "").body), seen)
		wantParts(t, string(s.must(adminID, fmt.Sprint("GET /logs?after=", first.doc["seq"]), "").body),
			fmt.Sprint(`"copy_of":`, first.doc["seq"]))

		records := wordsOf(s.page(adminID, "/records"))
		wantParts(t, records, "07:09:00", "1 recorded today")
		wantAbsent(t, records, "Duplicate")
		wantParts(t, wordsOf(s.page(adminID, "/admin/audit?kind=all")), "A server had received the check-in of Ani")
	}
}

func TestEarlierReceiptLeavesAClosedReport(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const lastDay = "2026-11-30"
	s.setClock(lastDay, "07:40")
	s.want(s.checkIn(aniID, key1, `{"type":"in"}`), http.StatusCreated, "")
	s.setClock("2026-12-01", "08:00")
	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":1}`)
	const month = "month=2026-11&group_id=1"
	signed := s.sheet("revision=1&" + month)

	s.proposeAnisCopy(lastDay, "07:09")
	if got := s.sheet("revision=1&" + month); !reflect.DeepEqual(got.Rows, signed.Rows) {
		t.Errorf("the signed report has changed from %+v to %+v", signed, got)
	}
	if draft := s.sheet(month); reflect.DeepEqual(draft.Rows, signed.Rows) {
		t.Errorf("the next draft lacks the earlier arrival: %+v", draft)
	}
}

func TestArrivalTakesBackAMistakenDeparture(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	press := func(clock, kind string) string {
		s.setClock(monday, clock)
		r := s.form(aniID, "/check-in?lang=en", "type="+kind+"&key="+uuid.NewString(), http.StatusOK)
		return wordsOf(string(r.body))
	}
	wantParts(t, press("07:05", "in"), "Arrived 07:05")
	wantParts(t, press("07:06", "out"), "Left 07:06")
	wantParts(t, wordsOf(s.page(aniID, "/today")), "left early")

	wantParts(t, press("07:07", "in"), "Back at school 07:07 Your earlier arrival still counts.")
	today := wordsOf(s.page(aniID, "/today"))
	wantParts(t, today, "07:07")
	wantAbsent(t, today, "left early")
	wantParts(t, press("07:08", "in"), "Already recorded 07:05")
	wantParts(t, press("07:09", "out"), "Left 07:09")
	wantParts(t, wordsOf(s.page(adminID, "/records")), "2 recorded today")
}

func TestCardTakesBackAMistakenDeparture(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.giveCard(aniID, aniCard)
	s.checkInAt("06:55", aniID, "in")
	s.checkInAt("06:56", aniID, "out")
	s.wantCard("06:57", aniCard, "in 06:57 Ani · X-1")
	s.wantCard("06:58", aniCard, "again 06:55 Ani · X-1")
	s.wantAni(monday, "present")

	s.setClock(monday, "06:59")
	r := s.checkIn(aniID, key1, `{"type":"out"}`)
	if r.StatusCode != http.StatusConflict || r.doc["reason"] != "reversal" {
		t.Errorf("the second departure got %s", r.body)
	}
}
