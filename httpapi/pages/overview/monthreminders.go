package overview

import (
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/monthend"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// After a month has ended, the school closes each group's attendance sheet, which stores a final copy (a revision) for
// signing. This file builds the reminders about that: sheets to close, closed sheets whose data has changed since, new
// revisions to sign, and gaps that a homeroom teacher can still fill.

// hintDays is the number of days at the start of a month on which a homeroom teacher is reminded of the previous month.
const hintDays = 10

// LastMonth returns the days of the calendar month before the current month.
func LastMonth(tx *access.Scope) attendance.DayRange { return (tx.Today().Month().Since - 1).Month() }

// ReadMonthCard returns the reminder to close the previous month. It returns nil if no sheet waits to be closed, or the
// caller may not close it.
func ReadMonthCard(tx *access.Scope) (*MonthCard, error) {
	if !tx.MayCloseMonth() {
		return nil, nil
	}
	month := LastMonth(tx)
	p, err := monthend.ReadProgress(tx, month)
	if err != nil || p.Waiting == 0 {
		return nil, err
	}
	return &MonthCard{
		Month: month.Since.Time(), Href: schoolday.MonthEndOf(month), Closed: p.Closed, Groups: p.Closed + p.Waiting,
	}, nil
}

// The number of rows of closed sheets that one request checks for changes. A whole page checks about five classes, so
// that it stays fast. JavaScript then requests the rest, about one month of a large school at a time.
const (
	rowsPerPage = 180
	rowsPerPart = 1500
)

// ReadChangedMonths reads the closed months whose attendance has changed since they were closed.
func (s *Pages) ReadChangedMonths(r *page.Request, tx *access.Scope, d *ChangedMonths) error {
	maxRows := rowsPerPage
	if r.Route.Part {
		maxRows = rowsPerPart
	}
	changes, err := s.changes.Read(r.Context(), tx, maxRows)
	if err != nil {
		return err
	}

	d.Unchecked = changes.Unchecked
	for _, m := range changes.Months {
		href := schoolday.RecapOf(recap.Selection{Days: m.Days, View: recap.Days})
		if tx.MayCloseMonth() {
			href = schoolday.MonthEndOf(m.Days)
		}
		d.Months = append(d.Months, DraftMonth{Month: m.Days.Since.Time(), Groups: m.Groups, Href: href})
	}

	// A sheet that is a draft again is not worth signing.
	d.ToSign, err = ReadToSign(tx, func(x attendance.Closing) bool {
		return !slices.ContainsFunc(changes.Months, func(m recap.ChangedMonth) bool {
			return m.Days == x.Days() && slices.Contains(m.Groups, x.Name)
		})
	})
	return err
}

// ReadToSign returns the months with new revisions that need signatures, the oldest month first. It considers only the
// revisions that keep accepts.
func ReadToSign(tx *access.Scope, keep func(attendance.Closing) bool) (months []DraftMonth, _ error) {
	all, err := recap.ToSign(tx)
	if err != nil {
		return nil, err
	}
	byMonth := make(map[attendance.Day][]attendance.Closing)
	for _, x := range all {
		if keep(x) {
			byMonth[x.Month] = append(byMonth[x.Month], x)
		}
	}

	for _, first := range slices.Sorted(maps.Keys(byMonth)) {
		revisions, sel := byMonth[first], recap.Selection{Days: first.Month(), View: recap.Days}
		if len(revisions) == 1 {
			sel.GroupID = revisions[0].GroupID
		}
		m := DraftMonth{Month: first.Time(), Href: schoolday.RecapOf(sel)}
		for _, x := range revisions {
			m.Groups = append(m.Groups, x.Name)
		}
		grade.Sort(m.Groups, func(name string) string { return name })
		months = append(months, m)
	}
	return months, nil
}

// readOwnToSign returns the new revisions that the caller signs as a homeroom teacher or as the head of a department.
func readOwnToSign(tx *access.Scope) ([]DraftMonth, error) {
	return ReadToSign(tx, func(x attendance.Closing) bool {
		return x.Imprint != nil && slices.Contains(x.Imprint.Teachers, tx.Viewer.ID)
	})
}

// readChangedPart reads the part of a home page that JavaScript refreshes while closed sheets are unchecked.
func (s *Pages) readChangedPart(r *page.Request, d *ChangedMonths) error {
	return r.ReadState(func(tx *access.Scope) error {
		// A caller who may not see everyone's reports gets an empty part, not an error.
		tx.MarkChecked()
		if !tx.ToSeeRecaps(attendance.Always()).Everyone() { // For example, a former principal's page is open.
			return nil
		}
		return s.ReadChangedMonths(r, tx, d)
	})
}

// readMonthHints returns the caller's own classes that have absences or missing roll calls in the previous month. It
// omits a class if the caller may no longer enter its roll calls for that month.
func readMonthHints(r *page.Request, tx *access.Scope) (hints []MonthHint, err error) {
	month := LastMonth(tx)
	// month.Until is the first day of the current month.
	if tx.Today() >= month.Until+hintDays {
		return nil, nil
	}
	for _, id := range tx.HeadedGroups() {
		may, err := tx.MayTakeRoll(id, month.Since)
		if err != nil {
			return nil, err
		}
		if !may {
			continue
		}

		sel := recap.Selection{GroupID: id, Days: month, View: recap.Days}
		sheets, err := recap.Read(r.Context(), tx, sel)
		if err != nil {
			return nil, err
		}
		if s := sheets[0]; s.HasRoll && s.Totals[attendance.Absent]+s.Totals[attendance.Unknown] > 0 {
			hints = append(hints, MonthHint{
				Link: ui.Link{Name: s.Name, Href: schoolday.RecapOf(sel)}, Month: month.Since.Time(),
				NotTaken: s.NotTaken.Dates(page.LangOf(r.Request)),
				Absent:   schoolday.MissView(s.Totals, attendance.Absent, page.LangOf(r.Request)),
			})
		}
	}
	return hints, nil
}
