package http_test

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
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const fathersPhone = "6285700001111"

// newFamilyWithKeys returns a school that sends keys, and Ani's father. The father's number is Ani's, and that of
// Citra, who has no link.
func newFamilyWithKeys(t *testing.T) (s school, father parent) {
	t.Helper()
	s, _ = newFamily(t)
	s.addGuardian(aniID, fathersPhone)
	s.addGuardian(citraID, fathersPhone)
	s.form(adminID, "/admin/gateway", gatewayForm+"&enabled=true", http.StatusSeeOther)
	s.setHome(home.Settings{IsOpen: true, Address: "https://hadir.example.org"})
	wantParts(t, s.page(adminID, "/admin"), `action="/admin/params/guardian-keys"`)
	s.form(adminID, "/admin/params/guardian-keys", "guardian_keys=yes", http.StatusSeeOther)
	return s, s.newParent()
}

// sendKey stores a key to the father as the leader does, and returns its code.
func (s school) sendKey(number uint64) (code string) {
	s.t.Helper()
	now := attendance.MillisOf(s.clock.Now())
	key := attendance.NoticeKey{
		UserID: aniID, Day: mustDay(s.t, monday), Phone: fathersPhone, Topic: attendance.KeyTopic, Number: number,
	}
	s.node.setUp(s.t, attendance.PutFact{Content: attendance.Notice{
		NoticeKey: key, State: attendance.NoticeSent, Due: now, Expires: now + attendance.HourMillis/2,
	}})
	if err := s.node.machine.State().View(func(tx *store.ReadTx) error {
		all, err := tx.Bulletins(aniID)
		if err != nil {
			return err
		}
		code, err = notices.KeyCode(tx, all[len(all)-1])
		return err
	}); err != nil {
		s.t.Fatal(err)
	}
	return code
}

func TestKeyIsSpentByItsButtonAndNotByAPreview(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	code := s.sendKey(1)
	path, before := "/family/key?k="+code, s.node.proposals()
	for range 20 {
		page := s.newParent().open(path+"&fbclid=x", http.StatusOK, "The link works once.")
		wantNone(t, withoutIDs(page), "Ani", "Citra", "1111")
	}
	if s.node.proposals() != before {
		t.Error("a preview has changed something")
	}

	press := "k=" + code + "&key=" + key1
	father.post("/family/key", press, http.StatusOK, "Ani X-1", "Citra X-2")
	s.newParent().post("/family/key", press, http.StatusOK, "Ani X-1") // The browser has lost the first response.
	stranger := s.newParent()
	stranger.open(path, http.StatusNotFound, "has been used", "Send the link to my WhatsApp")
	stranger.post("/family/key", "k="+code+"&key="+key2, http.StatusNotFound, "has been used")
	for range 20 { // The return to a message is not a guess.
		father.open(path, http.StatusOK, "Ani X-1")
	}
	unused := s.sendKey(2)
	s.clock.Advance(time.Hour)
	father.open(path, http.StatusOK, "Ani X-1")
	father.open("/family/key?k="+unused, http.StatusNotFound, "older than 30 minutes")

	events := string(s.must(adminID, "GET /logs?limit=200", "").body)
	wantParts(t, events, `"topic":"key","state":"used"`)
	_, secret, _ := strings.Cut(code, "-")
	wantNone(t, events+s.page(adminID, "/admin/journal"), secret)
}

func TestKeyEnds(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(s school, code string) string{
		"after 30 minutes": func(s school, code string) string {
			s.clock.Advance(30 * time.Minute)
			return code
		},
		"with the switch": func(s school, code string) string {
			s.node.setUp(s.t, settings.GuardianKeys.Put(false))
			return code
		},
		"with the number": func(s school, code string) string {
			s.must(adminID, "PATCH /guardians/2", `{"phone":"0857 0000 2222"}`)
			s.must(adminID, "DELETE /guardians/3", "")
			return code
		},
		"with a wrong letter": func(_ school, code string) string { return code[:len(code)-1] + "0" },
		"as a slip":           func(school, string) string { return anisLink.Code() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, father := newFamilyWithKeys(t)
			code := end(s, s.sendKey(1))
			father.post("/family/key", "k="+code, http.StatusNotFound, "has been used, or is older")
			father.open(anisPage, http.StatusNotFound)
		})
	}
}

func TestPhoneFromAKeyEndsWithItsNumberAndIgnoresALock(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	for range attendance.MaxWrongTries {
		father.try(anisLink.Code(), "0000", http.StatusForbidden)
	}
	father.open("/family?k="+anisLink.Code(), http.StatusOK, "is locked", "Send the link to my WhatsApp")
	wantNone(t, father.post("/family/key", "k="+s.sendKey(1), http.StatusOK, "Ani", "Citra"), anisLink.Code())

	s.must(adminID, "PATCH /guardians/2", `{"phone":"0857 0000 2222"}`)
	wantNone(t, father.open("/family", http.StatusOK, "Citra"), "Ani")
	father.open(anisPage, http.StatusNotFound, "Send the link to my WhatsApp")
}

func TestKeyStaysUnspentWithoutAQuorum(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	code := s.sendKey(1)
	s.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	father.post("/family/key", "k="+code, http.StatusServiceUnavailable, "cannot be checked now")
	s.node.set(func(n *fakeNode) { n.proposeErr = nil })
	father.post("/family/key", "k="+code, http.StatusOK, "Ani X-1")
}

func TestRequestForAKeyAnswersEveryNumberAlike(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	father.open(anisPage, http.StatusNotFound, "Send the link to my WhatsApp", "Do you have a slip")
	father.post("/family/ask", "phone=0857-0000-1111", http.StatusServiceUnavailable, "No link can be sent now.")

	s.node.set(func(n *fakeNode) { n.status = func(s *cluster.Status) { s.Leader = "n1" } })
	before := s.node.proposals()
	known := father.post("/family/ask", "phone=0857-0000-1111", http.StatusOK, "Check your WhatsApp")
	unknown := father.post("/family/ask", "phone=0857-0000-9999", http.StatusOK)
	if strings.ReplaceAll(unknown, "0857-0000-9999", "0857-0000-1111") != known || s.node.proposals() != before {
		t.Errorf("the responses differ, or one has waited for a decision:\n%s\n%s", known, unknown)
	}

	for _, typed := range []string{"", "1111", "(021) 555-1234", "<b>"} {
		father.post("/family/ask", "phone="+typed, http.StatusBadRequest, "Enter a complete mobile number")
	}
	for range 7 {
		father.post("/family/ask", "phone=0857-0000-9999", http.StatusOK)
	}
	father.post("/family/ask", "phone=0857-0000-1111", http.StatusTooManyRequests, "No link can be sent now.")
}

func TestExistingSchoolIsOfferedKeysOnceItCanSendThem(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	wantNone(t, s.page(adminID, "/admin"), "guardian-keys")
	wantParts(t, s.page(0, "/"), `href="/family"`)
	father := s.newParent()
	wantNone(t, father.open("/family", http.StatusOK, "Do you have a slip", "Teacher or pupil"), "<form")
	father.post("/family/ask", "phone=081234567890", http.StatusConflict)
}

// chosenDay matches the day that the sheet of a report has chosen.
var chosenDay = regexp.MustCompile(`name="on\.[^"]*" id="[^"]*" value="([^"]*)" checked`)

func TestReportChoosesTheDayThatIsMeant(t *testing.T) {
	t.Parallel()
	const tuesday = "2026-11-24"
	for name, tc := range map[string]struct {
		live func(school)
		want string
	}{
		"not come":  {func(school) {}, monday},
		"at school": {func(s school) { s.checkInAt("09:30", aniID, "in") }, tuesday},
		"absent, in the evening": {func(s school) {
			s.letGateWork()
			s.setClock(monday, "20:00")
		}, monday},
		"not taken, in the evening": {func(s school) { s.setClock(monday, "20:00") }, tuesday},
		"sent home": {func(s school) {
			s.must(teacherID, "POST /notes", `{"user_id":3,"first":"2026-11-23","code":"sick"}`)
		}, tuesday},
		"on Sunday": {func(s school) { s.setClock("2026-11-29", "19:00") }, "2026-11-30"},
		"in a holiday of ten weeks": {func(s school) {
			const holiday = `{"name":"Libur","kind":"off","first":"2026-11-23","last":"2027-01-31"}`
			s.must(adminID, "POST /special-days", holiday)
		}, "2027-02-01"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, mother := newFamily(t)
			tc.live(s)
			page := mother.open(anisPage+"/report?code=sick", http.StatusOK, "Ani is sick")
			if got := chosenDay.FindStringSubmatch(page); got == nil || got[1] != tc.want {
				t.Errorf("the chosen day is %q, want %s", got, tc.want)
			}
		})
	}
}

func TestGuardianReportsFromTheListOfChildren(t *testing.T) {
	t.Parallel()
	s, father := newFamilyWithKeys(t)
	father.post("/family/key", "k="+s.sendKey(1), http.StatusOK, "Ani X-1", "Sick Leave", "Citra X-2")

	father.post(anisReport, tiles("sick")+"&first="+monday, http.StatusBadRequest, "Ani is sick")
	father.post(anisReport, tiles("sick", "2026-01-05"), http.StatusBadRequest, "Ani is sick")
	father.post(anisReport, tiles("sick", monday)+"&first="+monday+"&last=2026-11-26", http.StatusOK,
		"Ani X-1 Reported sick", "Sent at 09:00. Waiting for the homeroom teacher.", "Still sick tomorrow")
	father.post("/family/5/report", tiles("excused")+"&when=span&first="+monday+"&last=2026-11-26&text=Nikah",
		http.StatusOK, "Citra X-2 Leave requested")
	wantParts(t, string(s.must(adminID, "GET /notes?user_id=3", "").body), `"first":"2026-11-23","last":"2026-11-23"`)
	wantParts(t, string(s.must(adminID, "GET /notes?user_id=5", "").body), `"first":"2026-11-23","last":"2026-11-26"`)

	s.must(adminID, "PATCH /notes/2", `{"state":"refused"}`)
	page := father.post(anisPage+"/withdraw", "delete=1&return=/family", http.StatusOK, "Refused. Please contact")
	wantNone(t, page, texttest.English(t, "family.reported.sick"), texttest.English(t, "family.reported.leave"),
		texttest.Phrase(t, "family.also.sick", "Still sick"))
	s.newParent().post(anisReport, tiles("sick", monday), http.StatusNotFound)
}

func TestCardClaimsNoMoreThanIsKnown(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.letGateWork()
	mother.post(anisReport, tiles("excused", monday)+"&from=11:00&until=12:00", http.StatusOK)
	mother.open(anisPage, http.StatusOK, "No arrival is recorded.")
	wantNone(t, mother.open("/family", http.StatusOK, "Ani X-1 Absent"), texttest.English(t, "family.reported.leave"))

	school{s.outside(forMembers)}.must(aniID, "POST /checkins", arrive)
	page := mother.open(anisPage+"/report", http.StatusOK, "Ani X-1 Not known yet", "Not seen at school yet", "Mon ?")
	if got := chosenDay.FindStringSubmatch(page); got == nil || got[1] != monday {
		t.Errorf("for a child in bed, the chosen day is %q", got)
	}
}
