package pages

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/ui"
)

const restoredPath = "/admin/restored"

func (s *Site) restoredRoutes() []auth.Route {
	p := newPage(s, "admin", s.readRestored)
	return []auth.Route{
		get(restoredPath, access.Admins, p.show),
		post(restoredPath, access.Admins, p.form(confirmCopy)),
		post(restoredPath+"/done", access.Admins, p.form(finishRestore)),
	}
}

// readRestored lists what a restore leaves to do, and asks a copy whether it is the school.
func (s *Site) readRestored(r *request, d *ui.Restored) error {
	d.HasAuthority, d.IsHosted = s.Address.Served().OffersAuthority(), s.Hosting.IsOn()
	return r.readState(func(tx *access.Scope) error {
		restore, err := backups.ReadRestore(tx.ReadTx)
		if err != nil {
			return err
		}
		d.IsCopy, d.NoGate = restore.IsCopy, !settings.Gate.IsOn(tx.ReadTx)
		if restore.Until != 0 {
			d.Until = site(tx.Params().Zone).local(restore.Until)
		}

		d.IsOpen, err = backups.HasOpenTasks(tx.ReadTx)
		return err
	})
}

func confirmCopy(r *request, in *form, _ *ui.Restored) (next, error) {
	return done(restoredPath, "copy_confirmed"), backups.Confirm(r.Context(), r.Caller, in.key)
}

func finishRestore(r *request, in *form, _ *ui.Restored) (next, error) {
	return done(restoredPath, "restore_finished"), backups.FinishTasks(r.Context(), r.Caller, in.keyFor("done"))
}

// readLostIntervals returns the lost intervals that explain a class page: those that overlap the session of a member
// who may have come, or an earlier day that is not taken.
func readLostIntervals(tx *access.Scope, roll register.Roll, untaken []ui.Untaken) (shown []ui.LostInterval, _ error) {
	all, err := tx.LostIntervals()
	if err != nil || len(all) == 0 {
		return nil, err
	}

	zone := tx.Params().Zone
	takenAt := roll.TakenAt() // A pupil may have checked in after a roll call from before the restore.
	followsRollCall := func(lost attendance.Span) bool { return takenAt < lost.Until }
	var open []attendance.Span
	for _, m := range roll.Members {
		if m.IsUnknown() || (m.Missing() && !m.HasCorrectedLetter && slices.ContainsFunc(all, followsRollCall)) {
			open = append(open, m.Session.Arrivals(zone))
		}
	}
	for _, session := range untaken {
		day := attendance.UTCDay(attendance.MillisOf(session.Day))
		if !roll.Session().Is(day, session.Session) {
			open = append(open, attendance.Span{From: zone.Start(day), Until: zone.Start(day + 1)})
		}
	}

	for _, lost := range all {
		if slices.ContainsFunc(open, lost.Overlaps) {
			from, until := site(zone).local(lost.From), site(zone).local(min(lost.Until, tx.Now()))
			shown = append(shown, ui.LostInterval{From: from, Until: until})
		}
	}
	return shown, nil
}
