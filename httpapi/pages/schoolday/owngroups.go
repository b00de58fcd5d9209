package schoolday

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/ui"
)

// OtherOwnGroups reports whether the caller heads a group, and if so links her other groups.
func OtherOwnGroups(tx *access.Scope, group uint64) (isOwn bool, others []ui.Link, _ error) {
	if !slices.Contains(tx.HeadedGroups(), group) {
		return false, nil, nil
	}
	groups, err := tx.VisibleGroups()
	if err != nil {
		return false, nil, err
	}

	grade.Sort(groups, func(g attendance.Group) string { return g.Name })
	for _, g := range groups {
		if g.ID != group {
			others = append(others, ui.Link{Name: g.Name, Href: paths.Class(g.ID)})
		}
	}
	return true, others, nil
}
