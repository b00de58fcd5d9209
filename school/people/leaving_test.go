package people_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

func TestPupilOfTwoClassesKeepsTheLastDayInBoth(t *testing.T) {
	const monday = schooltest.Monday
	s := schooltest.New(t)
	admin, pupil := s.AddUser("Admin", attendance.Admin), s.AddUser("Ani", attendance.Student)
	s.AddSchedule(0, facts.UsualWeek())
	classes := []uint64{
		s.AddGroup("7A", attendance.Class, []uint64{pupil}), s.AddGroup("Tahfiz", attendance.Class, []uint64{pupil}),
	}
	s.At(monday+2, "10:00")

	departure := people.Departure{User: pupil, LastDay: monday + 1}
	impact, err := people.Preview(t.Context(), s.Caller(admin), departure)
	if err != nil || len(impact.People) > 0 {
		t.Errorf("the preview has %+v, %v", impact, err)
	}
	_, err = people.Depart(t.Context(), s.Caller(admin), "key", departure)
	s.Must(err)

	s.Must(s.State.View(func(tx *store.ReadTx) error {
		days, err := tx.DaysIn(pupil, attendance.Always())
		if err != nil {
			return err
		}
		for _, class := range classes {
			want := attendance.DayRange{Since: monday, Until: monday + 2}
			if len(days[class]) != 1 || days[class][0] != want {
				t.Errorf("class %d has %v, want %v", class, days[class], want)
			}
		}
		return nil
	}))
}

func TestReadmittedPupilRejoinsBothClasses(t *testing.T) {
	const monday = schooltest.Monday
	s := schooltest.New(t)
	admin, pupil := s.AddUser("Admin", attendance.Admin), s.AddUser("Ani", attendance.Student)
	classes := []uint64{
		s.AddGroup("7A", attendance.Class, []uint64{pupil}), s.AddGroup("Tahfiz", attendance.Class, []uint64{pupil}),
	}
	s.At(monday+1, "10:00")
	_, err := people.Depart(t.Context(), s.Caller(admin), "out", people.Departure{User: pupil, LastDay: monday + 1})
	s.Must(err)
	s.At(monday+7, "10:00")

	back := people.Return{User: pupil, Groups: classes, Since: monday + 7}
	s.Must(people.Readmit(t.Context(), s.Caller(admin), "back", back))
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		days, err := tx.DaysIn(pupil, (monday + 8).Only())
		s.Must(err)
		for _, class := range classes {
			if len(days[class]) == 0 {
				t.Errorf("the pupil is not in class %d", class)
			}
		}
		return nil
	}))
}
