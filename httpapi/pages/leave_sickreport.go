package pages

import (
	"cmp"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// readSickReport reads the short form with which a member of the staff reports sick for one day.
func readSickReport(r *request, d *ui.SickReport) error {
	return r.readState(func(tx *access.Scope) error {
		days, err := register.ReadSickDays(tx)
		if err != nil {
			return err
		}

		for _, day := range days.Open {
			d.Days = append(d.Days, ui.ComingDay{Date: day.Time(), FromToday: int(day - tx.Today())})
		}
		if len(days.Covered) > 0 {
			d.Covered = days.Covered[0].Time()
		}
		d.Chosen = cmp.Or(d.Values.Get("first"), days.Likely.String())
		return nil
	})
}

// reportSick requests the leave, and leads to the page that shows its state and can withdraw it.
func reportSick(r *request, in *form, _ *ui.SickReport) (next, error) {
	return done(historyPath, "requested"), requestStaffLeave(r, in)
}
