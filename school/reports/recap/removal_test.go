package recap_test

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
)

// newHeadedClass returns a school whose class has one pupil, and a teacher who is also the principal.
func newHeadedClass(t *testing.T) (s *schooltest.School, head uint64) {
	s = schooltest.New(t)
	s.AddSchedule(0, facts.UsualWeek())
	for range pupil {
		s.AddUser("Siswa", attendance.Student)
	}
	s.AddUser("Admin", attendance.Admin)
	head = s.AddUser("Kepala", attendance.Teacher)
	s.AddGroup("7A", attendance.Class, []uint64{pupil}, head)
	year := attendance.Dates{First: attended, Last: attended + 365}
	s.Put(attendance.Duty{UserID: head, Post: attendance.PrincipalDuty, Dates: year})
	return s, head
}

func closeClass(s *schooltest.School) {
	s.T.Helper()
	month := recap.Selection{GroupID: class, Days: attended.Month(), View: recap.Days}
	_, err := recap.Close(s.T.Context(), s.Caller(admin), month, "")
	s.Must(err)
}

func TestRemovedPrincipalSignsOnlyWhatSheHasSigned(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		isRemovedFirst, hasLeft bool
		want                    int
	}{
		"closed, then removed":      {want: 1},
		"removed, then closed":      {isRemovedFirst: true},
		"left, closed, and removed": {hasLeft: true},
	} {
		s, head := newHeadedClass(t)
		if x.hasLeft {
			s.Do(attendance.PutUser{UserID: head, LastDay: new(dark)})
		}
		next := attended.Month().Until
		s.At(next, "06:00")
		if x.isRemovedFirst {
			s.Do(attendance.RemoveUser{UserID: head})
		}
		s.At(next, "07:00")
		closeClass(s)
		s.At(next, "08:00")
		s.Do(attendance.RemoveUser{UserID: head})

		if got := readSheet(s, class, recap.Days).Principal; len(got) != x.want {
			t.Errorf("%s: %d principals sign, want %d", name, len(got), x.want)
		}
		s.Do(attendance.EraseUser{UserID: head})
		if got := readSheet(s, class, recap.Days).Principal; len(got) > x.want {
			t.Errorf("%s: %d principals sign after her erasure, want at most %d", name, len(got), x.want)
		}
	}
}

func TestRemovalChangesNoMonthThatWasClosedEarly(t *testing.T) {
	t.Parallel()
	s, head := newHeadedClass(t)
	// The class has school only on Tuesdays, so the month's last school day is the 24th.
	var week attendance.Week
	week[1] = []attendance.Hours{attendance.NewHours(7*60, 14*60)}
	s.AddSchedule(class, week)
	s.At(schooltest.Thursday, "08:00")
	closeClass(s)
	before := readSheet(s, class, recap.Days)

	s.Do(attendance.RemoveUser{UserID: head}, attendance.RemoveUser{UserID: pupil})
	after := readSheet(s, class, recap.Days)
	if len(after.Teachers) != 1 || len(after.Principal) != 1 {
		t.Errorf("%d teachers and %d principals sign, want one of each", len(after.Teachers), len(after.Principal))
	}
	if len(after.Rows) != 1 || !slices.Equal(after.Rows[0].Days, before.Rows[0].Days) {
		t.Errorf("the rows are %+v, want %+v", after.Rows, before.Rows)
	}
}

func TestRemovedPrincipalSignsNoOtherGroup(t *testing.T) {
	t.Parallel()
	s, head := newHeadedClass(t)
	other := s.AddGroup("7B", attendance.Class, []uint64{pupil - 1})
	s.At(attended.Month().Until, "07:00")
	closeClass(s)
	s.Do(attendance.RemoveUser{UserID: head})

	closed, open := readSheet(s, class, recap.Days), readSheet(s, other, recap.Days)
	if len(closed.Principal) != 1 || len(open.Principal) != 0 {
		t.Errorf("%v sign the closed class, and %v the open class", closed.Principal, open.Principal)
	}
}
