package recap_test

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/ui/texts"
)

// The school of newClass is set up on 23 November.
const sinceSetUp = "Counted only from 23 Nov 2026."

type words struct{ texts.Language }

func (words) Letter(code string) string { return code }

func english(t *testing.T) words {
	t.Helper()
	l, ok := texts.Find("en")
	if !ok {
		t.Fatal("no English texts")
	}
	return words{l}
}

func TestSheetsNameTheFirstCountedDay(t *testing.T) {
	s, l := newClass(t), english(t)
	for _, view := range []recap.View{recap.Days, recap.Totals, recap.ReportCard} {
		if got := readSheet(s, class, view).Table(l).Coverage; got != sinceSetUp {
			t.Errorf("%s: %q, want %q", view, got, sinceSetUp)
		}
	}

	_, err := schooltest.Read(s, admin, func(scope *access.Scope) (none struct{}, _ error) {
		report, err := timesheet.Read(t.Context(), scope, timesheet.Selection{GroupID: club, Days: attended.Month()})
		s.Must(err)
		if summary, own := report.Summary(l), report.Table(report.Sheets[0], l); summary.Coverage != sinceSetUp ||
			own.Coverage != sinceSetUp {
			t.Errorf("timesheets: %q and %q, want %q", summary.Coverage, own.Coverage, sinceSetUp)
		}

		for days, want := range map[attendance.DayRange]string{attended.Month(): sinceSetUp, s.Today().Month(): ""} {
			c, err := recap.ReadCoverage(scope, days, class)
			s.Must(err)
			if got := recap.CoverageNote(c, l); got != want {
				t.Errorf("%v: %q, want %q", days, got, want)
			}
		}
		return none, nil
	})
	s.Must(err)
}

func TestTotalsNameAPupilWhoTransferredIn(t *testing.T) {
	s, l := newClass(t), english(t)
	newcomer := s.AddUser("Baru", attendance.Student)
	s.Do(attendance.Join{GroupID: class, Users: []uint64{newcomer}, DayRange: (attended + 3).Onwards()})

	const want = "Counted from a later day: Baru (26 Nov 2026)."
	for view, isNamed := range map[recap.View]bool{recap.Days: false, recap.Totals: true, recap.ReportCard: true} {
		table := readSheet(s, class, view).Table(l)
		if slices.Contains(table.Notes, want) != isNamed || table.Coverage != sinceSetUp {
			t.Errorf("%s: %q with the notes %q", view, table.Coverage, table.Notes)
		}
	}

	other := s.AddGroup("7Z", attendance.Class, nil)
	s.Do(attendance.Join{GroupID: other, Users: []uint64{newcomer}, DayRange: (attended + 4).Onwards()})
	if note := readSheet(s, class, recap.Totals).LaterNote(l); note != "" {
		t.Errorf("after her move, her former class has the note %q", note)
	}
}

func TestReportCardNamesTheDaysBetweenTwoClasses(t *testing.T) {
	s, l := newClass(t), english(t)
	left := s.Today() // Tuesday, 1 December
	s.Do(attendance.Join{
		GroupID: class, Users: []uint64{pupil}, DayRange: attendance.DayRange{Since: attended, Until: left},
	})
	next := s.AddGroup("7B", attendance.Class, nil)
	s.Do(attendance.Join{GroupID: next, Users: []uint64{pupil}, DayRange: (left + 7).Onwards()})
	s.At(left+14, "09:00")

	const want = "Not counted for Siswa 5: 1 Dec 2026 – 7 Dec 2026."
	card := readPeriod(s, next, recap.ReportCard, semester)
	if notes := card.Table(l).Notes; !slices.Contains(notes, want) || card.Rows[0].UnbrokenSince() != left+7 {
		t.Errorf("the notes are %q, and the row is unbroken since %v", notes, card.Rows[0].UnbrokenSince())
	}
	if note := readPeriod(s, class, recap.ReportCard, semester).LaterNote(l); note != "" {
		t.Errorf("the former class has the note %q", note)
	}
}

func TestTotalsNameTheDaysOfADeactivation(t *testing.T) {
	s, l := newClass(t), english(t)
	s.At(s.Today(), "20:00")
	s.Do(attendance.DeactivateUser{UserID: pupil})
	s.At(s.Today()+2, "05:00")
	s.Do(attendance.PutUser{UserID: pupil, Active: new(true)})

	const want = "Not counted for Siswa 5: 2 Dec 2026."
	for _, view := range []recap.View{recap.Totals, recap.ReportCard} {
		if got := readPeriod(s, class, view, semester).LaterNote(l); got != want {
			t.Errorf("%s: %q, want %q", view, got, want)
		}
	}
}

func TestSignedSheetStatesTheFirstCountedDay(t *testing.T) {
	s, l := newClass(t), english(t)
	for _, group := range []uint64{class, club} {
		month := recap.Selection{GroupID: group, Days: attended.Month(), View: recap.Days}
		_, err := recap.Close(t.Context(), s.Caller(admin), month, "")
		s.Must(err)
	}

	sheet := readSheet(s, class, recap.Days)
	school := recap.School{Classes: []recap.Sheet{sheet}}
	own, all := sheet.Table(l).Coverage, school.Table(l).Coverage
	if sheet.Revision != 1 || own != sinceSetUp || all != own {
		t.Errorf("revision %d states %q, and the school %q, want %q", sheet.Revision, own, all, sinceSetUp)
	}

	report, err := schooltest.Read(s, admin, func(scope *access.Scope) (timesheet.Report, error) {
		return timesheet.Read(t.Context(), scope, timesheet.Selection{GroupID: club, Days: attended.Month()})
	})
	s.Must(err)
	own, all = report.Table(report.Sheets[0], l).Coverage, report.Summary(l).Coverage
	if report.Sheets[0].Fingerprint == "" || own != sinceSetUp || all != own {
		t.Errorf("timesheet %+v states %q, and the summary %q", report.Sheets[0].Status, own, all)
	}
}

func TestSheetSignedInAnEarlierReleaseKeepsItsHeading(t *testing.T) {
	s := newClass(t)
	sign(s, class, attendance.Absent, attendance.Unknown)

	sheet := readSheet(s, class, recap.Days)
	if got := sheet.Table(english(t)).Coverage; sheet.Revision != 1 || got != "" || sheet.Coverage.Since != attended {
		t.Errorf("revision %d has the sentence %q and the coverage %v", sheet.Revision, got, sheet.Coverage)
	}
}

func TestFootnoteCountsMorePeopleThanAClassHas(t *testing.T) {
	s, l := newClass(t), english(t)
	var newcomers []uint64
	for range 51 {
		newcomers = append(newcomers, s.AddUser("Baru", attendance.Student))
	}
	s.Do(attendance.Join{GroupID: class, Users: newcomers, DayRange: (attended + 3).Onwards()})

	const want = "Counted from a later day: 51 people (26 Nov 2026)."
	if got := readSheet(s, class, recap.Totals).LaterNote(l); got != want {
		t.Errorf("the note is %q, want %q", got, want)
	}
}
