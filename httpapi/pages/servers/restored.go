package servers

import (
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/resend"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/backups"
)

// A cluster that was restored from a backup starts as a copy, because the original cluster may still be running. On
// this page, an administrator confirms that the copy replaces the original, and sees the tasks that remain after the
// restore.

func (s *Pages) restoredRoutes() []auth.Route {
	p := page.New(s.Site, "admin", s.readRestored)
	return []auth.Route{
		page.Get(paths.Restored, access.Admins, p.Show),
		page.Post(paths.Restored, access.Admins, p.Form(confirmCopy)),
		page.Post(paths.Restored+"/done", access.Admins, p.Form(finishRestore)),
	}
}

// readRestored reads whether the cluster is still a copy, and the remaining tasks.
func (s *Pages) readRestored(r *page.Request, d *Restored) error {
	d.HasAuthority, d.IsHosted = s.Address.Served().OffersAuthority(), s.Hosting.IsOn()
	backlogs := s.Devices.Backlogs.Last(r.Context())
	return r.ReadState(func(tx *access.Scope) error {
		restore, err := backups.ReadRestore(tx)
		if err != nil {
			return err
		}
		d.IsCopy, d.NoGate = restore.IsCopy, !settings.Gate.IsOn(tx)
		if restore.Until != 0 {
			d.Until = page.Zone(tx.Params().Zone).Local(restore.Until)
		}

		if d.Kiosks, err = readRestoredKiosks(tx, backlogs); err != nil {
			return err
		}
		d.IsOpen, err = backups.HasOpenTasks(tx)
		return err
	})
}

// readRestoredKiosks lists the kiosks (the check-in devices at the gate), which send their check-ins since the backup
// again. backlogs contains what each kiosk has last reported about its unsent check-ins.
func readRestoredKiosks(tx *access.Scope, backlogs map[uint64]activity.Backlog) (rows []RestoredKiosk, _ error) {
	kiosks, err := resend.Kiosks(tx, backlogs)
	if err != nil {
		return nil, err
	}
	for _, k := range kiosks {
		rows = append(rows, RestoredKiosk{
			Name: k.Name, Progress: string(k.Progress), Unsent: k.Backlog.Unsent, Refused: k.Backlog.Refused,
			At: page.Zone(tx.Params().Zone).Local(k.Backlog.At),
		})
	}
	return rows, nil
}

func confirmCopy(r *page.Request, in *page.Form, _ *Restored) (page.Next, error) {
	return page.Done(paths.Restored, "copy_confirmed"), backups.Confirm(r.Context(), r.Caller, in.Key)
}

func finishRestore(r *page.Request, in *page.Form, _ *Restored) (page.Next, error) {
	return page.Done(paths.Restored, "restore_finished"), backups.FinishTasks(r.Context(), r.Caller, in.KeyFor("done"))
}
