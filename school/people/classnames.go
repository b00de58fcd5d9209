package people

import (
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// ClassExistsError is the cause of the problem of a class that would get the name of another class.
type ClassExistsError struct{ Class attendance.Group }

// Error implements error.
func (e ClassExistsError) Error() string { return fmt.Sprintf("class %d has this name", e.Class.ID) }

// checkClassName returns a problem if changing the group old into g gives two classes the same name. old is zero for a
// new group. A class that already shares its name may keep it.
func checkClassName(tx *store.ReadTx, old, g attendance.Group) error {
	if g.Kind != attendance.Class || old.Kind == attendance.Class && grade.Same(old.Name, g.Name) {
		return nil
	}
	all, err := tx.AllGroups()
	if err != nil {
		return err
	}
	for _, other := range all {
		if other.Kind == attendance.Class && grade.Same(other.Name, g.Name) {
			return problem.InvalidField("name", invalid.ClassExists, other.Name).Because(ClassExistsError{other})
		}
	}
	return nil
}
