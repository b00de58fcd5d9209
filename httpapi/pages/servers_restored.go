package pages

import (
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/resend"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/ui"
)

// A cluster that was restored from a backup starts as a copy, because the original cluster may still be running. On
// this page, an administrator confirms that the copy replaces the original, and sees the tasks that remain after the
// restore.

func (s *Site) restoredRoutes() []auth.Route {
	p := newPage(s, "admin", s.readRestored)
	return []auth.Route{
		get(restoredPath, access.Admins, p.show),
		post(restoredPath, access.Admins, p.form(confirmCopy)),
		post(restoredPath+"/done", access.Admins, p.form(finishRestore)),
	}
}

// readRestored reads whether the cluster is still a copy, and the remaining tasks.
func (s *Site) readRestored(r *request, d *ui.Restored) error {
	d.HasAuthority, d.IsHosted = s.Address.Served().OffersAuthority(), s.Hosting.IsOn()
	backlogs := s.Devices.Backlogs.Last(r.Context())
	return r.readState(func(tx *access.Scope) error {
		restore, err := backups.ReadRestore(tx.ReadTx)
		if err != nil {
			return err
		}
		d.IsCopy, d.NoGate = restore.IsCopy, !settings.Gate.IsOn(tx.ReadTx)
		if restore.Until != 0 {
			d.Until = siteZone(tx.Params().Zone).local(restore.Until)
		}

		if d.Kiosks, err = readRestoredKiosks(tx, backlogs); err != nil {
			return err
		}
		d.IsOpen, err = backups.HasOpenTasks(tx.ReadTx)
		return err
	})
}

// readRestoredKiosks lists the kiosks (the check-in devices at the gate), which send their check-ins since the backup
// again. backlogs contains what each kiosk has last reported about its unsent check-ins.
func readRestoredKiosks(tx *access.Scope, backlogs map[uint64]activity.Backlog) (rows []ui.RestoredKiosk, _ error) {
	kiosks, err := resend.Kiosks(tx.ReadTx, backlogs)
	if err != nil {
		return nil, err
	}
	for _, k := range kiosks {
		rows = append(rows, ui.RestoredKiosk{
			Name: k.Name, Progress: string(k.Progress), Unsent: k.Backlog.Unsent, Refused: k.Backlog.Refused,
			At: siteZone(tx.Params().Zone).local(k.Backlog.At),
		})
	}
	return rows, nil
}

func confirmCopy(r *request, in *form, _ *ui.Restored) (next, error) {
	return done(restoredPath, "copy_confirmed"), backups.Confirm(r.Context(), r.Caller, in.key)
}

func finishRestore(r *request, in *form, _ *ui.Restored) (next, error) {
	return done(restoredPath, "restore_finished"), backups.FinishTasks(r.Context(), r.Caller, in.keyFor("done"))
}
