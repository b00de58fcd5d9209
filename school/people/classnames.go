package people

import (
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// ClassExistsError is the cause of the problem of a class that would get the name of another class.
type ClassExistsError struct{ Class attendance.Group }

// Error implements error.
func (e ClassExistsError) Error() string { return fmt.Sprintf("class %d has this name", e.Class.ID) }

// CheckClassName returns a problem if changing the group old into g gives two classes the same name. old is zero for a
// new group. A class that already shares its name may keep it. The basis is nil if the change needs no check.
func CheckClassName(s *access.Scope, old, g attendance.Group) (basis *attendance.Basis, _ error) {
	if g.Kind != attendance.Class || old.Kind == attendance.Class && grade.Same(old.Name, g.Name) {
		return basis, nil
	}
	all, err := unchecked.Tx(s).AllGroups()
	if err != nil {
		return nil, err
	}
	for _, other := range all {
		if other.Kind == attendance.Class && grade.Same(other.Name, g.Name) {
			exists := problem.InvalidField("name", invalid.ClassExists, other.Name)
			return nil, exists.Because(ClassExistsError{other})
		}
	}
	return new(s.Basis(attendance.DayRange{})), nil
}
