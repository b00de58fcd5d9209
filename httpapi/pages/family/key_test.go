package family_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const fathersPhone = "6285700001111"

// newFamilyWithKeys returns a school that sends keys, and Ani's father. The father's number is Ani's, and that of
// Citra, who has no link.
func newFamilyWithKeys(t *testing.T) (s world.School, father world.Parent) {
	t.Helper()
	s, _ = world.NewFamily(t)
	s.AddGuardian(world.AniID, fathersPhone)
	s.AddGuardian(world.CitraID, fathersPhone)
	s.Form(world.AdminID, "/admin/gateway", world.GatewayForm+"&enabled=true", http.StatusSeeOther)
	s.SetHome(home.Settings{IsOpen: true, Address: "https://hadir.example.org"})
	world.WantParts(t, s.Page(world.AdminID, "/admin"), `action="/admin/params/guardian-keys"`)
	s.Form(world.AdminID, "/admin/params/guardian-keys", "guardian_keys=yes", http.StatusSeeOther)
	return s, s.NewParent()
}

// sendKey stores a key to the father as the leader does, and returns its code.
func sendKey(s world.School, number uint64) (code string) {
	s.T.Helper()
	now := attendance.MillisOf(s.Clock.Now())
	key := attendance.NoticeKey{
		UserID: world.AniID, Day: world.MustDay(s.T, world.Monday), Phone: fathersPhone, Topic: attendance.KeyTopic,
		Number: number,
	}
	s.Node.SetUp(s.T, attendance.PutFact{Content: attendance.Notice{
		NoticeKey: key, State: attendance.NoticeSent, Due: now, Expires: now + attendance.HourMillis/2,
	}})
	if err := s.Node.Machine.State().View(func(tx *store.ReadTx) error {
		all, err := tx.Bulletins(world.AniID)
		if err != nil {
			return err
		}
		code, err = notices.KeyCode(tx, all[len(all)-1])
		return err
	}); err != nil {
		s.T.Fatal(err)
	}
	return code
}

func TestKeyIsSpentByItsButtonAndNotByAPreview(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	code := sendKey(s, 1)
	path, before := "/family/key?k="+code, s.Node.Proposals()
	for range 20 {
		page := s.NewParent().Open(path+"&fbclid=x", http.StatusOK, "The link works once.")
		world.WantNone(t, world.WithoutIDs(page), "Ani", "Citra", "1111")
	}
	if s.Node.Proposals() != before {
		t.Error("a preview has changed something")
	}

	press := "k=" + code + "&key=" + world.Key1
	father.Post("/family/key", press, http.StatusOK, "Ani X-1", "Citra X-2")
	s.NewParent().Post("/family/key", press, http.StatusOK, "Ani X-1") // The browser has lost the first response.
	stranger := s.NewParent()
	stranger.Open(path, http.StatusNotFound, "has been used", "Send the link to my WhatsApp")
	stranger.Post("/family/key", "k="+code+"&key="+world.Key2, http.StatusNotFound, "has been used")
	for range 20 { // The return to a message is not a guess.
		father.Open(path, http.StatusOK, "Ani X-1")
	}
	unused := sendKey(s, 2)
	s.Clock.Advance(time.Hour)
	father.Open(path, http.StatusOK, "Ani X-1")
	father.Open("/family/key?k="+unused, http.StatusNotFound, "older than 30 minutes")

	events := string(s.Must(world.AdminID, "GET /logs?limit=200", "").Bytes)
	world.WantParts(t, events, `"topic":"key","state":"used"`)
	_, secret, _ := strings.Cut(code, "-")
	world.WantNone(t, events+s.Page(world.AdminID, "/admin/journal"), secret)
}

func TestKeyEnds(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(s world.School, code string) string{
		"after 30 minutes": func(s world.School, code string) string {
			s.Clock.Advance(30 * time.Minute)
			return code
		},
		"with the switch": func(s world.School, code string) string {
			s.Node.SetUp(s.T, settings.GuardianKeys.Put(false))
			return code
		},
		"with the number": func(s world.School, code string) string {
			s.Must(world.AdminID, "PATCH /guardians/2", `{"phone":"0857 0000 2222"}`)
			s.Must(world.AdminID, "DELETE /guardians/3", "")
			return code
		},
		"with a wrong letter": func(_ world.School, code string) string { return code[:len(code)-1] + "0" },
		"as a slip":           func(world.School, string) string { return world.AnisLink.Code() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, father := newFamilyWithKeys(t)
			code := end(s, sendKey(s, 1))
			father.Post("/family/key", "k="+code, http.StatusNotFound, "has been used, or is older")
			father.Open(world.AnisPage, http.StatusNotFound)
		})
	}
}

func TestPhoneFromAKeyEndsWithItsNumberAndIgnoresALock(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	for range attendance.MaxWrongTries {
		father.Try(world.AnisLink.Code(), "0000", http.StatusForbidden)
	}
	father.Open("/family?k="+world.AnisLink.Code(), http.StatusOK, "is locked", "Send the link to my WhatsApp")
	world.WantNone(t, father.Post("/family/key", "k="+sendKey(s, 1), http.StatusOK, "Ani", "Citra"),
		world.AnisLink.Code())

	s.Must(world.AdminID, "PATCH /guardians/2", `{"phone":"0857 0000 2222"}`)
	world.WantNone(t, father.Open("/family", http.StatusOK, "Citra"), "Ani")
	father.Open(world.AnisPage, http.StatusNotFound, "Send the link to my WhatsApp")
}

func TestKeyStaysUnspentWithoutAQuorum(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	code := sendKey(s, 1)
	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	father.Post("/family/key", "k="+code, http.StatusServiceUnavailable, "cannot be checked now")
	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	father.Post("/family/key", "k="+code, http.StatusOK, "Ani X-1")
}

func TestRequestForAKeyAnswersEveryNumberAlike(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	father.Open(world.AnisPage, http.StatusNotFound, "Send the link to my WhatsApp", "Do you have a slip")
	father.Post("/family/ask", "phone=0857-0000-1111", http.StatusServiceUnavailable, "No link can be sent now.")

	s.Node.Set(func(n *world.FakeNode) { n.EditStatus = func(s *cluster.Status) { s.Leader = "n1" } })
	before := s.Node.Proposals()
	known := father.Post("/family/ask", "phone=0857-0000-1111", http.StatusOK, "Check your WhatsApp")
	unknown := father.Post("/family/ask", "phone=0857-0000-9999", http.StatusOK)
	if strings.ReplaceAll(unknown, "0857-0000-9999", "0857-0000-1111") != known || s.Node.Proposals() != before {
		t.Errorf("the responses differ, or one has waited for a decision:\n%s\n%s", known, unknown)
	}

	for _, typed := range []string{"", "1111", "(021) 555-1234", "<b>"} {
		father.Post("/family/ask", "phone="+typed, http.StatusBadRequest, "Enter a complete mobile number")
	}
	for range 7 {
		father.Post("/family/ask", "phone=0857-0000-9999", http.StatusOK)
	}
	father.Post("/family/ask", "phone=0857-0000-1111", http.StatusTooManyRequests, "No link can be sent now.")
}

func TestExistingSchoolIsOfferedKeysOnceItCanSendThem(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	world.WantNone(t, s.Page(world.AdminID, "/admin"), "guardian-keys")
	world.WantParts(t, s.Page(0, "/"), `href="/family"`)
	father := s.NewParent()
	world.WantNone(t, father.Open("/family", http.StatusOK, "Do you have a slip", "Teacher or pupil"), "<form")
	father.Post("/family/ask", "phone=081234567890", http.StatusConflict)
}

// chosenDay matches the day that the sheet of a report has chosen.
var chosenDay = regexp.MustCompile(`name="on\.[^"]*" id="[^"]*" value="([^"]*)" checked`)

func TestReportChoosesTheDayThatIsMeant(t *testing.T) {
	t.Parallel()
	const tuesday = "2026-11-24"
	for name, tc := range map[string]struct {
		live func(world.School)
		want string
	}{
		"not come":  {func(world.School) {}, world.Monday},
		"at school": {func(s world.School) { s.CheckInAt("09:30", world.AniID, "in") }, tuesday},
		"absent, in the evening": {func(s world.School) {
			s.LetGateWork()
			s.SetClock(world.Monday, "20:00")
		}, world.Monday},
		"not taken, in the evening": {func(s world.School) { s.SetClock(world.Monday, "20:00") }, tuesday},
		"sent home": {func(s world.School) {
			s.Must(world.TeacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
		}, tuesday},
		"on Sunday": {func(s world.School) { s.SetClock("2026-11-29", "19:00") }, "2026-11-30"},
		"in a holiday of ten weeks": {func(s world.School) {
			const holiday = `{"name":"Libur","kind":"off","first":"2026-11-23","last":"2027-01-31"}`
			s.Must(world.AdminID, "POST /special-days", holiday)
		}, "2027-02-01"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, mother := world.NewFamily(t)
			tc.live(s)
			page := mother.Open(world.AnisPage+"/report?code=sick", http.StatusOK, "Ani is sick")
			if got := chosenDay.FindStringSubmatch(page); got == nil || got[1] != tc.want {
				t.Errorf("the chosen day is %q, want %s", got, tc.want)
			}
		})
	}
}

func TestGuardianReportsFromTheListOfChildren(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	father.Post("/family/key", "k="+sendKey(s, 1), http.StatusOK, "Ani X-1", "Sick Leave", "Citra X-2")

	father.Post(world.AnisReport, world.Tiles("sick")+"&first="+world.Monday, http.StatusBadRequest, "Ani is sick")
	father.Post(world.AnisReport, world.Tiles("sick", "2026-01-05"), http.StatusBadRequest, "Ani is sick")
	father.Post(world.AnisReport, world.Tiles("sick", world.Monday)+"&first="+world.Monday+"&last=2026-11-26",
		http.StatusOK,
		"Ani X-1 Reported sick", "Sent at 09:00. Waiting for the homeroom teacher.", "Still sick tomorrow")
	father.Post("/family/5/report",
		world.Tiles("excused")+"&when=span&first="+world.Monday+"&last=2026-11-26&text=Nikah",
		http.StatusOK, "Citra X-2 Leave requested")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /notes?user_id=3", "").Bytes),
		`"first":"2026-11-23","last":"2026-11-23"`)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /notes?user_id=5", "").Bytes),
		`"first":"2026-11-23","last":"2026-11-26"`)

	s.Must(world.AdminID, "PATCH /notes/2", `{"state":"refused"}`)
	page := father.Post(world.AnisPage+"/withdraw", "delete=1&return=/family", http.StatusOK, "Refused. Please contact")
	world.WantNone(t, page, texttest.English(t, "family.reported.sick"), texttest.English(t, "family.reported.leave"),
		texttest.Phrase(t, "family.also.sick", "Still sick"))
	s.NewParent().Post(world.AnisReport, world.Tiles("sick", world.Monday), http.StatusNotFound)
}

func TestCardClaimsNoMoreThanIsKnown(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.LetGateWork()
	mother.Post(world.AnisReport, world.Tiles("excused", world.Monday)+"&from=11:00&until=12:00", http.StatusOK)
	mother.Open(world.AnisPage, http.StatusOK, "No arrival is recorded.")
	world.WantNone(t, mother.Open("/family", http.StatusOK, "Ani X-1 Absent"),
		texttest.English(t, "family.reported.leave"))

	world.School{World: s.Outside(world.ForMembers)}.Must(world.AniID, "POST /checkins", world.Arrive)
	page := mother.Open(world.AnisPage+"/report", http.StatusOK, "Ani X-1 Not known yet", "Not seen at school yet",
		"Mon ?")
	if got := chosenDay.FindStringSubmatch(page); got == nil || got[1] != world.Monday {
		t.Errorf("for a child in bed, the chosen day is %q", got)
	}
}
