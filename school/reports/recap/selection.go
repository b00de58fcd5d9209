package recap

import (
	"cmp"
	"fmt"
	"math"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// View selects the layout of a sheet, which is the attendance report of one group.
type View string

// The views.
const (
	Days       View = "days"        // each day of a month, and the totals
	Totals     View = "totals"      // only the totals, for any period
	ReportCard View = "report_card" // days missed, including those in a pupil's earlier classes
)

// Selection specifies which sheets to read, and their layout.
type Selection struct {
	GroupID  uint64 // 0 for all groups that the caller may see
	Days     attendance.DayRange
	View     View
	Revision uint32 // the number of a closed month's stored copy; 0 for the current attendance codes
}

// Params returns the names of the query parameters that ReadSelection reads, appended to more.
func Params(more ...string) []string {
	return append(more, "group_id", "month", "from", "to", "view", "revision")
}

// ReadSelection parses the query parameters, and records any errors in q. Without dates, it selects the current month
// for the view Days, and the current semester for the other views.
func ReadSelection(q *input.Query, today attendance.Day) Selection {
	sel := Selection{
		GroupID: q.ID("group_id"), View: View(q.Text("view")), Revision: uint32(q.Number("revision", 1, math.MaxUint32, 0)),
	}

	// Determine the days. With explicit dates, the default view is Totals.
	hasMonth, hasDates := q.Text("month") != "", q.Text("from")+q.Text("to") != ""
	switch {
	case hasMonth && hasDates:
		q.Wrong("month", invalid.Conflict, "from or to")
	case hasMonth:
		var ok bool
		if sel.Days, ok = attendance.ParseMonth(q.Text("month")); !ok {
			sel.Days = today.Month()
			q.Wrong("month", invalid.NotMonth)
		}
	case hasDates || cmp.Or(sel.View, Days) != Days:
		sel.Days, sel.View = ReadDates(q, today), cmp.Or(sel.View, Totals)
	default:
		sel.Days = today.Month()
	}

	// Check that the view exists, and fits the other parameters.
	sel.View = cmp.Or(sel.View, Days)
	switch {
	case sel.View != Days && sel.View != Totals && sel.View != ReportCard:
		sel.View = Totals
		q.Wrong("view", invalid.Choice, "days, totals, report_card")
	case sel.View == Days && hasDates:
		q.Wrong("view", invalid.Requires, "month")
	case sel.Revision != 0 && (sel.GroupID == 0 || sel.View != Days):
		q.Wrong("revision", invalid.Requires, "group_id and the view days")
	}
	return sel
}

// ReadDates parses the query parameters from and to. A missing from is the first day of the semester that contains to,
// and a missing to is the last day of the semester that contains from. If both are missing, it returns today's
// semester.
func ReadDates(q *input.Query, today attendance.Day) attendance.DayRange {
	from, _ := attendance.ParseDay(q.Text("from")) // q.Dates below reports a malformed date.
	to, _ := attendance.ParseDay(q.Text("to"))
	semester := Semester(cmp.Or(from, to, today))
	days := q.Dates(attendance.Dates{First: semester.Since, Last: semester.Until - 1}).Days()
	if days.Since <= 0 {
		q.Wrong("from", invalid.OutOfRange)
	}
	if days.Len() > attendance.MaxDates {
		q.Wrong("to", invalid.Range, days.Since, days.Since+attendance.MaxDates-1)
	}
	return days
}

// Semester returns the semester that contains a day: January to June, or July to December.
func Semester(day attendance.Day) attendance.DayRange {
	t := day.Month().Since.Time()
	first := t.AddDate(0, -(int(t.Month())-1)%6, 0)
	return attendance.DayRange{Since: attendance.DateOf(first), Until: attendance.DateOf(first.AddDate(0, 6, 0))}
}

// Filename returns the name of the file in a form.
func (sel Selection) Filename(form sheet.Form) string {
	name := fmt.Sprintf("recap-%s-%s-%s", sel.View, sel.Days.Since, sel.Days.Until-1)
	if sel.View == Days {
		name = "recap-" + sel.Days.Since.Time().Format(attendance.MonthLayout)
	}
	if sel.GroupID != 0 {
		name += fmt.Sprint("-group-", sel.GroupID)
	}
	if sel.Revision != 0 {
		name += fmt.Sprint("-revision-", sel.Revision)
	}
	return name + "." + form.Extension()
}
