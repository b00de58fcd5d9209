package people_test

import (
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
