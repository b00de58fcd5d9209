package people_test

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestClassThatSharesItsNameStaysUsableAndCanBeRenamed(t *testing.T) {
	s := schooltest.New(t)
	admin, ani := s.AddUser("Admin", attendance.Admin), s.AddUser("Ani", attendance.Student)
	s.AddGroup("VII A", attendance.Class, nil)
	class := s.AddGroup("7A", attendance.Class, nil)
	caller := s.Caller(admin)
	s.Must(caller.Need(t.Context(), admin))

	for _, step := range []struct {
		key       string
		change    people.GroupChange
		isAllowed bool
	}{
		{"keep", people.GroupChange{Name: "7A", Members: people.Edit{Add: []uint64{ani}}}, true},
		{"rename", people.GroupChange{Name: "VII B"}, true},
		{"back", people.GroupChange{Name: "7A"}, false},
	} {
		_, err := people.ChangeGroup(t.Context(), caller, step.key, class, step.change)
		if (err == nil) != step.isAllowed {
			t.Errorf("%s: the error is %v", step.key, err)
		}
	}
}

func TestOnlyOneOfTwoSimultaneousClassesGetsAName(t *testing.T) {
	for _, isRename := range []bool{false, true} {
		s := schooltest.New(t)
		admin, class := s.AddUser("Admin", attendance.Admin), s.AddGroup("7B", attendance.Class, nil)
		caller := s.Caller(admin)
		s.Must(caller.Need(t.Context(), admin))

		s.Meanwhile(func() { s.AddGroup("VII A", attendance.Class, nil) })
		change := people.GroupChange{Name: "7A", Kind: attendance.Class}
		var err error
		if isRename {
			_, err = people.ChangeGroup(t.Context(), caller, "key", class, change)
		} else {
			_, err = people.CreateGroup(t.Context(), caller, "key", change)
		}
		if !errors.As(err, new(people.ClassExistsError)) {
			t.Errorf("rename: %t: the error is %v", isRename, err)
		}
	}
}

func TestClassIsCreatedAfterAClassWithAnotherName(t *testing.T) {
	s := schooltest.New(t)
	admin := s.AddUser("Admin", attendance.Admin)
	caller := s.Caller(admin)
	s.Must(caller.Need(t.Context(), admin))

	s.Meanwhile(func() { s.AddGroup("7B", attendance.Class, nil) })
	created, err := people.CreateGroup(t.Context(), caller, "key", people.GroupChange{Name: "7A", Kind: attendance.Class})
	if err != nil || created.ID != 2 || caller.Trace().Replayed {
		t.Errorf("got %+v, %v, and the trace %+v", created, err, caller.Trace())
	}
}
