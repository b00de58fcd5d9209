package world

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
)

var (
	PupilNames = map[int]string{AniID: "Ani", BudiID: "Budi", CitraID: "Citra"}
	Shifts     = []string{UsualDay, SplitDay, NightHours, `[{"start":"13:00","end":"17:30"}]`}

	codeOnPage   = regexp.MustCompile(`class="letter (\w+)"`)
	rowOfPupil   = regexp.MustCompile(`(?s)<li id="person-(\d+)" class="row">.*?</li>`)
	dayOfRow     = regexp.MustCompile(`href="/people/\d+/days/([\d-]+)"`)
	figureOnPage = regexp.MustCompile(`\?show=(\w+)"[^>]*>\s*(\d+)`)
)

var JakartaZone = time.FixedZone("WIB", 7*3600)

// DateIn returns the date some days from now.
func (s School) DateIn(days int) string {
	return s.Clock.Now().In(JakartaZone).AddDate(0, 0, days).Format(time.DateOnly)
}

// codes returns the attendance codes of a user on a day, by the API.
func (s School) codes(user int, day string) (codes []string) {
	s.T.Helper()
	var page struct {
		Items []struct {
			Sessions []struct{ Code string }
		}
	}
	request := fmt.Sprintf("GET /days?user_id=%d&date=%s", user, day)
	if err := json.Unmarshal(s.Must(AdminID, request, "").Bytes, &page); err != nil {
		s.T.Fatal(err)
	}
	for _, item := range page.Items {
		for _, m := range item.Sessions {
			codes = append(codes, m.Code)
		}
	}
	return codes
}

// codesOn returns the attendance codes of a row on a day, as codes does.
func (r SheetRow) codesOn(day string) []string {
	number, _ := strconv.Atoi(day[8:])
	return r.Days[number-1]
}

func (s School) WantAgreement() {
	s.T.Helper()
	s.wantDaysToAgree()

	all := map[string]int{}
	for class := 1; class <= 2; class++ {
		page, counted := s.Page(AdminID, fmt.Sprint("/groups/", class)), map[string]int{}
		for user, row := range rowsOfPupils(page) {
			letter, day := codeOnPage.FindStringSubmatch(row), dayOfRow.FindStringSubmatch(row)[1]
			if letter == nil || letter[1] == "no_school" {
				continue
			}
			counted[letter[1]]++
			all[letter[1]]++
			code := strings.Replace(letter[1], "later", "not_yet", 1) // The API has one code for both.
			if codes := s.codes(user, day); !slices.Contains(codes, code) {
				s.T.Fatalf("the desk has %s for %s on %s, and the API %v", letter[1], PupilNames[user], day, codes)
			}
		}
		s.wantFigures("the class", page, counted)
	}
	s.wantFigures("the overview", s.Page(AdminID, "/dashboard"), all)
	s.wantFigures("the front desk", s.Page(AdminID, "/desk"), all)
}

func (s School) wantDaysToAgree() {
	s.T.Helper()
	sheets := s.Sheets(AdminID, "month=2026-11")
	for user, name := range PupilNames {
		month := s.Page(AdminID, fmt.Sprintf("/people/%d/days/%s", user, s.DateIn(0)))
		for _, day := range []string{s.DateIn(-1), s.DateIn(0)} {
			want := schoolCodes(s.codes(user, day))
			cell := regexp.MustCompile(`(?s)<td><a class="\w*" href="[^"]*/days/` + day + `".*?</td>`).FindString(month)
			var inMonth, inRecap []string
			for _, letter := range codeOnPage.FindAllStringSubmatch(cell, -1) {
				inMonth = append(inMonth, letter[1])
			}
			for _, sheet := range sheets {
				for _, row := range sheet.Rows {
					if row.Name == name {
						inRecap = append(inRecap, row.codesOn(day)...)
					}
				}
			}
			if schoolCodes(inMonth) != want || schoolCodes(inRecap) != want {
				s.T.Fatalf("%s on %s: API %q, month %v, recap %v", name, day, want, inMonth, inRecap)
			}
		}
	}
}

func schoolCodes(codes []string) string {
	return strings.Join(slices.DeleteFunc(codes, func(c string) bool { return c == "no_school" }), " ")
}

func rowsOfPupils(page string) map[int]string {
	rows := map[int]string{}
	for _, row := range rowOfPupil.FindAllStringSubmatch(page, -1) {
		user, _ := strconv.Atoi(row[1])
		rows[user] = row[0]
	}
	return rows
}

func (s School) wantFigures(where, page string, want map[string]int) {
	s.T.Helper()
	got := map[string]int{}
	for _, figure := range figureOnPage.FindAllStringSubmatch(page, -1) {
		if !slices.Contains([]string{"no_school", "left", "requests", "visitors"}, figure[1]) && figure[2] != "0" {
			n, _ := strconv.Atoi(figure[2])
			got[figure[1]] += n
		}
	}
	if !maps.Equal(got, want) {
		s.T.Fatalf("%s has the figures %v, and the rows add up to %v", where, got, want)
	}
}

// Days of the week of clocktest.Start.
const Monday, Tuesday, Friday, Sunday = "2026-11-23", "2026-11-24", "2026-11-27", "2026-11-29"

// Sessions of a day.
const (
	UsualDay = `[{"start":"07:00","tolerance":10,"absent_from":"08:00","end":"14:15"}]`
	LaterDay = `[{"start":"07:30","end":"14:15"}]`
	SplitDay = `[{"start":"07:00","end":"12:00"},{"start":"13:00","end":"17:00","opens":-45}]`
)

// WeekFrom returns the fields of a version whose Monday has the sessions. Friday ends at 11:00, and Sunday is free.
func WeekFrom(since, sessions string) string {
	return fmt.Sprintf(`"since":%q,"week":[%s,%[3]s,%[3]s,%[3]s,[{"start":"07:00","end":"11:00"}],[{"start":"07:00","end":"12:30"}],[]]`,
		since, sessions, UsualDay)
}

// School is a world with a gate, whose classes and schedule 1 exist since 1 November. Its clock stands still.
type School struct{ *World }

func NewSchool(t *testing.T, options ...func(*httpapi.Config)) School {
	t.Helper()
	s := School{New(t, options...)}
	s.Clock.Freeze()
	for user := range Emails {
		s.Token[user] = SignToken(bytes.Repeat([]byte{7}, 32), uint64(user), 0, 0, s.Clock.Now().AddDate(0, 0, 29))
	}
	s.Token[DeviceID] = "hd1.gate"
	hash := sha256.Sum256([]byte(s.Token[DeviceID]))
	s.Node.SetUp(t, attendance.PutToken{Name: "gate", Hash: hash[:]})
	s.Must(AdminID, "POST /groups/1/join", `{"users":[3,4],"since":"2026-11-01"}`)
	s.Must(AdminID, "POST /groups/2/join", `{"users":[5],"since":"2026-11-01"}`)
	s.Must(AdminID, "POST /schedules", `{"name":"Reguler",`+WeekFrom("2026-11-01", UsualDay)+`}`)
	s.Must(AdminID, "POST /assignments", `{"to":"site","schedule_id":1,"since":"2026-11-01"}`)
	return s
}

// Send sends a request such as "POST /notes".
func (s School) Send(who int, request, body string, header ...string) Reply {
	s.T.Helper()
	method, path, _ := strings.Cut(request, " ")
	return s.Do(who, method, "/api/v1"+path, body, header...)
}

// Must sends a request that has to succeed.
func (s School) Must(who int, request, body string, header ...string) Reply {
	s.T.Helper()
	r := s.Send(who, request, body, header...)
	if r.StatusCode/100 != 2 {
		s.T.Fatalf("%s %s: %s", request, body, r.Bytes)
	}
	return r
}

// Local returns a time in Jakarta; the seconds are optional.
func Local(day, clock string) string { return day + "T" + (clock + ":00")[:8] + "+07:00" }

func (s School) SetClock(day, clock string) {
	s.T.Helper()
	at, err := time.Parse(time.RFC3339, Local(day, clock))
	if err != nil {
		s.T.Fatal(err)
	}
	s.Clock.Set(at)
}

// Offline returns a check-in of Ani that was stored at a time.
func Offline(kind, day, clock string) string {
	return fmt.Sprintf(`{"user_id":3,"type":%q,"offline":true,"client_time":%q}`, kind, Local(day, clock))
}

// DayMarks returns the marks of a query, such as "present/late 20 corrected, absent". It omits two frequent flags.
func (s School) DayMarks(query string) string {
	s.T.Helper()
	var page struct {
		Items []struct {
			Sessions []struct {
				Code  string
				Late  int `json:"late_minutes"`
				Early int `json:"left_early_minutes"`
				Flags []string
			}
		}
	}
	if err := json.Unmarshal(s.Must(AdminID, "GET /days?"+query, "").Bytes, &page); err != nil {
		s.T.Fatal(err)
	}
	var days []string
	for _, day := range page.Items {
		var marks []string
		for _, m := range day.Sessions {
			marks = append(marks, strings.TrimSpace(fmt.Sprintln(m.Code, m.Late, -m.Early, strings.Join(m.Flags, " "))))
		}
		days = append(days, strings.Join(marks, "/"))
	}
	return strings.NewReplacer(" 0", "", " offline", "", " no_check_out", "").Replace(strings.Join(days, ", "))
}

// The results of the method DayMarks for "?" (not taken). An absence is not taken in a class without punctual check-ins
// and without a roll call.
const (
	Unknown     = "unknown"
	BothUnknown = Unknown + "/" + Unknown
)

// CallRolls stores a roll call without attendance codes for each session of some days, so that the absences of a class
// are A.
func (s School) CallRolls(class uint64, first, last string, missing ...uint64) {
	s.T.Helper()
	since, errFirst := attendance.ParseDay(first)
	through, errLast := attendance.ParseDay(last)
	if err := errors.Join(errFirst, errLast); err != nil {
		s.T.Fatal(err)
	}

	var calls []attendance.Body
	for day := since; day <= through; day++ {
		for session := uint8(1); session <= attendance.MaxSessions; session++ {
			call := attendance.RollCall{GroupID: class, Day: day, Session: session, Missing: missing}
			calls = append(calls, attendance.PutFact{Content: call})
		}
	}
	s.Node.SetUpAll(s.T, calls...)
}

// LetGateWork delivers Budi's punctual card of Monday, so that Ani has A without one.
func (s School) LetGateWork() {
	s.T.Helper()
	const card = `{"user_id":4,"type":"in","offline":true,"client_time":%q}`
	s.Must(DeviceID, "POST /checkins", fmt.Sprintf(card, Local(Monday, "06:50")))
}

// WantAni checks Ani's attendance codes on a day, which further parameters may follow.
func (s School) WantAni(day, want string) {
	s.T.Helper()
	if got := s.DayMarks("user_id=3&date=" + day); got != want {
		s.T.Errorf("%s: %q, want %q", day, got, want)
	}
}

// Step is one line of a scenario.
type Step func(School)

func Gate(kind, day, clock string) Step {
	return func(s School) { s.Must(DeviceID, "POST /checkins", Offline(kind, day, clock)) }
}

func Enter(request, body string) Step { return func(s School) { s.Must(AdminID, request, body) } }

func Expect(day, want string) Step { return func(s School) { s.WantAni(day, want) } }

func HoursOn(day, sessions string) Step {
	return Enter("POST /special-days", fmt.Sprintf(`{"name":"Khusus","first":%q,"kind":"hours","sessions":%s}`, day, sessions))
}

func Correct(fields string) Step {
	return Enter("POST /corrections", `{"user_id":3,"date":"2026-11-23","reason":"kartu",`+fields+`}`)
}

const AnisMonday = "/people/3/days/" + Monday

var (
	FixFormPattern  = regexp.MustCompile(`(?s)<form[^>]*/corrections".*?</form>`)
	fixInputPattern = regexp.MustCompile(`<input[^>]*name="([^"]*)"[^>]*>`)
	fixValuePattern = regexp.MustCompile(`value="([^"]*)"`)
)

// FixForm returns the fields that a browser would send from the first form of a correction on Ani's Monday.
func (s School) FixForm() url.Values {
	s.T.Helper()
	form := FixFormPattern.FindString(s.Page(AdminID, AnisMonday))
	values := make(url.Values)
	for _, input := range fixInputPattern.FindAllStringSubmatch(form, -1) {
		isChoice := strings.Contains(input[0], `"checkbox"`) || strings.Contains(input[0], `"radio"`)
		if isChoice && !strings.Contains(input[0], " checked") {
			continue
		}
		values.Set(input[1], "")
		if value := fixValuePattern.FindStringSubmatch(input[0]); value != nil {
			values.Set(input[1], html.UnescapeString(value[1]))
		}
	}
	values.Del("key")
	return values
}

// TravelTo sets the clock to the morning of a day, however far, and keeps the administrator and the teacher signed in.
func (s School) TravelTo(day string) {
	s.T.Helper()
	s.SetClock(day, "07:00")
	s.Token[AdminID], s.Token[TeacherID] = s.LongToken(AdminID), s.LongToken(TeacherID)
}

// WantOverview checks whether the teacher is the principal on a day.
func (s School) WantOverview(day string, want bool) {
	s.T.Helper()
	s.TravelTo(day)
	if got := strings.Contains(s.Page(TeacherID, "/me"), `href="/timesheets"`); got != want {
		s.T.Errorf("%s: the teacher is the principal: %t, want %t", day, got, want)
	}
}

var vacancyPattern = regexp.MustCompile(`name="first\.([\w.]+)" value="([\d-]+)"`)

// Vacancies returns the first day of each vacancy, by its key.
func (s School) Vacancies() map[string]string {
	s.T.Helper()
	all := make(map[string]string)
	for _, m := range vacancyPattern.FindAllStringSubmatch(s.Page(AdminID, "/admin/duties"), -1) {
		all[m[1]] = m[2]
	}
	return all
}

// LastFact returns the JSON of the last fact in a collection.
func (s School) LastFact(collection string) string {
	s.T.Helper()
	items, _ := s.Must(AdminID, "GET "+collection, "").Doc["items"].([]any)
	if len(items) == 0 {
		s.T.Fatalf("%s is empty", collection)
	}
	fact, err := json.Marshal(items[len(items)-1])
	if err != nil {
		s.T.Fatal(err)
	}
	return string(fact)
}

var (
	happenedList = regexp.MustCompile(`(?s)id="happened".*?</section>`)
	listItem     = regexp.MustCompile(`(?s)<li.*?</li>`)
)

// Happenings returns the markup of each row of "What happened".
func (s School) Happenings(who int, path string) []string {
	s.T.Helper()
	return listItem.FindAllString(happenedList.FindString(s.Page(who, path)), -1)
}

// WantHappenings checks the words of all rows of "What happened".
func (s School) WantHappenings(who int, path string, want ...string) {
	s.T.Helper()
	var got []string
	for _, row := range s.Happenings(who, path) {
		got = append(got, WordsOf(row))
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("%s lists\n%s\nwant\n%s", path, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// NewDayOfMistakes returns a school in which Ani is missed at the roll call, is checked in by hand, and is corrected
// from T to H.
func NewDayOfMistakes(t *testing.T) School {
	t.Helper()
	s := NewSchool(t)
	s.SetClock(Monday, "07:19")
	s.OpenRoll(TeacherID, RollOfClass).All().Set(AniID, "absent").Save()
	s.SetClock(Monday, "07:45")
	s.Form(AdminID, AnisMonday+"/arrival", "then=back", http.StatusSeeOther)
	s.SetClock(Monday, "08:10")
	s.Form(TeacherID, AnisMonday+"/corrections", "code=present&reason=The+bus+was+late", http.StatusSeeOther)
	return s
}

const NightHours = `[{"start":"22:00","end":"06:00"}]`

// NewNightSchool returns a school at 00:30 on Tuesday. X-1 has nights, and Ani has been there since 21:55. Citra's
// class has days.
func NewNightSchool(t *testing.T, before ...func(School)) School {
	t.Helper()
	s := NewSchool(t)
	week := fmt.Sprintf(`[%s,%[1]s,%[1]s,[],[],[],[]]`, NightHours)
	s.Must(AdminID, "POST /schedules", `{"name":"Malam","since":"2026-11-23","week":`+week+`}`)
	s.Must(AdminID, "POST /assignments", `{"to":"group","group_id":1,"schedule_id":2,"since":"2026-11-23"}`)
	s.CheckInAt("06:55", CitraID, "in")
	s.CheckInAt("21:55", AniID, "in")
	for _, f := range before {
		f(s)
	}
	s.SetClock(Tuesday, "00:30")
	return s
}

// WantNights checks the attendance codes of a user in Monday's night and in the next one.
func (s School) WantNights(user int, want string) {
	s.T.Helper()
	if got := s.DayMarks(fmt.Sprintf("user_id=%d&from=%s&to=%s", user, Monday, Tuesday)); got != want {
		s.T.Errorf("user %d has %s, want %s", user, got, want)
	}
}

// NewHomeroom returns NewStaff on Monday at 07:20, with Sari as a teacher of class 1. Her colleagues have checked in,
// so she is absent unless something speaks for her.
func NewHomeroom(t *testing.T) School {
	t.Helper()
	s := NewStaff(t)
	s.Must(AdminID, "POST /groups/1/join", `{"users":[7],"as_teachers":true,"since":"2026-11-01"}`)
	s.CheckInAt("06:50", TonoID, "in")
	s.CheckInAt("06:51", PrincipalID, "in")
	s.SetClock(Monday, "07:20")
	return s
}

// TapOwnDay presses the button for a kind of check-in on a page.
func (s School) TapOwnDay(who int, page, kind string) {
	s.T.Helper()
	path, body := s.ButtonOf(s.Page(who, page), kind)
	s.Form(who, path, body, http.StatusOK)
}

const WrongRollCall = `{"group_id":1,"date":"2026-11-23","all_present":true,"marks":[{"user_id":3,"code":"sick"}]}`

var undoFormPattern = regexp.MustCompile(`(?s)<form[^>]* action="(/undo/\d+)".*?</form>`)

// UndoIn presses the first button "Undo" in some markup, and confirms if the server asks.
func (s School) UndoIn(who int, markup string) {
	s.T.Helper()
	for range 2 {
		form := undoFormPattern.FindStringSubmatch(markup)
		if form == nil {
			s.T.Fatalf("no button Undo in %s", WordsOf(markup))
		}
		fields := make(url.Values)
		for _, input := range Inputs.FindAllStringSubmatch(form[0], -1) {
			fields.Set(input[1], input[2])
		}

		r := s.PostForm(who, form[1], fields.Encode())
		if r.StatusCode == http.StatusSeeOther {
			return
		}
		markup = s.WantPage(r, http.StatusOK)
	}
	s.T.Fatalf("the undo asks again: %s", WordsOf(markup))
}
