package checkins

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/timesheet"
)

// readOwnLeave reads the own notes of a teacher or an administrator, even one without a department. It lists the notes
// in the month of day. The current month also lists all recent, undecided and future notes.
func readOwnLeave(tx *access.Scope, day attendance.Day, d *History) error {
	today, days := tx.Today(), day.Month()
	isCurrentMonth := days.Has(today)
	if isCurrentMonth {
		days = min(days.Since, tx.RecentDays().Since).Onwards()
	}
	all, err := facts.Notes(tx, tx.Viewer.ID, attendance.Always())
	if err != nil {
		return err
	}
	slices.SortFunc(all, func(a, b attendance.Fact) int { return cmp.Compare(b.ID, a.ID) })

	d.Staff, d.MayRequest = &leave.OwnLeave{}, true
	for _, f := range all {
		n, _ := f.Content.(attendance.Note)
		isOpen, err := facts.Waits(tx, f, attendance.Always())
		if err != nil {
			return err
		}
		// Skip a note outside the listed days, except an undecided one in the current month.
		if n.Days().Within(days).IsEmpty() && !(isOpen && isCurrentMonth) {
			continue
		}
		row, err := leave.RequestView(tx, f, paths.History)
		if err != nil {
			return err
		}
		if row.Letter, err = leave.ReadLetter(tx, f); err != nil {
			return err
		}
		if isOpen {
			decider, err := facts.DeciderOf(tx, n)
			if err != nil {
				return err
			}
			row.Decider = string(decider)
		}
		d.Staff.Requests = append(d.Staff.Requests, row)
	}
	// Replace the general success message with one that fits the new request.
	if d.Form.Done == "requested" {
		d.Form.Done = d.Staff.Answer()
	}
	return nil
}

// readOwnSheet opens the sheet for the caller's own leave, if code (sick or excused) is set, or if its form was
// refused.
func readOwnSheet(tx *access.Scope, code string, d *History) error {
	if d.Values == nil && (code == "" || !d.MayRequest) {
		return nil
	}
	days, err := register.ReadLeaveDays(tx, tx.Viewer.ID, func(day attendance.Day) bool {
		return leave.MayRequest(tx, day)
	})
	if err != nil {
		return err
	}

	in := leave.TakeForm(&d.Inputs)
	sheet := leave.NewSheet(tx, in, cmp.Or(in.Values.Get("code"), code))
	sheet.Action, sheet.Close = paths.History, paths.History
	sheet.IsRequest = true
	if tx.Viewer.Role != attendance.Admin {
		sheet.Earliest = tx.RecentDays().Since.String()
	}
	if tx.Viewer.Role != attendance.Student {
		leave.AddKinds(sheet, timesheet.AnnualLeave, timesheet.OfficialTravel)
	}
	leave.OfferDays(tx, days, sheet)
	d.Sheet = sheet
	return leave.OfferPhoto(tx, tx.Viewer.ID, sheet)
}

// requestLeave creates the caller's own request.
func requestLeave(r *page.Request, in *page.Form, _ *History) (page.Next, error) {
	saved, err := leave.Create(r, in, r.User.ID, attendance.Requested)
	if err != nil {
		return leave.AskAboutOverlap(r, in, err)
	}
	return page.Done(paths.History, "requested").Naming(saved), nil
}
