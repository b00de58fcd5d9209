package devices_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestUnknownCardAt0655LinkedAt0720IsPresentAt0655(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.AssignDuty("front_desk")
	for _, clock := range []string{"06:55", "06:56"} {
		if got := s.ReadCard(clock, "in", world.AniCard); got != "unknown "+clock {
			t.Errorf("kiosk: %s", got)
		}
	}
	s.SetClock(world.Monday, "07:20")
	desk := s.Page(world.TeacherID, "/desk")
	world.WantParts(t, world.WordsOf(desk), "1 unknown card or PIN Card …7489 06:55 · Gerbang Link")
	world.WantAbsent(t, desk+s.Page(world.AdminID, "/reviews")+string(s.Must(world.AdminID, "GET /logs", "").Bytes),
		world.AniCard)
	link := regexp.MustCompile(`/desk/cards/\d+`).FindString(desk)

	s.Form(world.TeacherID, link, fmt.Sprint("user_id=", world.AdminID), http.StatusForbidden)
	s.Press(world.TeacherID, link+"?q=citra", fmt.Sprint(world.CitraID))
	day := s.Must(world.AdminID, "GET /days?user_id=5", "")
	world.WantParts(t, string(day.Bytes), `"code":"present"`, `"arrived_at":"2026-11-22T23:55:00.000Z"`)
	world.WantAbsent(t, s.Page(world.TeacherID, "/desk"), texttest.Phrase(t, "desk.cards", "unknown card"))
	s.Form(world.TeacherID, link, fmt.Sprint("user_id=", world.AniID), http.StatusConflict)
}

func TestDeskNamesAReplacedCardWhichNeedsATickToWorkAgain(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.AssignDuty("front_desk")
	s.GiveCard(world.AniID, world.AniCard)
	s.GiveCard(world.AniID, "0563537555")
	s.SetClock(world.Monday, "06:55")
	scan := s.Do(world.KioskID, "POST", "/kiosk/cards", fmt.Sprintf(`{"type":"in","card":%q}`, world.AniCard))
	if scan.Doc["look"] != "unknown" || scan.Doc["replaced"] != nil {
		t.Errorf("the kiosk got %s, want an unknown card without a lookup of its former holder", scan.Bytes)
	}

	desk := s.Page(world.TeacherID, "/desk")
	world.WantParts(t, world.WordsOf(desk), "Replaced card …7489")
	link := regexp.MustCompile(`/desk/cards/\d+`).FindString(desk)
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, link+"?q=ani")), "It belonged to Ani",
		"Make this old card work again")
	s.Form(world.TeacherID, link, fmt.Sprint("user_id=", world.AniID), http.StatusBadRequest)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /users/3", "").Bytes), "0563537555")

	linked := s.Form(world.TeacherID, link, fmt.Sprint("confirmed=on&user_id=", world.AniID), http.StatusSeeOther)
	world.WantParts(t, linked.Header.Get("Location"), "did=card_relinked")
}

func TestUnknownCardThatIsDeliveredAfterItsDayIsAReview(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.SetClock(world.Tuesday, "07:00")
	s.Do(world.KioskID, "POST", "/kiosk/cards", fmt.Sprintf(`{"type":"in","card":%q,"client_time":%q}`, world.AniCard, world.Local(world.Monday, "06:55")))
	world.WantParts(t, s.Page(world.AdminID, "/reviews"), "Card …7489", "06:55:00")
}

func TestOnlyDevicesSendCards(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.GiveCard(world.AniID, world.AniCard)
	for _, tc := range []struct {
		who        int
		path, body string
		status     int
	}{
		{world.AniID, "/api/v1/checkins", `"card":"0563537489"`, http.StatusForbidden},
		{world.AdminID, "/api/v1/checkins", `"card":"0563537489"`, http.StatusForbidden},
		{world.KioskID, "/kiosk/cards", `"user_id":3`, http.StatusBadRequest},
		{world.DeviceID, "/api/v1/checkins", `"card":"0563537489","user_id":3`, http.StatusBadRequest},
		{world.DeviceID, "/api/v1/checkins", `"card":"4294967296"`, http.StatusBadRequest},
		{world.DeviceID, "/api/v1/checkins", `"card":""`, http.StatusBadRequest},
		{world.DeviceID, "/api/v1/checkins", `"card":"7","card_format":"octal"`, http.StatusBadRequest},
		{world.DeviceID, "/api/v1/checkins", `"user_id":3,"card_format":"hex"`, http.StatusBadRequest},
		{world.DeviceID, "/api/v1/checkins", `"card":"0x2196e651"`, http.StatusCreated},
		{world.DeviceID, "/api/v1/checkins", `"card":"563537489"`, http.StatusConflict},
	} {
		if r := s.Do(tc.who, "POST", tc.path, `{"type":"in",`+tc.body+`}`); r.StatusCode != tc.status {
			t.Errorf("%+v: %d %s", tc, r.StatusCode, r.Bytes)
		}
	}
}

func TestKioskShowsTheAttendanceCodeOfEachCard(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.Must(world.AdminID, "PATCH /users/3", `{"name":"Ani Dewi Śari"}`)
	for user, card := range map[int]string{
		world.AniID: world.AniCard, world.BudiID: "4", world.CitraID: "5", world.TeacherID: "2",
	} {
		s.GiveCard(user, card)
	}
	s.Must(world.AdminID, "DELETE /users/5", "")
	for _, step := range [][4]string{
		{"06:41", "in", world.AniCard, "in 06:41 Ani Ś. · X-1"},
		{"06:42", "in", world.AniCard, "again 06:41 Ani Ś. · X-1"},
		{"07:20", "in", world.AniCard, "again 06:41 Ani Ś. · X-1"},
		{"07:21", "in", "4", "late 07:21 21 Budi · X-1"},
		{"07:22", "in", "4", "late 07:21 21 Budi · X-1"},
		{"07:23", "in", "5", "desk 07:23"},
		{"07:24", "in", "2", "in 07:24 Guru"},
		{"14:20", "out", "4", "out 14:20 Budi · X-1"},
		{"14:21", "out", "4", "again 14:20 Budi · X-1"},
	} {
		if got := s.ReadCard(step[0], step[1], step[2]); got != step[3] {
			t.Errorf("%v: %q", step, got)
		}
	}
}

func TestCardOfAKioskCountsAtItsOwnTime(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.GiveCard(world.AniID, world.AniCard)
	s.GiveCard(world.BudiID, "4")
	s.SetClock(world.Monday, "07:30")
	at := fmt.Sprintf(`,"type":"in","client_time":%q}`, world.Local(world.Monday, "06:55"))
	s.Want(s.Do(world.KioskID, "POST", "/kiosk/cards", `{"card":"`+world.AniCard+`"`+at), http.StatusCreated, "")
	s.Must(world.DeviceID, "POST /checkins", `{"card":"4"`+at) // a reader has to mark it as offline
	world.WantParts(t, string(s.Must(world.AdminID, "GET /attendances?user_id=3", "").Bytes), `"offline":true`)
	if got := s.DayMarks("group_id=1"); got != "present, late 30" {
		t.Errorf("letters %q", got)
	}
}

func TestCardWaitsWithoutAQuorum(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.GiveCard(world.AniID, world.AniCard)
	s.Node.SetUp(t, attendance.PutToken{TokenID: 1, Name: "gate", Groups: []uint64{1}})
	s.Queue.Set(func(q *world.FakeQueue) { q.Queues = true })
	if got := s.ReadCard("06:55", "in", world.AniCard); !strings.HasPrefix(got, "stored") {
		t.Errorf("kiosk: %s", got)
	}
	world.WantParts(t, s.Page(world.AdminID, "/desk/inside/list"), "Ani")
	queued := s.Must(world.DeviceID, "POST /checkins", `{"type":"in","card":"7"}`)
	s.Want(s.Get(world.DeviceID, fmt.Sprint(queued.Doc["status_url"])), http.StatusOK, "")
}

func TestDecidedCardIsStoredOnALaggingNode(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.GiveCard(world.AniID, world.AniCard)
	before := s.Node.Applied()
	lagAfterDecision := func(n *world.FakeNode) {
		if n.Index > before {
			n.ReadErr = cluster.ErrBehind
		}
	}
	s.Node.Set(func(n *world.FakeNode) { n.OnRead = func() { s.Node.Set(lagAfterDecision) } })
	if got := s.ReadCard("06:55", "in", world.AniCard); !strings.HasPrefix(got, "stored") {
		t.Errorf("kiosk: %s", got)
	}
}

func TestKioskOfAGroupFollowsItsScheduleAndKnowsItsCards(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk(2)
	s.GiveCard(world.AniID, world.AniCard)
	s.Must(world.AdminID, "POST /schedules", `{"name":"Pendek",`+world.WeekFrom("2026-11-01", `[{"start":"07:00","end":"10:00"}]`)+`}`)
	s.Must(world.AdminID, "POST /assignments", `{"to":"group","group_id":2,"schedule_id":2,"since":"2026-11-01"}`)
	if got := s.ReadCard("09:30", "out", world.AniCard); got != "desk 09:30" {
		t.Errorf("card of another group: %s", got)
	}
	s.Form(world.KioskID, "/kiosk/reader", "card="+world.AniCard, http.StatusBadRequest)
	world.WantParts(t, string(s.Get(world.KioskID, "/kiosk/state").Bytes),
		fmt.Sprintf(`[%d,`, s.Clock.Now().UnixMilli()))
}

func TestReaderLearnsItsFormatFromOneCard(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.GiveCard(world.AniID, world.AniCard)
	s.GiveCard(world.BudiID, "0x01020201")
	s.GiveCard(world.CitraID, "0x04a1b2c3d45e80")
	code := s.Must(world.AdminID, "POST /tokens", `{"name":"Gerbang","scope":"kiosk"}`).Doc["pairing_code"]
	b := s.Browser()
	_, page := world.PostPage(s.World, b, "/kiosk", url.Values{"code": {fmt.Sprint(code)}})
	world.WantParts(t, page, `action="/kiosk/reader"`)
	for _, step := range [][2]string{
		{"0000000007", "untested"}, {"01020201", "untested"}, // unknown; the same in both orders
		{"51e69621", "hex_reversed"}, {world.AniCard, "decimal"},
		{"0F2196E651", "hex_tail"}, {"0x04a1b2c3d45e80", "hex_tail"}, {"04A1B2C3D45E80", "hex"},
		{"859858961", "wiegand"}, {"08598,58961", "decimal"},
	} {
		world.PostPage(s.World, b, "/kiosk/reader", url.Values{"card": {step[0]}})
		if r, _ := world.GetPage(s.World, b, "/kiosk/state"); r.Doc["format"] != step[1] {
			t.Errorf("after %s: %s", step[0], r.Bytes)
		}
	}
}

func TestEnrolmentTakesTheCardsOfAClassInOrder(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	turn := regexp.MustCompile(`<form class="card turn" method="post" action="([^"]*)"`)
	lay := func(page, card string, status int) string {
		t.Helper()
		r := s.Do(world.AdminID, "POST", turn.FindStringSubmatch(page)[1], "card="+card,
			"Content-Type", world.FormMedia, "Cookie", "hadir_reader=hex_reversed", "Accept-Language", "en")
		s.Want(r, status, "")
		if status != http.StatusSeeOther {
			return string(r.Bytes)
		}
		return s.Page(world.AdminID, r.Header.Get("Location"))
	}
	page := lay(s.Page(world.AdminID, "/admin/cards/1"), "51e69621", http.StatusSeeOther)
	world.WantParts(t, page, "Card saved for Ani.", ">Budi</h2>", "Card …7489")
	page = lay(lay(page, "51e69621", http.StatusConflict), "no-card", http.StatusBadRequest)
	world.WantParts(t, page, ">Budi</h2>")
	world.WantParts(t, lay(page, "07000000", http.StatusSeeOther), "2 of 2 have a card", "end of the list",
		"Card …0007")
	world.WantParts(t, s.Page(world.AdminID, "/admin/cards/1?user_id=3"), ">Ani</h2>", "The old card …7489")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/cards")), "X-1 2 of 2 have a card X-2 No cards yet")
}

func TestCardOfTheWrongPupilIsMovedInOnePress(t *testing.T) {
	t.Parallel()
	const card = "format=typed&card=0563537489"
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/cards/1?user_id=3", card, http.StatusSeeOther)

	offer := s.Posted("/admin/cards/1?user_id=4", card, http.StatusConflict)
	world.WantParts(t, offer, "This card belongs to Ani.", "Move the card to Budi", `name="from" value="3"`)
	world.WantAbsent(t, offer, "Use the format")

	// A refusal leaves the card with its holder.
	s.Form(world.AdminID, "/admin/cards/1?user_id=4", card+"&from=5", http.StatusConflict)
	s.Form(world.AdminID, "/admin/cards/1?user_id=999", card+"&from=3", http.StatusNotFound)
	if s.StoredUser(world.AniID).Identifier(attendance.Card) == "" {
		t.Fatal("a refused move has taken the card")
	}

	s.Form(world.AdminID, "/admin/cards/1?user_id=4", card+"&from=3", http.StatusSeeOther)
	ani, budi := s.StoredUser(world.AniID), s.StoredUser(world.BudiID)
	if ani.Identifier(attendance.Card) != "" || budi.Identifier(attendance.Card) == "" {
		t.Errorf("the pupils are %+v and %+v", ani, budi)
	}
}

func TestKioskTokenIsRefusedOnAnyOtherRoute(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	var open []string
	for _, route := range w.Routes() { // TestAuthorizationMatrix holds the server to this table
		if route.Reach["kiosk"] != "none" && !route.Public() {
			open = append(open, route.Method+" "+route.Path)
		}
	}
	slices.Sort(open)
	if got := fmt.Sprint(open); got != "[GET /kiosk/reader GET /kiosk/state POST /kiosk/cards POST /kiosk/reader]" {
		t.Errorf("a kiosk may use %s", got)
	}
}
