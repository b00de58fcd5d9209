package checkin_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestClaimOfANightSessionSurvivesARestoreFourDaysLater(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	s.AddSchedule(0, attendance.Week{{{Start: 22 * 60, AbsentFrom: 23 * 60, End: 30 * 60}}})
	s.At(schooltest.Monday, "23:58")
	claimed, backup := s.Now(), s.Entries()

	s.At(schooltest.Monday+4, "10:00")
	s.Restore(backup)
	s.At(schooltest.Monday+4, "10:10")
	a := s.byUser(ani)
	a.Body.Offline, a.Body.ClientTime = true, claimed
	s.Must(s.send(a))

	if got := s.CheckIns(); len(got) != 1 || got[0].Reason == attendance.ClaimExpired {
		t.Errorf("got %+v, want one claim that has not expired", got)
	}
}
