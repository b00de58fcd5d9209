package people_test

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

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

// countsOn reports whether a user gets an attendance code on a day.
func (s pastSchool) countsOn(user uint64, day attendance.Day) bool {
	counts, err := schooltest.Read(s.School, s.admin, func(scope *access.Scope) (bool, error) {
		register, err := unchecked.Tx(scope).Register(day.Only())
		if err != nil {
			return false, err
		}
		_, f, err := register.Read(user)
		if err != nil {
			return false, err
		}
		return f.IsMember(day), nil
	})
	s.Must(err)
	return counts
}

func TestBackdatedReturnCountsFromItsDayOnceConfirmed(t *testing.T) {
	const since, today = pastToday + 4, pastToday + 6
	for _, hasLeftClass := range []bool{true, false} {
		s := newPastSchool(t)
		back := people.Return{User: s.ani, Since: since}
		if hasLeftClass {
			departure := people.Departure{User: s.ani, LastDay: pastToday}
			_, err := people.Depart(t.Context(), s.Caller(s.admin), "out", departure)
			s.Must(err)
			back.Groups = []uint64{s.seventh}
		} else {
			s.Do(attendance.DeactivateUser{UserID: s.ani})
		}
		s.At(today, "20:00")

		c := s.Caller(s.admin)
		c.Confirmation = new(classlist.Confirmation)
		asked, _ := errors.AsType[classlist.UnconfirmedError](people.Readmit(t.Context(), c, "back", back))
		if all := asked.Impact.People; len(all) != 1 || all[0].First != since.String() || all[0].Added != 2 {
			t.Fatalf("left the class %t: the question is about %+v", hasLeftClass, asked.Impact)
		}

		c.Confirmation.Since = since.String()
		s.Must(people.Readmit(t.Context(), c, "back", back))
		s.Must(people.Readmit(t.Context(), c, "back", back))
		for day, want := range map[attendance.Day]bool{pastToday + 1: false, since: true, today: true} {
			if got := s.countsOn(s.ani, day); got != want {
				t.Errorf("left the class %t: %v counts: %t", hasLeftClass, day, got)
			}
		}
	}
}

func TestReturnIntoAClosedMonthIsRefused(t *testing.T) {
	s := newPastSchool(t)
	const since = schooltest.Monday + 2
	_, err := people.Depart(t.Context(), s.Caller(s.admin), "out", people.Departure{User: s.ani, LastDay: since - 1})
	s.Must(err)
	c, before := s.Caller(s.admin), s.Meta().Seq
	c.Confirmation = &classlist.Confirmation{Since: since.String(), Months: []string{"2026-11"}}

	err = people.Readmit(t.Context(), c, "back", people.Return{User: s.ani, Groups: []uint64{s.seventh}, Since: since})
	if !problem.IsCode(err, problem.CodeInvalidBody) || s.Meta().Seq != before {
		t.Errorf("the error is %v, and %d events were stored", err, s.Meta().Seq-before)
	}
}
