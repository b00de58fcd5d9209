package rollcall_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// shownCodes returns the attendance codes of each pupil of class 3 by GET /days.
func shownCodes(s world.School, dates string) []string {
	s.T.Helper()
	var page struct {
		Items []struct {
			UserID   int `json:"user_id"`
			Sessions []struct{ Code string }
		}
	}
	s.Decode(world.AdminID, "GET /days?group_id=3&"+dates, &page)

	letters := map[string]string{"present": "H", "sick": "S", "absent": "A", "unknown": "?", "not_yet": "–"}
	all := make([]string, world.WeekSize)
	for _, item := range page.Items {
		all[item.UserID-world.FirstPupil] += letters[item.Sessions[0].Code]
	}
	return all
}

func wantShown(s world.School, dates, want string) {
	s.T.Helper()
	if got := strings.Join(shownCodes(s, dates), ""); got != want {
		s.T.Errorf("letters %s, want %s", got, want)
	}
}

func TestEntriesAboutOnePupilTakeNoSessionButARollCallDoes(t *testing.T) {
	t.Parallel()
	const tuesday = "date=2026-11-24"
	s := world.NewWeekWithout(t, world.WithoutPowerOnTuesday)
	wantShown(s, tuesday, "????????")

	s.Node.SetUpAll(t, world.CorrectedTo(attendance.Absent, 7, 1))
	wantShown(s, tuesday, "???????A")

	for pupil := range 3 {
		s.Node.SetUpAll(t, world.CorrectedTo(attendance.Present, pupil, 1))
	}
	wantShown(s, tuesday, "HHH????A")

	s.Must(world.AdminID, "POST /notes", `{"user_id":10,"first":"2026-11-24","code":"sick"}`)
	wantShown(s, tuesday, "HHHS???A")

	s.Must(world.AdminID, "POST /notes", `{"user_id":11,"first":"2026-11-24","code":"sick"}`)
	wantShown(s, tuesday, "HHHSS??A")

	s = world.NewWeekWithout(t, world.WithoutPowerOnTuesday)
	s.Node.SetUp(t, attendance.PutFact{Content: attendance.RollCall{GroupID: 3, Day: world.WeekStart + 1, Session: 1}})
	wantShown(s, tuesday, "AAAAAAAA")

	s = world.NewWeekWithout(t, world.WithoutPowerOnTuesday)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[7,8,9],"since":"2026-11-24"}`)
	wantShown(s, tuesday, "?????")
}

func TestStaffFollowTheGateOfAnyClass(t *testing.T) {
	t.Parallel()
	const tuesday = "date=2026-11-24"
	for want, before := range map[string]func(world.School){
		"unknown": func(world.School) {},
		"absent": func(s world.School) {
			s.SetClock("2026-11-24", "06:55")
			s.Must(world.DeviceID, "POST /checkins", `{"user_id":5,"type":"in"}`)
		},
	} {
		s := world.NewWeekWithout(t, world.WithoutPowerOnTuesday, before)
		s.Node.SetUpAll(t, attendance.PutGroup{Name: "Guru", Kind: attendance.Department},
			attendance.Join{GroupID: 4, Users: []uint64{world.TeacherID}, DayRange: world.WeekStart.Onwards()})

		if got := s.DayMarks("group_id=4&" + tuesday); got != want {
			t.Errorf("the teacher has %s, want %s", got, want)
		}
		wantShown(s, tuesday, "????????")
	}
}

type riskFigures struct {
	Reasons []string
	Streak  int
	Totals  map[string]float64
}

func readRiskFigures(s world.School) []riskFigures {
	s.T.Helper()
	var list struct{ Items []riskFigures }
	s.Decode(world.AdminID, "GET /at-risk?all=true&sort=name&"+world.WeekClass, &list)
	return list.Items
}

// TestDayWithoutAnyRecordRaisesNobodysRisk compares such a day with a holiday in its place.
func TestDayWithoutAnyRecordRaisesNobodysRisk(t *testing.T) {
	t.Parallel()
	for dark := range 5 {
		random := rand.New(rand.NewPCG(uint64(dark), 0))
		s := world.NewWeekWithout(t, func(pupil, day int) bool {
			return day == dark || random.IntN(world.WeekSize+2) > pupil+3
		})
		got := readRiskFigures(s)

		holiday := fmt.Sprintf(`{"name":"Libur","first":"%s","kind":"off"}`, world.WeekStart+attendance.Day(dark))
		s.Must(world.AdminID, "POST /special-days", holiday)
		want := readRiskFigures(s)
		for _, p := range want {
			p.Totals["unknown"]++
		}
		if diff := cmp.Diff(want, got); diff != "" || len(got) != world.WeekSize {
			t.Errorf("day %d, %d pupils: %s", dark, len(got), diff)
		}
	}
}

func TestPagesFilesAndAPIAgreeOnUnknownAttendanceCodes(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		random := rand.New(rand.NewPCG(seed, 1))
		s := world.NewWeekWithout(t, func(_, day int) bool { return random.IntN(4) < day })
		s.Node.SetUpAll(t, world.CorrectedTo(attendance.Absent, 1, 4))

		screen := world.CellsOf(s.Page(world.TeacherID, "/recap?"+world.November))
		file := s.CSVOf("GET /recap?" + world.November)
		api, risks := s.Sheet(world.November), readRiskFigures(s)
		cells, err := s.Workbook(s.Must(world.AdminID, "GET /recap?format=xlsx&"+world.November, "").Bytes).
			GetRows("X-3")
		if err != nil {
			t.Fatal(err)
		}

		for i, want := range shownCodes(s, world.WeekDates) {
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

			month := s.Page(world.AdminID, fmt.Sprintf("/people/%d/days/2026-11-01", world.FirstPupil+i))
			if n := strings.Count(month, `class="letter unknown"`); n != unknown {
				t.Errorf("seed %d: the month of %s has %d unknown letters", seed, want, n)
			}
		}

		var weeks struct {
			Weeks []struct{ Totals map[string]float64 }
		}
		s.Decode(world.AdminID, "GET /weeks?"+world.WeekClass, &weeks)
		if !cmp.Equal(api.Totals, weeks.Weeks[0].Totals) || api.Totals["unknown"] < world.WeekSize-1 {
			t.Errorf("seed %d: the recap has %v, and the week %v", seed, api.Totals, weeks.Weeks[0].Totals)
		}
	}
}

func TestReportsNameTheDaysThatAreNotTaken(t *testing.T) {
	t.Parallel()
	s := world.NewWeekWithout(t, world.WithoutPowerOnTuesday)
	const note = "? = not taken, and left out of the figures: 24 November 2026"
	for path, want := range map[string][]string{
		"/recap?" + world.November:                   {note, "2 of 32 days"},
		"/recap?month=2026-11":                       {"pupils " + note},
		"/recap?" + world.WeekClass:                  {note, "Siswa 0 0 0 2 2 0 50 1"},
		"/recap?view=report_card&" + world.WeekClass: {note, "Siswa 0 0 0 2 1"},
		"/at-risk?all=true&" + world.WeekClass:       {note, "0 0 0 2 1 50"},
		"/weeks?" + world.WeekClass:                  {note, "93.7%"},
		"/people/7/summons?" + world.WeekDates: {
			"Absent on 23, 25 November 2026", "Not recorded, not counted 24 November 2026",
		},
	} {
		world.WantParts(t, world.WordsOf(s.Page(world.AdminID, path)), want...)
	}

	for _, request := range []string{"GET /recap?" + world.WeekClass, "GET /at-risk?all=true&" + world.WeekClass} {
		lines := s.CSVOf(request)
		last := len(lines[0]) - 2
		got := slices.Concat(lines[0][last:], lines[1][last:])
		if diff := cmp.Diff([]string{"Days not taken", "Not taken on", "1", "24 November 2026"}, got); diff != "" {
			t.Errorf("%s: %s", request, diff)
		}
	}
	const listed = `"not_taken":[{"date":"2026-11-24","session":1}]`
	if body := string(s.Must(world.AdminID, "GET /recap?"+world.November, "").Bytes); strings.Count(body,
		listed) != world.WeekSize+1 {
		t.Errorf("the sheet and each row should list the session: %s", body)
	}
}

func TestDesksShowAClassThatIsNotTaken(t *testing.T) {
	t.Parallel()
	s := world.NewWeekWithout(t, func(pupil, day int) bool { return day >= 3 || (pupil == 0 && day == 2) })
	s.SetClock("2026-11-27", "08:00")
	world.WantParts(t, s.Page(world.AdminID, "/dashboard"), ">11 not marked<")
	world.WantParts(t, s.Page(world.AdminID, "/groups/3"), `?show=unknown">8 not marked<`)
	world.WantParts(t, s.Page(world.AdminID, "/desk"), ">11 not marked<")
	world.WantAbsent(t, s.Page(world.AdminID, "/desk"), `id="absent-7"`)

	class := world.WordsOf(s.Page(world.TeacherID, "/groups/3"))
	if n := strings.Count(class, "absent last time"); n != 1 || !strings.Contains(class, "8 not marked") {
		t.Errorf("%d pupils have a streak: %s", n, class)
	}

	for pupil := range world.WeekSize * 3 / 4 {
		s.Must(world.DeviceID, "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":"in"}`, world.FirstPupil+pupil))
	}
	class = world.WordsOf(s.Page(world.TeacherID, "/groups/3"))
	world.WantAbsent(t, class, texttest.Phrase(t, "code.unknown", "ot taken"),
		texttest.Phrase(t, "tallied.unknown", "ot marked"))
	if strings.Count(class, "No roll") != 1 || !strings.Contains(class, "No roll for Thursday") {
		t.Errorf("three quarters have come: %s", class)
	}
}

func TestClosingAsksFirstAndKeepsUnknownAttendanceCodes(t *testing.T) {
	t.Parallel()
	const path = "/recap?" + world.November
	s := world.NewWeekWithout(t, world.WithoutPowerOnTuesday)
	asked := string(s.Form(world.AdminID, path, "", http.StatusConflict).Bytes)
	world.WantParts(t, asked, `href="/groups/3/roll-call?date=2026-11-24&amp;session=1"`, `name="anyway"`)
	if n := len(s.Sheet(world.November).Revisions); n != 0 {
		t.Fatalf("%d revisions before the answer", n)
	}

	draft := world.CellsOf(s.Page(world.TeacherID, path))
	s.Form(world.AdminID, path, "anyway=on", http.StatusSeeOther)
	if got := s.Sheet(world.November); got.Revision != 1 || got.Totals["unknown"] != world.WeekSize {
		t.Errorf("revision %d with %v", got.Revision, got.Totals)
	}

	s.Node.SetUp(t, attendance.PutFact{Content: attendance.RollCall{GroupID: 3, Day: world.WeekStart + 1, Session: 1}})
	wantShown(s, "date=2026-11-24", "????????")
	s.Node.SetUpAll(t, world.CorrectedTo(attendance.Absent, 1, 1))
	world.WantParts(t, s.Page(world.TeacherID, path), "Draft: changed since revision 1")
	if diff := cmp.Diff(draft, world.CellsOf(s.Page(world.TeacherID, path+"&revision=1"))); diff != "" {
		t.Errorf("revision 1 has changed: %s", diff)
	}
}

func TestRecapLinksOnlyToRollCallsThatOpen(t *testing.T) {
	t.Parallel()
	const path, link = "/recap?" + world.November, "/groups/3/roll-call"
	s := world.NewWeekWithout(t, world.WithoutPowerOnTuesday)
	world.WantParts(t, s.Page(world.AdminID, path), link)
	world.WantParts(t, s.Page(world.TeacherID, path), link)
	s.SetClock("2026-12-02", "07:00") // The day is now eight days old.
	world.WantAbsent(t, s.Page(world.TeacherID, path), link)

	s.Must(world.AdminID, "DELETE /groups/3", "")
	page := s.Page(world.AdminID, path)
	world.WantParts(t, page, `id="not-taken"`)
	world.WantAbsent(t, page, link)
}

func TestMonthWithOnlyUnknownAttendanceCodesCanBeClosed(t *testing.T) {
	t.Parallel()
	s := world.NewWeekWithout(t, func(int, int) bool { return true })
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":3}`)
	world.WantParts(t, s.Page(world.TeacherID, "/recap?"+world.November), "Revision 1", "23–27 November 2026")
}

func TestMonthThatWasClosedWithoutUnknownAttendanceCodesKeepsItsSheet(t *testing.T) {
	t.Parallel()
	const path = "/recap?" + world.November
	s := world.NewWeekWithout(t, world.WithoutPowerOnTuesday)
	s.CloseAt(world.Release030)
	if got := s.Sheet(world.November); got.Revision != 1 || got.Totals["absent"] != 10 || got.Totals["unknown"] != 0 {
		t.Errorf("revision %d with %v", got.Revision, got.Totals)
	}

	s.Must(world.AdminID, "POST /corrections", `{"user_id":9,"date":"2026-11-24","code":"sick","reason":"surat"}`)
	page := s.Page(world.TeacherID, path)
	if n := strings.Count(page, ` changed"`); n != 1 || !strings.Contains(page, "Revision 2") {
		t.Errorf("%d cells differ: %s", n, world.WordsOf(page))
	}
	for _, query := range []string{world.WeekClass, "view=report_card&" + world.WeekClass} {
		if got := s.Sheet(query).Totals; got["unknown"] != 0 || got["absent"] != 9 {
			t.Errorf("%s has the totals %v", query, got)
		}
	}
	wantShown(s, "date=2026-11-24", "AASAAAAA")
	for _, path := range []string{
		"/at-risk?all=true&" + world.WeekClass, "/weeks?" + world.WeekClass, "/people/7/summons?" + world.WeekDates,
	} {
		world.WantAbsent(t, world.WordsOf(s.Page(world.AdminID, path)),
			texttest.Phrase(t, "board.roll_wanted", "not taken"), texttest.Phrase(t, "untaken.day", "No roll"),
			texttest.Phrase(t, "tallied.unknown", "not marked"),
			texttest.Phrase(t, "summons.not_taken", "Not recorded"))
	}
}

func TestEvacuationListNamesThePupilsOfAClassThatIsNotTaken(t *testing.T) {
	t.Parallel()
	s := world.NewWeekWithout(t, world.WithoutPowerOnTuesday)
	s.SetClock("2026-11-24", "09:00")
	s.Node.SetUpAll(t, world.CorrectedTo(attendance.Present, 0, 1), world.CorrectedTo(attendance.Absent, 1, 1))

	page := s.Page(world.AdminID, "/desk/inside")
	world.WantParts(t, world.WordsOf(page), "1 person is at school", "Siswa 0", "Not known (9)", "Ani", "Siswa 2",
		"Siswa 7")
	world.WantAbsent(t, page, "Siswa 1")
}

func TestUntouchedRollCallAsksBeforeItMakesAClassAbsent(t *testing.T) {
	t.Parallel()
	const tuesday, path = "date=2026-11-24", "/groups/3/roll-call"
	s := world.NewWeekWithout(t, world.WithoutPowerOnTuesday)
	form := s.OpenRoll(world.AdminID, path+"?"+tuesday)

	asked := string(s.Form(world.AdminID, path, form.Values.Encode(), http.StatusOK).Bytes)
	world.WantParts(t, asked, "Banyak yang belum dicentang")
	wantShown(s, tuesday, "????????")

	s.Form(world.AdminID, path, s.RollIn(world.AdminID, asked).Values.Encode(), http.StatusSeeOther)
	wantShown(s, tuesday, "AAAAAAAA")
}
