package schoolday

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// A sheet (recap.Sheet) is a group's attendance report for a period. This file builds its digest: the totals of each
// person, without the single days.

// The values of the parameter sort.
const sortByName, sortByMissed = "name", "missed"

// ReadsByName reports whether the rows of a view are in the order of names. That is the default for report cards,
// which teachers copy by name.
func ReadsByName(q *input.Query, view recap.View) bool {
	order := q.Text("sort")
	if order != "" && order != sortByName && order != sortByMissed {
		q.Wrong("sort", invalid.Choice, sortByName+", "+sortByMissed)
	}
	return order == sortByName || (order == "" && view == recap.ReportCard)
}

// DigestView returns the totals of a sheet, and of each person.
func DigestView(s recap.Sheet, byName bool, lang ui.Lang) *Digest {
	rows, otherOrder := slices.Clone(s.Rows), sortByMissed
	if !byName {
		// Sort by the share of missed days. A report card sorts by their number.
		missed := recap.Row.Rank
		if s.View == recap.ReportCard {
			missed = func(row recap.Row) int { return int(row.Totals.Absences()) }
		}
		slices.SortStableFunc(rows, func(a, b recap.Row) int { return missed(b) - missed(a) })
		otherOrder = sortByName
	}

	// Without the parameter "letters", which asks for attendance codes, a department's month redirects to its
	// timesheet.
	reorder := RecapOf(s.Selection, "sort", otherOrder, "letters", "true")
	d := &Digest{SheetSummary: SummaryView(s, lang), ByName: byName, Reorder: reorder, Later: s.LaterNote(lang)}
	for _, row := range rows {
		link := ui.Link{Name: s.Marked(cmp.Or(row.Label, row.Name), row, lang), Href: DayOf(row.ID, row.First)}
		d.Rows = append(d.Rows, uiTotals(s.View, link, row.Tally, lang))
	}
	return d
}

// uiTotals returns the totals that a view shows. A report card shows only missed days.
func uiTotals(view recap.View, link ui.Link, t recap.Tally, lang ui.Lang) Attendance {
	if view != recap.ReportCard {
		return AttendanceView(link, t, lang)
	}
	return Attendance{Link: link, Totals: uiShown(t, lang, attendance.Sick, attendance.Excused, attendance.Absent)}
}

// AttendanceView returns totals as the printed sheet shows them.
func AttendanceView(link ui.Link, t recap.Tally, lang ui.Lang) Attendance {
	a := Attendance{Link: link}
	if percent, isKnown := t.Attended(100); isKnown {
		a.Percent = strconv.Itoa(percent)
	}
	a.Totals = uiShown(t, lang,
		attendance.Present, attendance.Late, attendance.Sick, attendance.Excused, attendance.Absent)
	return a
}

// uiShown returns the days that a printed sheet shows for some attendance codes.
func uiShown(t recap.Tally, lang ui.Lang, codes ...attendance.Code) (all []Miss) {
	for _, code := range codes {
		days := t.Shown(code)
		all = append(all, Miss{Code: ui.Code(code.String()), Days: lang.Decimal(days.Days()), None: days == 0})
	}
	return all
}

// OpenRollOf returns the URL of the latest missing roll call on a sheet. It returns "" if no roll call is missing, the
// sheet has ever been closed (stored as a final revision), or the caller may not enter that roll call.
func OpenRollOf(tx *access.Scope, s recap.Sheet) (string, error) {
	if len(s.NotTaken) == 0 || !s.HasRoll || len(s.Revisions) > 0 {
		return "", nil
	}

	last := s.NotTaken[len(s.NotTaken)-1]
	call, err := register.ReadRollCall(tx, s.GroupID, last.Day, last.Number)
	if problem.IsCode(err, problem.CodeForbidden) {
		return "", nil
	}
	if err != nil || call.Obstacle != "" {
		return "", err
	}
	return RollCallPath(s.GroupID, last.Day, last.Number), nil
}
