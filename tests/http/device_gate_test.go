package http_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const aniCard = "0563537489"

// pairKiosk creates the token of kioskID.
func (w *world) pairKiosk(groups ...uint64) {
	w.t.Helper()
	w.pairAs(kioskID, attendance.KioskScope, groups...)
}

// pairAs creates and pairs a token for a caller of the tests.
func (w *world) pairAs(caller int, scope attendance.TokenScope, groups ...uint64) {
	w.t.Helper()
	w.token[caller] = "hd1." + uuid.NewString()
	code, secret := sha256.Sum256([]byte("code")), sha256.Sum256([]byte(w.token[caller]))
	w.node.setUp(w.t, attendance.PutToken{Name: "Gerbang", Hash: code[:], Groups: groups, Scope: scope})
	var id uint64
	if err := w.node.machine.State().View(func(tx *store.ReadTx) error {
		id = tx.Meta().NextToken - 1
		return nil
	}); err != nil {
		w.t.Fatal(err)
	}
	w.node.setUp(w.t, attendance.PutToken{TokenID: id, Name: "Gerbang", Hash: secret[:]})
}

func (s school) giveCard(user int, card string) {
	s.t.Helper()
	s.must(adminID, fmt.Sprintf("PUT /users/%d/identifiers/card", user), fmt.Sprintf(`{"value":%q}`, card))
}

// readCard holds a card to the kiosk at a time of Monday, and returns the result.
func (s school) readCard(clock, kind, card string) string {
	s.t.Helper()
	s.setClock(monday, clock)
	r := s.do(kioskID, "POST", "/kiosk/cards", fmt.Sprintf(`{"type":%q,"card":%q,"client_time":%q}`, kind, card, local(monday, clock)))
	at, _ := strconv.ParseInt(fmt.Sprint(r.doc["at"]), 10, 64) // a stored card has none
	when := time.UnixMilli(at).In(time.FixedZone("", 7*3600)).Format("15:04")
	return strings.ReplaceAll(fmt.Sprint(r.doc["look"], " ", when, " ", r.doc["late"], " ", r.doc["person"]), " <nil>", "")
}

func TestUnknownCardAt0655LinkedAt0720IsPresentAt0655(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.assignDuty("front_desk")
	for _, clock := range []string{"06:55", "06:56"} {
		if got := s.readCard(clock, "in", aniCard); got != "unknown "+clock {
			t.Errorf("kiosk: %s", got)
		}
	}
	s.setClock(monday, "07:20")
	desk := s.page(teacherID, "/desk")
	wantParts(t, wordsOf(desk), "1 unknown card or PIN Card …7489 06:55 · Gerbang Link")
	wantAbsent(t, desk+s.page(adminID, "/reviews")+string(s.must(adminID, "GET /logs", "").body), aniCard)
	link := regexp.MustCompile(`/desk/cards/\d+`).FindString(desk)

	s.form(teacherID, link, fmt.Sprint("user_id=", adminID), http.StatusForbidden)
	s.press(teacherID, link+"?q=citra", fmt.Sprint(citraID))
	day := s.must(adminID, "GET /days?user_id=5", "")
	wantParts(t, string(day.body), `"code":"present"`, `"arrived_at":"2026-11-22T23:55:00.000Z"`)
	wantAbsent(t, s.page(teacherID, "/desk"), texttest.Phrase(t, "desk.cards", "unknown card"))
	s.form(teacherID, link, fmt.Sprint("user_id=", aniID), http.StatusConflict)
}

func TestDeskNamesAReplacedCardWhichNeedsATickToWorkAgain(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.assignDuty("front_desk")
	s.giveCard(aniID, aniCard)
	s.giveCard(aniID, "0563537555")
	s.setClock(monday, "06:55")
	scan := s.do(kioskID, "POST", "/kiosk/cards", fmt.Sprintf(`{"type":"in","card":%q}`, aniCard))
	if scan.doc["look"] != "unknown" || scan.doc["replaced"] != nil {
		t.Errorf("the kiosk got %s, want an unknown card without a lookup of its former holder", scan.body)
	}

	desk := s.page(teacherID, "/desk")
	wantParts(t, wordsOf(desk), "Replaced card …7489")
	link := regexp.MustCompile(`/desk/cards/\d+`).FindString(desk)
	wantParts(t, wordsOf(s.page(teacherID, link+"?q=ani")), "It belonged to Ani", "Make this old card work again")
	s.form(teacherID, link, fmt.Sprint("user_id=", aniID), http.StatusBadRequest)
	wantParts(t, string(s.must(adminID, "GET /users/3", "").body), "0563537555")

	linked := s.form(teacherID, link, fmt.Sprint("confirmed=on&user_id=", aniID), http.StatusSeeOther)
	wantParts(t, linked.Header.Get("Location"), "did=card_relinked")
}

func TestCardLinkedOnALaterDayWaitsForAPerson(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "06:55")
	r := s.must(deviceID, "POST /checkins", `{"type":"in","card":"51e69621","card_format":"hex_reversed"}`)
	if r.doc["status"] != "review" || r.doc["reason"] != "unknown_card" {
		t.Fatalf("unknown card: %s", r.body)
	}
	wantParts(t, string(s.must(adminID, "GET /reviews?all=true", "").body), `"user_id":0,"card":"`+aniCard)
	wantParts(t, string(s.must(adminID, "GET /reviews", "").body)+"|"+string(s.must(teacherID, "GET /reviews?all=true", "").body),
		`{"items":[]`, `|{"items":[]`)

	s.setClock(tuesday, "07:00")
	s.want(s.get(adminID, fmt.Sprint("/desk/cards/", r.doc["seq"])), http.StatusNotFound, "")
	s.giveCard(aniID, aniCard)
	wantParts(t, s.page(adminID, "/reviews"), "Ani", "the card or PIN was not enrolled")
	s.must(adminID, fmt.Sprint("POST /reviews/", r.doc["seq"]), `{"decision":"accept"}`)
	if got := s.dayMarks("user_id=3&date=" + monday); got != "present" {
		t.Errorf("letter %q", got)
	}
}

func TestUnknownCardThatIsDeliveredAfterItsDayIsAReview(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.setClock(tuesday, "07:00")
	s.do(kioskID, "POST", "/kiosk/cards", fmt.Sprintf(`{"type":"in","card":%q,"client_time":%q}`, aniCard, local(monday, "06:55")))
	wantParts(t, s.page(adminID, "/reviews"), "Card …7489", "06:55:00")
}

func TestOnlyDevicesSendCards(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.giveCard(aniID, aniCard)
	for _, tc := range []struct {
		who        int
		path, body string
		status     int
	}{
		{aniID, "/api/v1/checkins", `"card":"0563537489"`, http.StatusForbidden},
		{adminID, "/api/v1/checkins", `"card":"0563537489"`, http.StatusForbidden},
		{kioskID, "/kiosk/cards", `"user_id":3`, http.StatusBadRequest},
		{deviceID, "/api/v1/checkins", `"card":"0563537489","user_id":3`, http.StatusBadRequest},
		{deviceID, "/api/v1/checkins", `"card":"4294967296"`, http.StatusBadRequest},
		{deviceID, "/api/v1/checkins", `"card":""`, http.StatusBadRequest},
		{deviceID, "/api/v1/checkins", `"card":"7","card_format":"octal"`, http.StatusBadRequest},
		{deviceID, "/api/v1/checkins", `"user_id":3,"card_format":"hex"`, http.StatusBadRequest},
		{deviceID, "/api/v1/checkins", `"card":"0x2196e651"`, http.StatusCreated},
		{deviceID, "/api/v1/checkins", `"card":"563537489"`, http.StatusConflict},
	} {
		if r := s.do(tc.who, "POST", tc.path, `{"type":"in",`+tc.body+`}`); r.StatusCode != tc.status {
			t.Errorf("%+v: %d %s", tc, r.StatusCode, r.body)
		}
	}
}

func TestKioskShowsTheAttendanceCodeOfEachCard(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.must(adminID, "PATCH /users/3", `{"name":"Ani Dewi Śari"}`)
	for user, card := range map[int]string{aniID: aniCard, budiID: "4", citraID: "5", teacherID: "2"} {
		s.giveCard(user, card)
	}
	s.must(adminID, "DELETE /users/5", "")
	for _, step := range [][4]string{
		{"06:41", "in", aniCard, "in 06:41 Ani Ś. · X-1"},
		{"06:42", "in", aniCard, "again 06:41 Ani Ś. · X-1"},
		{"07:20", "in", aniCard, "again 06:41 Ani Ś. · X-1"},
		{"07:21", "in", "4", "late 07:21 21 Budi · X-1"},
		{"07:22", "in", "4", "late 07:21 21 Budi · X-1"},
		{"07:23", "in", "5", "desk 07:23"},
		{"07:24", "in", "2", "in 07:24 Guru"},
		{"14:20", "out", "4", "out 14:20 Budi · X-1"},
		{"14:21", "out", "4", "again 14:20 Budi · X-1"},
	} {
		if got := s.readCard(step[0], step[1], step[2]); got != step[3] {
			t.Errorf("%v: %q", step, got)
		}
	}
}

func TestCardOfAKioskCountsAtItsOwnTime(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.giveCard(aniID, aniCard)
	s.giveCard(budiID, "4")
	s.setClock(monday, "07:30")
	at := fmt.Sprintf(`,"type":"in","client_time":%q}`, local(monday, "06:55"))
	s.want(s.do(kioskID, "POST", "/kiosk/cards", `{"card":"`+aniCard+`"`+at), http.StatusCreated, "")
	s.must(deviceID, "POST /checkins", `{"card":"4"`+at) // a reader has to mark it as offline
	wantParts(t, string(s.must(adminID, "GET /attendances?user_id=3", "").body), `"offline":true`)
	if got := s.dayMarks("group_id=1"); got != "present, late 30" {
		t.Errorf("letters %q", got)
	}
}

func TestCardWaitsWithoutAQuorum(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.giveCard(aniID, aniCard)
	s.node.setUp(t, attendance.PutToken{TokenID: 1, Name: "gate", Groups: []uint64{1}})
	s.queue.set(func(q *fakeQueue) { q.queues = true })
	if got := s.readCard("06:55", "in", aniCard); !strings.HasPrefix(got, "stored") {
		t.Errorf("kiosk: %s", got)
	}
	wantParts(t, s.page(adminID, "/desk/inside/list"), "Ani")
	queued := s.must(deviceID, "POST /checkins", `{"type":"in","card":"7"}`)
	s.want(s.get(deviceID, fmt.Sprint(queued.doc["status_url"])), http.StatusOK, "")
}

func TestDecidedCardIsStoredOnALaggingNode(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.giveCard(aniID, aniCard)
	before := s.node.Applied()
	lagAfterDecision := func(n *fakeNode) {
		if n.applied > before {
			n.readErr = cluster.ErrBehind
		}
	}
	s.node.set(func(n *fakeNode) { n.onRead = func() { s.node.set(lagAfterDecision) } })
	if got := s.readCard("06:55", "in", aniCard); !strings.HasPrefix(got, "stored") {
		t.Errorf("kiosk: %s", got)
	}
}

func TestKioskOfAGroupFollowsItsScheduleAndKnowsItsCards(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk(2)
	s.giveCard(aniID, aniCard)
	s.must(adminID, "POST /schedules", `{"name":"Pendek",`+weekFrom("2026-11-01", `[{"start":"07:00","end":"10:00"}]`)+`}`)
	s.must(adminID, "POST /assignments", `{"to":"group","group_id":2,"schedule_id":2,"since":"2026-11-01"}`)
	if got := s.readCard("09:30", "out", aniCard); got != "desk 09:30" {
		t.Errorf("card of another group: %s", got)
	}
	s.form(kioskID, "/kiosk/reader", "card="+aniCard, http.StatusBadRequest)
	wantParts(t, string(s.get(kioskID, "/kiosk/state").body), fmt.Sprintf(`[%d,`, s.clock.Now().UnixMilli()))
}

func TestReaderLearnsItsFormatFromOneCard(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.giveCard(aniID, aniCard)
	s.giveCard(budiID, "0x01020201")
	s.giveCard(citraID, "0x04a1b2c3d45e80")
	code := s.must(adminID, "POST /tokens", `{"name":"Gerbang","scope":"kiosk"}`).doc["pairing_code"]
	b := s.browser()
	_, page := postPage(s.world, b, "/kiosk", url.Values{"code": {fmt.Sprint(code)}})
	wantParts(t, page, `action="/kiosk/reader"`)
	for _, step := range [][2]string{
		{"0000000007", "untested"}, {"01020201", "untested"}, // unknown; the same in both orders
		{"51e69621", "hex_reversed"}, {aniCard, "decimal"},
		{"0F2196E651", "hex_tail"}, {"0x04a1b2c3d45e80", "hex_tail"}, {"04A1B2C3D45E80", "hex"},
		{"859858961", "wiegand"}, {"08598,58961", "decimal"},
	} {
		postPage(s.world, b, "/kiosk/reader", url.Values{"card": {step[0]}})
		if r, _ := getPage(s.world, b, "/kiosk/state"); r.doc["format"] != step[1] {
			t.Errorf("after %s: %s", step[0], r.body)
		}
	}
}

func TestEnrolmentTakesTheCardsOfAClassInOrder(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	turn := regexp.MustCompile(`<form class="card turn" method="post" action="([^"]*)"`)
	lay := func(page, card string, status int) string {
		t.Helper()
		r := s.do(adminID, "POST", turn.FindStringSubmatch(page)[1], "card="+card,
			"Content-Type", formMedia, "Cookie", "hadir_reader=hex_reversed", "Accept-Language", "en")
		s.want(r, status, "")
		if status != http.StatusSeeOther {
			return string(r.body)
		}
		return s.page(adminID, r.Header.Get("Location"))
	}
	page := lay(s.page(adminID, "/admin/cards/1"), "51e69621", http.StatusSeeOther)
	wantParts(t, page, "Card saved for Ani.", ">Budi</h2>", "Card …7489")
	page = lay(lay(page, "51e69621", http.StatusConflict), "no-card", http.StatusBadRequest)
	wantParts(t, page, ">Budi</h2>")
	wantParts(t, lay(page, "07000000", http.StatusSeeOther), "2 of 2 have a card", "end of the list", "Card …0007")
	wantParts(t, s.page(adminID, "/admin/cards/1?user_id=3"), ">Ani</h2>", "The old card …7489")
	wantParts(t, wordsOf(s.page(adminID, "/admin/cards")), "X-1 2 of 2 have a card X-2 No cards yet")
}

func TestKioskTokenIsRefusedOnAnyOtherRoute(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var open []string
	for _, route := range w.routes() { // TestAuthorizationMatrix holds the server to this table
		if route.Reach["kiosk"] != "none" && !route.Public() {
			open = append(open, route.Method+" "+route.Path)
		}
	}
	slices.Sort(open)
	if got := fmt.Sprint(open); got != "[GET /kiosk/reader GET /kiosk/state POST /kiosk/cards POST /kiosk/reader]" {
		t.Errorf("a kiosk may use %s", got)
	}
}
