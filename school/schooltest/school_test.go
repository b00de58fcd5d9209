package schooltest_test

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestTeacherReadsTheMorningOfHerClass(t *testing.T) {
	s := schooltest.New(t)
	s.AddSchedule(0, facts.UsualWeek())
	ani, budi := s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)
	teacher := s.AddUser("Wali", attendance.Teacher)
	s.AddGroup("7A", attendance.Class, []uint64{ani, budi}, teacher)
	s.AddGroup("7B", attendance.Class, []uint64{s.AddUser("Citra", attendance.Student)})
	want := func(ani, budi attendance.Code) {
		t.Helper()
		rolls, err := schooltest.Read(s, teacher, new(register.Rolls).All)
		s.Must(err)
		if len(rolls) != 1 || rolls[0].Members[0].Code != ani || rolls[0].Members[1].Code != budi {
			t.Errorf("got %+v, want %s and %s", rolls, ani, budi)
		}
	}

	// Ani's check-in has waited since 06:50.
	s.At(schooltest.Monday, "07:40")
	backup := s.Entries()
	command := attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: ani}, Key: "key", Node: s.Name(),
		Body: attendance.CheckIn{UserID: ani, Kind: attendance.In},
	}
	received := s.Clock.Now().Add(-50 * time.Minute)
	_, err := s.Propose(t.Context(), cluster.Request{Command: command, ReceivedAt: received})
	s.Must(err)
	s.CheckIn(attendance.In, budi)
	want(attendance.Present, attendance.Late)

	s.Restore(backup)
	s.CheckIn(attendance.In, ani)
	want(attendance.Late, attendance.NotYet)
}

func TestTryReportsWhetherACommandTakesEffect(t *testing.T) {
	s := schooltest.New(t)
	ani := s.AddUser("Ani", attendance.Student)
	for user, want := range map[uint64]bool{0: false, ani: true, ani + 1: false} {
		if got := s.Try(attendance.DeactivateUser{UserID: user}); got != want {
			t.Errorf("user %d: got %t, want %t", user, got, want)
		}
	}
}
