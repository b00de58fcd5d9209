package people_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestInterruptedDeparturesCanBeRepeated(t *testing.T) {
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		admin := s.AddUser("Admin", attendance.Admin)
		ani, budi := s.AddUser("Ani", attendance.Student), s.AddUser("Budi", attendance.Student)
		citra := s.AddUser("Citra", attendance.Student)
		class := s.AddGroup("7A", attendance.Class, []uint64{ani, budi, citra})
		caller := s.Caller(admin)

		// The pupils were imported today, by mistake.
		all := people.Departures{Users: []uint64{admin, ani, budi}, LastDay: s.Today() - 1}
		var err error
		inject(func() { _, _, err = people.DepartAll(s.T.Context(), caller, "key", all) })
		if err != nil {
			_, _, err = people.DepartAll(s.T.Context(), caller, "key", all)
		}
		s.Must(err)

		s.Must(caller.Find(s.T.Context(), func(scope *access.Scope) error {
			active, err := people.PickActive(scope, []uint64{admin, ani, budi, citra})
			if err != nil {
				return err
			}
			members, err := classlist.Members(unchecked.Tx(scope), class, attendance.Always())
			if err != nil {
				return err
			}
			if ids := active.IDs(); len(ids) != 2 || ids[0] != admin || ids[1] != citra || len(members) != 1 {
				s.T.Errorf("the active users are %v, and the class has had %v", ids, members)
			}
			return nil
		}))
	})
}
