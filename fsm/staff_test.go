package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

var (
	staffOff = attendance.PutItem{Name: attendance.NoStaffItem, Value: []byte("true")}
	staffOn  = attendance.PutItem{Name: attendance.NoStaffItem}
)

// newDepartment returns a school whose group 4 is a department with the pupil 1 and the teacher 7, and its first day.
func newDepartment(t *testing.T) (classes, attendance.Day) {
	t.Helper()
	c := newClasses(t, attendance.Level)
	c.done(attendance.PutGroup{Name: "Guru", Kind: attendance.Department, AddMembers: []uint64{1, 7}})
	return c, c.today()
}

// wantCounted checks on which days from first on a user counts in the group 4: x for each that does.
func (c classes) wantCounted(user uint64, first attendance.Day, want string) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		got := ""
		for day := first; len(got) < len(want); day++ {
			f, err := r.ScheduleOf(c.user(user), day.Only())
			if err != nil {
				c.t.Fatal(err)
			}
			got += map[bool]string{true: "x", false: "-"}[f.InAny(day, 4)]
		}
		if got != want {
			c.t.Errorf("user %d counts on %s, want %s", user, got, want)
		}
	})
}

func TestStaffCountExceptWhileTheirAttendanceIsOff(t *testing.T) {
	c, first := newDepartment(t)
	c.nextDay()
	c.done(staffOff)
	c.wantCounted(7, first, "x----")
	c.wantCounted(1, first, "xxxxx")

	c.nextDay()
	c.done(staffOff)
	c.done(staffOn)
	c.wantCounted(7, first, "x--xx")
	c.done(staffOn)
	c.wantCounted(7, first, "x--xx")
	c.wantValidBackup()
}

func TestPauseOfTheStaffIsTakenBackOnItsFirstDay(t *testing.T) {
	c, first := newDepartment(t)
	c.done(staffOff)
	c.done(staffOn)
	c.wantCounted(7, first, "xx")
}

func TestPauseOfTheStaffSparesAClosedMonth(t *testing.T) {
	c, first := newDepartment(t)
	closing := attendance.Closing{GroupID: 4, Month: first.Month().Since, Revision: 1, Name: "Guru"}
	c.done(attendance.PutFact{Content: closing})
	c.done(staffOff)
	c.wantCounted(7, first.Month().Until-1, "x-")
}

func TestTimeCorrectionEndsAPauseThatAWrongClockHasEnded(t *testing.T) {
	c, first := newDepartment(t)
	c.done(staffOff)
	w := c.setClockWrong(30 * attendance.DayMillis)
	c.done(staffOn)
	w.correct()
	w.carryOut()
	c.wantCounted(7, first, "-xx")
}
