package access_test

import (
	"reflect"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
)

// A handler that checks nothing itself still reads only the people whom its caller may see.
func TestPersonalDataNeedsPermission(t *testing.T) {
	s := schooltest.New(t)
	ani, budi := s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)
	admin, homeroom := s.AddUser("Admin", attendance.Admin), s.AddUser("Sri", attendance.Teacher)
	desk, standIn := s.AddUser("Dewi", attendance.Teacher), s.AddUser("Agus", attendance.Teacher)
	other := s.AddUser("Joko", attendance.Teacher)
	class := s.AddGroup("7A", attendance.Class, []uint64{ani}, homeroom)
	s.AddGroup("7B", attendance.Class, []uint64{budi}, other)
	today := attendance.Dates{First: s.Today(), Last: s.Today()}
	s.Put(attendance.Duty{Post: attendance.FrontDeskDuty, UserID: desk, Dates: today},
		attendance.Duty{Post: attendance.StandInDuty, UserID: standIn, GroupID: class, Dates: today})
	s.CheckIn(attendance.In, ani)
	checkIn := s.Meta().Seq

	reads := map[string]func(*access.Scope) (any, error){
		"User":        func(s *access.Scope) (any, error) { return s.User(ani) },
		"HasPassword": func(s *access.Scope) (any, error) { return s.HasPassword(ani) },
		"ScheduleOf": func(s *access.Scope) (any, error) {
			return s.ScheduleOf(attendance.User{ID: ani}, today.Days())
		},
		"Record": func(s *access.Scope) (any, error) { return s.Record(checkIn) },
		"Event":  func(s *access.Scope) (any, error) { return s.Event(checkIn) },
	}
	isAllowed := map[uint64]bool{
		ani: true, admin: true, homeroom: true, desk: true, standIn: true, budi: false, other: false,
	}
	for name, read := range reads {
		for caller, want := range isAllowed {
			_, err := schooltest.Read(s, caller, read)
			if want && err != nil || !want && !problem.IsCode(err, problem.CodeForbidden) {
				t.Errorf("%s by user %d: %v, want allowed: %t", name, caller, err, want)
			}
		}
	}
}

func TestScopeHasNoWayToTheStore(t *testing.T) {
	for _, field := range reflect.VisibleFields(reflect.TypeFor[access.Scope]()) {
		if field.IsExported() && field.Name != "Viewer" {
			t.Errorf("a page can select the field %s", field.Name)
		}
	}
	if _, ok := reflect.TypeFor[*access.Scope]().MethodByName("FactsAbout"); ok {
		t.Error("a page can call the methods of the store")
	}
}
