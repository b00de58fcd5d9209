package pages

import (
	"cmp"
	"net/url"
	"slices"

	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/school/access"
	"hadir/school/problem"
	"hadir/school/reports/recap"
	"hadir/school/reports/timesheet"
	"hadir/ui"
)

const timesheetsPath = "/timesheets"

func (s *Site) timesheetRoutes() []auth.Route {
	p := newPage(s, "staff", readTimesheets, timesheet.Params()...)
	return []auth.Route{get(timesheetsPath, access.Staff.About(access.Person), p.show)}
}

// timesheetParams returns the pairs of parameters that make a selection, and some more.
func timesheetParams(sel timesheet.Selection, more ...string) []string {
	more = append(more, "user_id", web.Cursor(sel.UserID), "group_id", web.Cursor(sel.GroupID))
	more = append(more, "view", string(sel.View))
	if sel.IsMonth() {
		return append(more, "month", sel.MonthName())
	}
	return append(more, "from", sel.Days.Since.String(), "to", (sel.Days.Until - 1).String())
}

func timesheetsOf(sel timesheet.Selection, more ...string) string {
	return address(timesheetsPath, timesheetParams(sel, more...)...)
}

// readTimesheets reads a summary, or the sheets of the selected people. Callers who see no department get their own.
func readTimesheets(r *request, d *ui.Timesheets) error {
	q, lang := r.query, langOf(r.Request)
	d.Warning = recap.Warning(r.Incomplete(), lang)
	var report timesheet.Report
	fresh, err := r.Read(r.latest(), func(tx *access.Scope) error {
		sel := timesheet.ReadSelection(q, tx.Today())
		d.Values = url.Values{
			"from": {cmp.Or(q.Text("from"), sel.Days.Since.String())},
			"to":   {cmp.Or(q.Text("to"), (sel.Days.Until - 1).String())},
		}
		d.UserID, d.GroupID = sel.UserID, sel.GroupID
		d.View = q.Text("view")
		if err := q.Done(); err != nil {
			return err
		}

		departments, err := timesheet.Departments(tx, sel.Days)
		if err != nil {
			return err
		}
		if len(departments) > 0 || tx.ToOverseeStaff().Everyone() {
			d.Tabs = timesheetTabs(sel, tx.Viewer.ID, departments)
		} else if sel.GroupID == 0 {
			sel.UserID, sel.View = cmp.Or(sel.UserID, tx.Viewer.ID), timesheet.DaysView
		}
		report, err = timesheet.Read(r.Context(), tx, sel)
		return err
	})
	if problem.IsCode(err, problem.CodeInvalidQuery) || problem.IsCode(err, problem.CodeManyDays) {
		return r.refuse(err)
	}
	if err != nil {
		return err
	}

	d.Stale, d.Now = fresh.Stale, site(report.Zone).local(attendance.MillisOf(r.Began))
	d.AsOf, d.Period = fresh.AsOf.In(d.Now.Location()), report.Period(lang)
	d.Downloads = reportDownloads(timesheetsPath, lang, fresh, timesheetParams(report.Selection))
	linkTimesheets(report.Selection, d)
	fillTimesheets(report, lang, d)
	return nil
}

func timesheetTabs(sel timesheet.Selection, viewer uint64, groups []attendance.Group) []ui.TimesheetTab {
	tab := func(name string, user, group uint64) ui.TimesheetTab {
		to := timesheet.Selection{UserID: user, GroupID: group, Days: sel.Days}
		link := ui.Link{Name: name, Href: timesheetsOf(to)}
		return ui.TimesheetTab{Link: link, Own: user != 0, Current: sel.UserID == user && sel.GroupID == group}
	}
	tabs := []ui.TimesheetTab{tab("", 0, 0)}
	for _, g := range groups {
		tabs = append(tabs, tab(g.Name, 0, g.ID))
	}
	return append(tabs, tab("", viewer, 0))
}

// linkTimesheets links the adjacent periods, the other view, and the letters of a department.
func linkTimesheets(sel timesheet.Selection, d *ui.Timesheets) {
	previous, next := sel.Adjacent()
	d.Previous, d.Next = timesheetsOf(previous), timesheetsOf(next)
	if sel.View == timesheet.TotalsView {
		other := sel
		other.View = timesheet.DaysView
		d.All = timesheetsOf(other)
	}
	if sel.GroupID != 0 && sel.IsMonth() {
		d.Letters = recapOf(recap.Selection{GroupID: sel.GroupID, Days: sel.Days, View: recap.Days}, "letters", "true")
	}
}

// fillTimesheets sets the tables. A name links to the person's sheet, and a date to the person's day.
func fillTimesheets(report timesheet.Report, lang ui.Lang, d *ui.Timesheets) {
	if report.View == timesheet.TotalsView && len(report.Sheets) > 0 {
		t := report.Summary(lang)
		t.Link("name", func(row int) string {
			return timesheetsOf(timesheet.Selection{UserID: report.Sheets[row].ID, Days: report.Days})
		})
		d.Sheets = []ui.Timesheet{{Table: t}}
		return
	}
	for _, s := range report.Sheets {
		t := report.Table(s, lang)
		t.Link("date", func(row int) string {
			if len(s.Days[row].Sessions) == 0 {
				return ""
			}
			return dayOf(s.ID, s.Days[row].Date)
		})
		d.Sheets = append(d.Sheets, ui.Timesheet{Table: t, NoGroup: len(s.Groups) == 0})
	}
}

// timesheetInstead returns the URL of the timesheet that stands for a recap, or "". That is so for the month of one
// department with staff, if the caller may see its timesheet.
func timesheetInstead(tx *access.Scope, sel recap.Selection, l recap.List, params ...string) (string, error) {
	if sel.View != recap.Days || sel.Revision != 0 || l.IsTooLarge || len(l.Sheets) != 1 || !l.Sheets[0].IsOfStaff() {
		return "", nil
	}
	id := l.Sheets[0].GroupID
	departments, err := timesheet.Departments(tx, sel.Days)
	if !slices.ContainsFunc(departments, func(g attendance.Group) bool { return g.ID == id }) {
		return "", err
	}
	return timesheetsOf(timesheet.Selection{GroupID: id, Days: sel.Days}, params...), err
}
