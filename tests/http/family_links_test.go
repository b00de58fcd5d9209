package http_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	linkPath   = "/api/v1/users/{user}/guardian-link"
	anisPhone  = "6281234567890"
	anisPage   = "/family/3"
	anisReport = anisPage + "/report"
)

var anisLink = attendance.Link{UserID: aniID, Change: attendance.LinkIssued, Secret: "0123456789abcdefghjkmnpqrs"}

func (w *world) addGuardian(pupil uint64, phone attendance.PhoneNumber) {
	w.t.Helper()
	w.node.setUp(w.t, attendance.PutFact{Content: attendance.Guardian{UserID: pupil, Name: "Wagiyem", Phone: phone}})
}

// stuffedCookies returns the token of Ani's mother under the name of each cookie that could open something.
func stuffedCookies() string {
	secret := attendance.Secret{Value: bytes.Repeat([]byte{7}, 32)}
	token := access.GuardianToken(secret, aniID, anisLink.SignIn(anisPhone))
	return fmt.Sprintf("hadir_family_3=%s; hadir_family_4=%[1]s; hadir_family_5=%[1]s; hadir_session=%[1]s", token)
}

// parent is the browser of a guardian, in English.
type parent struct {
	school
	client *http.Client
}

// newFamily returns a school on Monday at 09:00, and a device that has opened Ani's link.
func newFamily(t *testing.T, options ...func(*httpapi.Config)) (school, parent) {
	t.Helper()
	s := newSchool(t, options...)
	s.addGuardian(aniID, anisPhone)
	s.node.setUp(t, attendance.PutFact{Content: anisLink})
	s.setClock(monday, "09:00")
	mother := s.newParent()
	mother.try(anisLink.Code(), "7890", http.StatusOK, "Ani X-1")
	return s, mother
}

// newFamilyOfAnAbsentee returns a school and Ani's mother. Ani has an A on each school day of November.
func newFamilyOfAnAbsentee(t *testing.T) (school, parent) {
	t.Helper()
	s, mother := newFamily(t)
	s.callRolls(1, "2026-11-02", "2026-11-21")
	s.letGateWork()
	return s, mother
}

func (s school) newParent() parent {
	p := parent{s, s.browser()}
	getPage(s.world, p.client, "/?lang=en")
	return p
}

// has checks the status and some words of a page, and returns its markup.
func (p parent) has(r reply, status int, words ...string) string {
	p.t.Helper()
	p.want(r, status, "")
	wantParts(p.t, wordsOf(string(r.body)), words...)
	return string(r.body)
}

func (p parent) open(path string, status int, words ...string) string {
	p.t.Helper()
	r, _ := getPage(p.world, p.client, path)
	return p.has(r, status, words...)
}

func (p parent) post(path, body string, status int, words ...string) string {
	p.t.Helper()
	fields, err := url.ParseQuery(body)
	if err != nil {
		p.t.Fatal(err)
	}
	r, _ := postPage(p.world, p.client, path, fields)
	return p.has(r, status, words...)
}

func (p parent) try(code, digits string, status int, words ...string) string {
	p.t.Helper()
	return p.post("/family", "k="+code+"&digits="+digits, status, words...)
}

// codeIn returns the code of the link in a response of the API.
func codeIn(r reply) string {
	_, code, _ := strings.Cut(fmt.Sprint(r.at("url")), "/family?k=")
	return code
}

func TestFirstOpeningShowsNothingAndCostsNothing(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	before := s.node.proposals()
	for range 40 {
		r := s.do(0, "GET", "/family?fbclid=x&k="+anisLink.Code(), "", "Accept-Language", "en")
		page := mother.has(r, http.StatusOK, "The last 4 digits")
		wantNone(t, withoutIDs(page), "Ani", "X-1", "Wagiyem", "7890", "<script")
		for name, want := range map[string]string{
			"Cache-Control": "no-store", "Referrer-Policy": "strict-origin", "Set-Cookie": "",
			"X-Robots-Tag": "noindex, nofollow, noarchive",
		} {
			if got := r.Header.Get(name); got != want {
				t.Fatalf("%s is %q, want %q", name, got, want)
			}
		}
	}
	s.newParent().try(anisLink.Code(), "081234567890", http.StatusBadRequest, "Enter exactly 4 digits.")
	if s.node.proposals() != before {
		t.Error("something was proposed")
	}

	r := s.form(0, "/family", "digits=7890&k="+anisLink.Code(), http.StatusSeeOther)
	if c := r.Cookies()[0]; !c.HttpOnly || c.Path != "/family" || r.Header.Get("Location") != anisPage {
		t.Errorf("the cookie is %s, and the next page %s", c, r.Header.Get("Location"))
	}
	s.want(s.do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+r.Cookies()[0].Value), 401, "")
}

func TestWrongDigitsLockOnlyNewDevices(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	stranger, code := s.newParent(), anisLink.Code()
	for _, want := range []string{"4 tries left", "3 tries", "2 tries", "1 try left", "This link is locked"} {
		wantNone(t, stranger.try(code, "0000", http.StatusForbidden, want), "Ani")
	}
	before := s.node.proposals()
	for range 20 {
		stranger.try(code, "7890", http.StatusTooManyRequests, "Ask the homeroom teacher to unlock it.")
	}
	if s.node.proposals() != before {
		t.Error("a locked link has caused an event")
	}
	mother.open("/family?k="+code, http.StatusOK, "Ani X-1")

	if r := s.must(teacherID, "GET /users/3/guardian-link", ""); r.at("locked") != true {
		t.Errorf("the link is %s", r.body)
	}
	wantParts(t, wordsOf(s.page(teacherID, "/groups/1/links")), "Locked links", "Ani X-1 Unlock")
	s.form(teacherID, "/groups/1/links/unlock", "user_id=3", http.StatusSeeOther)
	wantNone(t, s.page(teacherID, "/groups/1/links"), texttest.English(t, "links.locked"))
	stranger.try(code, "7890", http.StatusOK, "Ani X-1")
}

func TestParallelTriesShareTheLimit(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	var all sync.WaitGroup
	for i := range 40 {
		all.Go(func() {
			s.do(0, "POST", "/family", fmt.Sprintf("digits=%04d&k=%s", i, anisLink.Code()), "Content-Type", formMedia)
		})
	}
	all.Wait()
	events := string(s.must(adminID, "GET /logs?limit=200", "").body)
	missed, refused := strings.Count(events, `"wrong_digits"`), strings.Count(events, `"too_many"`)
	if missed != attendance.MaxWrongTries || refused > 5 {
		t.Errorf("%d tries were counted, and %d refusals stored", missed, refused)
	}
}

func TestWithoutAQuorumOnlyKnownDevicesSeeTheChild(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	mother.open("/family?k="+anisLink.Code(), http.StatusOK, "Ani X-1")
	mother.post(anisReport, tiles("sick", monday)+"&text=Demam", http.StatusServiceUnavailable, "may not have arrived")

	father := s.newParent()
	right := father.try(anisLink.Code(), "7890", http.StatusServiceUnavailable, "cannot be checked now")
	if wrong := father.try(anisLink.Code(), "0000", http.StatusServiceUnavailable); wrong != right {
		t.Errorf("a try that was not counted reveals its result:\n%s\n%s", right, wrong)
	}
}

func TestGuessedAndEndedLinksLookAlike(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	guess := "/family?k=" + strings.Repeat("z", 26) + "3"
	guessed := mother.open(guess, http.StatusNotFound, "This link is not valid")
	ended := func(code string) {
		t.Helper()
		for _, path := range []string{"/family?k=" + code, anisPage} {
			if page := mother.open(path, http.StatusNotFound); page != guessed {
				t.Errorf("%s differs from a guess:\n%s", path, page)
			}
		}
	}

	first := s.must(teacherID, "POST /users/3/guardian-link", "", "Idempotency-Key", key1)
	again := s.must(teacherID, "POST /users/3/guardian-link", "", "Idempotency-Key", key1)
	code := codeIn(s.must(adminID, "GET /users/3/guardian-link", ""))
	if codeIn(first) != code || codeIn(again) != code {
		t.Errorf("one replacement has the links %s, %s and %s", first.body, again.body, code)
	}
	ended(anisLink.Code())
	mother.try(code, "7890", http.StatusOK, "Ani X-1")

	s.must(adminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-23"}`)
	mother.open(anisPage, http.StatusOK, "Ani X-2")
	s.want(s.send(teacherID, "GET /users/3/guardian-link", ""), http.StatusForbidden, "forbidden")
	s.must(adminID, "DELETE /users/3", "")
	ended(code)
	s.must(adminID, "PATCH /users/3", `{"active":true}`)
	mother.open(anisPage, http.StatusOK, "Ani")

	for range 7 {
		mother.open(guess, http.StatusNotFound)
	}
	mother.open(guess, http.StatusTooManyRequests, "wait a minute")
	s.newParent().try(code, "7890", http.StatusOK, "Ani")
	s.clock.Advance(time.Minute)
	mother.open(guess, http.StatusNotFound)
}

func TestAnotherPhoneLearnsTheWaysIn(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	father := s.newParent()
	page := father.open(anisPage, http.StatusNotFound, "Do you have a slip from the school?")
	if other := father.open("/family/999", http.StatusNotFound); other != page {
		t.Errorf("an unknown pupil differs:\n%s", other)
	}
}

func TestDevicesEndWithTheirGuardiansNumber(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.addGuardian(aniID, "6285700001111")
	seq := s.must(adminID, "GET /logs?before=9999&limit=1", "").doc["items"].([]any)[0].(map[string]any)["seq"]
	father := s.newParent()
	father.try(anisLink.Code(), "1111", http.StatusOK, "Ani")

	removal := attendance.DeleteFact{Kind: attendance.GuardianFact, ID: 2}
	if _, err := fmt.Sscan(fmt.Sprint(seq), &removal.Seq); err != nil {
		t.Fatal(err)
	}
	s.node.setUp(t, removal)
	father.open(anisPage, http.StatusNotFound)
	father.try(anisLink.Code(), "1111", http.StatusForbidden)
	mother.open(anisPage, http.StatusOK, "Ani")
}

func TestOnePhoneKeepsSeveralChildrenApart(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.want(s.send(adminID, "GET /users/5/guardian-link", ""), http.StatusNotFound, "not_found")
	s.want(s.send(adminID, "POST /users/2/guardian-link", ""), http.StatusNotFound, "not_found")
	code := codeIn(s.must(adminID, "POST /users/5/guardian-link", ""))
	mother.try(code, "7890", http.StatusConflict, "The school does not have your phone number.")
	s.addGuardian(citraID, anisPhone)
	mother.open("/family/5", http.StatusNotFound)
	wantNone(t, mother.try(code, "7890", http.StatusOK, "Citra X-2", "Your other children Ani"), "X-1")
	page := mother.open(anisPage, http.StatusOK, "Ani X-1")
	wantNone(t, page, "X-2", "Budi")
	wantParts(t, page, "<title>Ani", `href="/family/5"`)
	wantNone(t, mother.open("/family?fbclid=x", http.StatusOK, "Ani X-1", "Citra X-2"), "Budi")
}

func TestGuardianSeesOneChildAndNoInternalText(t *testing.T) {
	t.Parallel()
	s, mother := newFamilyOfAnAbsentee(t)
	s.form(adminID, "/admin/letterhead", "school_phone=call+us", http.StatusBadRequest)
	s.form(adminID, "/admin/letterhead", "school_phone=(0266)+531-001", http.StatusSeeOther)
	s.must(teacherID, "POST /notes", `{"user_id":3,"first":"2026-11-20","code":"sick","text":"internal"}`)
	s.must(teacherID, "POST /corrections", `{"user_id":3,"date":"2026-11-19","code":"present","reason":"internal"}`)
	mother.open(anisPage, http.StatusOK, "Monday, 23 November 2026 A Absent No arrival is recorded.")

	s.checkInAt("09:30", aniID, "in")
	s.checkInAt("14:20", aniID, "out")
	page := mother.open(anisPage, http.StatusOK,
		"T Late by 150 min Arrived at 09:30 · Left at 14:20", "Guru Homeroom teacher", "phone (0266) 531-001",
		"H Present 1 T Late 1 10 S Sick 1", "A Absent 16 reached 3",
		"Please talk to the homeroom teacher about your child's attendance.")
	wantNone(t, withoutIDs(page), "internal", "Wagiyem", "7890")
	wantNone(t, strings.Replace(page, `<script type="module" src="/assets/family`, "", 1), "<script")
	wantParts(t, page, `href="tel:0266531001"`, "date=2026-10-31")
	for _, target := range regexp.MustCompile(`(?:href|action)="([^"]*)"`).FindAllStringSubmatch(page, -1) {
		if !regexp.MustCompile(`^(/family$|/family/3\b|/assets/|tel:|https://wa\.me/\?text=)`).MatchString(target[1]) {
			t.Errorf("the page leads to %s", target[1])
		}
	}

	wantNone(t, page, "date=2026-12")
	wantNone(t, mother.open(anisPage+"?date=2026-07-15", http.StatusOK, "July 2026 Mon"), "date=2026-06")
	mother.open(anisPage+"?date=2026-06-30", http.StatusOK, "November 2026 Mon")
}

func TestGuardianIsNotToldAbsentWhileCheckInsMayBeMissing(t *testing.T) {
	t.Parallel()
	s, mother := newFamilyOfAnAbsentee(t)
	mother.open(anisPage, http.StatusOK, "A Absent No arrival", "23 A 24", "A Absent 19 reached")
	s.setIncomplete(incomplete.Queued)
	mother.open(anisPage, http.StatusOK,
		"Check-ins may be missing.", "– Not known yet Your child's check-in may be on its way.", "23 – 24",
		"A Absent 18 reached")
}

func TestGuardianIsNotToldAbsentWhileTheMessageIsHeldBack(t *testing.T) {
	t.Parallel()
	for state, want := range map[attendance.NoticeState]string{
		attendance.NoticeWaiting: "– Not known yet", attendance.NoticeDiscarded: "A Absent No arrival",
		attendance.NoticeExpired: "– Not known yet", attendance.NoticeSent: "A Absent No arrival",
	} {
		s, mother := newFamilyOfAnAbsentee(t)
		s.addNotice(monday, aniID, state, "")
		mother.open(anisPage, http.StatusOK, want)
	}
}

func TestGatewayErrorHidesNoAbsence(t *testing.T) {
	t.Parallel()
	for _, state := range []attendance.NoticeState{attendance.NoticeWaiting, attendance.NoticeExpired} {
		s, mother := newFamilyOfAnAbsentee(t)
		s.addNotice(monday, aniID, state, "quota")
		mother.open(anisPage, http.StatusOK, "A Absent No arrival")
	}
}

func TestGuardianSeesWhatTheGateAndTheTeacherSay(t *testing.T) {
	t.Parallel()
	s, mother := newFamilyOfAnAbsentee(t)
	s.must(adminID, "POST /checkins", `{"user_id":3,"type":"out"}`)
	mother.open(anisPage, http.StatusOK, "? Roll not taken yet Left at 09:00", "This does not count as an absence.")

	s.setClock(monday, "09:10")
	s.must(adminID, "POST /checkins", `{"user_id":3,"type":"in"}`)
	s.setClock(monday, "09:20")
	s.must(adminID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","missing":[3]}`)
	mother.open(anisPage, http.StatusOK, "Arrived at 09:10", "Not in class at the 09:20 roll call")

	s.must(adminID, "POST /corrections", `{"user_id":3,"date":"2026-11-23","code":"absent","reason":"a friend"}`)
	wantAbsent(t, mother.open(anisPage, http.StatusOK, "A Absent", "has recorded an absence"),
		texttest.Phrase(t, "family.absent", "No arrival"))
}

func TestTeacherOfAClubHasNoAccessToLinks(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	s.addTeacher(2, "2026-11-01")
	club := s.must(adminID, "POST /groups", `{"name":"Pramuka","kind":"department","members":[3],"teachers":[7]}`)
	for _, request := range []string{
		"GET /users/3/guardian-link", "POST /users/3/guardian-link", "DELETE /users/3/guardian-link/lock",
	} {
		s.want(s.send(newTeacherID, request, ""), http.StatusForbidden, "forbidden")
	}
	page := fmt.Sprint("/groups/", club.at("id"))
	s.want(s.do(newTeacherID, "GET", page+"/links", ""), http.StatusForbidden, "")
	wantNone(t, s.page(newTeacherID, page), page+"/links")
}

func TestGuardianSeesTheRunningNightAndBothSessions(t *testing.T) {
	t.Parallel()
	open := func(s school, words ...string) {
		t.Helper()
		s.addGuardian(aniID, anisPhone)
		s.node.setUp(t, attendance.PutFact{Content: anisLink})
		s.newParent().try(anisLink.Code(), "7890", http.StatusOK, words...)
	}
	open(newNightSchool(t), "Monday, 23 November 2026 H Present Arrived at 21:55")

	s := newSchool(t)
	s.must(adminID, "PATCH /schedules/1", "{"+weekFrom(monday, splitDay)+"}")
	s.checkInAt("06:55", aniID, "in")
	open(s, "H Session 1: Present Arrived at 06:55 – Session 2: Not here yet")
}

func TestLinkHasTheDomainOfTheSchool(t *testing.T) {
	t.Parallel()
	const origin = "https://absen.sekolah.example"
	s, _ := newFamily(t, func(c *httpapi.Config) {
		c.Address.Report = func() domain.Served { return domain.Served{DomainURL: origin} }
	})
	want := origin + "/family?k=" + anisLink.Code()
	if got := s.must(teacherID, "GET /users/3/guardian-link", "").at("url"); got != want {
		t.Errorf("the link is %s, want %s", got, want)
	}
	page := s.page(teacherID, "/groups/1/links")
	wantParts(t, wordsOf(page), want, "These links open only on the school's Wi-Fi", "Opens only on the school's Wi-Fi")
}

func TestLinkHasThePublicAddress(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t, func(c *httpapi.Config) {
		c.Address.Report = func() domain.Served { return domain.Served{DomainURL: "https://absen.sekolah.example"} }
	})
	s.setHome(home.Settings{IsOpen: true, Address: "https://rumah.sekolah.example"})

	want := "https://rumah.sekolah.example/family?k=" + anisLink.Code()
	if got := s.must(teacherID, "GET /users/3/guardian-link", "").at("url"); got != want {
		t.Errorf("the link is %s, want %s", got, want)
	}
	page := s.page(teacherID, "/groups/1/links")
	wantParts(t, page, want)
	wantNone(t, page, "Wi-Fi")
}

func TestGuardianRequestsLeave(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	request := tiles("sick", monday) + "&text=Demam"
	for _, key := range []string{key1, key1, key2} {
		mother.post(anisReport, request+"&key="+key, http.StatusOK, "Sent to the homeroom teacher.")
	}
	mother.open(anisPage, http.StatusOK, "is waiting for a teacher's decision",
		"Sick · awaiting a decision 23 Nov 2026 · Demam")
	mother.post(anisReport, tiles("excused", monday)+"&key="+key1, http.StatusUnprocessableEntity, "sent before")
	notes := string(s.must(teacherID, "GET /notes?user_id=3", "").body)
	if strings.Count(notes, `"by_guardian":true`) != 1 {
		t.Errorf("the notes are %s", notes)
	}
	wantParts(t, wordsOf(s.page(teacherID, "/groups/1")), "from a parent · Demam")
	s.want(s.send(aniID, "PATCH /notes/1", `{"state":"withdrawn"}`), http.StatusForbidden, "forbidden")

	for range 2 {
		mother.post(anisPage+"/withdraw", "delete=1", http.StatusOK, "The request is withdrawn.", "Sick · withdrawn")
	}
	mother.post(anisReport, request, http.StatusOK)
	s.must(teacherID, "PATCH /notes/2", `{"text":"internal"}`)
	wantNone(t, mother.open(anisPage, http.StatusOK, "awaiting a decision"), "internal")
	s.press(teacherID, "/groups/1", "approved")
	page := mother.post(anisPage+"/withdraw", "delete=2", http.StatusConflict,
		"A teacher has already answered this request.", "S Sick", "Sick · approved")
	wantNone(t, page, "internal", texttest.English(t, "note.withdraw"))

	s.must(aniID, "POST /notes", `{"first":"2026-11-24","code":"sick"}`)
	mother.post(anisPage+"/withdraw", "delete=3", http.StatusNotFound)
}

// A page of release 0.7.0 or earlier may still be open on a phone.
func TestLeaveFormOfAnOldPageIsRefused(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	before := s.node.proposals()

	mother.post(anisPage, "code=sick&first=2026-11-24", http.StatusMethodNotAllowed)
	mother.post(anisReport, "code=sick&when=2026-11-24&first="+monday, http.StatusBadRequest)
	if s.node.proposals() != before {
		t.Error("the request was proposed")
	}
}

func TestRequestsOfGuardiansAreBounded(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	before := s.node.proposals()
	for body, want := range map[string]string{
		"code=sick&first=2026-11-15":                 "from a week ago",
		"code=sick&first=2027-01-23":                 "to two months ahead",
		"code=sick&first=2026-11-24&last=2026-11-23": "the first day or a later one",
		"code=sick&first=2026-11-24&last=2026-12-24": "at most 30 days",
		"code=on_duty&first=2026-11-24":              "Nothing was changed.",
		"code=sick&first=2026-11-24&text=a%0Ab":      "One line",
	} {
		mother.post(anisReport, "form=leave&when=span&"+body, http.StatusBadRequest, want)
	}
	if s.node.proposals() != before {
		t.Error("an invalid request was proposed")
	}

	for id := 1; id <= 20; id++ {
		s.clock.Advance(4 * time.Second)
		schoolDay := mustDay(t, "2026-11-30") + attendance.Day(id+id/6) // This skips the Sundays.
		mother.post(anisReport, tiles("excused", schoolDay.String()), http.StatusOK)
		if id == 5 {
			mother.post(anisReport, tiles("sick", monday), http.StatusConflict, "too many requests")
		}
		if id >= 5 {
			mother.post(anisPage+"/withdraw", fmt.Sprint("delete=", id), http.StatusOK)
		}
	}
	mother.post(anisReport, tiles("sick", monday), http.StatusConflict, "too many requests")
}

func TestSlipsAreMadeOnceAndHaveNoNumber(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	const links = "/groups/1/links"
	wantParts(t, s.page(teacherID, "/groups/1"), `href="`+links+`"`)
	wantParts(t, wordsOf(s.page(teacherID, links)),
		"There is no parent's number for: Budi.", "1 pupil has no link yet.", "These links open only on")
	for range 2 {
		s.form(teacherID, links, "", http.StatusSeeOther)
	}
	budis := s.must(teacherID, "GET /users/4/guardian-link", "")
	page := s.page(teacherID, links)
	wantParts(t, page, s.url+"/family?k="+anisLink.Code(), fmt.Sprint(budis.at("url")))
	wantNone(t, page, texttest.Phrase(t, "links.missing", "no link yet"), anisPhone[2:], "Wagiyem")

	r := s.form(teacherID, links+"/replace?user_id=3", "", http.StatusSeeOther)
	page = s.page(teacherID, r.Header.Get("Location"))
	wantParts(t, page, "The old link has stopped working.", codeIn(s.must(teacherID, "GET /users/3/guardian-link", "")))
	wantNone(t, page, anisLink.Code(), "Budi")
}

func TestSecretOfALinkIsRecordedNowhere(t *testing.T) {
	t.Parallel()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })
	s, mother := newFamily(t, func(c *httpapi.Config) {
		c.Log = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	})
	mother.open("/family?k="+anisLink.Code(), http.StatusOK)
	s.newParent().try(anisLink.Code(), "0000", http.StatusForbidden)
	s.must(teacherID, "DELETE /users/3/guardian-link/lock", "")

	events := string(s.must(adminID, "GET /logs?limit=200", "").body)
	wantParts(t, events, `"principal":"guardian:3"`, `"change":"opened"`, `"change":"unlocked"`)
	logged, err := os.ReadFile(log.Name())
	if err != nil {
		t.Fatal(err)
	}
	wantParts(t, string(logged), "route=/family ")
	all := events + string(logged) + s.page(adminID, "/admin/audit") + string(s.get(adminID, "/metrics").body)
	wantNone(t, all, anisLink.Secret[10:], "abcde-fghjk", anisPhone)
}
