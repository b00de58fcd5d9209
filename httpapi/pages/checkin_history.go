package pages

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page on which users see their own attendance: a month's calendar, their leave notes, and their
// check-ins. An attendance code is the result for one session of a day, such as present, late or sick. A DayResult
// contains one day's results (Marks), one for each session.

func (s *Site) historyRoutes() []auth.Route {
	p, self := newPage(s, "history", readHistory, "cursor", "date", leaveParam), access.SignedIn.About(access.Self)
	sick, staff := newPage(s, "history", readSickReport), access.Staff.About(access.Self)
	return []auth.Route{
		get(historyPath, self, p.show).FromHome(),
		post(historyPath, self, p.form(requestLeave)).FromHome(),
		get(sickReportPath, staff, sick.show).FromHome(),
	}
}

// readMonth returns a person's attendance codes for the month that contains a day. link returns the URL of a day;
// without linkDays, only the adjacent months are links. The result contains only the days that the caller may see, and
// is nil if there are none.
func readMonth(tx *access.Scope, user uint64, current attendance.Day, link func(attendance.Day) string, linkDays bool) (*ui.Month, error) {
	days := current.Month()
	visible, err := tx.ToView(days).DaysOf(user)
	if err != nil || !visible.Overlaps(days) {
		return nil, err
	}
	person, err := register.ReadPerson(tx, user, days)
	if err != nil {
		return nil, err
	}
	return drawMonth(tx, person.AsShown(tx.ReadTx).Result, visible, current, link, linkDays), nil
}

// drawMonth returns the calendar of a month, from a person's computed attendance and visible days.
func drawMonth(
	tx *access.Scope, result func(attendance.Day) attendance.DayResult, visible attendance.DaySet,
	current attendance.Day, link func(attendance.Day) string, linkDays bool,
) *ui.Month {
	days := current.Month()
	month := &ui.Month{First: days.Since.Time()}
	// Link to the nearest visible day before and after this month.
	if earlier := visible.Without(days.Since.Onwards()); len(earlier) > 0 {
		month.Previous = link(earlier[len(earlier)-1].Until - 1)
	}
	if later, ok := visible.Find(days.Until.Onwards()); ok {
		month.Next = link(max(later.Since, days.Until))
	}
	// Fill one row for each week from Monday (weekday 0). A future day shows only what is already known, such as leave,
	// and does not count in the totals.
	var totals attendance.Totals
	for day := days.Since; day < days.Until; day++ {
		if day == days.Since || day.Weekday() == 0 {
			month.Weeks = append(month.Weeks, [7]*ui.MonthDay{})
		}
		cell := &ui.MonthDay{Date: day.Time(), Current: day == tx.Today()}
		month.Weeks[len(month.Weeks)-1][day.Weekday()] = cell
		if !visible.Overlaps(day.Only()) {
			continue
		}
		if linkDays {
			cell.Href, cell.Current = link(day), day == current
		}
		v := result(day)
		for _, m := range v.Marks {
			if m.Code != attendance.NotYet || day <= tx.Today() {
				cell.Marks = append(cell.Marks, uiMember(tx, "", m))
			}
		}
		if day <= tx.Today() {
			totals.Add(v.Codes())
			for _, m := range v.Marks {
				month.Late += int(m.Late)
			}
		}
	}
	// Totals are counted in half days.
	for code := attendance.Present; code <= attendance.Absent; code++ {
		month.Totals = append(month.Totals, ui.Total{Code: ui.Code(code.String()), Halves: int(totals[code])})
	}
	if n := totals[attendance.Unknown]; n > 0 {
		month.Totals = append(month.Totals, ui.Total{Code: ui.Unknown, Halves: int(n)})
	}
	return month
}

// readHistory reads the caller's own month, leave notes and check-ins. Later pages show only older check-ins.
func readHistory(r *request, d *ui.History) error {
	return readHistoryWith(r, r.query.Text(leaveParam), d)
}

// readSickReport reads the history with the form for sick leave open. Staff reach it from their first page.
func readSickReport(r *request, d *ui.History) error {
	return readHistoryWith(r, attendance.Sick.String(), d)
}

// readHistoryWith reads the history, and opens the leave form for the attendance code leave, unless leave is "".
func readHistoryWith(r *request, leave string, d *ui.History) error {
	q := r.query
	day, hasDay := q.Day("date")
	if hasDay && attendance.CheckDay("date", day) != nil {
		q.Wrong("date", invalid.OutOfRange)
	}
	before, err := store.ParseCursor(q.Text("cursor"))
	if err != nil {
		q.Wrong("cursor", invalid.Cursor)
	}
	d.First = before.IsZero()
	return r.readState(func(tx *access.Scope) error {
		r.days = cmp.Or(day, tx.Today()).Month()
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
func readOwnMonth(tx *access.Scope, day attendance.Day, d *ui.History) error {
	user, today := tx.Viewer.ID, tx.Today()
	all, err := tx.MembershipsOf(user)
	if err != nil || !slices.ContainsFunc(all, func(m store.Membership) bool { return m.Part == store.Member }) {
		return err
	}
	link := func(day attendance.Day) string { return address(historyPath, "date", day.String()) }
	if d.Month, err = readMonth(tx, user, day, link, false); err != nil || tx.Viewer.Role != attendance.Student {
		return err
	}
	if d.Semester, err = readSemesterTotals(tx, user, day); err != nil {
		return err
	}

	days := day.Month()
	// For the current month, list the notes from its start or from the recent days, whichever is earlier, and all later
	// notes.
	if days.Has(today) {
		days = min(days.Since, tx.RecentDays().Since).Onwards()
	}
	d.MayRequest = mayRequestLeave(tx, today)
	d.Notes, err = uiNotes(tx, user, days, historyPath)
	return err
}

// readOwnRecords reads a page of the caller's records, newest first.
func readOwnRecords(tx *access.Scope, before store.Cursor, d *ui.History) error {
	l := register.NewList()
	l.UserID, l.Before, l.Limit = tx.Viewer.ID, before, maxRows
	page, next, err := l.Page(tx)
	if err != nil {
		return err
	}
	// Add the check-ins from this page's time range that still wait for a review.
	page, err = withClaims(tx, page, next.Time(), cmp.Or(before.Time(), attendance.MaxMillis))
	if err != nil {
		return err
	}
	if !next.IsZero() {
		d.Older = next.String()
	}
	rows, err := uiRows(tx, page)
	if err != nil {
		return err
	}
	d.Days = byDay(rows)
	return nil
}
