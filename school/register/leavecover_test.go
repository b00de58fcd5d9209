package register_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/schooltest"
)

// newLetter adds an administrator and a pupil to a school, and returns a sick note about the pupil for some days.
func newLetter(s *schooltest.School, days ...attendance.Day) (admin uint64, n attendance.Note) {
	s.AddSchedule(0, facts.UsualWeek())
	admin = s.AddUser("Admin", attendance.Admin)
	n = attendance.Note{UserID: s.AddUser("Ani", attendance.Student), Code: attendance.Sick, State: attendance.Approved}
	s.AddGroup("7A", attendance.Class, []uint64{n.UserID})
	n.Dates, n.Gaps = attendance.DatesOf(days...)
	return admin, n
}

func TestOnlyASkippedSchoolDayIsAGapInLeave(t *testing.T) {
	const monday = schooltest.Monday
	for name, tt := range map[string]struct {
		days   []attendance.Day
		hasGap bool
	}{
		"Friday and Monday": {[]attendance.Day{monday + 4, monday + 7}, false},
		"over a school day": {[]attendance.Day{monday, monday + 2}, true},
	} {
		s := schooltest.New(t)
		admin, n := newLetter(s, tt.days...)
		stored, err := register.EnterLeave(t.Context(), s.Caller(admin), "key", n, "")
		s.Must(err)

		if (stored.Gaps != "") != tt.hasGap || stored.Dates != n.Dates {
			t.Errorf("%s: the note has the days %v", name, stored.Runs())
		}
	}
}

func TestLeaveIsStoredOnceWhateverFails(t *testing.T) {
	const monday = schooltest.Monday
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		admin, n := newLetter(s, monday, monday+4, monday+7)
		c := s.Caller(admin)

		var err error
		inject(func() { _, err = register.EnterLeave(s.T.Context(), c, "key", n, "") })
		if err != nil && problem.Of(err).Status() < 500 { // A page keeps its key only after such a status.
			s.T.Errorf("the error is final: %v", err)
		}

		// The retry does not ask about an overlap with its own first attempt.
		_, err = register.EnterLeave(s.T.Context(), s.Caller(admin), "key", n, "")
		s.Must(err)
		stored, err := schooltest.Read(s, admin, func(tx *access.Scope) ([]attendance.Fact, error) {
			return unchecked.Tx(tx).FactsAbout(n.UserID, attendance.Always())
		})
		s.Must(err)
		if len(stored) != 1 {
			s.T.Errorf("%d notes after the retry", len(stored))
		}
	})
}
