package access_test

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

type Scope = access.Scope

func views(day attendance.Day) question {
	return func(s *Scope, person uint64) error { return s.ToView(day.Only()).NeedAll(person, day.Only()) }
}

func changes(day attendance.Day) question {
	return func(s *Scope, person uint64) error {
		s, err := s.ToChangeFor(day.Only(), person)
		if err != nil {
			return err
		}
		return s.NeedAll(person, day.Only())
	}
}

func seesNumbers(day attendance.Day) question {
	return func(s *Scope, person uint64) error {
		return s.ToView(day.Only()).ToSeeNumbers(day.Only()).NeedAll(person, day.Only())
	}
}

func oversees(s *Scope, person uint64) error { return s.ToOverseeStaff().Need(person) }

type example struct {
	want string // see school.reached
	who  access.SignIn
}

func (s *school) check(questions []question, examples []example) {
	s.T.Helper()
	for i, e := range examples {
		got := s.reached(e.who, questions...)
		if got != e.want {
			s.T.Errorf("example %d at %s:\n got %s\nwant %s", i+1, s.Clock.Now(), got, e.want)
		}
	}
}

// Each cell has the people whom a caller reaches: a and b are pupils of 7A and 7B, c is in the night class, and d works
// in the office.
func TestEachKindOfCallerHasItsPermissions(t *testing.T) {
	s := newSchool(t)
	s.At(tuesday, "12:00")

	s.check([]question{
		(*Scope).Need, views(tuesday), views(monday), changes(tuesday), changes(monday),
		(*Scope).NeedNow, seesNumbers(tuesday), oversees, (*Scope).NeedGuardians, (*Scope).NeedToChangeGuardians,
	}, []example{
		//     view      change    check          guardians
		// any Tue  Mon  Tue  Mon  in   NIS  staff see  change
		{"abcd abcd abcd abcd abcd abcd abcd abcd abcd abcd", user(admin)},
		{"a... a... a... a... a... a... a... a... .... ....", user(ani)},
		{"...d ...d ...d ...d ...d ...d ...d ...d .... ....", user(dedi)},
		{"a... a... a... a... a... a... a... a... a... a...", user(teacherOf7A)},
		{"...d ...d ...d ...d ...d ...d ...d ...d .... ....", user(headOfOffice)},
		{".... abcd .... abcd .... abcd .... .... abcd ....", user(tuesdaysDesk)},
		{".... .... .... .... .... .... .... .... .... ....", user(mondaysDesk)},
		{".... abcd abcd .... .... .... abcd abcd abcd ....", user(thePrincipal)},
		{".... abc. abc. .... .... .... abc. .... abc. ....", user(theCounsellor)},
		{"a... a... a... a... a... a... a... a... .... ....", guardianOfAni},
		{"abcd abcd abcd abcd abcd abcd abcd abcd .... ....", access.AsDevice(deviceOfSite)},
		{"a... a... a... a... a... a... a... a... .... ....", access.AsDevice(deviceOf7A)},

		// A route for one's own account leaves out the class and the duty.
		{".... .... .... .... .... .... .... .... .... ....", access.AsUser(access.Themselves, teacherOf7A)},
		{".... .... .... .... .... .... .... .... .... ....", access.AsUser(access.Themselves, tuesdaysDesk)},
	})
}

func TestStandInWhoRunsTheClassReadsMoreAndChangesNothingMore(t *testing.T) {
	s := newSchool(t)
	for teacher, runs := range map[uint64]bool{mondaysDesk: false, tuesdaysDesk: true} {
		s.Put(attendance.Duty{
			UserID: teacher, Post: attendance.StandInDuty, Dates: attendance.Dates{First: thursday, Last: friday},
			Cover: attendance.Cover{GroupID: class7A, RunsClass: runs},
		})
	}
	questions := []question{
		(*Scope).Need, views(thursday), views(monday), changes(thursday), changes(monday), seesNumbers(monday),
		(*Scope).NeedGuardians, (*Scope).NeedToChangeGuardians, (*Scope).NeedToReissue, (*Scope).NeedToTellParentsOf,
	}

	s.At(thursday, "12:00")
	s.check(questions, []example{
		//     view      change         guardians
		// any Thu  Mon  Thu  Mon  NIS  see  edit card tell
		{".... a... .... a... .... .... .... .... .... ....", user(mondaysDesk)},
		{".... a... a... a... .... a... a... .... .... ....", user(tuesdaysDesk)},
	})

	s.At(friday+1, "12:00")
	s.check(questions, []example{{".... .... .... .... .... .... .... .... .... ....", user(tuesdaysDesk)}})
}

func TestPermissionsOfSeveralCapacitiesAddUp(t *testing.T) {
	s := newSchool(t)
	s.addDuty(teacherOf7A, attendance.FrontDeskDuty, tuesday, tuesday)
	s.addDuty(theCounsellor, attendance.FrontDeskDuty, tuesday, tuesday)
	s.addDuty(thePrincipal, attendance.FrontDeskDuty, tuesday, tuesday)
	s.Do(attendance.PutUser{UserID: budi, Active: new(false)})
	s.At(tuesday, "00:30")

	s.check([]question{views(monday), changes(monday), seesNumbers(tuesday), (*Scope).NeedGuardians}, []example{
		{"a.c. a.c. a... a.cd", user(teacherOf7A)},
		{"abc. ..c. abc. abcd", user(theCounsellor)},
		{"abcd ..c. abcd abcd", user(thePrincipal)},
	})
}

func TestFrontDeskKeepsTheNightOfItsDay(t *testing.T) {
	s := newSchool(t)
	questions := []question{
		views(tuesday), views(monday), changes(tuesday), changes(monday), (*Scope).NeedNow, (*Scope).NeedGuardians,
	}

	const none = ".... .... .... .... .... ...."
	for _, c := range []struct{ time, mondays, tuesdays string }{
		{"00:30", "abcd ..c. .... ..c. ..c. ..c.", "abcd ..c. abcd ..c. abcd abcd"},
		{"05:59", "abcd ..c. .... ..c. ..c. ..c.", "abcd ..c. abcd ..c. abcd abcd"},
		{"06:00", none, "abcd ..c. abcd ..c. abcd abcd"},
		{"10:00", none, "abcd ..c. abcd ..c. abcd abcd"},
		{"10:01", none, "abcd .... abcd .... abcd abcd"},
	} {
		s.At(tuesday, c.time)
		s.check(questions, []example{{c.mondays, user(mondaysDesk)}, {c.tuesdays, user(tuesdaysDesk)}})
	}
}

func TestDutyBeginsWhenItsSessionOpens(t *testing.T) {
	s := newSchool(t)
	s.addSchedule(class7B, attendance.NewHours(30, 5*60))
	questions := []question{views(monday), views(tuesday), changes(monday), changes(tuesday), (*Scope).NeedNow}

	s.At(monday, "22:59")
	s.check(questions, []example{{".... .... .... .... ....", user(tuesdaysDesk)}})

	s.At(monday, "23:00")
	s.check(questions, []example{{"abcd .b.. .... .b.. .b..", user(tuesdaysDesk)}})
}

func TestFrontDeskSeesSingleDays(t *testing.T) {
	s := newSchool(t)
	week := attendance.DayRange{Since: monday, Until: friday + 1}
	s.At(monday, "09:00")
	s.read(user(mondaysDesk), func(desk *Scope) {
		if !desk.ToView(monday.Only()).Everyone() || desk.ToView(week).Everyone() || desk.ToChange(week).Everyone() {
			t.Error("the front desk must have everyone for Monday, and not for the week")
		}
	})

	s.At(tuesday, "00:30")
	s.read(user(tuesdaysDesk), func(desk *Scope) {
		weekend := attendance.DayRange{Since: friday - 7, Until: monday}
		for days, want := range map[attendance.DayRange]attendance.DayRange{
			week: tuesday.Only(), weekend: weekend, {Since: friday - 7, Until: tuesday}: monday.Only(),
		} {
			if desk.Narrow(days) != want {
				t.Errorf("%v narrows to %v, want %v", days, desk.Narrow(days), want)
			}
		}

		for group, want := range map[uint64]bool{nightClass: true, class7A: false} {
			err := desk.ToView(monday.Only()).NeedGroupDuring(group, monday.Only())
			if s.isGranted(err) != want {
				t.Errorf("Monday of group %d: %v", group, err)
			}
		}
	})
}

func TestDayBelongsToTheClassOfThatDay(t *testing.T) {
	always := attendance.Always()
	untilTuesday := attendance.DayRange{Since: monday, Until: wednesday}
	beforeSchool := attendance.DayRange{Until: monday} // the days in no group
	move := attendance.Join{GroupID: class7B, Users: []uint64{ani}, DayRange: wednesday.Onwards()}
	takeOver := attendance.PutGroup{
		GroupID: class7A, AddTeachers: []uint64{dedi}, RemoveTeachers: []uint64{teacherOf7A},
	}

	for name, c := range map[string]struct {
		onWednesday []attendance.Body
		daysOfAni   map[uint64]attendance.DaySet // by teacher
	}{
		"the pupil moves": {
			[]attendance.Body{move},
			map[uint64]attendance.DaySet{
				teacherOf7A: {untilTuesday}, teacherOf7B: {beforeSchool, wednesday.Onwards()},
			},
		},
		"a teacher takes over": {
			[]attendance.Body{takeOver}, map[uint64]attendance.DaySet{teacherOf7A: {untilTuesday}, dedi: {always}},
		},
		"both": {
			[]attendance.Body{move, takeOver}, map[uint64]attendance.DaySet{teacherOf7A: {untilTuesday}, dedi: nil},
		},
	} {
		s := newSchool(t)
		s.At(wednesday, "05:00")
		s.Do(c.onWednesday...)

		for teacher, want := range c.daysOfAni {
			s.read(user(teacher), func(scope *Scope) {
				got, err := scope.DaysOf(ani)
				if err != nil || !slices.Equal(got, want) {
					t.Errorf("%s: teacher %d has %v, want %v: %v", name, teacher, got, want, err)
				}
			})
		}
	}
}

func TestNewTeacherGetsTheDaysSinceJuly(t *testing.T) {
	s := newSchool(t)
	july := (monday + 300).FirstOfSchoolYear()
	s.At(july+30, "05:00")
	s.Do(attendance.PutGroup{GroupID: class7A, AddTeachers: []uint64{teacherOf7B}})

	s.check([]question{views(july - 1), views(july)}, []example{{".b.. ab..", user(teacherOf7B)}})
}
