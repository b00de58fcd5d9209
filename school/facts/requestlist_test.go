package facts_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestPrincipalSeesAPupilsRequestUntilItIsDecided(t *testing.T) {
	const monday = schooltest.Monday
	s := schooltest.New(t)
	s.AddSchedule(0, facts.UsualWeek())
	ani := s.AddUser("Ani", attendance.Student)
	teacher, principal := s.AddUser("Wali", attendance.Teacher), s.AddUser("Kepala", attendance.Teacher)
	s.AddGroup("7A", attendance.Class, []uint64{ani}, teacher)
	week := attendance.Dates{First: monday, Last: monday + 6}
	s.Put(attendance.Duty{UserID: principal, Post: attendance.PrincipalDuty, Dates: week})
	note := attendance.Note{
		UserID: ani, Dates: attendance.Dates{First: monday, Last: monday}, Code: attendance.Sick,
		State: attendance.Requested, ByGuardian: true,
	}
	s.Put(note)

	var index facts.Requests
	waiting := func(user uint64) []facts.Request {
		all, err := schooltest.Read(s, user, index.WithTeachers)
		s.Must(err)
		return all
	}
	s.At(monday+4, "07:00")
	all := waiting(principal)
	if len(all) != 1 || len(waiting(teacher)) != 0 {
		t.Fatalf("the principal has %v, and the teacher %v", all, waiting(teacher))
	}

	note.State = attendance.Approved
	s.Do(attendance.PutFact{ID: all[0].ID, Seq: all[0].Seq, Content: note})
	if all := waiting(principal); len(all) != 0 {
		t.Errorf("the principal still has %v", all)
	}
}
