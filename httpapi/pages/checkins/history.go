package checkins

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
)

// This file contains the page on which users see their own attendance: a month's calendar, their leave notes, and their
// check-ins. An attendance code is the result for one session of a day, such as present, late or sick. A DayResult
// contains one day's results (Marks), one for each session.

func (s *Pages) historyRoutes() []auth.Route {
	p := page.New(s.Site, "history", readHistory, "cursor", "date", page.LeaveParam)
	self := access.SignedIn.About(access.Self)
	sick, staff := page.New(s.Site, "history", readSickReport), access.Staff.About(access.Self)
	return []auth.Route{
		page.Get(paths.History, self, p.Show).FromHome(),
		page.Post(paths.History, self, p.Form(requestLeave)).FromHome(),
		page.Get(paths.SickReport, staff, sick.Show).FromHome(),
	}
}

// readHistory reads the caller's own month, leave notes and check-ins. Later pages show only older check-ins.
func readHistory(r *page.Request, d *History) error {
	return readHistoryWith(r, r.Params.Text(page.LeaveParam), d)
}

// readSickReport reads the history with the form for sick leave open. Staff reach it from their first page.
func readSickReport(r *page.Request, d *History) error {
	return readHistoryWith(r, attendance.Sick.String(), d)
}

// readHistoryWith reads the history, and opens the leave form for the attendance code leave, unless leave is "".
func readHistoryWith(r *page.Request, leave string, d *History) error {
	q := r.Params
	day, hasDay := q.Day("date")
	if hasDay && attendance.CheckDay("date", day) != nil {
		q.Wrong("date", invalid.OutOfRange)
	}
	before, err := store.ParseCursor(q.Text("cursor"))
	if err != nil {
		q.Wrong("cursor", invalid.Cursor)
	}
	d.First = before.IsZero()
	return r.ReadState(func(tx *access.Scope) error {
		r.Days = cmp.Or(day, tx.Today()).Month()
		if d.First {
			if err := readOwnMonth(tx, cmp.Or(day, tx.Today()), d); err != nil {
				return err
			}
		}
		if d.First && tx.Viewer.Role != attendance.Student {
			if err := readOwnLeave(tx, cmp.Or(day, tx.Today()), d); err != nil {
				return err
			}
		}
		return cmp.Or(readOwnSheet(tx, leave, d), readOwnRecords(tx, before, d))
	})
}

// readOwnMonth reads the caller's calendar for the month that contains day. For a pupil, it also reads the semester's
// totals and the leave notes; the current month also lists future notes. Staff get their notes from readOwnLeave. It
// reads nothing for a person who was never in a group.
func readOwnMonth(tx *access.Scope, day attendance.Day, d *History) error {
	user, today := tx.Viewer.ID, tx.Today()
	all, err := tx.MembershipsOf(user)
	if err != nil || !slices.ContainsFunc(all, func(m store.Membership) bool { return m.Part == store.Member }) {
		return err
	}
	link := func(day attendance.Day) string { return page.URL(paths.History, "date", day.String()) }
	if d.Month, err = schoolday.ReadMonth(tx, user, day, link, false); err != nil ||
		tx.Viewer.Role != attendance.Student {
		return err
	}
	if d.Semester, err = schoolday.ReadSemesterTotals(tx, user, day); err != nil {
		return err
	}

	days := day.Month()
	// For the current month, list the notes from its start or from the recent days, whichever is earlier, and all later
	// notes.
	if days.Has(today) {
		days = min(days.Since, tx.RecentDays().Since).Onwards()
	}
	d.MayRequest = leave.MayRequest(tx, today)
	d.Notes, err = leave.NotesView(tx, user, days, paths.History)
	return err
}

// readOwnRecords reads a page of the caller's records, newest first.
func readOwnRecords(tx *access.Scope, before store.Cursor, d *History) error {
	l := register.NewList()
	l.UserID, l.Before, l.Limit = tx.Viewer.ID, before, maxRows
	page, next, err := l.Page(tx)
	if err != nil {
		return err
	}
	// Add the check-ins from this page's time range that still wait for a review.
	page, err = register.WithClaims(tx, tx.Viewer.ID, page, next.Time(), cmp.Or(before.Time(), attendance.MaxMillis))
	if err != nil {
		return err
	}
	if !next.IsZero() {
		d.Older = next.String()
	}
	rows, err := RowsView(tx, page)
	if err != nil {
		return err
	}
	d.Days = byDay(rows)
	return nil
}
