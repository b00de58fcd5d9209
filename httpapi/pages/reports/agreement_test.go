package reports_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

const firstSemester = "from=2026-07-01&to=2026-12-31"

// recapWorkbook returns the words of a class's report as an Excel file.
func recapWorkbook(s world.School, query string) string {
	s.T.Helper()
	return workbookWords(s, world.AdminID, "/api/v1/recap?format=xlsx&"+query)
}

func TestEveryFormOfAReportCardMarksAPupilWhoMovedOrLeft(t *testing.T) {
	t.Parallel()
	s := world.NewPapersSchool(t)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-20"}`)
	s.Form(world.AdminID, "/admin/people/4/active", "active=false&last_day=2026-11-30", http.StatusSeeOther)

	s.WantWords(world.AdminID, cardOfClass, "Budi (left 30 Nov 2026)")
	world.WantParts(t, recapWorkbook(s, "view=report_card&group_id=1"), "Budi (left 30 Nov 2026)")
	const moved = "Ani (changed class 20 Nov 2026)"
	for _, days := range []string{firstSemester, "month=2026-11"} {
		query := "view=report_card&group_id=1&" + days
		s.WantWords(world.AdminID, "/recap?"+query, moved)
		world.WantParts(t, recapWorkbook(s, query), moved)
		ani := s.CSVOf("GET /recap?" + query)[1]
		if ani[2] != "Ani" || !slices.Contains(ani, "changed class 20 Nov 2026") {
			t.Errorf("%s: the CSV file has %q", days, ani)
		}
	}
	s.WantWords(world.AdminID, "/recap/summary?month=2026-11", "1 X-1 2 ", "2 X-2 2 ", "Total 3 ",
		"counts once in the total")
}

func TestWorkbookTellsNamesakesApartLikeTheScreen(t *testing.T) {
	t.Parallel()
	s := world.NewPapersSchool(t)
	s.Must(world.AdminID, "PATCH /users/4", `{"name":"Ani"}`)
	const query = "view=report_card&group_id=1"
	screen := world.CellsOf(s.Page(world.AdminID, "/recap?"+query))
	if screen[1][2] == screen[2][2] {
		t.Fatalf("the screen has %q", screen)
	}
	world.WantParts(t, recapWorkbook(s, query), screen[1][2], screen[2][2])
}

// newUntakenSchool returns a school on 1 December. Ani of X-1 was sick on one day of November, and absent on the
// others. She is also in X-3. The roll of X-2 was never taken.
func newUntakenSchool(t *testing.T) world.School {
	t.Helper()
	s := world.NewSchool(t)
	s.Node.SetUpAll(t, attendance.PutGroup{Name: "X-3", Kind: attendance.Class},
		attendance.Join{
			GroupID: 3, Users: []uint64{world.AniID}, DayRange: world.FirstOfNovember.Onwards(), KeepsClasses: true,
		})
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-27","code":"sick"}`)
	s.Must(world.AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-27","code":"on_duty"}`)
	s.SetClock("2026-12-01", "06:00")
	s.CallRolls(1, "2026-11-02", "2026-11-30")
	return s
}

func TestSummariesCountAPupilOnceAndUnknownAsNoPercentage(t *testing.T) {
	t.Parallel()
	s := newUntakenSchool(t)
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11"}`)

	want := []string{"1 X-1 2 1 0 48 1 0 98 ", "2 X-2 1 0 0 0 0 0 25 ", "Total 3 1 0 48 1 0 98 ", "49 of 50 days"}
	s.WantWords(world.AdminID, "/recap/summary?month=2026-11", want...)
	s.WantWords(world.AdminID, "/month-end/2026-11/sheets", want...)
	s.WantWords(world.AdminID, "/recap?month=2026-11&group_id=2", "No days counted yet", "!0 %")
	if citra := world.CellsOf(s.Page(world.AdminID, "/recap?month=2026-11&group_id=2"))[1]; citra[len(citra)-1] != "" {
		t.Errorf("a pupil without a known day has the row %q", citra)
	}
}

func TestMonthOfAnEarlierReleaseKeepsItsFigures(t *testing.T) {
	t.Parallel()
	s := newUntakenSchool(t)
	for i, class := range s.Sheets(world.AdminID, "month=2026-11") {
		x := attendance.Closing{
			GroupID: uint64(i + 1), Month: world.FirstOfNovember, Revision: 1, Name: class.Name,
			Edition: attendance.RollHoursEdition,
		}
		for _, row := range class.Rows {
			x.Lines = append(x.Lines, line(row, t))
		}
		s.Node.SetUp(t, attendance.PutFact{Content: x})
	}

	const total, note = "Total 3 2 0 72 1 0 99 ", "!counts once"
	s.WantWords(world.AdminID, "/month-end/2026-11/sheets", "2 X-2 1 0 0 0 0 0 0 25 ", total, note, "0 of 0 days = 0 %")
	s.WantWords(world.AdminID, "/recap/summary?month=2026-11", "2 X-2 1 0 0 0 0 0 25 ", total, note)
	world.WantParts(t, fmt.Sprint(s.CSVOf("GET /recap?month=2026-11&group_id=2")[1]), " 0 0 0 0 0 0 X-2 1 ")
}

// line returns the row of Ani, Budi or Citra as a revision stores it.
func line(row world.SheetRow, t *testing.T) attendance.Line {
	t.Helper()
	line := attendance.Line{
		UserID: map[string]uint64{"Ani": world.AniID, "Budi": world.BudiID, "Citra": world.CitraID}[row.Name],
	}
	for _, codes := range row.Days {
		var dayCodes attendance.DayCodes
		for dayCodes[0] = attendance.Present; dayCodes[0].String() != codes[0]; dayCodes[0]++ {
			if dayCodes[0] == attendance.Unknown {
				t.Fatalf("%s has the codes %q", row.Name, codes)
			}
		}
		line.Days = append(line.Days, dayCodes)
	}
	return line
}

func TestSummaryRanksClassesThatTieInWholePercentages(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	s.WantWords(world.AdminID, "/recap/summary?month=2026-11", "X/3 36 9 5 9 732 1 3.04 ")
}

func TestSummaryOfASemesterIncludesThePaperRegister(t *testing.T) {
	t.Parallel()
	s := world.NewPapersSchool(t)
	s.Must(world.AdminID, "POST /earlier-totals", `{"user_id":3,"last":"2026-10-31","sick":2,"excused":1,"absent":4}`)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[3],"since":"2026-12-01"}`)

	const note = "Percentages count only the days entered in hadir."
	want := []string{"1 X-1 2 3 1 52 1 0 98 ", "2 X-2 2 0 1 23 ", "Total 3 3 2 75 ", "register (pupils: 1)", note}
	s.WantWords(world.AdminID, "/recap/summary?"+firstSemester, append(want, "!Ani")...)
	world.WantParts(t, workbookWords(s, world.AdminID, "/recap/summary/excel?"+firstSemester), want...)
	s.WantWords(world.AdminID, "/recap?group_id=1&"+firstSemester, "until 31 Oct 2026 for Ani", note)
	s.WantWords(world.AdminID, "/recap/summary?from=2026-10-01&to=2026-12-31", "Total 3 1 1 71 ", "are not included")
}

func TestPresentTeacherPrintsTheWholeSemesterOfAMovedPupil(t *testing.T) {
	t.Parallel()
	s := world.NewPapersSchool(t)
	s.Must(world.AdminID, "POST /earlier-totals", `{"user_id":5,"last":"2026-10-31","sick":2}`)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-30"}`)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-25"}`)

	s.WantWords(world.TeacherID, cardOfClass, "Citra 2 1 24")
	s.WantWords(world.TeacherID, "/people/5/semester", "Total 2 1 24 0 0", "Homeroom teacher", "!Extract")
	s.WantWords(world.TeacherID, "/people/3/semester", "Total 0 0 20 0 0", "Extract", "!Homeroom teacher")
	s.Want(s.Get(world.TeacherID, "/people/5/days/2026-11-27"), http.StatusForbidden, "")
}

func TestAbsenteesCountWholePupilsOnADayWithTwoSessions(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.HoursOn("2026-11-20", world.SplitDay)(s)
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-20","session":1,"code":"sick"}`)
	s.Must(world.AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-20","code":"on_duty"}`)
	s.Must(world.AdminID, "POST /notes", `{"user_id":5,"first":"2026-11-20","session":1,"code":"on_duty"}`)
	s.CallRolls(1, "2026-11-20", "2026-11-20")

	s.WantWords(world.AdminID, "/recap/absentees?date=2026-11-20",
		"Ani S/A", "0 sick (S), 0 excused (I) and 1 absent (A), of 2 pupils", "not on this list: X-2 (1).")
}

func TestAbsenteesOfAClosedMonthKeepTheCountOfTheirRelease(t *testing.T) {
	t.Parallel()
	wants := map[uint32]string{attendance.EvidenceEdition - 1: "0.5 sick (S)", attendance.Edition: "1 sick (S)"}
	for edition, want := range wants {
		s := world.NewSchool(t)
		world.HoursOn("2026-11-20", world.SplitDay)(s)
		s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-20","session":1,"code":"sick"}`)
		returnOn(s, "2026-12-01")
		world.StoreEdited(s, func(x *attendance.Closing) { x.Edition = edition }, func() {
			s.Must(world.AdminID, "POST /closings", world.AllNovember)
		})
		s.WantWords(world.AdminID, "/recap/absentees?date=2026-11-20", want)
	}
}

func TestNameOnAReportOpensADayInTheClass(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.WantParts(t, s.Page(world.TeacherID, cardOfClass), "/people/3/days/2026-11-02")

	// A pupil without any school day is opened on her first day in the class.
	s.Must(world.AdminID, "POST /special-days",
		`{"name":"Libur","kind":"off","first":"2026-07-01","last":"2026-12-31"}`)
	world.WantParts(t, s.Page(world.AdminID, cardOfClass), "/people/3/days/2026-11-01")
}
