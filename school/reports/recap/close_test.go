package recap_test

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/school/schooltest"
)

// newClosedDepartment returns a school whose only group is closed, and its administrator. The group has the users from
// 1 to size, until another teacher replaces the first on Wednesday.
func newClosedDepartment(t testing.TB, size int) (s *schooltest.School, closer uint64) {
	s = schooltest.New(t)
	s.AddSchedule(0, facts.UsualWeek())
	teacher := attendance.PutUser{Name: "Guru", Role: attendance.Teacher, Active: new(true)}
	newcomer := s.Do(slices.Repeat([]attendance.Body{teacher}, size+1)...).ID
	var members []uint64
	for id := uint64(1); id < newcomer; id++ {
		members = append(members, id)
	}
	group := s.AddGroup("Guru", attendance.Department, nil)
	for some := range slices.Chunk(members, people.MaxCommandIDs) {
		s.Do(attendance.PutGroup{GroupID: group, AddMembers: some})
	}
	closer = s.AddUser("Admin", attendance.Admin)

	s.At(attended, "06:50")
	s.CheckIn(attendance.In, members[size/4:]...)
	s.At(attended+2, "06:00")
	s.Do(attendance.PutGroup{GroupID: group, RemoveMembers: members[:1], AddMembers: []uint64{newcomer}})
	s.At(attended.Month().Until, "06:00")
	_, err := recap.Close(t.Context(), s.Caller(closer), recap.Selection{Days: attended.Month(), View: recap.Days}, "")
	s.Must(err)
	return s, closer
}

func readTimesheets(s *schooltest.School, viewer uint64) timesheet.Report {
	report, err := schooltest.Read(s, viewer, func(scope *access.Scope) (timesheet.Report, error) {
		return timesheet.Read(s.T.Context(), scope, timesheet.Selection{GroupID: 1, Days: attended.Month()})
	})
	s.Must(err)
	return report
}

func TestFullGroupWithALeaverIsClosedAndStaysClosedAfterAnErasure(t *testing.T) {
	t.Parallel()
	s, closer := newClosedDepartment(t, attendance.MaxGroupMembers)
	s.Do(attendance.DeactivateUser{UserID: 1}, attendance.EraseUser{UserID: 1})

	report := readTimesheets(s, closer)
	if len(report.Sheets) != attendance.MaxGroupMembers+1 || report.Revision != 1 || report.Fingerprint == "" {
		t.Fatalf("got %d sheets with status %+v", len(report.Sheets), report.Status)
	}
	for _, sheet := range report.Sheets {
		if sheet.Fingerprint != report.Fingerprint || sheet.Signed == nil {
			t.Fatalf("user %d has status %+v", sheet.ID, sheet.Status)
		}
	}
}

func BenchmarkTimesheetsOfALargeClosedDepartment(b *testing.B) {
	s, closer := newClosedDepartment(b, 1_200)
	for b.Loop() {
		readTimesheets(s, closer)
	}
}
