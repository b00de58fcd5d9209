package reports_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// zero matches a count of 0 in the words of a page.
var zero = regexp.MustCompile(`(^| )0 \pL+`)

func TestOverviewBeginsWithWhatWaitsAndNeverSaysZero(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	world.WantAbsent(t, s.Page(world.PrincipalID, "/dashboard"), `id="waiting"`, `class="main"`)

	s.RequestLeave(world.SariID, "code=sick&first="+world.Tuesday)
	s.RequestLeave(world.WatiID, "code=sick&first="+world.Tuesday)
	page := s.Page(world.PrincipalID, "/dashboard/board")
	words := world.WordsOf(page)
	if !strings.HasPrefix(words, "Waiting for you Sari · Sick leave") || zero.MatchString(words) {
		t.Errorf("the overview says: %s", words)
	}
	if n := strings.Count(page, `class="main"`); n != 1 {
		t.Errorf("%d buttons are filled", n)
	}
}

func TestShareLeavesOutAClassThatIsNotTaken(t *testing.T) {
	t.Parallel()
	s := world.NewWeekWithout(t, func(_, day int) bool { return day >= 4 })
	s.SetClock("2026-11-27", "09:00")
	s.Must(world.DeviceID, "POST /checkins", `{"user_id":7,"type":"in"}`)
	s.WantWords(world.AdminID, "/dashboard/board", "1 pupil has arrived", "!100%")

	s.Must(world.AdminID, "POST /roll-calls", `{"group_id":3,"date":"2026-11-27","missing":[8,9,10,11,12,13,14]}`)
	s.WantWords(world.AdminID, "/dashboard/board", "No roll yet for X-1", "12% 1 of 8 pupils came to school",
		"3 pupils not marked, so not counted.")

	wall := s.SignedIn(world.AniID)
	world.PostPage(s.World, wall, "/wall", url.Values{"code": {s.NewDisplay("[]")}})
	_, page := world.GetPage(s.World, wall, "/wall/counts")
	world.WantParts(t, world.WordsOf(page), "1 dari 8 sudah datang", "12 % siswa")
}

func TestShareLeavesOutPupilsWhoseSessionHasNotOpened(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignHours(`"group_id":1`, "13:00", "17:30")
	s.SetClock(world.Tuesday, "06:50")
	s.Must(world.DeviceID, "POST /checkins", `{"user_id":5,"type":"in"}`)

	// The session of X-1 opens at 11:30. Its sick pupil counts from then on, too.
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"code":"sick","state":"approved","first":"`+world.Tuesday+`"}`)
	s.SetClock(world.Tuesday, "11:29")
	for _, path := range []string{"/dashboard/board", "/admin"} {
		s.WantWords(world.AdminID, path, "100% 1 of 1 pupils came", "1 on time", "1 due later",
			"!"+texttest.English(t, "tallied.not_yet", 1))
	}
	s.WantWords(world.AdminID, "/dashboard/board", "X-1 2 pupils Starts at 13:00")
	s.WantWords(world.AdminID, "/desk/board", "1 on time", "1 due later", "!"+texttest.English(t, "tallied.not_yet", 1))
	s.WantWords(world.AdminID, "/groups/list?show=later", "Budi", "!Ani")

	wall := s.SignedIn(world.AniID)
	world.PostPage(s.World, wall, "/wall", url.Values{"code": {s.NewDisplay("[]")}})
	_, page := world.GetPage(s.World, wall, "/wall/counts")
	world.WantParts(t, world.WordsOf(page), "1 dari 1 sudah datang", "X-1 13.00", "1 masuk nanti")

	s.SetClock(world.Tuesday, "11:30")
	s.WantWords(world.AdminID, "/dashboard/board", "33% 1 of 3 pupils came", "1 not here yet",
		"!"+texttest.Phrase(t, "tallied.later", "due later"))
}

func TestChartsShowAttendanceFromZeroToAll(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	for _, path := range []string{"/weeks?group_id=3", "/dashboard"} {
		world.WantParts(t, world.Between(t, s.Page(world.AdminID, path), `<svg class="trend"`, "</svg>"), ">100%<",
			">50%<", ">0%<")
	}

	// The class has missed 23 of 756 days, and each week is drawn as high as its share.
	chart := world.Between(t, s.Page(world.AdminID, "/weeks?group_id=3&to=2026-11-30"), `<svg class="trend"`, "</svg>")
	const late = `(?:<rect class="late"[^>]*>\s+)?`
	barWithValue := regexp.MustCompile(`height="([\d.]+)%" rx="3"/>\s+` + late + `<text[^>]*>([\d.]+)<`)
	bars := barWithValue.FindAllStringSubmatch(chart, -1)
	if len(bars) != 5 {
		t.Fatalf("%d bars in %s", len(bars), chart)
	}
	for _, bar := range bars {
		if strings.TrimSuffix(bar[1], ".0") != bar[2] {
			t.Errorf("a week with %s %% is %s %% high", bar[2], bar[1])
		}
	}

	world.WantAbsent(t, s.Page(world.TeacherID, "/dashboard"), `class="trend"`)
}

func TestRecapHasTotalsAndRowsForAPhone(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	const path = "/recap?" + world.November
	page := s.Page(world.TeacherID, path)
	world.WantParts(t, world.WordsOf(world.Between(t, page, `id="digest">`, "</section>")),
		"97% attended 36 pupils · Draft")

	rows := world.Between(t, page, `id="totals">`, "</section>")
	world.WantParts(t, world.WordsOf(rows), "Siswa 02 76% attended 16 Present 5 Excused")
	world.WantParts(t, rows, `href="/people/8/days/`)
	if zero.MatchString(world.WordsOf(rows)) || strings.Index(rows, "Siswa 02") > strings.Index(rows, "Siswa 36") {
		t.Errorf("the rows are: %s", world.WordsOf(rows))
	}

	byName := world.WordsOf(world.Between(t, s.Page(world.TeacherID, path+"&sort=name"), `id="totals">`, "</section>"))
	world.WantParts(t, byName, "H T S I A Siswa 01")
	s.WantPage(s.Get(world.TeacherID, path+"&sort=age"), http.StatusBadRequest)
}

func TestStaffPageBeginsWithToday(t *testing.T) {
	t.Parallel()
	s := newSchoolOfAllCodes(t)
	s.WantWords(world.AdminID, "/timesheets", "Today · 1 of 1 staff present Guru Late")
	s.WantWords(world.AdminID, "/timesheets?month=2026-10", "!"+texttest.Phrase(t, "board.staff", "staff present"))
	s.WantWords(world.TeacherID, "/timesheets", "!"+texttest.Phrase(t, "board.staff", "staff present"), "1 late",
		"T Mon 23")
}
