package recap_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestChangedMonthIsListedUntilItIsClosedAgain(t *testing.T) {
	const monday = schooltest.Monday
	s := schooltest.New(t)
	admin, teacher := s.AddUser("Admin", attendance.Admin), s.AddUser("Sri", attendance.Teacher)
	ani, budi := s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)
	s.AddSchedule(0, facts.UsualWeek())
	s.AddGroup("7A", attendance.Class, []uint64{ani}, teacher)
	s.AddGroup("7B", attendance.Class, []uint64{budi})
	s.At(monday+200, "07:00")
	closeMonth := func(day attendance.Day) {
		month := recap.Selection{Days: day.Month(), View: recap.Days}
		_, err := recap.Close(t.Context(), s.Caller(admin), month, "ulang")
		s.Must(err)
	}
	closeMonth(monday)
	closeMonth(monday + 14)

	var index recap.ChangeIndex
	read := func(user uint64, maxRows int) (recap.Changes, error) {
		return schooltest.Read(s, user, func(scope *access.Scope) (recap.Changes, error) {
			return index.Read(t.Context(), scope, maxRows)
		})
	}
	want := func(maxRows, unchecked int, months string) {
		t.Helper()
		changes, err := read(admin, maxRows)
		s.Must(err)
		got := ""
		for _, m := range changes.Months {
			got += fmt.Sprint(m.Days.Since, m.Groups)
		}
		if got != months || changes.Unchecked != unchecked {
			t.Errorf("got %q and %d unchecked, want %q and %d", got, changes.Unchecked, months, unchecked)
		}
	}

	want(1, 3, "")
	want(math.MaxInt, 0, "")
	s.CheckIn(attendance.In, ani, budi)
	want(0, 0, "")

	day := attendance.Dates{First: monday + 1, Last: monday + 1}
	s.Put(attendance.Note{UserID: budi, Dates: day, Code: attendance.Sick, State: attendance.Approved})
	want(0, 1, "")
	want(1, 0, "2026-11-01 [7B]")

	s.Put(attendance.SpecialDay{Name: "Libur", Dates: attendance.Dates{First: monday, Last: monday + 14}})
	want(0, 4, "2026-11-01 [7B]")
	want(2, 2, "2026-11-01 [7B]2026-12-01 [7A 7B]")
	want(2, 0, "2026-11-01 [7A 7B]2026-12-01 [7A 7B]")
	closeMonth(monday + 14)
	want(0, 2, "2026-11-01 [7A 7B]")
	want(math.MaxInt, 0, "2026-11-01 [7A 7B]")

	if changes, err := read(teacher, 1); err == nil {
		t.Errorf("a homeroom teacher got %+v", changes)
	}
}
