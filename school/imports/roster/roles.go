package roster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file keeps an import of people from changing permissions unnoticed. For example, a row with the role "admin"
// makes its person an administrator. The preview (a dry run) warns of each such row, and the import that follows
// refuses a change that the user has not confirmed.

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

// IsAdminChange reports whether a code is that of a warning about one of the AdminChanges.
func IsAdminChange(code invalid.Code) bool {
	return code == invalid.GainsAdmin || code == invalid.LosesAdmin
}

// adminKey identifies the change of a row in a preview, and in the import that applies the preview.
func (r Row) adminKey() string { return fmt.Sprintf("%s %d %s", r.Place(), r.ID, r.Role) }

// checkAdministration warns of a row that changes who is an administrator. After a preview, it returns an error unless
// the user has confirmed this change. A role may have been edited since the preview.
func (p *planner) checkAdministration(w *work, e *entry) error {
	code := invalid.GainsAdmin
	if w.LosesAdmin() {
		code = invalid.LosesAdmin
	} else if !w.GainsAdmin() {
		return nil
	}

	if p.ConfirmedAdmins != nil && !p.ConfirmedAdmins[w.adminKey()] {
		return invalid.New(roleField, invalid.UnseenAdmin)
	}
	e.warn(roleField, code)
	return nil
}
