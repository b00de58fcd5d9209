package checkins_test

import (
	"fmt"
	"net/http"
	"reflect"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

// proposeAnisCopy proposes Ani's arrival under key1 from the outbox of n3, which received it at the given time.
func proposeAnisCopy(s world.School, day, clock string) {
	s.T.Helper()
	received, err := time.Parse(time.RFC3339, world.Local(day, clock))
	if err != nil {
		s.T.Fatal(err)
	}
	command := attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: world.AniID}, Key: world.Key1, Node: "n3",
		Body: attendance.CheckIn{UserID: world.AniID, Kind: attendance.In, Recorded: true},
	}
	if _, err := s.Node.Propose(s.T.Context(), cluster.Request{Command: command, ReceivedAt: received}); err != nil {
		s.T.Fatal(err)
	}
}

func TestEveryViewShowsTheEarliestReceipt(t *testing.T) {
	t.Parallel()
	for _, resent := range []string{"07:12", "07:40"} {
		s := world.NewSchool(t)
		s.SetClock(world.Monday, resent)
		first := s.CheckIn(world.AniID, world.Key1, `{"type":"in"}`)
		s.Want(first, http.StatusCreated, "")

		s.SetClock(world.Monday, "11:00")
		proposeAnisCopy(s, world.Monday, "07:09")
		s.WantAni(world.Monday, "present")
		const seen = `"first_seen_at":"2026-11-23T00:09:00.000Z"`
		world.WantParts(t, string(s.CheckIn(world.AniID, world.Key1, `{"type":"in"}`).Bytes),
			`"status":"accepted"`, seen)
		world.WantParts(t, string(s.Must(world.AniID, "GET /checkins/"+world.Key1, "").Bytes),
			`"status":"accepted"`, seen)
		world.WantParts(t, string(s.Must(world.AdminID, "GET /attendances?user_id=3&from="+world.Monday, "").Bytes),
			seen)
		world.WantParts(t, string(s.Must(world.AdminID, fmt.Sprint("GET /logs?after=", first.Doc["seq"]), "").Bytes),
			fmt.Sprint(`"copy_of":`, first.Doc["seq"]))

		records := world.WordsOf(s.Page(world.AdminID, "/records"))
		world.WantParts(t, records, "07:09:00", "1 recorded today")
		world.WantAbsent(t, records, "Duplicate")
		world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/audit?kind=all")),
			"A server had received the check-in of Ani")
	}
}

func TestEarlierReceiptLeavesAClosedReport(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const lastDay = "2026-11-30"
	s.SetClock(lastDay, "07:40")
	s.Want(s.CheckIn(world.AniID, world.Key1, `{"type":"in"}`), http.StatusCreated, "")
	s.SetClock("2026-12-01", "08:00")
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":1}`)
	const month = "month=2026-11&group_id=1"
	signed := s.Sheet("revision=1&" + month)

	proposeAnisCopy(s, lastDay, "07:09")
	if got := s.Sheet("revision=1&" + month); !reflect.DeepEqual(got.Rows, signed.Rows) {
		t.Errorf("the signed report has changed from %+v to %+v", signed, got)
	}
	if draft := s.Sheet(month); reflect.DeepEqual(draft.Rows, signed.Rows) {
		t.Errorf("the next draft lacks the earlier arrival: %+v", draft)
	}
}

func TestArrivalTakesBackAMistakenDeparture(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	press := func(clock, kind string) string {
		s.SetClock(world.Monday, clock)
		r := s.Form(world.AniID, "/check-in?lang=en", "type="+kind+"&key="+uuid.NewString(), http.StatusOK)
		return world.WordsOf(string(r.Bytes))
	}
	world.WantParts(t, press("07:05", "in"), "Arrived 07:05")
	world.WantParts(t, press("07:06", "out"), "Left 07:06")
	world.WantParts(t, world.WordsOf(s.Page(world.AniID, "/today")), "left early")

	world.WantParts(t, press("07:07", "in"), "Back at school 07:07 Your earlier arrival still counts.")
	today := world.WordsOf(s.Page(world.AniID, "/today"))
	world.WantParts(t, today, "07:07")
	world.WantAbsent(t, today, "left early")
	world.WantParts(t, press("07:08", "in"), "Already recorded 07:05")
	world.WantParts(t, press("07:09", "out"), "Left 07:09")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/records")), "2 recorded today")
}

func TestCardTakesBackAMistakenDeparture(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.GiveCard(world.AniID, world.AniCard)
	s.CheckInAt("06:55", world.AniID, "in")
	s.CheckInAt("06:56", world.AniID, "out")
	s.WantCard("06:57", world.AniCard, "in 06:57 Ani · X-1")
	s.WantCard("06:58", world.AniCard, "again 06:55 Ani · X-1")
	s.WantAni(world.Monday, "present")

	s.SetClock(world.Monday, "06:59")
	r := s.CheckIn(world.AniID, world.Key1, `{"type":"out"}`)
	if r.StatusCode != http.StatusConflict || r.Doc["reason"] != "reversal" {
		t.Errorf("the second departure got %s", r.Bytes)
	}
}
