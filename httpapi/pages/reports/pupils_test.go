package reports_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

var pupilRows = regexp.MustCompile(`(?s)<tr id="pupil-\d+">(.*?)</tr>`)

// wantPupilRows checks the rows of the table of pupils. A star follows each marked number.
func wantPupilRows(s world.School, who int, path string, want ...string) {
	s.T.Helper()
	var got []string
	for _, row := range pupilRows.FindAllStringSubmatch(s.Page(who, path), -1) {
		got = append(got, world.WordsOf(strings.ReplaceAll(row[1], "</mark>", "*")))
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("%s has\n%s\nwant\n%s", path, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// addressBehind returns the URL of the first link on a page that contains some words.
func addressBehind(s world.School, who int, path, words string) string {
	s.T.Helper()
	links := regexp.MustCompile(`(?s)<a [^>]*?href="([^"]*)"[^>]*>.*?</a>`)
	_, content, _ := strings.Cut(s.Page(who, path), "<main")
	for _, link := range links.FindAllStringSubmatch(content, -1) {
		if strings.Contains(link[0], words) {
			return html.UnescapeString(link[1])
		}
	}
	s.T.Fatalf("%s has no link with %q", path, words)
	return ""
}

// newSchoolWithLatecomers returns a school on 1 December. In November, Ani was late twice and Budi three times, and
// Citra was always on time.
func newSchoolWithLatecomers(t *testing.T) world.School {
	t.Helper()
	s := world.NewSchool(t)
	s.SetClock("2026-12-01", "07:10")
	s.Token[world.AdminID], s.Token[world.TeacherID] = "", ""
	for _, pupil := range []int{3, 4, 5} {
		note := fmt.Sprintf(`{"user_id":%d,"first":"2026-11-01","last":"2026-11-30","code":"on_duty"}`, pupil)
		s.Must(world.AdminID, "POST /notes", note)
	}
	for pupil, days := range map[int][]int{3: {3, 4}, 4: {3, 5, 10}} {
		for _, day := range days {
			correctInNovember(s, pupil, day, "late")
		}
	}
	return s
}

func correctInNovember(s world.School, pupil, day int, code string) {
	s.T.Helper()
	body := fmt.Sprintf(`{"user_id":%d,"date":"2026-11-%02d","code":%q,"reason":"x"}`, pupil, day, code)
	s.Must(world.AdminID, "POST /corrections", body)
}

func TestPupilsWhoWereLateThreeTimesArePrintedAlone(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)

	path := "/recap?month=2026-11"
	for _, words := range []string{"Table of pupils", "Sort by days late", "Late on at least 3 days"} {
		path = addressBehind(s, world.AdminID, path, words)
	}
	const budi = "Budi X-1 3 0 0 0 0 100"
	wantPupilRows(s, world.AdminID, path, budi)
	s.WantWords(world.AdminID, path, "Late on at least 3 days: 1 All classes · November 2026")
	world.WantParts(t, world.WordsOf(world.Between(t, s.Page(world.AdminID, path), `<p class="printed">`, "</p>")),
		"07:10 , 1 Dec 2026")

	file := workbookWords(s, world.AdminID, addressBehind(s, world.AdminID, path, "Excel"))
	world.WantParts(t, file, "Late on at least 3 days · All classes · November 2026", budi, "T late · S sick")
	world.WantAbsent(t, file, "Ani", "Citra")

	// Another class or period keeps the selected rows.
	wantPupilRows(s, world.AdminID, addressBehind(s, world.AdminID, path, "Semester 1, 2026/2027"), budi)
	wantPupilRows(s, world.AdminID, addressBehind(s, world.AdminID, path, ">X-2<"))
	wantPupilRows(s, world.AdminID, "/at-risk?sort=late&at_least=3", budi)
	s.WantPage(s.Get(world.AdminID, "/at-risk?sort=name&at_least=3"), http.StatusBadRequest)
}

func TestEveryColumnOfThePupilsSorts(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)
	correctInNovember(s, 5, 11, "sick")
	correctInNovember(s, 5, 12, "sick")
	correctInNovember(s, 4, 11, "excused")
	correctInNovember(s, 3, 11, "absent")
	const (
		ani   = "Ani X-1 2 0 0 1 0 96"
		budi  = "Budi X-1 3 0 1 0 0 96"
		citra = "Citra X-2 0 2 0 0 0 92"
	)

	for column, want := range map[string][]string{
		"name": {ani, budi, citra}, "class": {ani, budi, citra}, "days late": {budi, ani, citra},
		"days sick": {citra, ani, budi}, "days excused": {budi, ani, citra}, "days absent": {ani, budi, citra},
		"days not taken": {ani, budi, citra}, "attendance": {citra, ani, budi},
	} {
		path := addressBehind(s, world.AdminID, "/at-risk?all=true", "Sort by "+column)
		wantPupilRows(s, world.AdminID, path, want...)
		if n := strings.Count(s.Page(world.AdminID, path), "aria-sort="); n != 1 {
			t.Errorf("the order by %s marks %d columns as sorted", column, n)
		}
	}
}

func TestOnlyKnownDaysMakeAPupilNeverMissing(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)
	const november = "/at-risk?from=2026-11-01&to=2026-11-30"
	s.WantWords(world.AdminID, november, "Need attention Never missing or late 1 All 3")
	wantPupilRows(s, world.AdminID, addressBehind(s, world.AdminID, november, "Never missing"),
		"Citra X-2 0 0 0 0 0 100")

	// No day of December is known yet.
	wantPupilRows(s, world.AdminID, "/at-risk?from=2026-12-01&never_missing=true")
	wantPupilRows(s, world.AdminID, "/at-risk?from=2026-12-01&all=true&group_id=2", "Citra X-2 0 0 0 0 0")

	// Nobody takes attendance on 1 December.
	s.SetClock("2026-12-02", "06:00")
	s.Token[world.AdminID] = ""
	wantPupilRows(s, world.AdminID, "/at-risk?never_missing=true")
	wantPupilRows(s, world.AdminID, "/at-risk?all=true&group_id=2", "Citra X-2 0 0 0 0 1 100")
	wantPupilRows(s, world.AdminID, "/at-risk?from=2026-12-01&all=true&group_id=2", "Citra X-2 0 0 0 0 1")
	const note = "? = not taken, and left out of the figures: 1 December 2026"
	s.WantWords(world.AdminID, "/at-risk?all=true", note)
	world.WantParts(t, workbookWords(s, world.AdminID, "/at-risk/excel?all=true"), note)
}

func TestPaperTotalsCountTowardsTheLimits(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)
	s.Must(world.AdminID, "POST /earlier-totals", `{"user_id":5,"last":"2026-10-31","absent":5}`)

	wantPupilRows(s, world.AdminID, "/at-risk", "Citra X-2 0 0 0 5* 0 100 Summons")
	wantPupilRows(s, world.AdminID, "/at-risk?never_missing=true")
	notes := []string{"Includes totals from the paper register until 31 Oct", "A marked number has reached"}
	s.WantWords(world.AdminID, "/at-risk", notes...)
	world.WantParts(t, workbookWords(s, world.AdminID, "/at-risk/excel?sort=name"),
		append(notes, "Citra X-2 0 0 0 5 0 100")...)
	s.WantWords(world.AdminID, "/dashboard", "1 pupil")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /at-risk", "").Bytes), `"reasons":["absent"]`,
		`"absent":0,"unknown":0,"school_days":25,"percent":0,`, `"report_card":{"sick":0,"excused":0,"absent":5,`,
		`"earlier_totals":[{"first":"2026-07-01","last":"2026-10-31",`)
	s.WantWords(world.AdminID, "/people/5/summons", "from 1 July 2026", "Absent 5",
		"Absent on days in the paper register: 5")

	// The totals cannot be split, so a shorter period omits them, and says so.
	wantPupilRows(s, world.AdminID, "/at-risk?from=2026-10-01&never_missing=true")
	s.WantWords(world.AdminID, "/at-risk?from=2026-10-01&all=true", "Totals from the paper register are not included")
}

func TestWorkbookMarksTheSameNumbersAsTheTableOfPupils(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)
	s.Must(world.AdminID, "PUT /at-risk/limits", strings.Replace(world.LowLimits, `"late_days":1`, `"late_days":3`, 1))
	wantPupilRows(s, world.AdminID, "/at-risk?all=true&group_id=1", "Budi X-1 3* 0 0 0 0 100 Summons",
		"Ani X-1 2 0 0 0 0 100")

	book := s.Workbook(s.Get(world.AdminID, "/at-risk/excel?all=true&group_id=1").Bytes)
	for days, want := range map[string]bool{"3": true, "2": false} {
		cells, err := book.SearchSheet("X-1", days)
		if err != nil || len(cells) != 1 {
			t.Fatalf("the number %s is in the cells %v: %v", days, cells, err)
		}
		id, err := book.GetCellStyle("X-1", cells[0])
		if err != nil {
			t.Fatal(err)
		}
		style, err := book.GetStyle(id)
		if err != nil {
			t.Fatal(err)
		}
		if got := style.Font != nil && style.Font.Bold; got != want {
			t.Errorf("the number %s is marked: %t, want %t", days, got, want)
		}
	}
}

func TestPupilsPageChartsTheWeeksWithTheLateDays(t *testing.T) {
	t.Parallel()
	s := newSchoolWithLatecomers(t)
	correctInNovember(s, 4, 17, "absent")

	chart := world.Between(t, s.Page(world.TeacherID, "/people/4/days/2026-12-01"), `<svg class="trend"`, "</svg>")
	world.WantParts(t, chart, "2 Nov 2026: 100; 9 Nov 2026: 100; 16 Nov 2026: 83.3;", `height="33.3%"`,
		`height="16.6%"`)
	if n := strings.Count(chart, `class="late"`); n != 2 {
		t.Errorf("%d bars have late days, want 2", n)
	}
	world.WantAbsent(t, s.Page(world.AdminID, "/at-risk?all=true"), `class="trend"`)
}
