package world

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

const PrivateReason = "a private diagnosis"

// NewDeskWithColleague returns a school whose teacher is at the front desk on Monday, and the id of her colleague.
func NewDeskWithColleague(t *testing.T) (s School, colleague int) {
	t.Helper()
	s = NewSchool(t)
	colleague = GoneID + 1
	s.Must(AdminID, "POST /users", `{"name":"Endang","role":"teacher"}`)
	s.Token[colleague] = s.LongToken(uint64(colleague))
	s.Must(AdminID, "POST /groups", fmt.Sprintf(`{"name":"Guru","kind":"department","members":[2,%d]}`, colleague))
	s.Must(AdminID, "POST /duties", `{"user_id":2,"kind":"front_desk","first":"2026-11-23"}`)
	return s, colleague
}

// EnterWithReason creates a note or a correction about a user with PrivateReason as its text, and returns its id.
func (s School) EnterWithReason(who int, collection string, user int, fields string) any {
	s.T.Helper()
	body := fmt.Sprintf(`{"user_id":%d,"text":%q,%s}`, user, PrivateReason, fields)
	return s.Must(who, "POST /"+collection, body).At("id")
}

// ByAll is the answer of a row that "All present" has ticked, and untouched that of a row left without a tick.
const ByAll, Untouched = "all", "untouched"

// BlankRoll returns a form that was saved at a time, with an answer about Budi. The others are present.
func (s School) BlankRoll(who int, clock, answer string) RollForm {
	s.T.Helper()
	form := s.OpenRoll(who, RollOfClass).Set(AniID, "present").Set(CitraID, "present").Sure().TakenAt(clock)
	if answer == Untouched {
		return form
	}
	if answer != "present" {
		form.Values.Set("all.4", "on")
	}
	return form.Set(BudiID, strings.Replace(answer, ByAll, "present", 1))
}

// AnisAway is a roll call without its date. Ani has checked in but is not in the room, and Budi is present.
const AnisAway = "was.3=present&why.3=away&was.4=&pick.4=on&session=1&date="

// NewSchoolByRoll returns a school that takes roll calls and has no gate.
func NewSchoolByRoll(t *testing.T) School {
	t.Helper()
	s := NewRollSchool(t)
	s.Node.SetUp(s.T, settings.Gate.Put(false))
	return s
}

// TakenAt returns the form as a phone keeps it that has saved it at a time of Monday.
func (f RollForm) TakenAt(clock string) RollForm {
	f.T.Helper()
	at, err := time.Parse(time.RFC3339, Local(Monday, clock))
	if err != nil {
		f.T.Fatal(err)
	}
	f.Values = maps.Clone(f.Values)
	f.Values.Set("taken_at", fmt.Sprint(at.UnixMilli()))
	return f
}

// ReportSick enters a guardian's request for a pupil, for today and some more days.
func (s School) ReportSick(pupil uint64, more attendance.Day) {
	s.T.Helper()
	first := attendance.DateOf(s.Clock.Now().Add(7 * time.Hour))
	s.Node.SetUp(s.T, attendance.PutFact{Content: attendance.Note{
		UserID: pupil, Dates: attendance.Dates{First: first, Last: first + more}, Code: attendance.Sick,
		State: attendance.Requested, Text: "fever", ByGuardian: true,
	}})
}

// The week of NewWeekWithout, from Monday, 23 November 2026.
const (
	WeekStart attendance.Day = 20_780
	WeekDates                = "from=2026-11-23&to=2026-11-27"
	WeekClass                = "group_id=3&" + WeekDates
	WeekSize                 = 8
)

// NewWeekWithout returns a school on 1 December. Its class 3 has had school only in the week of WeekStart, and each
// pupil has come on each day that lacks does not select. Both count from 0. A day on which at least half have come has
// a roll call.
func NewWeekWithout(t *testing.T, lacks func(pupil, day int) bool, before ...func(School)) School {
	s := NewSchool(t)
	var pupils []uint64
	var bodies []attendance.Body
	for i := range uint64(WeekSize) {
		pupils = append(pupils, FirstPupil+i)
		name := fmt.Sprint("Siswa ", i)
		bodies = append(bodies, attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)})
	}

	week := attendance.DayRange{Since: WeekStart, Until: WeekStart + 5}
	bodies = append(bodies, attendance.PutGroup{Name: "X/3", Kind: attendance.Class},
		attendance.Join{GroupID: 3, Users: pupils, DayRange: week},
		attendance.Join{GroupID: 3, Users: []uint64{TeacherID}, AsTeachers: true, DayRange: WeekStart.Onwards()})
	for day := range week.Len() {
		others := len(bodies)
		for pupil := range WeekSize {
			if !lacks(pupil, day) {
				bodies = append(bodies, CorrectedTo(attendance.Present, pupil, day))
			}
		}
		if 2*(len(bodies)-others) >= WeekSize {
			call := attendance.RollCall{GroupID: 3, Day: WeekStart + attendance.Day(day), Session: 1}
			bodies = append(bodies, attendance.PutFact{Content: call})
		}
	}
	s.Node.SetUpAll(t, bodies...)
	for _, f := range before {
		f(s)
	}
	s.SetClock("2026-12-01", "07:00")
	return s
}

func CorrectedTo(code attendance.Code, pupil, day int) attendance.Body {
	return attendance.PutFact{Content: attendance.Correction{
		UserID: uint64(FirstPupil + pupil), Day: WeekStart + attendance.Day(day), Session: 1, Code: code, Reason: "x",
	}}
}

// WithoutPowerOnTuesday leaves out all of Tuesday, and the first pupil on Monday and Wednesday.
func WithoutPowerOnTuesday(pupil, day int) bool { return day == 1 || (pupil == 0 && day <= 2) }

func (s School) Decode(who int, request string, into any) {
	s.T.Helper()
	if err := json.Unmarshal(s.Must(who, request, "").Bytes, into); err != nil {
		s.T.Fatal(err)
	}
}

func (s School) CSVOf(request string) [][]string {
	s.T.Helper()
	body := s.Must(AdminID, request+"&format=csv&lang=en", "").Bytes
	lines, err := csv.NewReader(bytes.NewReader(body)).ReadAll()
	if err != nil {
		s.T.Fatal(err)
	}
	return lines
}

func (s School) WantNoProposal(send func()) {
	s.T.Helper()
	before := s.Node.Proposals()
	send()
	if n := s.Node.Proposals() - before; n != 0 {
		s.T.Errorf("the forms have caused %d proposals, want none", n)
	}
}

// Enrol adds a pupil to the class, and returns the id.
func (s School) Enrol(name string) int {
	s.T.Helper()
	created := s.Must(AdminID, "POST /users", fmt.Sprintf(`{"name":%q,"role":"student"}`, name))
	id, err := strconv.Atoi(fmt.Sprint(created.At("id")))
	if err != nil {
		s.T.Fatalf("no id in %s", created.Bytes)
	}
	s.Must(AdminID, "POST /groups/1/join", fmt.Sprintf(`{"users":[%v],"since":"2026-11-01"}`, id))
	return id
}

// MarkRestored makes the state a backup that is restored now.
func (s School) MarkRestored() {
	s.T.Helper()
	if err := s.Node.Machine.State().Update(func(tx *store.Tx) error {
		loss := store.LossAfter(tx.Meta(), attendance.MillisOf(s.Clock.Now()))
		tx.SetMeta(func(m *store.Meta) { m.Epoch++ })
		return tx.AddLoss(loss)
	}); err != nil {
		s.T.Fatal(err)
	}
}

const (
	RollOfClass  = "/groups/1/roll-call"
	RollOfFriday = RollOfClass + "?date=" + LastFriday
)

var checkedInputs = regexp.MustCompile(`name="([\w.]+)" value="(\w+)" checked`)

// RollForm is the form of a roll call in a browser.
type RollForm struct {
	School
	Who    int
	Values url.Values
}

// NewRollSchool returns a school on Monday at 07:20, in which Ani, Budi and Citra are in class 1.
func NewRollSchool(t *testing.T) School {
	t.Helper()
	s := NewSchool(t)
	s.Must(AdminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-01"}`)
	s.SetClock(Monday, "07:20")
	return s
}

func (s School) OpenRoll(who int, path string) RollForm {
	s.T.Helper()
	return s.RollIn(who, s.Page(who, path))
}

func (s School) RollIn(who int, page string) RollForm {
	s.T.Helper()
	_, form, ok := strings.Cut(page, `<form class="roll`)
	if !ok {
		s.T.Fatalf("no form in %s", WordsOf(page))
	}
	form, _, _ = strings.Cut(form, "</form>")
	f := RollForm{s, who, url.Values{}}
	for _, m := range append(Inputs.FindAllStringSubmatch(form, -1), checkedInputs.FindAllStringSubmatch(form, -1)...) {
		f.Values.Set(m[1], m[2])
	}
	return f
}

// Set marks a member present, or unchecks the box and chooses a reason.
func (f RollForm) Set(user int, answer string) RollForm {
	f.Values = maps.Clone(f.Values)
	f.Values.Del(fmt.Sprint("pick.", user))
	if answer == "present" {
		f.Values.Set(fmt.Sprint("pick.", user), "on")
	} else {
		f.Values.Set(fmt.Sprint("why.", user), answer)
	}
	return f
}

func (f RollForm) All() RollForm {
	f.T.Helper()
	return f.RollIn(f.Who, string(f.Form(f.Who, RollOfClass, f.Values.Encode()+"&all=1", http.StatusOK).Bytes))
}

// Save returns the address to which the form leads.
func (f RollForm) Save() string {
	f.T.Helper()
	return f.Form(f.Who, RollOfClass, f.Values.Encode(), http.StatusSeeOther).Header.Get("Location")
}

// Confirm saves a form that asks first, with some words.
func (f RollForm) Confirm(words string) {
	f.T.Helper()
	r := f.Do(f.Who, "POST", RollOfClass, f.Values.Encode(), "Content-Type", FormMedia, "Accept-Language", "en")
	f.WantPage(r, http.StatusOK, words)
	f.RollIn(f.Who, string(r.Bytes)).Save()
}

// Sure answers the questions of a form in advance.
func (f RollForm) Sure() RollForm {
	f.Values = maps.Clone(f.Values)
	f.Values.Set("anyway", "on")
	return f
}

// WantAnswers checks whether Ani, Budi and Citra are marked present, or else which reason is chosen.
func (f RollForm) WantAnswers(want string) {
	f.T.Helper()
	var got []string
	for _, user := range []int{AniID, BudiID, CitraID} {
		answer := f.Values.Get(fmt.Sprint("why.", user))
		if f.Values.Has(fmt.Sprint("pick.", user)) {
			answer = "ticked"
		}
		got = append(got, answer)
	}
	if strings.Join(got, " ") != want {
		f.T.Errorf("the form has %q, want %q", got, want)
	}
}

func (s School) WantClass(day, want string) {
	s.T.Helper()
	if got := s.DayMarks("group_id=1&date=" + day); got != want {
		s.T.Errorf("%s: %q, want %q", day, got, want)
	}
}

func MustDay(t testing.TB, date string) attendance.Day {
	t.Helper()
	day, err := attendance.ParseDay(date)
	if err != nil {
		t.Fatal(err)
	}
	return day
}

// CallRoll stores a roll call at which all pupils were missing.
func (s School) CallRoll(class uint64, date string) {
	s.T.Helper()
	day, _ := attendance.ParseDay(date)
	s.Node.SetUp(s.T, attendance.PutFact{Content: attendance.RollCall{GroupID: class, Day: day, Session: 1}})
}

// NewRollMorning returns NewStaff without a gate at 07:12. Ani and Budi are in X-1, and Citra in X-2.
func NewRollMorning(t *testing.T) School {
	t.Helper()
	s := NewStaff(t)
	s.Node.SetUpAll(t, settings.Gate.Put(false), settings.WiderPermissions.Put(true))
	s.SetClock(Monday, "07:12")
	return s
}

// TakeSecondClass saves the roll call of X-2, in which all are present.
func (s School) TakeSecondClass(who int) {
	s.T.Helper()
	const path = "/groups/2/roll-call"
	s.Form(who, path, s.OpenRoll(who, path+"?all=true").Values.Encode(), http.StatusSeeOther)
}
