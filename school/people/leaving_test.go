package people_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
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

func TestUndoneDepartureRestoresHomeroomAndPlannedLastDay(t *testing.T) {
	s := schooltest.New(t)
	admin, sri := s.AddUser("Admin", attendance.Admin), s.AddUser("Sri", attendance.Teacher)
	s.AddGroup("7A", attendance.Class, nil, sri)
	s.AddGroup("Guru", attendance.Department, []uint64{sri})
	read := func() (account string, departure store.Act) {
		s.Must(s.Caller(admin).Find(t.Context(), func(scope *access.Scope) error {
			p, err := unchecked.Tx(scope).Person(sri)
			s.Must(err)
			account = fmt.Sprint(p.User.Active, p.User.LastDay, p.Inactive, p.Memberships)
			departure, err = people.LatestDeparture(scope, sri)
			return err
		}))
		return account, departure
	}
	s.At(schooltest.Monday+2, "10:00")

	var earlier []string
	for _, last := range []attendance.Day{s.Today() + 30, s.Today() - 1} {
		account, _ := read()
		earlier = append(earlier, account)
		_, err := people.Depart(t.Context(), s.Caller(admin), last.String(), people.Departure{User: sri, LastDay: last})
		s.Must(err)
	}

	s.At(schooltest.Monday+7, "10:00")
	for _, want := range slices.Backward(earlier) {
		_, departure := read()
		s.Do(attendance.Undo{Seq: departure.ID})
		if got, _ := read(); got != want {
			t.Errorf("the account is %s, want %s", got, want)
		}
	}
	if _, departure := read(); departure.ID != 0 {
		t.Errorf("%+v is still offered", departure)
	}
}

func readUser(s *schooltest.School, id uint64) (u attendance.User) {
	s.Must(s.State.View(func(tx *store.ReadTx) (err error) {
		u, err = tx.User(id)
		return err
	}))
	return u
}
