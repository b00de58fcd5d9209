package http_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// The week of newWeekWithout, from Monday, 23 November 2026.
const (
	weekStart attendance.Day = 20_780
	weekDates                = "from=2026-11-23&to=2026-11-27"
	weekClass                = "group_id=3&" + weekDates
	weekSize                 = 8
)

// newWeekWithout returns a school on 1 December. Its class 3 has had school only in the week of weekStart, and each
// pupil has come on each day that lacks does not select. Both count from 0. A day on which at least half have come has
// a roll call.
func newWeekWithout(t *testing.T, lacks func(pupil, day int) bool, before ...func(school)) school {
	s := newSchool(t)
	var pupils []uint64
	var bodies []attendance.Body
	for i := range uint64(weekSize) {
		pupils = append(pupils, firstPupil+i)
		name := fmt.Sprint("Siswa ", i)
		bodies = append(bodies, attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)})
	}

	week := attendance.DayRange{Since: weekStart, Until: weekStart + 5}
	bodies = append(bodies, attendance.PutGroup{Name: "X/3", Kind: attendance.Class},
		attendance.Join{GroupID: 3, Users: pupils, DayRange: week},
		attendance.Join{GroupID: 3, Users: []uint64{teacherID}, AsTeachers: true, DayRange: weekStart.Onwards()})
	for day := range week.Len() {
		others := len(bodies)
		for pupil := range weekSize {
			if !lacks(pupil, day) {
				bodies = append(bodies, correctedTo(attendance.Present, pupil, day))
			}
		}
		if 2*(len(bodies)-others) >= weekSize {
			call := attendance.RollCall{GroupID: 3, Day: weekStart + attendance.Day(day), Session: 1}
			bodies = append(bodies, attendance.PutFact{Content: call})
		}
	}
	s.node.setUpAll(t, bodies...)
	for _, f := range before {
		f(s)
	}
	s.setClock("2026-12-01", "07:00")
	return s
}

func correctedTo(code attendance.Code, pupil, day int) attendance.Body {
	return attendance.PutFact{Content: attendance.Correction{
		UserID: uint64(firstPupil + pupil), Day: weekStart + attendance.Day(day), Session: 1, Code: code, Reason: "x",
	}}
}

// withoutPowerOnTuesday leaves out all of Tuesday, and the first pupil on Monday and Wednesday.
func withoutPowerOnTuesday(pupil, day int) bool { return day == 1 || (pupil == 0 && day <= 2) }

func (s school) decode(who int, request string, into any) {
	s.t.Helper()
	if err := json.Unmarshal(s.must(who, request, "").body, into); err != nil {
		s.t.Fatal(err)
	}
}

// shownCodes returns the attendance codes of each pupil of class 3 by GET /days.
func (s school) shownCodes(dates string) []string {
	s.t.Helper()
	var page struct {
		Items []struct {
			UserID   int `json:"user_id"`
			Sessions []struct{ Code string }
		}
	}
	s.decode(adminID, "GET /days?group_id=3&"+dates, &page)

	letters := map[string]string{"present": "H", "sick": "S", "absent": "A", "unknown": "?", "not_yet": "–"}
	all := make([]string, weekSize)
	for _, item := range page.Items {
		all[item.UserID-firstPupil] += letters[item.Sessions[0].Code]
	}
	return all
}

func (s school) wantShown(dates, want string) {
	s.t.Helper()
	if got := strings.Join(s.shownCodes(dates), ""); got != want {
		s.t.Errorf("letters %s, want %s", got, want)
	}
}

func TestEntriesAboutOnePupilTakeNoSessionButARollCallDoes(t *testing.T) {
	t.Parallel()
	const tuesday = "date=2026-11-24"
	s := newWeekWithout(t, withoutPowerOnTuesday)
	s.wantShown(tuesday, "????????")

	s.node.setUpAll(t, correctedTo(attendance.Absent, 7, 1))
	s.wantShown(tuesday, "???????A")

	for pupil := range 3 {
		s.node.setUpAll(t, correctedTo(attendance.Present, pupil, 1))
	}
	s.wantShown(tuesday, "HHH????A")

	s.must(adminID, "POST /notes", `{"user_id":10,"first":"2026-11-24","code":"sick"}`)
	s.wantShown(tuesday, "HHHS???A")

	s.must(adminID, "POST /notes", `{"user_id":11,"first":"2026-11-24","code":"sick"}`)
	s.wantShown(tuesday, "HHHSS??A")

	s = newWeekWithout(t, withoutPowerOnTuesday)
	s.node.setUp(t, attendance.PutFact{Content: attendance.RollCall{GroupID: 3, Day: weekStart + 1, Session: 1}})
	s.wantShown(tuesday, "AAAAAAAA")

	s = newWeekWithout(t, withoutPowerOnTuesday)
	s.must(adminID, "POST /groups/2/join", `{"users":[7,8,9],"since":"2026-11-24"}`)
	s.wantShown(tuesday, "?????")
}

func TestStaffFollowTheGateOfAnyClass(t *testing.T) {
	t.Parallel()
	const tuesday = "date=2026-11-24"
	for want, before := range map[string]func(school){
		"unknown": func(school) {},
		"absent": func(s school) {
			s.setClock("2026-11-24", "06:55")
			s.must(deviceID, "POST /checkins", `{"user_id":5,"type":"in"}`)
		},
	} {
		s := newWeekWithout(t, withoutPowerOnTuesday, before)
		s.node.setUpAll(t, attendance.PutGroup{Name: "Guru", Kind: attendance.Department},
			attendance.Join{GroupID: 4, Users: []uint64{teacherID}, DayRange: weekStart.Onwards()})

		if got := s.dayMarks("group_id=4&" + tuesday); got != want {
			t.Errorf("the teacher has %s, want %s", got, want)
		}
		s.wantShown(tuesday, "????????")
	}
}

type riskFigures struct {
	Reasons []string
	Streak  int
	Totals  map[string]float64
}

func (s school) riskFigures() []riskFigures {
	s.t.Helper()
	var list struct{ Items []riskFigures }
	s.decode(adminID, "GET /at-risk?all=true&sort=name&"+weekClass, &list)
	return list.Items
}

// TestDayWithoutAnyRecordRaisesNobodysRisk compares such a day with a holiday in its place.
func TestDayWithoutAnyRecordRaisesNobodysRisk(t *testing.T) {
	t.Parallel()
	for dark := range 5 {
		random := rand.New(rand.NewPCG(uint64(dark), 0))
		s := newWeekWithout(t, func(pupil, day int) bool { return day == dark || random.IntN(weekSize+2) > pupil+3 })
		got := s.riskFigures()

		holiday := fmt.Sprintf(`{"name":"Libur","first":"%s","kind":"off"}`, weekStart+attendance.Day(dark))
		s.must(adminID, "POST /special-days", holiday)
		want := s.riskFigures()
		for _, p := range want {
			p.Totals["unknown"]++
		}
		if diff := cmp.Diff(want, got); diff != "" || len(got) != weekSize {
			t.Errorf("day %d, %d pupils: %s", dark, len(got), diff)
		}
	}
}

func (s school) csvOf(request string) [][]string {
	s.t.Helper()
	body := s.must(adminID, request+"&format=csv&lang=en", "").body
	lines, err := csv.NewReader(bytes.NewReader(body)).ReadAll()
	if err != nil {
		s.t.Fatal(err)
	}
	return lines
}

func TestPagesFilesAndAPIAgreeOnUnknownAttendanceCodes(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		random := rand.New(rand.NewPCG(seed, 1))
		s := newWeekWithout(t, func(_, day int) bool { return random.IntN(4) < day })
		s.node.setUpAll(t, correctedTo(attendance.Absent, 1, 4))

		screen := cellsOf(s.page(teacherID, "/recap?"+november))
		file := s.csvOf("GET /recap?" + november)
		api, risks := s.sheet(november), s.riskFigures()
		cells, err := s.workbook(s.must(adminID, "GET /recap?format=xlsx&"+november, "").body).GetRows("X-3")
		if err != nil {
			t.Fatal(err)
		}

		for i, want := range s.shownCodes(weekDates) {
			const monday, absences = 5 + 22, 5 + 30 + 2 // The columns begin with five about the pupil.
			unknown, absent := strings.Count(want, "?"), strings.Count(want, "A")
			for name, row := range map[string][]string{"page": screen[1+i], "CSV": file[1+i], "XLSX": cells[4+i]} {
				if strings.Join(row[monday:monday+5], "") != want || row[absences] != fmt.Sprint(absent) {
					t.Errorf("seed %d: the %s has %q, want %s", seed, name, row, want)
				}
			}

			totals := api.Rows[i].Totals
			percent := attendance.Totals{
				attendance.Absent:  attendance.Halves(absent),
				attendance.Present: attendance.Halves(5 - absent - unknown),
			}.Rate(100)
			got := fmt.Sprint(totals["absent"], totals["unknown"], totals["school_days"], totals["percent"])
			if got != fmt.Sprint(absent, unknown, 5-unknown, percent) || !cmp.Equal(totals, risks[i].Totals) {
				t.Errorf("seed %d: %s has the totals %v and %v", seed, want, totals, risks[i].Totals)
			}

			month := s.page(adminID, fmt.Sprintf("/people/%d/days/2026-11-01", firstPupil+i))
			if n := strings.Count(month, `class="letter unknown"`); n != unknown {
				t.Errorf("seed %d: the month of %s has %d unknown letters", seed, want, n)
			}
		}

		var weeks struct {
			Weeks []struct{ Totals map[string]float64 }
		}
		s.decode(adminID, "GET /weeks?"+weekClass, &weeks)
		if !cmp.Equal(api.Totals, weeks.Weeks[0].Totals) || api.Totals["unknown"] < weekSize-1 {
			t.Errorf("seed %d: the recap has %v, and the week %v", seed, api.Totals, weeks.Weeks[0].Totals)
		}
	}
}

func TestReportsNameTheDaysThatAreNotTaken(t *testing.T) {
	t.Parallel()
	s := newWeekWithout(t, withoutPowerOnTuesday)
	const note = "? = not taken, and left out of the figures: 24 November 2026"
	for path, want := range map[string][]string{
		"/recap?" + november:                   {note, "2 of 32 days"},
		"/recap?month=2026-11":                 {"pupils " + note},
		"/recap?" + weekClass:                  {note, "Siswa 0 0 0 2 2 0 50 1"},
		"/recap?view=report_card&" + weekClass: {note, "Siswa 0 0 0 2 1"},
		"/at-risk?all=true&" + weekClass:       {note, "0 0 0 2 1 50"},
		"/weeks?" + weekClass:                  {note, "93.7%"},
		"/people/7/summons?" + weekDates: {
			"Absent on 23, 25 November 2026", "Not recorded, not counted 24 November 2026",
		},
	} {
		wantParts(t, wordsOf(s.page(adminID, path)), want...)
	}

	for _, request := range []string{"GET /recap?" + weekClass, "GET /at-risk?all=true&" + weekClass} {
		lines := s.csvOf(request)
		last := len(lines[0]) - 2
		got := slices.Concat(lines[0][last:], lines[1][last:])
		if diff := cmp.Diff([]string{"Days not taken", "Not taken on", "1", "24 November 2026"}, got); diff != "" {
			t.Errorf("%s: %s", request, diff)
		}
	}
	const listed = `"not_taken":[{"date":"2026-11-24","session":1}]`
	if body := string(s.must(adminID, "GET /recap?"+november, "").body); strings.Count(body, listed) != weekSize+1 {
		t.Errorf("the sheet and each row should list the session: %s", body)
	}
}

func TestDesksShowAClassThatIsNotTaken(t *testing.T) {
	t.Parallel()
	s := newWeekWithout(t, func(pupil, day int) bool { return day >= 3 || (pupil == 0 && day == 2) })
	s.setClock("2026-11-27", "08:00")
	wantParts(t, s.page(adminID, "/dashboard"), ">11 not marked<")
	wantParts(t, s.page(adminID, "/groups/3"), `?show=unknown">8 not marked<`)
	wantParts(t, s.page(adminID, "/desk"), ">11 not marked<")
	wantAbsent(t, s.page(adminID, "/desk"), `id="absent-7"`)

	class := wordsOf(s.page(teacherID, "/groups/3"))
	if n := strings.Count(class, "absent last time"); n != 1 || !strings.Contains(class, "8 not marked") {
		t.Errorf("%d pupils have a streak: %s", n, class)
	}

	for pupil := range weekSize * 3 / 4 {
		s.must(deviceID, "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":"in"}`, firstPupil+pupil))
	}
	class = wordsOf(s.page(teacherID, "/groups/3"))
	wantAbsent(t, class, texttest.Phrase(t, "code.unknown", "ot taken"),
		texttest.Phrase(t, "tallied.unknown", "ot marked"))
	if strings.Count(class, "No roll") != 1 || !strings.Contains(class, "No roll for Thursday") {
		t.Errorf("three quarters have come: %s", class)
	}
}

func TestClosingAsksFirstAndKeepsUnknownAttendanceCodes(t *testing.T) {
	t.Parallel()
	const path = "/recap?" + november
	s := newWeekWithout(t, withoutPowerOnTuesday)
	asked := string(s.form(adminID, path, "", http.StatusConflict).body)
	wantParts(t, asked, `href="/groups/3/roll-call?date=2026-11-24&amp;session=1"`, `name="anyway"`)
	if n := len(s.sheet(november).Revisions); n != 0 {
		t.Fatalf("%d revisions before the answer", n)
	}

	draft := cellsOf(s.page(teacherID, path))
	s.form(adminID, path, "anyway=on", http.StatusSeeOther)
	if got := s.sheet(november); got.Revision != 1 || got.Totals["unknown"] != weekSize {
		t.Errorf("revision %d with %v", got.Revision, got.Totals)
	}

	s.node.setUp(t, attendance.PutFact{Content: attendance.RollCall{GroupID: 3, Day: weekStart + 1, Session: 1}})
	s.wantShown("date=2026-11-24", "????????")
	s.node.setUpAll(t, correctedTo(attendance.Absent, 1, 1))
	wantParts(t, s.page(teacherID, path), "Draft: changed since revision 1")
	if diff := cmp.Diff(draft, cellsOf(s.page(teacherID, path+"&revision=1"))); diff != "" {
		t.Errorf("revision 1 has changed: %s", diff)
	}
}

func TestRecapLinksOnlyToRollCallsThatOpen(t *testing.T) {
	t.Parallel()
	const path, link = "/recap?" + november, "/groups/3/roll-call"
	s := newWeekWithout(t, withoutPowerOnTuesday)
	wantParts(t, s.page(adminID, path), link)
	wantParts(t, s.page(teacherID, path), link)
	s.setClock("2026-12-02", "07:00") // The day is now eight days old.
	wantAbsent(t, s.page(teacherID, path), link)

	s.must(adminID, "DELETE /groups/3", "")
	page := s.page(adminID, path)
	wantParts(t, page, `id="not-taken"`)
	wantAbsent(t, page, link)
}

func TestMonthWithOnlyUnknownAttendanceCodesCanBeClosed(t *testing.T) {
	t.Parallel()
	s := newWeekWithout(t, func(int, int) bool { return true })
	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	wantParts(t, s.page(teacherID, "/recap?"+november), "Revision 1", "23–27 November 2026")
}

func TestMonthThatWasClosedWithoutUnknownAttendanceCodesKeepsItsSheet(t *testing.T) {
	t.Parallel()
	const path = "/recap?" + november
	s := newWeekWithout(t, withoutPowerOnTuesday)
	s.closeAt(release030)
	if got := s.sheet(november); got.Revision != 1 || got.Totals["absent"] != 10 || got.Totals["unknown"] != 0 {
		t.Errorf("revision %d with %v", got.Revision, got.Totals)
	}

	s.must(adminID, "POST /corrections", `{"user_id":9,"date":"2026-11-24","code":"sick","reason":"surat"}`)
	page := s.page(teacherID, path)
	if n := strings.Count(page, ` changed"`); n != 1 || !strings.Contains(page, "Revision 2") {
		t.Errorf("%d cells differ: %s", n, wordsOf(page))
	}
	for _, query := range []string{weekClass, "view=report_card&" + weekClass} {
		if got := s.sheet(query).Totals; got["unknown"] != 0 || got["absent"] != 9 {
			t.Errorf("%s has the totals %v", query, got)
		}
	}
	s.wantShown("date=2026-11-24", "AASAAAAA")
	for _, path := range []string{
		"/at-risk?all=true&" + weekClass, "/weeks?" + weekClass, "/people/7/summons?" + weekDates,
	} {
		wantAbsent(t, wordsOf(s.page(adminID, path)),
			texttest.Phrase(t, "board.roll_wanted", "not taken"), texttest.Phrase(t, "untaken.day", "No roll"),
			texttest.Phrase(t, "tallied.unknown", "not marked"),
			texttest.Phrase(t, "summons.not_taken", "Not recorded"))
	}
}

func TestEvacuationListNamesThePupilsOfAClassThatIsNotTaken(t *testing.T) {
	t.Parallel()
	s := newWeekWithout(t, withoutPowerOnTuesday)
	s.setClock("2026-11-24", "09:00")
	s.node.setUpAll(t, correctedTo(attendance.Present, 0, 1), correctedTo(attendance.Absent, 1, 1))

	page := s.page(adminID, "/desk/inside")
	wantParts(t, wordsOf(page), "1 person is at school", "Siswa 0", "Not known (9)", "Ani", "Siswa 2", "Siswa 7")
	wantAbsent(t, page, "Siswa 1")
}

func TestUntouchedRollCallAsksBeforeItMakesAClassAbsent(t *testing.T) {
	t.Parallel()
	const tuesday, path = "date=2026-11-24", "/groups/3/roll-call"
	s := newWeekWithout(t, withoutPowerOnTuesday)
	form := s.openRoll(adminID, path+"?"+tuesday)

	asked := string(s.form(adminID, path, form.values.Encode(), http.StatusOK).body)
	wantParts(t, asked, "Banyak yang belum dicentang")
	s.wantShown(tuesday, "????????")

	s.form(adminID, path, s.rollIn(adminID, asked).values.Encode(), http.StatusSeeOther)
	s.wantShown(tuesday, "AAAAAAAA")
}
