package register_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestNoteBeforeTheFirstCountedDayNamesThatDay(t *testing.T) {
	const monday = schooltest.Monday
	s := schooltest.New(t)
	s.AddSchedule(0, facts.UsualWeek())
	admin, pupil := s.AddUser("Admin", attendance.Admin), s.AddUser("Ani", attendance.Student)
	s.AddGroup("7A", attendance.Class, []uint64{pupil})
	scout := s.AddUser("Budi", attendance.Student)
	s.AddGroup("Pramuka", attendance.Department, []uint64{scout})
	s.Do(attendance.Join{GroupID: 1, Users: []uint64{scout}, DayRange: (monday + 7).Onwards()})

	for name, tt := range map[string]struct {
		user              uint64
		state             attendance.NoteState
		first, last, want attendance.Day
	}{
		"wholly before":      {pupil, attendance.Approved, monday - 14, monday - 12, monday},
		"partly before":      {pupil, attendance.Requested, monday - 3, monday + 1, monday},
		"from the Sunday":    {pupil, attendance.Approved, monday - 1, monday, 0},
		"on the first day":   {pupil, attendance.Approved, monday, monday, 0},
		"withdrawn":          {pupil, attendance.Withdrawn, monday - 14, monday - 12, 0},
		"only in a club":     {scout, attendance.Approved, monday, monday, 0},
		"a user in no group": {admin, attendance.Approved, monday, monday, 0},
	} {
		dates := attendance.Dates{First: tt.first, Last: tt.last}
		note := attendance.Note{UserID: tt.user, State: tt.state, Dates: dates}
		got, err := schooltest.Read(s, admin, func(scope *access.Scope) (attendance.Day, error) {
			return register.NoteCountsFrom(scope, note)
		})
		if err != nil || got != tt.want {
			t.Errorf("%s: %v, %v; want %v", name, got, err, tt.want)
		}
	}
}
