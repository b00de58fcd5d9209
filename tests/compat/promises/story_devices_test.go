package promises_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

// keptEntries holds the entries that phones and a kiosk keep about one day of a class. Browsers send them in the format
// of the release, even after an upgrade. It is zero before 0.6.0.
type keptEntries struct {
	class, teacher int
	pupils         []int // four, in the order of their names
	date           string
	arrival        string // of the teacher, on her timesheet

	queuedForm    url.Values // the administrator's; not sent to the release
	confirmedForm url.Values // the teacher's, with its receipt
	confirmedScan request
}

const (
	homeroomEmail = "dewi@school.example"
	keptCard      = "0563537501"

	// codesWithKeptEntries are the attendance codes of the class with the confirmed form and the confirmed scan.
	codesWithKeptEntries = "HAHT"
	// codesAfterRestore differ, because a restore makes an earlier absence in a lost session unknown.
	codesAfterRestore = "H?HT"
)

func (k keptEntries) rollCallPath() string { return fmt.Sprintf("/groups/%d/roll-call", k.class) }

// saveRollCalls saves two roll calls on phones. The teacher's form of 07:30 arrives now. The administrator's form of
// 07:20 stays queued until after the upgrade.
func (s *school) saveRollCalls() {
	if !since(s.release, "0.6.0") {
		return
	}
	k := &s.kept
	k.date = s.date(0)
	k.class, k.pupils = s.createClass("Mawar", 4)
	k.teacher = s.do("create a homeroom teacher", "POST /users",
		object{"name": "Bu Dewi", "email": homeroomEmail, "role": "teacher", "password": password}).id()
	s.do("assign a homeroom teacher", fmt.Sprintf("POST /groups/%d/join", k.class),
		object{"users": []int{k.teacher}, "as_teachers": true, "since": s.lastMonth(1)})
	s.createScheduledGroup("Homeroom", "department", []int{k.teacher})
	s.do("enrol a second card", fmt.Sprintf("PUT /users/%d/identifiers/card", k.pupils[3]), object{"value": keptCard})

	admin := int(number(s.call(newRequest("GET /session", nil)).body, "user", "id"))
	k.queuedForm = s.fillRollCall(admin, "07:20", map[int]string{0: "sick", 1: "sick"})
	form := s.fillRollCall(k.teacher, "07:30", map[int]string{0: "present", 1: "absent"})
	s.submit(k.rollCallPath(), s.browser(homeroomEmail, password), form)
	s.expect("attendance codes of a delayed roll call", s.codesOf(k.class, k.date), "HA??")

	k.arrival = k.arrivalOfTeacher(s.site)
	s.expect("a roll call is its teacher's arrival", fmt.Sprint(k.arrival != ""), "true")
}

// arrivalOfTeacher returns the arrival on the teacher's timesheet, or "" if there is none.
func (k keptEntries) arrivalOfTeacher(at *site) string {
	path := fmt.Sprintf("/timesheets?user_id=%d&month=%.7s&view=days", k.teacher, k.date)
	for _, sheet := range list(at.read(nil, path), "items") {
		for _, d := range list(sheet, "days") {
			if text(d, "date") == k.date {
				return joinField(list(d, "sessions"), "arrived_at")
			}
		}
	}
	return ""
}

var (
	pageEpoch  = regexp.MustCompile(`data-history="([^"]+)"`)
	pageSchool = regexp.MustCompile(`data-school="([^"]+)"`)
)

// fillRollCall returns a form as a user's phone saves it at a time of day. The answers are indexed like the pupils.
func (s *school) fillRollCall(user int, clock string, answers map[int]string) url.Values {
	k := s.kept
	page, _ := s.open(k.rollCallPath(), s.browsers["admin"])
	epoch := pageEpoch.FindSubmatch(page.raw)
	if epoch == nil {
		s.t.Fatalf("the roll call's page contains no epoch: %s", page)
	}
	savedAt, err := time.ParseInLocation(momentLayout, k.date+"T"+clock, s.zone)
	must(s.t, err)

	form := url.Values{
		"key": {api.NewKey()}, "date": {k.date}, "session": {"1"}, "anyway": {"on"},
		"taken_at": {fmt.Sprint(savedAt.UnixMilli())}, "origin_time": {fmt.Sprint(s.now().UnixMilli())},
		"origin_user": {fmt.Sprint(user)}, "origin_epoch": {string(epoch[1])},
	}
	if since(s.release, "0.7.0") { // A later binary must derive the same identity, or it refuses the form.
		identity := pageSchool.FindSubmatch(page.raw)
		if identity == nil {
			s.t.Fatalf("the roll call's page contains no school identity: %s", page)
		}
		form.Set("origin_school", string(identity[1]))
	}

	for n, answer := range answers {
		id := fmt.Sprint(k.pupils[n])
		form.Set("was."+id, "")
		form.Set("evidence_"+id, "none")
		if answer == "present" {
			form.Set("pick."+id, "on")
		} else {
			form.Set("why."+id, answer)
		}
	}
	return form
}

// confirmAfterBackup stores a roll call and a card scan that the backup lacks, and keeps them with their receipts.
func (s *school) confirmAfterBackup() {
	if !since(s.release, "0.6.0") {
		return
	}
	k := &s.kept
	k.confirmedForm = s.fillRollCall(k.teacher, "07:35", map[int]string{2: "present"})
	saved := s.submit(k.rollCallPath(), s.browser(homeroomEmail, password), k.confirmedForm)
	k.confirmedForm.Set("receipt", saved.header.Get("X-Hadir-Receipt"))

	scan := object{"type": "in", "card": keptCard}
	k.confirmedScan = newRequest("POST /kiosk/cards", scan, atPage(s.screens["/kiosk"]), withKey(api.NewKey()))
	receipt := field(s.call(k.confirmedScan).body, "receipt")
	scan["resent"], scan["holder_id"] = true, field(receipt, "holder_id")
	scan["client_time"] = time.UnixMilli(int64(number(receipt, "at"))).UTC().Format(time.RFC3339Nano)

	if receipt == nil || k.confirmedForm.Get("receipt") == "" {
		s.t.Fatalf("the release omits a receipt: scan %v, form %v", receipt, saved.header)
	}
	if got := s.codesOf(k.class, k.date); got != codesWithKeptEntries {
		s.t.Fatalf("the release gives the attendance codes %s, and the story intends %s", got, codesWithKeptEntries)
	}

	// The form has changed the list of roll calls that an upgrade must preserve.
	for _, path := range s.reads {
		if strings.HasPrefix(path, "/roll-calls?") {
			s.stored.reads[path] = s.read(nil, path)
		}
	}
}

// compareConfirmedEntries resends the entries that the release has confirmed. Each must count exactly once, whether the
// site still contains it or has lost it in a restore.
func (g *guard) compareConfirmedEntries(when string, at *site, want string) {
	if !since(g.release, "0.6.0") {
		return
	}
	k := g.school.kept
	if got := k.arrivalOfTeacher(at); got != k.arrival {
		g.add(storage, "%s: a teacher's arrival by roll call was %q, is %q", when, k.arrival, got)
	}

	g.deliverForm(when, at, at.browser(homeroomEmail, password), k.confirmedForm)
	if r := at.call(k.confirmedScan); r.status != http.StatusCreated || field(r.body, "receipt") == nil {
		g.add(storage, "%s: a resent card scan gets no receipt: %s", when, r)
	}
	if got := at.codesOf(k.class, k.date); got != want {
		g.add(storage, "%s: resent entries give the attendance codes %s, want %s", when, got, want)
	}
	if records := list(at.read(nil, fmt.Sprint("/attendances?user_id=", k.pupils[3])), "items"); len(records) != 1 {
		g.add(storage, "%s: a resent card scan has %d records, want 1", when, len(records))
	}
}

// compareQueuedForm delivers the form of 07:20, which reports two pupils sick. The release has stored answers of 07:30:
// its "present" must prevail, and its "absent" must yield. This changes the data, so it follows the other comparisons.
func (g *guard) compareQueuedForm(when string, at *site) {
	if !since(g.release, "0.6.0") {
		return
	}
	k := g.school.kept
	g.deliverForm(when, at, at.adminBrowser(), k.queuedForm)

	want := "HSHT"
	if since(g.release, "0.9.0") { // The later form did not show the earlier answer, so both count, and she is late.
		want = "TSHT"
	}
	if got := at.codesOf(k.class, k.date); got != want {
		g.add(storage, "%s: a queued roll call gives the attendance codes %s, want %s", when, got, want)
	}
}

func (g *guard) deliverForm(when string, at *site, cookie string, form url.Values) {
	r := at.call(newRequest("POST "+g.school.kept.rollCallPath(), form, atPage(cookie)))
	if r.header.Get("X-Hadir-Receipt") == "" {
		g.add(storage, "%s: a roll call from a phone gets no receipt: %s", when, r)
	}
}
