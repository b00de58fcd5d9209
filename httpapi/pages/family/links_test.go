package family_test

import (
	"fmt"
	"log/slog"
	"net/http"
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
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// newFamilyOfAnAbsentee returns a school and Ani's mother. Ani has an A on each school day of November.
func newFamilyOfAnAbsentee(t *testing.T) (world.School, world.Parent) {
	t.Helper()
	s, mother := world.NewFamily(t)
	s.CallRolls(1, "2026-11-02", "2026-11-21")
	s.LetGateWork()
	return s, mother
}

func TestFirstOpeningShowsNothingAndCostsNothing(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	before := s.Node.Proposals()
	for range 40 {
		r := s.Do(0, "GET", "/family?fbclid=x&k="+world.AnisLink.Code(), "", "Accept-Language", "en")
		page := mother.Has(r, http.StatusOK, "The last 4 digits")
		world.WantNone(t, world.WithoutIDs(page), "Ani", "X-1", "Wagiyem", "7890", "<script")
		for name, want := range map[string]string{
			"Cache-Control": "no-store", "Referrer-Policy": "strict-origin", "Set-Cookie": "",
			"X-Robots-Tag": "noindex, nofollow, noarchive",
		} {
			if got := r.Header.Get(name); got != want {
				t.Fatalf("%s is %q, want %q", name, got, want)
			}
		}
	}
	s.NewParent().Try(world.AnisLink.Code(), "081234567890", http.StatusBadRequest, "Enter exactly 4 digits.")
	if s.Node.Proposals() != before {
		t.Error("something was proposed")
	}

	r := s.Form(0, "/family", "digits=7890&k="+world.AnisLink.Code(), http.StatusSeeOther)
	if c := r.Cookies()[0]; !c.HttpOnly || c.Path != "/family" || r.Header.Get("Location") != world.AnisPage {
		t.Errorf("the cookie is %s, and the next page %s", c, r.Header.Get("Location"))
	}
	s.Want(s.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+r.Cookies()[0].Value), 401, "")
}

func TestWrongDigitsLockOnlyNewDevices(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	stranger, code := s.NewParent(), world.AnisLink.Code()
	for _, want := range []string{"4 tries left", "3 tries", "2 tries", "1 try left", "This link is locked"} {
		world.WantNone(t, stranger.Try(code, "0000", http.StatusForbidden, want), "Ani")
	}
	before := s.Node.Proposals()
	for range 20 {
		stranger.Try(code, "7890", http.StatusTooManyRequests, "Ask the homeroom teacher to unlock it.")
	}
	if s.Node.Proposals() != before {
		t.Error("a locked link has caused an event")
	}
	mother.Open("/family?k="+code, http.StatusOK, "Ani X-1")

	if r := s.Must(world.TeacherID, "GET /users/3/guardian-link", ""); r.At("locked") != true {
		t.Errorf("the link is %s", r.Bytes)
	}
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/groups/1/links")), "Locked links", "Ani X-1 Unlock")
	s.Form(world.TeacherID, "/groups/1/links/unlock", "user_id=3", http.StatusSeeOther)
	world.WantNone(t, s.Page(world.TeacherID, "/groups/1/links"), texttest.English(t, "links.locked"))
	stranger.Try(code, "7890", http.StatusOK, "Ani X-1")
}

func TestParallelTriesShareTheLimit(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	var all sync.WaitGroup
	for i := range 40 {
		all.Go(func() {
			s.Do(0, "POST", "/family", fmt.Sprintf("digits=%04d&k=%s", i, world.AnisLink.Code()), "Content-Type",
				world.FormMedia)
		})
	}
	all.Wait()
	events := string(s.Must(world.AdminID, "GET /logs?limit=200", "").Bytes)
	missed, refused := strings.Count(events, `"wrong_digits"`), strings.Count(events, `"too_many"`)
	if missed != attendance.MaxWrongTries || refused > 5 {
		t.Errorf("%d tries were counted, and %d refusals stored", missed, refused)
	}
}

func TestWithoutAQuorumOnlyKnownDevicesSeeTheChild(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	mother.Open("/family?k="+world.AnisLink.Code(), http.StatusOK, "Ani X-1")
	mother.Post(world.AnisReport, world.Tiles("sick", world.Monday)+"&text=Demam", http.StatusServiceUnavailable,
		"may not have arrived")

	father := s.NewParent()
	right := father.Try(world.AnisLink.Code(), "7890", http.StatusServiceUnavailable, "cannot be checked now")
	if wrong := father.Try(world.AnisLink.Code(), "0000", http.StatusServiceUnavailable); wrong != right {
		t.Errorf("a try that was not counted reveals its result:\n%s\n%s", right, wrong)
	}
}

func TestGuessedAndEndedLinksLookAlike(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	guess := "/family?k=" + strings.Repeat("z", 26) + "3"
	guessed := mother.Open(guess, http.StatusNotFound, "This link is not valid")
	ended := func(code string) {
		t.Helper()
		for _, path := range []string{"/family?k=" + code, world.AnisPage} {
			if page := mother.Open(path, http.StatusNotFound); page != guessed {
				t.Errorf("%s differs from a guess:\n%s", path, page)
			}
		}
	}

	first := s.Must(world.TeacherID, "POST /users/3/guardian-link", "", "Idempotency-Key", world.Key1)
	again := s.Must(world.TeacherID, "POST /users/3/guardian-link", "", "Idempotency-Key", world.Key1)
	code := world.CodeIn(s.Must(world.AdminID, "GET /users/3/guardian-link", ""))
	if world.CodeIn(first) != code || world.CodeIn(again) != code {
		t.Errorf("one replacement has the links %s, %s and %s", first.Bytes, again.Bytes, code)
	}
	ended(world.AnisLink.Code())
	mother.Try(code, "7890", http.StatusOK, "Ani X-1")

	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-23"}`)
	mother.Open(world.AnisPage, http.StatusOK, "Ani X-2")
	s.Want(s.Send(world.TeacherID, "GET /users/3/guardian-link", ""), http.StatusForbidden, "forbidden")
	s.Must(world.AdminID, "DELETE /users/3", "")
	ended(code)
	s.Must(world.AdminID, "PATCH /users/3", `{"active":true}`)
	mother.Open(world.AnisPage, http.StatusOK, "Ani")

	for range 7 {
		mother.Open(guess, http.StatusNotFound)
	}
	mother.Open(guess, http.StatusTooManyRequests, "wait a minute")
	s.NewParent().Try(code, "7890", http.StatusOK, "Ani")
	s.Clock.Advance(time.Minute)
	mother.Open(guess, http.StatusNotFound)
}

func TestAnotherPhoneLearnsTheWaysIn(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	father := s.NewParent()
	page := father.Open(world.AnisPage, http.StatusNotFound, "Do you have a slip from the school?")
	if other := father.Open("/family/999", http.StatusNotFound); other != page {
		t.Errorf("an unknown pupil differs:\n%s", other)
	}
}

func TestDevicesEndWithTheirGuardiansNumber(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.AddGuardian(world.AniID, "6285700001111")
	seq := s.Must(world.AdminID, "GET /logs?before=9999&limit=1", "").Doc["items"].([]any)[0].(map[string]any)["seq"]
	father := s.NewParent()
	father.Try(world.AnisLink.Code(), "1111", http.StatusOK, "Ani")

	removal := attendance.DeleteFact{Kind: attendance.GuardianFact, ID: 2}
	if _, err := fmt.Sscan(fmt.Sprint(seq), &removal.Seq); err != nil {
		t.Fatal(err)
	}
	s.Node.SetUp(t, removal)
	father.Open(world.AnisPage, http.StatusNotFound)
	father.Try(world.AnisLink.Code(), "1111", http.StatusForbidden)
	mother.Open(world.AnisPage, http.StatusOK, "Ani")
}

func TestOnePhoneKeepsSeveralChildrenApart(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.Want(s.Send(world.AdminID, "GET /users/5/guardian-link", ""), http.StatusNotFound, "not_found")
	s.Want(s.Send(world.AdminID, "POST /users/2/guardian-link", ""), http.StatusNotFound, "not_found")
	code := world.CodeIn(s.Must(world.AdminID, "POST /users/5/guardian-link", ""))
	mother.Try(code, "7890", http.StatusConflict, "The school does not have your phone number.")
	s.AddGuardian(world.CitraID, world.AnisPhone)
	mother.Open("/family/5", http.StatusNotFound)
	world.WantNone(t, mother.Try(code, "7890", http.StatusOK, "Citra X-2", "Your other children Ani"), "X-1")
	page := mother.Open(world.AnisPage, http.StatusOK, "Ani X-1")
	world.WantNone(t, page, "X-2", "Budi")
	world.WantParts(t, page, "<title>Ani", `href="/family/5"`)
	world.WantNone(t, mother.Open("/family?fbclid=x", http.StatusOK, "Ani X-1", "Citra X-2"), "Budi")
}

func TestGuardianSeesOneChildAndNoInternalText(t *testing.T) {
	t.Parallel()
	s, mother := newFamilyOfAnAbsentee(t)
	s.Form(world.AdminID, "/admin/letterhead", "school_phone=call+us", http.StatusBadRequest)
	s.Form(world.AdminID, "/admin/letterhead", "school_phone=(0266)+531-001", http.StatusSeeOther)
	s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-20","code":"sick","text":"internal"}`)
	s.Must(world.TeacherID, "POST /corrections",
		`{"user_id":3,"date":"2026-11-19","code":"present","reason":"internal"}`)
	mother.Open(world.AnisPage, http.StatusOK, "Monday, 23 November 2026 A Absent No arrival is recorded.")

	s.CheckInAt("09:30", world.AniID, "in")
	s.CheckInAt("14:20", world.AniID, "out")
	page := mother.Open(world.AnisPage, http.StatusOK,
		"T Late by 150 min Arrived at 09:30 · Left at 14:20", "Guru Homeroom teacher", "phone (0266) 531-001",
		"H Present 1 T Late 1 10 S Sick 1", "A Absent 16 reached 3",
		"Please talk to the homeroom teacher about your child's attendance.")
	world.WantNone(t, world.WithoutIDs(page), "internal", "Wagiyem", "7890")
	world.WantNone(t, strings.Replace(page, `<script type="module" src="/assets/family`, "", 1), "<script")
	world.WantParts(t, page, `href="tel:0266531001"`, "date=2026-10-31")
	for _, target := range regexp.MustCompile(`(?:href|action)="([^"]*)"`).FindAllStringSubmatch(page, -1) {
		if !regexp.MustCompile(`^(/family$|/family/3\b|/assets/|tel:|https://wa\.me/\?text=)`).MatchString(target[1]) {
			t.Errorf("the page leads to %s", target[1])
		}
	}

	world.WantNone(t, page, "date=2026-12")
	world.WantNone(t, mother.Open(world.AnisPage+"?date=2026-07-15", http.StatusOK, "July 2026 Mon"), "date=2026-06")
	mother.Open(world.AnisPage+"?date=2026-06-30", http.StatusOK, "November 2026 Mon")
}

func TestGuardianIsNotToldAbsentWhileCheckInsMayBeMissing(t *testing.T) {
	t.Parallel()
	s, mother := newFamilyOfAnAbsentee(t)
	mother.Open(world.AnisPage, http.StatusOK, "A Absent No arrival", "23 A 24", "A Absent 19 reached")
	s.SetIncomplete(incomplete.Queued)
	mother.Open(world.AnisPage, http.StatusOK,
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
		s.AddNotice(world.Monday, world.AniID, state, "")
		mother.Open(world.AnisPage, http.StatusOK, want)
	}
}

func TestGatewayErrorHidesNoAbsence(t *testing.T) {
	t.Parallel()
	for _, state := range []attendance.NoticeState{attendance.NoticeWaiting, attendance.NoticeExpired} {
		s, mother := newFamilyOfAnAbsentee(t)
		s.AddNotice(world.Monday, world.AniID, state, "quota")
		mother.Open(world.AnisPage, http.StatusOK, "A Absent No arrival")
	}
}

func TestGuardianSeesWhatTheGateAndTheTeacherSay(t *testing.T) {
	t.Parallel()
	s, mother := newFamilyOfAnAbsentee(t)
	s.Must(world.AdminID, "POST /checkins", `{"user_id":3,"type":"out"}`)
	mother.Open(world.AnisPage, http.StatusOK, "? Roll not taken yet Left at 09:00",
		"This does not count as an absence.")

	s.SetClock(world.Monday, "09:10")
	s.Must(world.AdminID, "POST /checkins", `{"user_id":3,"type":"in"}`)
	s.SetClock(world.Monday, "09:20")
	s.Must(world.AdminID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","missing":[3]}`)
	mother.Open(world.AnisPage, http.StatusOK, "Arrived at 09:10", "Not in class at the 09:20 roll call")

	s.Must(world.AdminID, "POST /corrections", `{"user_id":3,"date":"2026-11-23","code":"absent","reason":"a friend"}`)
	world.WantAbsent(t, mother.Open(world.AnisPage, http.StatusOK, "A Absent", "has recorded an absence"),
		texttest.Phrase(t, "family.absent", "No arrival"))
}

func TestTeacherOfAClubHasNoAccessToLinks(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	s.AddTeacher(2, "2026-11-01")
	club := s.Must(world.AdminID, "POST /groups", `{"name":"Pramuka","kind":"department","members":[3],"teachers":[7]}`)
	for _, request := range []string{
		"GET /users/3/guardian-link", "POST /users/3/guardian-link", "DELETE /users/3/guardian-link/lock",
	} {
		s.Want(s.Send(world.NewTeacherID, request, ""), http.StatusForbidden, "forbidden")
	}
	page := fmt.Sprint("/groups/", club.At("id"))
	s.Want(s.Do(world.NewTeacherID, "GET", page+"/links", ""), http.StatusForbidden, "")
	world.WantNone(t, s.Page(world.NewTeacherID, page), page+"/links")
}

func TestGuardianSeesTheRunningNightAndBothSessions(t *testing.T) {
	t.Parallel()
	open := func(s world.School, words ...string) {
		t.Helper()
		s.AddGuardian(world.AniID, world.AnisPhone)
		s.Node.SetUp(t, attendance.PutFact{Content: world.AnisLink})
		s.NewParent().Try(world.AnisLink.Code(), "7890", http.StatusOK, words...)
	}
	open(world.NewNightSchool(t), "Monday, 23 November 2026 H Present Arrived at 21:55")

	s := world.NewSchool(t)
	s.Must(world.AdminID, "PATCH /schedules/1", "{"+world.WeekFrom(world.Monday, world.SplitDay)+"}")
	s.CheckInAt("06:55", world.AniID, "in")
	open(s, "H Session 1: Present Arrived at 06:55 – Session 2: Not here yet")
}

func TestLinkHasTheDomainOfTheSchool(t *testing.T) {
	t.Parallel()
	const origin = "https://absen.sekolah.example"
	s, _ := world.NewFamily(t, func(c *httpapi.Config) {
		c.Address.Report = func() domain.Served { return domain.Served{DomainURL: origin} }
	})
	want := origin + "/family?k=" + world.AnisLink.Code()
	if got := s.Must(world.TeacherID, "GET /users/3/guardian-link", "").At("url"); got != want {
		t.Errorf("the link is %s, want %s", got, want)
	}
	page := s.Page(world.TeacherID, "/groups/1/links")
	world.WantParts(t, world.WordsOf(page), want, "These links open only on the school's Wi-Fi",
		"Opens only on the school's Wi-Fi")
}

func TestLinkHasThePublicAddress(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t, func(c *httpapi.Config) {
		c.Address.Report = func() domain.Served { return domain.Served{DomainURL: "https://absen.sekolah.example"} }
	})
	s.SetHome(home.Settings{IsOpen: true, Address: "https://rumah.sekolah.example"})

	want := "https://rumah.sekolah.example/family?k=" + world.AnisLink.Code()
	if got := s.Must(world.TeacherID, "GET /users/3/guardian-link", "").At("url"); got != want {
		t.Errorf("the link is %s, want %s", got, want)
	}
	page := s.Page(world.TeacherID, "/groups/1/links")
	world.WantParts(t, page, want)
	world.WantNone(t, page, "Wi-Fi")
}

func TestGuardianRequestsLeave(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	request := world.Tiles("sick", world.Monday) + "&text=Demam"
	for _, key := range []string{world.Key1, world.Key1, world.Key2} {
		mother.Post(world.AnisReport, request+"&key="+key, http.StatusOK, "Sent to the homeroom teacher.")
	}
	mother.Open(world.AnisPage, http.StatusOK, "is waiting for a teacher's decision",
		"Sick · awaiting a decision 23 Nov 2026 · Demam")
	mother.Post(world.AnisReport, world.Tiles("excused", world.Monday)+"&key="+world.Key1,
		http.StatusUnprocessableEntity, "sent before")
	notes := string(s.Must(world.TeacherID, "GET /notes?user_id=3", "").Bytes)
	if strings.Count(notes, `"by_guardian":true`) != 1 {
		t.Errorf("the notes are %s", notes)
	}
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/groups/1")), "from a parent · Demam")
	s.Want(s.Send(world.AniID, "PATCH /notes/1", `{"state":"withdrawn"}`), http.StatusForbidden, "forbidden")

	for range 2 {
		mother.Post(world.AnisPage+"/withdraw", "delete=1", http.StatusOK, "The request is withdrawn.",
			"Sick · withdrawn")
	}
	mother.Post(world.AnisReport, request, http.StatusOK)
	s.Must(world.TeacherID, "PATCH /notes/2", `{"text":"internal"}`)
	world.WantNone(t, mother.Open(world.AnisPage, http.StatusOK, "awaiting a decision"), "internal")
	s.Press(world.TeacherID, "/groups/1", "approved")
	page := mother.Post(world.AnisPage+"/withdraw", "delete=2", http.StatusConflict,
		"A teacher has already answered this request.", "S Sick", "Sick · approved")
	world.WantNone(t, page, "internal", texttest.English(t, "note.withdraw"))

	s.Must(world.AniID, "POST /notes", `{"first":"2026-11-24","code":"sick"}`)
	mother.Post(world.AnisPage+"/withdraw", "delete=3", http.StatusNotFound)
}

// A page of release 0.7.0 or earlier may still be open on a phone.
func TestLeaveFormOfAnOldPageIsRefused(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	before := s.Node.Proposals()

	mother.Post(world.AnisPage, "code=sick&first=2026-11-24", http.StatusMethodNotAllowed)
	mother.Post(world.AnisReport, "code=sick&when=2026-11-24&first="+world.Monday, http.StatusBadRequest)
	if s.Node.Proposals() != before {
		t.Error("the request was proposed")
	}
}

func TestRequestsOfGuardiansAreBounded(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	before := s.Node.Proposals()
	for body, want := range map[string]string{
		"code=sick&first=2026-11-15":                 "from a week ago",
		"code=sick&first=2027-01-23":                 "to two months ahead",
		"code=sick&first=2026-11-24&last=2026-11-23": "the first day or a later one",
		"code=sick&first=2026-11-24&last=2026-12-24": "at most 30 days",
		"code=on_duty&first=2026-11-24":              "Nothing was changed.",
		"code=sick&first=2026-11-24&text=a%0Ab":      "One line",
	} {
		mother.Post(world.AnisReport, "form=leave&when=span&"+body, http.StatusBadRequest, want)
	}
	if s.Node.Proposals() != before {
		t.Error("an invalid request was proposed")
	}

	for id := 1; id <= 20; id++ {
		s.Clock.Advance(4 * time.Second)
		schoolDay := world.MustDay(t, "2026-11-30") + attendance.Day(id+id/6) // This skips the Sundays.
		mother.Post(world.AnisReport, world.Tiles("excused", schoolDay.String()), http.StatusOK)
		if id == 5 {
			mother.Post(world.AnisReport, world.Tiles("sick", world.Monday), http.StatusConflict, "too many requests")
		}
		if id >= 5 {
			mother.Post(world.AnisPage+"/withdraw", fmt.Sprint("delete=", id), http.StatusOK)
		}
	}
	mother.Post(world.AnisReport, world.Tiles("sick", world.Monday), http.StatusConflict, "too many requests")
}

func TestSlipsAreMadeOnceAndHaveNoNumber(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	const links = "/groups/1/links"
	world.WantParts(t, s.Page(world.TeacherID, "/groups/1"), `href="`+links+`"`)
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, links)),
		"There is no parent's number for: Budi.", "1 pupil has no link yet.", "These links open only on")
	for range 2 {
		s.Form(world.TeacherID, links, "", http.StatusSeeOther)
	}
	budis := s.Must(world.TeacherID, "GET /users/4/guardian-link", "")
	page := s.Page(world.TeacherID, links)
	world.WantParts(t, page, s.URL+"/family?k="+world.AnisLink.Code(), fmt.Sprint(budis.At("url")))
	world.WantNone(t, page, texttest.Phrase(t, "links.missing", "no link yet"), world.AnisPhone[2:], "Wagiyem")

	r := s.Form(world.TeacherID, links+"/replace?user_id=3", "", http.StatusSeeOther)
	page = s.Page(world.TeacherID, r.Header.Get("Location"))
	world.WantParts(t, page, "The old link has stopped working.",
		world.CodeIn(s.Must(world.TeacherID, "GET /users/3/guardian-link", "")))
	world.WantNone(t, page, world.AnisLink.Code(), "Budi")
}

func TestSecretOfALinkIsRecordedNowhere(t *testing.T) {
	t.Parallel()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })
	s, mother := world.NewFamily(t, func(c *httpapi.Config) {
		c.Log = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	})
	mother.Open("/family?k="+world.AnisLink.Code(), http.StatusOK)
	s.NewParent().Try(world.AnisLink.Code(), "0000", http.StatusForbidden)
	s.Must(world.TeacherID, "DELETE /users/3/guardian-link/lock", "")

	events := string(s.Must(world.AdminID, "GET /logs?limit=200", "").Bytes)
	world.WantParts(t, events, `"principal":"guardian:3"`, `"change":"opened"`, `"change":"unlocked"`)
	logged, err := os.ReadFile(log.Name())
	if err != nil {
		t.Fatal(err)
	}
	world.WantParts(t, string(logged), "route=/family ")
	all := events + string(logged) + s.Page(world.AdminID,
		"/admin/audit") + string(s.Get(world.AdminID, "/metrics").Bytes)
	world.WantNone(t, all, world.AnisLink.Secret[10:], "abcde-fghjk", world.AnisPhone)
}
