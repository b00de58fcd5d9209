package recap_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/ui/texts"
)

var semester = recap.Semester(attended)

// copyTotals stores 3 sick, 2 excused and 1 absent day for each of some pupils.
func copyTotals(s *schooltest.School, last attendance.Day, pupils ...uint64) {
	for _, id := range pupils {
		s.Put(attendance.EarlierTotals{
			UserID: id, Dates: attendance.Dates{First: semester.Since, Last: last},
			Missed: attendance.Missed{Sick: 3, Excused: 2, Absent: 1},
		})
	}
}

func readPeriod(s *schooltest.School, group uint64, view recap.View, days attendance.DayRange) recap.Sheet {
	s.T.Helper()
	sheets, err := schooltest.Read(s, admin, func(scope *access.Scope) ([]recap.Sheet, error) {
		return recap.Read(s.T.Context(), scope, recap.Selection{GroupID: group, Days: days, View: view})
	})
	s.Must(err)
	return sheets[0]
}

// wantMissed checks the sick, excused, absent and unknown days in the last row of a sheet.
func wantMissed(t *testing.T, s recap.Sheet, want [4]float64) {
	t.Helper()
	totals := s.Rows[len(s.Rows)-1].Totals
	got := [4]float64{
		totals[attendance.Sick].Days(), totals[attendance.Excused].Days(),
		totals[attendance.Absent].Days(), totals[attendance.Unknown].Days(),
	}
	if got != want {
		t.Errorf("the sick, excused, absent and unknown days are %v, want %v", got, want)
	}
}

func wantCoverage(t *testing.T, s recap.Sheet, want string) {
	t.Helper()
	if got := s.Table(words{texts.Of("en")}).Coverage; got != want {
		t.Errorf("the sheet says %q, want %q", got, want)
	}
}

func TestSemesterIncludesEarlierTotalsAndAMonthDoesNot(t *testing.T) {
	s := newClass(t)
	month := readSheet(s, class, recap.Days)
	before := readPeriod(s, class, recap.ReportCard, semester)
	wantMissed(t, before, [4]float64{0, 0, 1, 5})
	wantCoverage(t, before, "Counted only from 23 Nov 2026.")

	copyTotals(s, attended-1, 1, 2, 3, 4, 5, pupil)
	card := readPeriod(s, class, recap.ReportCard, semester)
	wantMissed(t, card, [4]float64{3, 2, 2, 5})
	wantCoverage(t, card, "Includes totals from the paper register until 22 Nov 2026.")
	if got := card.Totals[attendance.Sick].Days(); got != 18 {
		t.Errorf("the class has %v sick days, want 18", got)
	}

	wantMissed(t, card.Recorded(), [4]float64{0, 0, 1, 5})
	if !reflect.DeepEqual(readSheet(s, class, recap.Days), month) {
		t.Error("the sheet of the month has changed")
	}

	totals := readPeriod(s, class, recap.Totals, semester)
	wantMissed(t, totals, [4]float64{3, 2, 2, 5})
	wantCoverage(t, totals, "Includes totals from the paper register until 22 Nov 2026. "+
		"Percentages count only the days entered in hadir.")
}

// Counting began on Wednesday when the totals were copied. The school has since moved that day back to Monday.
func TestCoveredDaysCountOnce(t *testing.T) {
	s := newClass(t)
	copyTotals(s, dark, pupil)
	card := readPeriod(s, class, recap.ReportCard, semester)
	wantMissed(t, card, [4]float64{3, 2, 1, 4})
	wantMissed(t, card.Recorded(), [4]float64{0, 0, 1, 5})
	wantCoverage(t, card, "Includes totals from the paper register until 24 Nov 2026 for Siswa 5.")
	note := card.LaterNote(words{texts.Of("en")})
	if !strings.Contains(note, "Siswa 4") || strings.Contains(note, "Siswa 5") {
		t.Errorf("the pupils who lack earlier days: %q", note)
	}
}

func TestReportCardStatesAGapAfterEarlierTotals(t *testing.T) {
	s := newClass(t)
	copyTotals(s, attended-7, 1, 2, 3, 4, 5, pupil)
	wantCoverage(t, readPeriod(s, class, recap.ReportCard, semester),
		"Counted only from 23 Nov 2026. Includes totals from the paper register until 16 Nov 2026.")
}

func TestEarlierTotalsAreNeverSplit(t *testing.T) {
	s := newClass(t)
	copyTotals(s, attended-1, pupil)
	card := readSheet(s, class, recap.ReportCard)
	wantMissed(t, card, [4]float64{0, 0, 1, 5})
	wantCoverage(t, card, "Counted only from 23 Nov 2026. "+
		"Totals from the paper register are not included: choose the whole semester.")
}

func TestEarlierTotalsFollowThePupil(t *testing.T) {
	s := newClass(t)
	copyTotals(s, attended-1, pupil)
	s.Do(attendance.PutGroup{GroupID: class, RemoveMembers: []uint64{pupil}})
	other := s.AddGroup("7B", attendance.Class, []uint64{pupil})
	wantMissed(t, readPeriod(s, other, recap.ReportCard, semester), [4]float64{3, 2, 2, 5})
}

func TestEarlierTotalsOfALeaverStayInTheClassOfHerLastSchoolDay(t *testing.T) {
	s := newClass(t)
	const saturday = schooltest.Monday + 12
	s.At(saturday, "09:00")
	s.Do(attendance.PutGroup{GroupID: class, RemoveMembers: []uint64{pupil}})
	other := s.AddGroup("8A", attendance.Class, []uint64{pupil})
	s.At(saturday+1, "09:00")
	s.Do(attendance.PutGroup{GroupID: other, RemoveMembers: []uint64{pupil}})
	s.At(saturday+2, "09:00")

	copyTotals(s, saturday+1, pupil)
	wantMissed(t, readPeriod(s, class, recap.Totals, semester), [4]float64{3, 2, 1, 0})
}

func TestEarlierTotalsLeaveAClosedMonthAsSigned(t *testing.T) {
	s := newClass(t)
	july := semester.Since.Month()
	s.Do(attendance.Join{GroupID: class, Users: []uint64{pupil}, DayRange: july.Since.Onwards()})
	line := attendance.Line{UserID: pupil, Days: readPeriod(s, class, recap.Days, july).Rows[0].Days}
	copyTotals(s, july.Since+20, pupil)
	wantMissed(t, readPeriod(s, class, recap.ReportCard, july), [4]float64{})

	s.Put(attendance.Closing{
		GroupID: class, Month: july.Since, Revision: 1, Name: "7A", Lines: []attendance.Line{line},
	})
	if got := readPeriod(s, class, recap.Days, july).Revision; got != 1 {
		t.Errorf("July has revision %d, want 1", got)
	}
	wantMissed(t, readPeriod(s, class, recap.ReportCard, july), [4]float64{})
	wantMissed(t, readPeriod(s, class, recap.ReportCard, semester), [4]float64{3, 2, 2, 5})
}
