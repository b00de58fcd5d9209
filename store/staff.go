package store

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// staffPausesItem is the name of the item (a replicated named value) that stores the result of StaffPauses. Only the
// state machine writes it.
const staffPausesItem = "staff-pauses"

// StaffPauses returns the days on which the school had switched staff attendance off. On those days, teachers and
// administrators do not count as members of their departments (groups other than classes), and so are not absent.
func (r *ReadTx) StaffPauses() (attendance.DaySet, error) {
	item, err := r.Item(staffPausesItem)
	if err != nil {
		return nil, err
	}
	return decodeDaySet(item.Value)
}

// PutStaffPauses stores the result of StaffPauses.
func (t *Tx) PutStaffPauses(days attendance.DaySet) error {
	return t.PutItem(attendance.Item{Name: staffPausesItem, Value: encodeDaySet(days), Version: t.meta.Seq})
}

// pauses returns the days on which a user gets no attendance codes as a member of a group.
func (g *Register) pauses(u attendance.User, group uint64) attendance.DaySet {
	if u.Role == attendance.Student || !slices.Contains(g.site.Departments, group) {
		return nil
	}
	return g.staffPauses
}
