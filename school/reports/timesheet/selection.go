package timesheet

import (
	"cmp"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// View selects the layout of a report.
type View string

// The views.
const (
	DaysView   View = "days"   // each day of each person
	TotalsView View = "totals" // a row for each person
)

// Selection selects staff timesheets: those of one user, or of one department. Without a user and a group, it selects
// all of the staff that the caller may see.
type Selection struct {
	UserID, GroupID uint64
	Days            attendance.DayRange
	View            View
}

// Params returns the names of the query parameters that ReadSelection reads, appended to more.
func Params(more ...string) []string {
	return append(more, "user_id", "group_id", "month", "from", "to", "view")
}

// ReadSelection parses the query parameters, and records any errors in q. The default period is the current month. The
// default view is DaysView for one person, and otherwise TotalsView.
func ReadSelection(q *input.Query, today attendance.Day) Selection {
	sel := Selection{
		UserID: q.ID("user_id"), GroupID: q.ID("group_id"), Days: readDays(q, today), View: View(q.Text("view")),
	}
	if sel.UserID != 0 && sel.GroupID != 0 {
		q.Wrong("group_id", invalid.Conflict, "user_id")
	}
	if sel.UserID != 0 {
		sel.View = cmp.Or(sel.View, DaysView)
	}
	if sel.View = cmp.Or(sel.View, TotalsView); sel.View != DaysView && sel.View != TotalsView {
		q.Wrong("view", invalid.Choice, "days, totals")
	}
	return sel
}

// readDays reads month, or from and to.
func readDays(q *input.Query, today attendance.Day) attendance.DayRange {
	hasMonth, hasDates := q.Text("month") != "", q.Text("from")+q.Text("to") != ""
	month, isMonth := attendance.ParseMonth(q.Text("month"))
	switch {
	case hasMonth && hasDates:
		q.Wrong("month", invalid.Conflict, "from or to")
	case isMonth:
		return month
	case hasMonth:
		q.Wrong("month", invalid.NotMonth)
	case hasDates && q.Text("from") == "":
		q.Wrong("from", invalid.Missing)
	case hasDates && q.Text("to") == "":
		q.Wrong("to", invalid.Missing)
	case hasDates:
		return recap.ReadDates(q, today)
	}
	return today.Month()
}

// IsMonth reports whether the days are one whole month.
func (sel Selection) IsMonth() bool { return sel.Days == sel.Days.Since.Month() }

// MonthName returns the month in the API's format, such as "2027-01", or "" if the days are not one whole month.
func (sel Selection) MonthName() string {
	if !sel.IsMonth() {
		return ""
	}
	return sel.Days.Since.Time().Format(attendance.MonthLayout)
}

// Adjacent returns the selections of the periods before and after. Whole months move by months, so 26 October to
// 25 November is followed by 26 November to 25 December. Other periods move by their length.
func (sel Selection) Adjacent() (previous, next Selection) {
	previous, next = sel, sel
	since, until := sel.Days.Since.Time(), sel.Days.Until.Time()
	// Move by the period's length in days.
	previous.Days = attendance.DayRange{Since: 2*sel.Days.Since - sel.Days.Until, Until: sel.Days.Since}
	next.Days = attendance.DayRange{Since: sel.Days.Until, Until: 2*sel.Days.Until - sel.Days.Since}

	// A period of whole months starts on the same day of the month as the next period. That day must exist in every
	// month.
	const shortestMonth = 28
	if since.Day() == until.Day() && since.Day() <= shortestMonth {
		months := 12*(until.Year()-since.Year()) + int(until.Month()-since.Month())
		previous.Days.Since = attendance.DateOf(since.AddDate(0, -months, 0))
		next.Days.Until = attendance.DateOf(until.AddDate(0, months, 0))
	}
	return previous, next
}

// Period returns the days as a heading.
func (sel Selection) Period(l sheet.Language) string { return recap.PeriodName(sel.Days, l) }

// Filename returns the name of the file in a form.
func (sel Selection) Filename(form sheet.Form) string {
	name := fmt.Sprintf("timesheet-%s-%s", sel.View, sel.MonthName())
	if !sel.IsMonth() {
		name = fmt.Sprintf("timesheet-%s-%s-%s", sel.View, sel.Days.Since, sel.Days.Until-1)
	}
	switch {
	case sel.UserID != 0:
		name += fmt.Sprint("-user-", sel.UserID)
	case sel.GroupID != 0:
		name += fmt.Sprint("-group-", sel.GroupID)
	}
	return name + "." + form.Extension()
}
