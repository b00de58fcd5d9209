package http_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// otherDates begins the form of the sheet for sickness and leave, with the choice "Other dates".
const otherDates = "form=leave&when=span&"

// tiles returns the form of that sheet with some ticked days.
func tiles(code string, days ...string) string {
	form := "form=leave&code=" + code
	for _, day := range days {
		form += "&on." + day + "=" + day
	}
	return form
}

var tilePattern = regexp.MustCompile(`name="on\.2026-([\d-]+)" id="[^"]*" value="[^"]*"( checked)?`)

// wantTiles checks the days that a sheet offers, such as "11-20 [11-23] 11-24". A ticked day is in brackets.
func wantTiles(t *testing.T, page, want string) {
	t.Helper()
	var got []string
	for _, tile := range tilePattern.FindAllStringSubmatch(page, -1) {
		if tile[2] != "" {
			tile[1] = "[" + tile[1] + "]"
		}
		got = append(got, tile[1])
	}
	if strings.Join(got, " ") != want {
		t.Errorf("the tiles are %q, want %q", got, want)
	}
}

func TestSheetOffersTheLastAbsencesThatTheUserMayChange(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.callRolls(1, "2026-11-09", "2026-11-19", aniID)
	s.must(adminID, "POST /corrections", `{"user_id":3,"date":"2026-11-18","code":"absent","reason":"bolos"}`)

	// Friday and Saturday are unknown, and a note would replace Wednesday's correction.
	wantTiles(t, s.page(adminID, anisMonday+"?leave=sick"), "11-14 11-16 11-17 11-18 11-19 [11-23] 11-24")
	wantTiles(t, s.page(teacherID, anisMonday+"?leave=excused"), "11-16 11-17 11-18 11-19 [11-23] 11-24")

	// A report opens the first of the month, which the teacher cannot change.
	wantParts(t, s.page(teacherID, "/people/3/days/2026-11-01"), `href="/people/3/days/2026-11-01?leave=sick"`)
	wantTiles(t, s.page(teacherID, "/people/3/days/2026-11-01?leave=sick"), "11-16 11-17 11-18 11-19 11-23 11-24")

	s.checkInAt("06:59", aniID, "in")
	wantTiles(t, s.page(teacherID, anisMonday+"?leave=sick"), "11-16 11-17 11-18 11-19 11-23 11-24")
}

func TestSheetStoresOneNoteForTheTickedDaysOnce(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.callRolls(1, "2026-11-16", "2026-11-20", aniID)
	form := tiles("sick", "2026-11-17", "2026-11-19", "2026-11-20") + "&first=" + monday + "&key=" + key1
	for range 2 {
		saved := s.follow(teacherID, s.form(teacherID, anisMonday+"/notes", form, http.StatusSeeOther))
		wantParts(t, string(saved.body), "Ani · Sakit · Selasa, 17 November 2026; 19 Nov 2026 – 20 Nov 2026")
	}
	s.wantCount("notes", 1)
	s.wantAni("2026-11-17", "sick")
	s.wantAni("2026-11-18", "absent")
	s.wantAni("2026-11-20", "sick")
	s.wantAni(monday, "not_yet")
}

func TestRefusedSheetStoresNothingAndKeepsItsInput(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for _, tc := range []struct {
		form   string
		status int
		tiles  string
	}{
		{tiles("sick") + "&first=" + monday, http.StatusBadRequest, "11-23 11-24"},
		{tiles("sick", monday) + "&when=span&first=" + tuesday, http.StatusBadRequest, "[11-23] 11-24"},
		{tiles("sick", "2026-11-20", monday) + "&from=10:00", http.StatusBadRequest, "[11-20] [11-23] 11-24"},
		{tiles("sick", "2026-11-02", monday), http.StatusForbidden, "[11-02] [11-23] 11-24"},
		{otherDates + "code=sick&first=" + tuesday + "&last=" + monday, http.StatusBadRequest, "11-23 11-24"},
	} {
		page := string(s.form(teacherID, anisMonday+"/notes", tc.form+"&text=demam", tc.status).body)
		wantParts(t, page, `value="demam"`)
		wantTiles(t, page, tc.tiles)
	}
	s.wantCount("notes", 0)
}

func TestQuestionAboutAClosedMonthOmitsTheUnusedDates(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.callRolls(1, "2026-11-16", "2026-11-20", aniID)
	s.closeNovember()

	form := tiles("sick", "2026-11-17", "2026-11-19") + "&first=2026-12-03&text=surat"
	asked := s.confirm(adminID, anisMonday+"/notes", form)
	wantNone(t, asked, "3 December", "3 Desember")
	s.wantCount("notes", 1)

	// A correction overrules a wrong note of a closed month.
	s.must(adminID, "POST /corrections", `{"user_id":3,"date":"2026-11-17","code":"present","reason":"keliru"}`)
	s.wantAni("2026-11-17", "present corrected")
}

func TestSheetKnowsWhichAttendanceANoteWouldReplace(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("06:59", aniID, "in")
	wantParts(t, s.page(teacherID, anisMonday+"?leave=sick"), `data-overruled="{}"`)

	s = newRollSchool(t)
	s.setClock(monday, "07:10")
	s.openRoll(teacherID, "/groups/1/roll-call?all=true").save()
	page := html.UnescapeString(s.page(teacherID, anisMonday+"?leave=sick"))
	wantParts(t, page, `{"sick":[{"day":"2026-11-23","number":1,"code":"present"}]}`)
}

func TestPupilsPageOffersOnlyTheActionsThatFit(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.node.setUp(t, settings.CheckOut.Put(true))
	arrival, departure := texttest.English(t, "day.in"), texttest.English(t, "day.out")
	home, permit := texttest.English(t, "leave.home"), texttest.English(t, "leave.permit")

	s.wantWords(teacherID, anisMonday+"?leave=sick", arrival, "!"+departure, "!"+home)
	s.checkInAt("06:59", aniID, "in")
	s.wantWords(teacherID, anisMonday, "!"+arrival, departure, "!"+home, "!"+permit)
	s.wantWords(teacherID, anisMonday+"?leave=sick", home, "!"+permit)
	s.wantWords(teacherID, anisMonday+"?leave=excused", "!"+home, permit)
	s.checkInAt("12:00", aniID, "out")
	s.wantWords(teacherID, anisMonday, arrival, "!"+departure)
}

func TestGuardianSendsALateLetterForSeveralRuns(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	s.callRolls(1, "2026-11-13", "2026-11-19", aniID)
	const report = anisPage + "/report"
	wantTiles(t, mother.open(report, http.StatusOK), "11-16 11-17 11-18 11-19 [11-23] 11-24")

	mother.post(report, tiles("sick", "2026-11-17", "2027-06-01"), http.StatusBadRequest)
	s.wantCount("notes", 0)
	for range 2 {
		mother.post(report, tiles("sick", "2026-11-17", "2026-11-19")+"&key="+key1, http.StatusOK)
	}
	s.wantCount("notes", 1)
	wantTiles(t, mother.open(report, http.StatusOK), "11-16 11-18 [11-23] 11-24")
}

func TestTodaysStaffListNamesAnnualLeave(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	s.must(adminID, "POST /notes", fmt.Sprintf(`{"user_id":%d,"first":"2026-11-23","reason":"annual_leave"}`, sariID))
	_, today, _ := strings.Cut(s.page(adminID, "/timesheets"), `id="today"`)
	today, _, _ = strings.Cut(today, "</section>")
	wantParts(t, today, "Annual leave")
}

// A counsellor sees all days, but the front desk changes only today.
func TestCounsellorAtTheFrontDeskIsOfferedOnlyToday(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.assignDuty("front_desk")
	s.assignDuty("counsellor")
	const sheet = "/days/" + monday + "?leave=excused"

	otherClass := s.page(teacherID, "/people/5"+sheet)
	wantParts(t, otherClass, `id="on-`+monday+`"`)
	wantAbsent(t, otherClass, `id="other-dates"`)
	wantParts(t, s.page(teacherID, "/people/3"+sheet), `id="other-dates"`)
}

func TestLeaveInAClosedMonthAsksForItsReason(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.closeNovember()
	refused := s.form(adminID, "/people/3/days/"+monday+"/notes", otherDates+"code=sick&first="+monday,
		http.StatusBadRequest)
	s.wantPage(refused, http.StatusBadRequest, `id="wrong-text"`, "Wajib diisi jika bulannya sudah ditutup")
}
