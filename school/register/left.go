package register

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

// leftWithin is for how many days a former member can be on a form. A phone keeps its class lists for a week, and the
// office may backdate a move.
const leftWithin = 31

// NamesOfLeavers returns the names of some users whom a form has skipped, because they were no longer members of its
// group on its day. It names only recent members who are not erased. The caller checks the permission to open that
// form.
func NamesOfLeavers(
	tx *access.Scope, group uint64, day attendance.Day, isSkipped func(user uint64) bool,
) (all []string, _ error) {
	recent, err := tx.MembersDuring(group, attendance.DayRange{Since: day - leftWithin, Until: day + 1})
	if err != nil {
		return nil, err
	}
	register, err := tx.Register(day.Only())
	if err != nil {
		return nil, err
	}

	for _, id := range recent {
		if !isSkipped(id) {
			continue
		}
		u, f, err := register.Read(id)
		if err != nil {
			return nil, err
		}
		if !u.Erased && !f.InAny(day, group) {
			all = append(all, tx.NameInClass(u.ID, u.Name))
		}
	}
	return all, nil
}
