package leave_test

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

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
	s := world.NewSchool(t)
	s.CallRolls(1, "2026-11-09", "2026-11-19", world.AniID)
	s.Must(world.AdminID, "POST /corrections", `{"user_id":3,"date":"2026-11-18","code":"absent","reason":"bolos"}`)

	// Friday and Saturday are unknown, and a note would replace Wednesday's correction.
	wantTiles(t, s.Page(world.AdminID, world.AnisMonday+"?leave=sick"), "11-14 11-16 11-17 11-18 11-19 [11-23] 11-24")
	wantTiles(t, s.Page(world.TeacherID, world.AnisMonday+"?leave=excused"), "11-16 11-17 11-18 11-19 [11-23] 11-24")

	// A report opens the first of the month, which the teacher cannot change.
	world.WantParts(t, s.Page(world.TeacherID, "/people/3/days/2026-11-01"),
		`href="/people/3/days/2026-11-01?leave=sick"`)
	wantTiles(t, s.Page(world.TeacherID, "/people/3/days/2026-11-01?leave=sick"), "11-16 11-17 11-18 11-19 11-23 11-24")

	s.CheckInAt("06:59", world.AniID, "in")
	wantTiles(t, s.Page(world.TeacherID, world.AnisMonday+"?leave=sick"), "11-16 11-17 11-18 11-19 11-23 11-24")
}

func TestSheetOfAPastDayPreselectsThatDayIfItIsMissing(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CallRolls(1, "2026-11-09", "2026-11-19", world.AniID)
	s.Must(world.AdminID, "POST /corrections", `{"user_id":3,"date":"2026-11-12","code":"present","reason":"ada"}`)
	for day, want := range map[string]string{
		"11-17": "11-14 11-16 [11-17] 11-18 11-19",
		"11-10": "[11-10] 11-16 11-17 11-18 11-19", // older than the absences that fit
		"11-20": "11-16 11-17 11-18 11-19 [11-20]", // unknown
		"11-12": "11-14 11-16 11-17 11-18 11-19",   // present
	} {
		wantTiles(t, s.Page(world.AdminID, "/people/3/days/2026-"+day+"?leave=sick"), want+" 11-23 11-24")
	}
}

func TestSheetStoresOneNoteForTheTickedDaysOnce(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CallRolls(1, "2026-11-16", "2026-11-20", world.AniID)
	form := world.Tiles("sick", "2026-11-17", "2026-11-19",
		"2026-11-20") + "&first=" + world.Monday + "&key=" + world.Key1
	for range 2 {
		saved := s.Follow(world.TeacherID,
			s.Form(world.TeacherID, world.AnisMonday+"/notes", form, http.StatusSeeOther))
		world.WantParts(t, string(saved.Bytes), "Ani · Sakit · Selasa, 17 November 2026; 19 Nov 2026 – 20 Nov 2026")
	}
	s.WantCount("notes", 1)
	s.WantAni("2026-11-17", "sick")
	s.WantAni("2026-11-18", "absent")
	s.WantAni("2026-11-20", "sick")
	s.WantAni(world.Monday, "not_yet")
}

func TestRefusedSheetStoresNothingAndKeepsItsInput(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, tc := range []struct {
		form   string
		status int
		tiles  string
	}{
		{world.Tiles("sick") + "&first=" + world.Monday, http.StatusBadRequest, "11-23 11-24"},
		{
			world.Tiles("sick", world.Monday) + "&when=span&first=" + world.Tuesday, http.StatusBadRequest,
			"[11-23] 11-24",
		},
		{
			world.Tiles("sick", "2026-11-20", world.Monday) + "&from=10:00", http.StatusBadRequest,
			"[11-20] [11-23] 11-24",
		},
		{world.Tiles("sick", "2026-11-02", world.Monday), http.StatusForbidden, "[11-02] [11-23] 11-24"},
		{
			world.OtherDates + "code=sick&first=" + world.Tuesday + "&last=" + world.Monday, http.StatusBadRequest,
			"11-23 11-24",
		},
	} {
		page := string(s.Form(world.TeacherID, world.AnisMonday+"/notes", tc.form+"&text=demam", tc.status).Bytes)
		world.WantParts(t, page, `value="demam"`)
		wantTiles(t, page, tc.tiles)
	}
	s.WantCount("notes", 0)
}

func TestQuestionAboutAClosedMonthOmitsTheUnusedDates(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CallRolls(1, "2026-11-16", "2026-11-20", world.AniID)
	s.CloseNovember()

	form := world.Tiles("sick", "2026-11-17", "2026-11-19") + "&first=2026-12-03&text=surat"
	asked := s.Confirm(world.AdminID, world.AnisMonday+"/notes", form)
	world.WantNone(t, asked, "3 December", "3 Desember")
	s.WantCount("notes", 1)

	// A correction overrules a wrong note of a closed month.
	s.Must(world.AdminID, "POST /corrections", `{"user_id":3,"date":"2026-11-17","code":"present","reason":"keliru"}`)
	s.WantAni("2026-11-17", "present corrected")
}

func TestSheetKnowsWhichAttendanceANoteWouldReplace(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("06:59", world.AniID, "in")
	world.WantParts(t, s.Page(world.TeacherID, world.AnisMonday+"?leave=sick"), `data-overruled="{}"`)

	s = world.NewRollSchool(t)
	s.SetClock(world.Monday, "07:10")
	s.OpenRoll(world.TeacherID, "/groups/1/roll-call?all=true").Save()
	page := html.UnescapeString(s.Page(world.TeacherID, world.AnisMonday+"?leave=sick"))
	world.WantParts(t, page, `{"sick":[{"day":"2026-11-23","number":1,"code":"present"}]}`)
}

func TestPupilsPageOffersOnlyTheActionsThatFit(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Node.SetUp(t, settings.CheckOut.Put(true))
	arrival, departure := texttest.English(t, "day.in"), texttest.English(t, "day.out")
	home, permit := texttest.English(t, "leave.home"), texttest.English(t, "leave.permit")

	s.WantWords(world.TeacherID, world.AnisMonday+"?leave=sick", arrival, "!"+departure, "!"+home)
	s.CheckInAt("06:59", world.AniID, "in")
	s.WantWords(world.TeacherID, world.AnisMonday, "!"+arrival, departure, "!"+home, "!"+permit)
	s.WantWords(world.TeacherID, world.AnisMonday+"?leave=sick", home, "!"+permit)
	s.WantWords(world.TeacherID, world.AnisMonday+"?leave=excused", "!"+home, permit)
	s.CheckInAt("12:00", world.AniID, "out")
	s.WantWords(world.TeacherID, world.AnisMonday, arrival, "!"+departure)
}

func TestGuardianSendsALateLetterForSeveralRuns(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.CallRolls(1, "2026-11-13", "2026-11-19", world.AniID)
	const report = world.AnisPage + "/report"
	wantTiles(t, mother.Open(report, http.StatusOK), "11-16 11-17 11-18 11-19 [11-23] 11-24")

	mother.Post(report, world.Tiles("sick", "2026-11-17", "2027-06-01"), http.StatusBadRequest)
	s.WantCount("notes", 0)
	for range 2 {
		mother.Post(report, world.Tiles("sick", "2026-11-17", "2026-11-19")+"&key="+world.Key1, http.StatusOK)
	}
	s.WantCount("notes", 1)
	wantTiles(t, mother.Open(report, http.StatusOK), "11-16 11-18 [11-23] 11-24")
}

func TestTodaysStaffListNamesAnnualLeave(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	s.Must(world.AdminID, "POST /notes",
		fmt.Sprintf(`{"user_id":%d,"first":"2026-11-23","reason":"annual_leave"}`, world.SariID))
	_, today, _ := strings.Cut(s.Page(world.AdminID, "/timesheets"), `id="today"`)
	today, _, _ = strings.Cut(today, "</section>")
	world.WantParts(t, today, "Annual leave")
}

// A counsellor sees all days, but the front desk changes only today.
func TestCounsellorAtTheFrontDeskIsOfferedOnlyToday(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.AssignDuty("front_desk")
	s.AssignDuty("counsellor")
	const sheet = "/days/" + world.Monday + "?leave=excused"

	otherClass := s.Page(world.TeacherID, "/people/5"+sheet)
	world.WantParts(t, otherClass, `id="on-`+world.Monday+`"`)
	world.WantAbsent(t, otherClass, `id="other-dates"`)
	world.WantParts(t, s.Page(world.TeacherID, "/people/3"+sheet), `id="other-dates"`)
}

func TestLeaveInAClosedMonthAsksForItsReason(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CloseNovember()
	refused := s.Form(world.AdminID, "/people/3/days/"+world.Monday+"/notes",
		world.OtherDates+"code=sick&first="+world.Monday,
		http.StatusBadRequest)
	s.WantPage(refused, http.StatusBadRequest, `id="wrong-text"`, "Wajib diisi jika bulannya sudah ditutup")
}
