package http_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

const firstSemester = "from=2026-07-01&to=2026-12-31"

// recapWorkbook returns the words of a class's report as an Excel file.
func (s school) recapWorkbook(query string) string {
	s.t.Helper()
	return s.workbookWords(adminID, "/api/v1/recap?format=xlsx&"+query)
}

func TestEveryFormOfAReportCardMarksAPupilWhoMovedOrLeft(t *testing.T) {
	t.Parallel()
	s := newPapersSchool(t)
	s.must(adminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-20"}`)
	s.form(adminID, "/admin/people/4/active", "active=false&last_day=2026-11-30", http.StatusSeeOther)

	s.wantWords(adminID, cardOfClass, "Budi (left 30 Nov 2026)")
	wantParts(t, s.recapWorkbook("view=report_card&group_id=1"), "Budi (left 30 Nov 2026)")
	const moved = "Ani (changed class 20 Nov 2026)"
	for _, days := range []string{firstSemester, "month=2026-11"} {
		query := "view=report_card&group_id=1&" + days
		s.wantWords(adminID, "/recap?"+query, moved)
		wantParts(t, s.recapWorkbook(query), moved)
		ani := s.csvOf("GET /recap?" + query)[1]
		if ani[2] != "Ani" || !slices.Contains(ani, "changed class 20 Nov 2026") {
			t.Errorf("%s: the CSV file has %q", days, ani)
		}
	}
	s.wantWords(adminID, "/recap/summary?month=2026-11", "1 X-1 2 ", "2 X-2 2 ", "Total 3 ", "counts once in the total")
}

func TestWorkbookTellsNamesakesApartLikeTheScreen(t *testing.T) {
	t.Parallel()
	s := newPapersSchool(t)
	s.must(adminID, "PATCH /users/4", `{"name":"Ani"}`)
	const query = "view=report_card&group_id=1"
	screen := cellsOf(s.page(adminID, "/recap?"+query))
	if screen[1][2] == screen[2][2] {
		t.Fatalf("the screen has %q", screen)
	}
	wantParts(t, s.recapWorkbook(query), screen[1][2], screen[2][2])
}

// newUntakenSchool returns a school on 1 December. Ani of X-1 was sick on one day of November, and absent on the
// others. She is also in X-3. The roll of X-2 was never taken.
func newUntakenSchool(t *testing.T) school {
	t.Helper()
	s := newSchool(t)
	s.node.setUpAll(t, attendance.PutGroup{Name: "X-3", Kind: attendance.Class},
		attendance.Join{GroupID: 3, Users: []uint64{aniID}, DayRange: firstOfNovember.Onwards(), KeepsClasses: true})
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-27","code":"sick"}`)
	s.must(adminID, "POST /notes", `{"user_id":4,"first":"2026-11-27","code":"on_duty"}`)
	s.setClock("2026-12-01", "06:00")
	s.callRolls(1, "2026-11-02", "2026-11-30")
	return s
}

func TestSummariesCountAPupilOnceAndUnknownAsNoPercentage(t *testing.T) {
	t.Parallel()
	s := newUntakenSchool(t)
	s.must(adminID, "POST /closings", `{"month":"2026-11"}`)

	want := []string{"1 X-1 2 1 0 48 1 0 98 ", "2 X-2 1 0 0 0 0 0 25 ", "Total 3 1 0 48 1 0 98 ", "49 of 50 days"}
	s.wantWords(adminID, "/recap/summary?month=2026-11", want...)
	s.wantWords(adminID, "/month-end/2026-11/sheets", want...)
	s.wantWords(adminID, "/recap?month=2026-11&group_id=2", "No days counted yet", "!0 %")
	if citra := cellsOf(s.page(adminID, "/recap?month=2026-11&group_id=2"))[1]; citra[len(citra)-1] != "" {
		t.Errorf("a pupil without a known day has the row %q", citra)
	}
}

func TestMonthOfAnEarlierReleaseKeepsItsFigures(t *testing.T) {
	t.Parallel()
	s := newUntakenSchool(t)
	for i, class := range s.sheets(adminID, "month=2026-11") {
		x := attendance.Closing{
			GroupID: uint64(i + 1), Month: firstOfNovember, Revision: 1, Name: class.Name,
			Edition: attendance.RollHoursEdition,
		}
		for _, row := range class.Rows {
			x.Lines = append(x.Lines, row.line(t))
		}
		s.node.setUp(t, attendance.PutFact{Content: x})
	}

	const total, note = "Total 3 2 0 72 1 0 99 ", "!counts once"
	s.wantWords(adminID, "/month-end/2026-11/sheets", "2 X-2 1 0 0 0 0 0 0 25 ", total, note, "0 of 0 days = 0 %")
	s.wantWords(adminID, "/recap/summary?month=2026-11", "2 X-2 1 0 0 0 0 0 25 ", total, note)
	wantParts(t, fmt.Sprint(s.csvOf("GET /recap?month=2026-11&group_id=2")[1]), " 0 0 0 0 0 0 X-2 1 ")
}

// line returns the row of Ani, Budi or Citra as a revision stores it.
func (row sheetRow) line(t *testing.T) attendance.Line {
	t.Helper()
	line := attendance.Line{UserID: map[string]uint64{"Ani": aniID, "Budi": budiID, "Citra": citraID}[row.Name]}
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
	s := newNovember(t)
	s.wantWords(adminID, "/recap/summary?month=2026-11", "X/3 36 9 5 9 732 1 3.04 ")
}

func TestSummaryOfASemesterIncludesThePaperRegister(t *testing.T) {
	t.Parallel()
	s := newPapersSchool(t)
	s.must(adminID, "POST /earlier-totals", `{"user_id":3,"last":"2026-10-31","sick":2,"excused":1,"absent":4}`)
	s.must(adminID, "POST /groups/2/join", `{"users":[3],"since":"2026-12-01"}`)

	const note = "Percentages count only the days entered in hadir."
	want := []string{"1 X-1 2 3 1 52 1 0 98 ", "2 X-2 2 0 1 23 ", "Total 3 3 2 75 ", "register (pupils: 1)", note}
	s.wantWords(adminID, "/recap/summary?"+firstSemester, append(want, "!Ani")...)
	wantParts(t, s.workbookWords(adminID, "/recap/summary/excel?"+firstSemester), want...)
	s.wantWords(adminID, "/recap?group_id=1&"+firstSemester, "until 31 Oct 2026 for Ani", note)
	s.wantWords(adminID, "/recap/summary?from=2026-10-01&to=2026-12-31", "Total 3 1 1 71 ", "are not included")
}

func TestPresentTeacherPrintsTheWholeSemesterOfAMovedPupil(t *testing.T) {
	t.Parallel()
	s := newPapersSchool(t)
	s.must(adminID, "POST /earlier-totals", `{"user_id":5,"last":"2026-10-31","sick":2}`)
	s.must(adminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-30"}`)
	s.must(adminID, "POST /groups/2/join", `{"users":[3],"since":"2026-11-25"}`)

	s.wantWords(teacherID, cardOfClass, "Citra 2 1 24")
	s.wantWords(teacherID, "/people/5/semester", "Total 2 1 24 0 0", "Homeroom teacher", "!Extract")
	s.wantWords(teacherID, "/people/3/semester", "Total 0 0 20 0 0", "Extract", "!Homeroom teacher")
	s.want(s.get(teacherID, "/people/5/days/2026-11-27"), http.StatusForbidden, "")
}

func TestAbsenteesCountWholePupilsOnADayWithTwoSessions(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	hoursOn("2026-11-20", splitDay)(s)
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-20","session":1,"code":"sick"}`)
	s.must(adminID, "POST /notes", `{"user_id":4,"first":"2026-11-20","code":"on_duty"}`)
	s.must(adminID, "POST /notes", `{"user_id":5,"first":"2026-11-20","session":1,"code":"on_duty"}`)
	s.callRolls(1, "2026-11-20", "2026-11-20")

	s.wantWords(adminID, "/recap/absentees?date=2026-11-20",
		"Ani S/A", "0 sick (S), 0 excused (I) and 1 absent (A), of 2 pupils", "not on this list: X-2 (1).")
}

func TestAbsenteesOfAClosedMonthKeepTheCountOfTheirRelease(t *testing.T) {
	t.Parallel()
	for edition, want := range map[uint32]string{attendance.MinLevel: "0.5 sick (S)", attendance.Edition: "1 sick (S)"} {
		s := newSchool(t)
		hoursOn("2026-11-20", splitDay)(s)
		s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-20","session":1,"code":"sick"}`)
		s.returnOn("2026-12-01")
		storeEdited(s, func(x *attendance.Closing) { x.Edition = edition }, func() {
			s.must(adminID, "POST /closings", allNovember)
		})
		s.wantWords(adminID, "/recap/absentees?date=2026-11-20", want)
	}
}

func TestNameOnAReportOpensADayInTheClass(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	wantParts(t, s.page(teacherID, cardOfClass), "/people/3/days/2026-11-02")

	// A pupil without any school day is opened on her first day in the class.
	s.must(adminID, "POST /special-days", `{"name":"Libur","kind":"off","first":"2026-07-01","last":"2026-12-31"}`)
	wantParts(t, s.page(adminID, cardOfClass), "/people/3/days/2026-11-01")
}
