package register

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// leftWithin is the number of days for which a former member can still appear on a form. A phone keeps its class lists
// for a week, and the office may backdate a pupil's move to another class.
const leftWithin = 31

// NamesOfLeavers returns the names of the users who were skipped when an attendance form was saved, because they were
// no longer members of the group on that day. The page can then explain why a pupil's mark was not stored. It includes
// only recent members whose personal data is not erased. The caller must check the permission to open that form.
func NamesOfLeavers(
	tx *access.Scope, group uint64, day attendance.Day, isSkipped func(user uint64) bool,
) (all []string, _ error) {
	recent, err := unchecked.Tx(tx).MembersDuring(group, attendance.DayRange{Since: day - leftWithin, Until: day + 1})
	if err != nil {
		return nil, err
	}
	// The register reads a user together with the attendance data of the day, which includes the memberships.
	register, err := unchecked.Tx(tx).Register(day.Only())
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
