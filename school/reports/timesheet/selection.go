package timesheet

import (
	"cmp"
	"fmt"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/input"
	"hadir/school/reports/sheet"
)

// View is the form of a report.
type View string

// The views.
const (
	DaysView   View = "days"   // each day of each person
	TotalsView View = "totals" // a row for each person
)

// Selection selects sheets. Without a user and a group, it selects all of the staff that the caller may see.
type Selection struct {
	UserID, GroupID uint64
	Month           attendance.Period
	View            View
}

// Params returns the parameters that ReadSelection reads, and some more.
func Params(more ...string) []string { return append(more, "user_id", "group_id", "month", "view") }

// ReadSelection reads the parameters. The month is the present one by default, and one person has the view of days.
func ReadSelection(q *input.Query, today attendance.Day) Selection {
	sel := Selection{
		UserID: q.ID("user_id"), GroupID: q.ID("group_id"), Month: today.Month(), View: View(q.Text("view")),
	}
	if sel.UserID != 0 && sel.GroupID != 0 {
		q.Wrong("group_id", invalid.Conflict, "user_id")
	}
	if month, ok := attendance.ParseMonth(q.Text("month")); ok {
		sel.Month = month
	} else if q.Text("month") != "" {
		q.Wrong("month", invalid.NotMonth)
	}
	if sel.UserID != 0 {
		sel.View = cmp.Or(sel.View, DaysView)
	}
	if sel.View = cmp.Or(sel.View, TotalsView); sel.View != DaysView && sel.View != TotalsView {
		q.Wrong("view", invalid.Choice, "days, totals")
	}
	return sel
}

// MonthName returns the month as the API has it.
func (sel Selection) MonthName() string { return sel.Month.Since.Time().Format(attendance.MonthLayout) }

// Filename returns the name of the file in a form.
func (sel Selection) Filename(form sheet.Form) string {
	name := fmt.Sprintf("timesheet-%s-%s", sel.View, sel.MonthName())
	switch {
	case sel.UserID != 0:
		name += fmt.Sprint("-user-", sel.UserID)
	case sel.GroupID != 0:
		name += fmt.Sprint("-group-", sel.GroupID)
	}
	return name + "." + form.Extension()
}
