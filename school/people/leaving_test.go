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

func TestInterruptedDepartureKeepsThePlannedLastDay(t *testing.T) {
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		admin, ani := s.AddUser("Admin", attendance.Admin), s.AddUser("Ani", attendance.Student)
		s.AddGroup("7A", attendance.Class, []uint64{ani})
		planned := s.Today() + 30
		s.Do(attendance.PutUser{UserID: ani, LastDay: &planned})
		caller, now := s.Caller(admin), people.Departure{User: ani, LastDay: s.Today()}

		var err error
		inject(func() { _, err = people.Depart(s.T.Context(), caller, "key", now) })
		if u := readUser(s, ani); u.Active && (err == nil || u.LastDay != planned) {
			s.T.Errorf("after the error %v, the user is %+v", err, u)
		}

		_, err = people.Depart(s.T.Context(), caller, "key", now)
		s.Must(err)
		if u := readUser(s, ani); u.Active || u.PlannedLastDay() != 0 {
			s.T.Errorf("after the repetition, the user is %+v", u)
		}
	})
}

func readUser(s *schooltest.School, id uint64) (u attendance.User) {
	s.Must(s.State.View(func(tx *store.ReadTx) (err error) {
		u, err = tx.User(id)
		return err
	}))
	return u
}
