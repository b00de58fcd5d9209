package register_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/settings"
)

func TestRollCallOffersTheReportOfAPupilWhoHasNotCome(t *testing.T) {
	const monday = schooltest.Monday
	const ani, budi = 1, 2
	const teacher, class = 3, 1
	for _, hasGate := range []bool{true, false} {
		s := schooltest.New(t)
		s.Do(settings.Gate.Put(hasGate))
		s.AddSchedule(0, facts.UsualWeek())
		pupils := []uint64{s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)}
		s.AddGroup("7A", attendance.Class, pupils, s.AddUser("Wali", attendance.Teacher))
		for _, id := range pupils {
			s.Put(attendance.Note{
				UserID: id, Dates: attendance.Dates{First: monday, Last: monday}, Code: attendance.Sick,
				State: attendance.Requested, ByGuardian: true,
			})
		}
		read := func() []register.Row {
			call, err := schooltest.Read(s, teacher, func(scope *access.Scope) (register.RollCall, error) {
				return register.ReadRollCall(scope, class, monday, 1)
			})
			s.Must(err)
			return call.Rows
		}

		s.At(monday, "06:50")
		s.CheckIn(attendance.In, budi)
		s.At(monday, "07:20")
		rows := read()
		if rows[0].Report.Seq == 0 || rows[1].Report.Seq != 0 {
			t.Fatalf("gate %t: the reports are %v and %v, want only Ani's", hasGate, rows[0].Report, rows[1].Report)
		}

		answers := register.Answers{
			GroupID: class, Day: monday, Session: 1, Shown: pupils, Reports: map[uint64]uint64{ani: rows[0].Report.Seq},
		}
		_, err := register.TakeRollCall(t.Context(), s.Caller(teacher), "roll", answers)
		s.Must(err)
		rows = read()
		if rows[0].Code != attendance.Sick || rows[1].Code != attendance.Present {
			t.Errorf("gate %t: Ani is %v and Budi %v, want sick and present", hasGate, rows[0].Code, rows[1].Code)
		}
	}
}
