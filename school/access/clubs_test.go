package access_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// The scouts are Ani, Budi, and Dedi of the staff.
const (
	scouts = office + 1
	coach  = theCounsellor + 1
)

func newScouts(t *testing.T) *school {
	t.Helper()
	s := newSchool(t)
	s.AddUser("Coach", attendance.Teacher)
	s.AddGroup("Scouts", attendance.Department, []uint64{ani, budi, dedi}, coach)
	return s
}

func (s *school) wantDaysOfAni(want attendance.DaySet) {
	s.T.Helper()
	s.read(user(coach), func(scope *Scope) {
		got, err := scope.DaysOf(ani)
		if err != nil || !slices.Equal(got, want) {
			s.T.Errorf("the coach has the days %v, want %v: %v", got, want, err)
		}
	})
}

func requests(day attendance.Day) question {
	return func(s *Scope, person uint64) error {
		may, err := s.RequestsLeaveFor(person, day.Only())
		if may || err != nil {
			return err
		}
		return problem.Forbidden(problem.RuleOwnDays, "")
	}
}

var clubQuestions = []question{
	(*Scope).Need, (*Scope).NeedWithinReach, views(tuesday), views(monday), changes(tuesday), (*Scope).NeedNow,
	seesNumbers(tuesday), (*Scope).NeedGuardians, (*Scope).NeedToChangeGuardians, requests(friday),
}

func TestHeadOfClubHasOnlyItsStaff(t *testing.T) {
	s := newScouts(t)
	want := []example{
		//          view      change         guardians
		// any user Tue  Mon  Tue  in   NIS  see  edit request
		{"...d ...d ...d ...d ...d ...d ...d .... .... ....", user(coach)},
	}
	s.At(tuesday, "12:00")
	s.check(clubQuestions, want)

	// A pupil who leaves her class, the school or the club stays out of reach.
	s.Do(
		attendance.PutGroup{GroupID: class7A, RemoveMembers: []uint64{ani}},
		attendance.PutUser{UserID: budi, Active: new(false)},
	)
	s.check(clubQuestions, want)
	s.At(wednesday, "12:00")
	s.check(clubQuestions, want)
	s.Do(attendance.PutGroup{GroupID: scouts, RemoveMembers: []uint64{ani, budi}})
	s.check(clubQuestions, want)
	s.wantDaysOfAni(nil)
}

func TestHeadHasTheDaysOnWhichHisGroupSetsTheHours(t *testing.T) {
	s := newScouts(t)
	placement := attendance.DayRange{Since: tuesday, Until: thursday}
	s.Put(attendance.Assignment{
		ScheduleID: 1, GroupID: scouts, DayRange: placement, ClassWeek: attendance.ReplaceClass,
	})
	for day, week := range map[attendance.Day]attendance.ClassWeek{
		friday: attendance.KeepClass, friday + 1: attendance.ReplaceClass,
	} {
		s.Put(attendance.SpecialDay{
			Name: "Camp", Dates: attendance.Dates{First: day, Last: day}, Groups: []uint64{scouts}, ClassWeek: week,
			Sessions: []attendance.Hours{attendance.NewHours(8*60, 16*60)},
		})
	}
	s.wantDaysOfAni(attendance.DaySet{placement, (friday + 1).Only()})

	s.At(tuesday, "12:00")
	s.check(clubQuestions, []example{{"ab.d ab.d ab.d ...d ab.d ab.d ab.d .... .... ....", user(coach)}})
	s.At(thursday, "12:00")
	s.check(clubQuestions, []example{{"...d ab.d ab.d ...d ab.d ...d ab.d .... .... ....", user(coach)}})
}

func TestCarerReadsAndRequestsButChangesNoDay(t *testing.T) {
	s := newScouts(t)
	s.Do(attendance.PutItem{Name: access.CaringItem, Value: fmt.Appendf(nil, "[%d]", scouts)})

	s.At(tuesday, "12:00")
	s.check(clubQuestions, []example{
		{"...d ab.d ab.d ab.d ...d ...d ...d ab.d .... ab.d", user(coach)},
		{"...d ...d ...d ...d ...d ...d ...d .... .... ....", user(headOfOffice)},
	})

	s.At(tuesday+7, "12:00")
	s.check([]question{requests(monday), requests(tuesday)}, []example{{".... ab.d", user(coach)}})

	s.Do(attendance.PutGroup{GroupID: scouts, RemoveTeachers: []uint64{coach}})
	s.check([]question{views(tuesday), (*Scope).NeedGuardians}, []example{{"...d ....", user(coach)}})
}
