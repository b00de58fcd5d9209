package recap_test

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/school/schooltest"
)

// The last of six pupils misses two days. On the first, all others come. On the second, nobody does.
const (
	attended, dark = schooltest.Monday, schooltest.Tuesday

	pupil, admin = 6, 7
	class, club  = 1, 2
)

func newClass(t *testing.T) *schooltest.School {
	s := schooltest.New(t)
	s.AddSchedule(0, facts.UsualWeek())
	var pupils []uint64
	for i := range pupil {
		pupils = append(pupils, s.AddUser(fmt.Sprint("Siswa ", i), attendance.Student))
	}
	s.AddUser("Admin", attendance.Admin)
	s.AddGroup("7A", attendance.Class, pupils)
	s.AddGroup("Pramuka", attendance.Department, pupils)

	s.At(attended, "06:50")
	s.CheckIn(attendance.In, pupils[:pupil-1]...)
	s.At(attended.Month().Until, "06:00")
	return s
}

func readSheet(s *schooltest.School, group uint64, view recap.View) recap.Sheet {
	s.T.Helper()
	sheets, err := schooltest.Read(s, admin, func(scope *access.Scope) ([]recap.Sheet, error) {
		return recap.Read(s.T.Context(), scope, recap.Selection{GroupID: group, Days: attended.Month(), View: view})
	})
	s.Must(err)
	return sheets[0]
}

// sign stores the next revision as a binary with other rules would: with these attendance codes for the pupil's two
// days.
func sign(s *schooltest.School, group uint64, first, second attendance.Code) {
	s.T.Helper()
	sheet := readSheet(s, group, recap.Days)
	month := attended.Month().Since
	x := attendance.Closing{GroupID: group, Month: month, Revision: uint32(len(sheet.Revisions) + 1), Name: sheet.Name}
	for _, row := range sheet.Rows {
		x.Lines = append(x.Lines, attendance.Line{UserID: row.ID, Days: row.Days})
	}
	days := x.Lines[pupil-1].Days
	days[attended-month][0], days[dark-month][0] = first, second
	s.Put(x)
}

// wantCode checks the pupil's attendance code in every view that shows it.
func wantCode(s *schooltest.School, day attendance.Day, want attendance.Code) {
	s.T.Helper()
	got := make(map[string]attendance.DayCodes)
	for _, view := range []recap.View{recap.Days, recap.Totals, recap.ReportCard} {
		got[string(view)] = readSheet(s, class, view).Rows[pupil-1].Days[day-day.Month().Since]
	}

	_, err := schooltest.Read(s, admin, func(scope *access.Scope) (none struct{}, err error) {
		dates := attendance.Dates{First: day, Last: day}
		page, _, err := register.Days{Dates: dates, UserID: pupil, AsOf: s.Now(), Limit: 1}.Page(scope)
		s.Must(err)
		got["list of days"] = page[0].Codes()

		person, err := register.ReadPerson(scope, pupil, day.Only())
		s.Must(err)
		got["person"] = person.Result(day).Codes()

		report, err := timesheet.Read(s.T.Context(), scope, timesheet.Selection{UserID: pupil, Days: day.Only()})
		s.Must(err)
		got["timesheet"] = report.Sheets[0].Days[0].Codes()
		return none, nil
	})
	s.Must(err)

	for reader, codes := range got {
		if codes[0] != want {
			s.T.Errorf("%s has %s on %s, want %s", reader, codes[0], day, want)
		}
	}
}

func TestLastRevisionDecidesBetweenAbsentAndUnknown(t *testing.T) {
	s := newClass(t)
	wantCode(s, attended, attendance.Absent)
	wantCode(s, dark, attendance.Unknown)

	for i, signed := range [][2]attendance.Code{
		{attendance.Unknown, attendance.Absent}, {attendance.Absent, attendance.Unknown},
	} {
		sign(s, class, signed[0], signed[1])
		wantCode(s, attended, signed[0])
		wantCode(s, dark, signed[1])
		if got := readSheet(s, class, recap.Days).Revision; int(got) != i+1 {
			t.Errorf("the sheet has revision %d, want %d", got, i+1)
		}
	}
}

func TestEntryAboutThePupilOutweighsTheRevision(t *testing.T) {
	for want, entry := range map[attendance.Code]attendance.Content{
		attendance.Absent: attendance.Correction{
			UserID: pupil, Day: dark, Session: 1, Code: attendance.Absent, Reason: "bolos",
		},
		attendance.Sick: attendance.Note{
			UserID: pupil, Dates: attendance.Dates{First: dark, Last: dark}, Code: attendance.Sick,
			State: attendance.Approved,
		},
	} {
		s := newClass(t)
		sign(s, class, attendance.Absent, attendance.Unknown)
		s.Put(entry)
		wantCode(s, dark, want)
		if !readSheet(s, class, recap.Days).HasChanged() {
			t.Errorf("the sheet with %s is no draft", want)
		}
	}
}

func TestClassmatesDoNotChangeASignedAttendanceCode(t *testing.T) {
	s := newClass(t)
	sign(s, class, attendance.Absent, attendance.Unknown)
	for user := uint64(1); user < pupil; user++ {
		s.Put(attendance.Correction{UserID: user, Day: dark, Session: 1, Code: attendance.Present, Reason: "hadir"})
	}
	wantCode(s, dark, attendance.Unknown)
}

func TestAttendanceCodeOfAClubHoldsOnlyOnItsOwnSheet(t *testing.T) {
	s := newClass(t)
	sign(s, club, attendance.Unknown, attendance.Absent)
	wantCode(s, attended, attendance.Absent) // The class is still open.
	wantCode(s, dark, attendance.Unknown)

	sign(s, class, attendance.Absent, attendance.Unknown)
	wantCode(s, dark, attendance.Unknown)
	for _, group := range []uint64{class, club} {
		if readSheet(s, group, recap.Days).HasChanged() {
			t.Errorf("the sheet of group %d is a draft", group)
		}
	}
}
