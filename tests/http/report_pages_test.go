package http_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// zero matches a count of 0 in the words of a page.
var zero = regexp.MustCompile(`(^| )0 \pL+`)

// between returns the markup of a page from one part up to the next occurrence of another.
func between(t *testing.T, page, from, to string) string {
	t.Helper()
	_, rest, hasStart := strings.Cut(page, from)
	markup, _, hasEnd := strings.Cut(rest, to)
	if !hasStart || !hasEnd {
		t.Fatalf("the page has nothing from %s to %s: %s", from, to, page)
	}
	return markup
}

func TestOverviewBeginsWithWhatWaitsAndNeverSaysZero(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	wantAbsent(t, s.page(principalID, "/dashboard"), `id="waiting"`, `class="main"`)

	s.request(sariID, "code=sick&first="+tuesday)
	s.request(watiID, "code=sick&first="+tuesday)
	page := s.page(principalID, "/dashboard/board")
	words := wordsOf(page)
	if !strings.HasPrefix(words, "Waiting for you Sari · Sick leave") || zero.MatchString(words) {
		t.Errorf("the overview says: %s", words)
	}
	if n := strings.Count(page, `class="main"`); n != 1 {
		t.Errorf("%d buttons are filled", n)
	}
}

func TestShareLeavesOutAClassThatIsNotTaken(t *testing.T) {
	t.Parallel()
	s := newWeekWithout(t, func(_, day int) bool { return day >= 4 })
	s.setClock("2026-11-27", "09:00")
	s.must(deviceID, "POST /checkins", `{"user_id":7,"type":"in"}`)
	s.wantWords(adminID, "/dashboard/board", "1 pupil has arrived", "!100%")

	s.must(adminID, "POST /roll-calls", `{"group_id":3,"date":"2026-11-27","missing":[8,9,10,11,12,13,14]}`)
	s.wantWords(adminID, "/dashboard/board", "No roll yet for X-1", "12% 1 of 8 pupils came to school",
		"3 pupils not marked, so not counted.")

	wall := s.signedIn(aniID)
	postPage(s.world, wall, "/wall", url.Values{"code": {s.newDisplay("[]")}})
	_, page := getPage(s.world, wall, "/wall/counts")
	wantParts(t, wordsOf(page), "1 dari 8 sudah datang", "12 % siswa")
}

func TestShareLeavesOutPupilsWhoseSessionHasNotOpened(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignHours(`"group_id":1`, "13:00", "17:30")
	s.setClock(tuesday, "06:50")
	s.must(deviceID, "POST /checkins", `{"user_id":5,"type":"in"}`)

	// The session of X-1 opens at 11:30. Its sick pupil counts from then on, too.
	s.must(adminID, "POST /notes", `{"user_id":3,"code":"sick","state":"approved","first":"`+tuesday+`"}`)
	s.setClock(tuesday, "11:29")
	for _, path := range []string{"/dashboard/board", "/admin"} {
		s.wantWords(adminID, path, "100% 1 of 1 pupils came", "1 on time", "1 due later",
			"!"+texttest.English(t, "tallied.not_yet", 1))
	}
	s.wantWords(adminID, "/dashboard/board", "X-1 2 pupils Starts at 13:00")
	s.wantWords(adminID, "/desk/board", "1 on time", "1 due later", "!"+texttest.English(t, "tallied.not_yet", 1))
	s.wantWords(adminID, "/groups/list?show=later", "Budi", "!Ani")

	wall := s.signedIn(aniID)
	postPage(s.world, wall, "/wall", url.Values{"code": {s.newDisplay("[]")}})
	_, page := getPage(s.world, wall, "/wall/counts")
	wantParts(t, wordsOf(page), "1 dari 1 sudah datang", "X-1 13.00", "1 masuk nanti")

	s.setClock(tuesday, "11:30")
	s.wantWords(adminID, "/dashboard/board", "33% 1 of 3 pupils came", "1 not here yet",
		"!"+texttest.Phrase(t, "tallied.later", "due later"))
}

func TestChartsShowAttendanceFromZeroToAll(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	for _, path := range []string{"/weeks?group_id=3", "/dashboard"} {
		wantParts(t, between(t, s.page(adminID, path), `<svg class="trend"`, "</svg>"), ">100%<", ">50%<", ">0%<")
	}

	// The class has missed 23 of 756 days, and each week is drawn as high as its share.
	chart := between(t, s.page(adminID, "/weeks?group_id=3&to=2026-11-30"), `<svg class="trend"`, "</svg>")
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

	wantAbsent(t, s.page(teacherID, "/dashboard"), `class="trend"`)
}

func TestRecapHasTotalsAndRowsForAPhone(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	const path = "/recap?" + november
	page := s.page(teacherID, path)
	wantParts(t, wordsOf(between(t, page, `id="digest">`, "</section>")), "97% attended 36 pupils · Draft")

	rows := between(t, page, `id="totals">`, "</section>")
	wantParts(t, wordsOf(rows), "Siswa 02 76% attended 16 Present 5 Excused")
	wantParts(t, rows, `href="/people/8/days/`)
	if zero.MatchString(wordsOf(rows)) || strings.Index(rows, "Siswa 02") > strings.Index(rows, "Siswa 36") {
		t.Errorf("the rows are: %s", wordsOf(rows))
	}

	byName := wordsOf(between(t, s.page(teacherID, path+"&sort=name"), `id="totals">`, "</section>"))
	wantParts(t, byName, "H T S I A Siswa 01")
	s.wantPage(s.get(teacherID, path+"&sort=age"), http.StatusBadRequest)
}

func TestStaffPageBeginsWithToday(t *testing.T) {
	t.Parallel()
	s := newSchoolOfAllCodes(t)
	s.wantWords(adminID, "/timesheets", "Today · 1 of 1 staff present Guru Late")
	s.wantWords(adminID, "/timesheets?month=2026-10", "!"+texttest.Phrase(t, "board.staff", "staff present"))
	s.wantWords(teacherID, "/timesheets", "!"+texttest.Phrase(t, "board.staff", "staff present"), "1 late", "T Mon 23")
}
