package pages

import (
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/site/backups"
	"hadir/ui"
)

const restoredPath = "/admin/restored"

func (s *Site) restoredRoutes() []auth.Route {
	return []auth.Route{
		get(restoredPath, access.Admins, blank(s.showRestored)),
		post(restoredPath, access.Admins, submit(restoredPath, "copy_confirmed", s.showRestored, confirmCopy)),
	}
}

// showRestored lists what a restore leaves to do, and asks a copy whether it is the school.
func (s *Site) showRestored(r *auth.Request, status int, in ui.Inputs) error {
	keepLang(r)
	d := ui.Restored{Inputs: in}
	err := readInputs(r, &d.Inputs, func(tx *access.Scope) error {
		restore, err := backups.ReadRestore(tx.ReadTx)
		d.IsCopy = restore.IsCopy
		if restore.Until != 0 {
			d.Until = site(tx.Params().Zone).local(restore.Until)
		}
		return err
	})
	if err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

func confirmCopy(r *auth.Request, in *form) error {
	return backups.Confirm(r.Context(), r.Caller, in.key)
}
