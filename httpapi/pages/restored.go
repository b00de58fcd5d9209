package pages

import (
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/site/backups"
	"hadir/school/site/checklist"
	"hadir/ui"
)

const restoredPath = "/admin/restored"

func (s *Site) restoredRoutes() []auth.Route {
	p := newPage(s, "admin", readRestored)
	return []auth.Route{
		get(restoredPath, access.Admins, p.show),
		post(restoredPath, access.Admins, p.form(confirmCopy)),
	}
}

// readRestored lists what a restore leaves to do, and asks a copy whether it is the school.
func readRestored(r *request, d *ui.Restored) error {
	return r.readState(func(tx *access.Scope) error {
		restore, err := backups.ReadRestore(tx.ReadTx)
		d.IsCopy, d.NoGate = restore.IsCopy, !checklist.HasGate(tx.ReadTx)
		if restore.Until != 0 {
			d.Until = site(tx.Params().Zone).local(restore.Until)
		}
		return err
	})
}

func confirmCopy(r *request, in *form, _ *ui.Restored) (next, error) {
	return done(restoredPath, "copy_confirmed"), backups.Confirm(r.Context(), r.Caller, in.key)
}
