package roster

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file keeps an import of people from changing permissions unnoticed. For example, a row with the role "admin"
// makes its person an administrator. The report warns of each such row, and a preview needs a confirmation.

// chooseRole sets the role of a line that creates a person. It takes the column role, or else the column for the role
// of new people, or else the default role of the list. Only the first can make an administrator.
func (e *entry) chooseRole() {
	if e.user.Role == 0 && e.newRole == 0 && e.newRoleCell != "" {
		e.leaveOut(e.newRoleCell, invalid.New(newRoleField, invalid.NotNewRole))
	}
	e.user.Role = cmp.Or(e.user.Role, e.newRole, e.listRole)
}

// GainsAdmin reports whether the row makes a person an administrator.
func (r Row) GainsAdmin() bool {
	return r.Role == attendance.Admin.String() && (r.Status == Created || slices.Contains(r.Changed, roleField))
}

// LosesAdmin reports whether the row gives an administrator another role.
func (r Row) LosesAdmin() bool { return r.OldRole == attendance.Admin.String() && r.Status != Refused }

// AdminChanges returns the rows that change who is an administrator.
func (r *Report) AdminChanges() (rows []Row) {
	for _, row := range r.Items {
		if row.GainsAdmin() || row.LosesAdmin() {
			rows = append(rows, row)
		}
	}
	return rows
}

// checkAdministration warns of a row that changes who is an administrator.
func (w *work) checkAdministration(e *entry) {
	if w.LosesAdmin() {
		e.warn(roleField, invalid.LosesAdmin)
	}
	if w.GainsAdmin() {
		e.warn(roleField, invalid.GainsAdmin)
	}
}
