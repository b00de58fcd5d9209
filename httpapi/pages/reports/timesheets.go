package reports

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/reports/timesheet"
	"github.com/hadir-school/hadir/ui"
)

// This file serves the Timesheets page. A timesheet lists a staff member's attendance and working hours for each day of
// a period. A summary has one row of totals per person. A recap is another report, which contains a group's attendance
// codes, such as present or sick. Long reports are printed in parts of at most page.MaxPerPart people.

func (s *Pages) timesheetRoutes() []auth.Route {
	p := page.New(s.Site, "staff", s.readTimesheets, timesheet.Params(page.WithParts()...)...)
	return []auth.Route{page.Get(paths.Timesheets, access.Staff.About(access.Person), p.Show).FromHome()}
}

// timesheetParams returns the query parameters for sel and those in more, as pairs of name and value.
func timesheetParams(sel timesheet.Selection, more ...string) []string {
	more = append(more, "user_id", web.Cursor(sel.UserID), "group_id", web.Cursor(sel.GroupID))
	more = append(more, "view", string(sel.View))
	if sel.IsMonth() {
		return append(more, "month", sel.MonthName())
	}
	return append(more, "from", sel.Days.Since.String(), "to", (sel.Days.Until - 1).String())
}

// timesheetsOf returns the URL of the Timesheets page for sel.
func timesheetsOf(sel timesheet.Selection, more ...string) string {
	return page.URL(paths.Timesheets, timesheetParams(sel, more...)...)
}

// readTimesheets reads a summary, or the timesheets of the selected people. Callers who may see no department get their
// own timesheet.
func (s *Pages) readTimesheets(r *page.Request, d *Timesheets) error {
	q, lang := r.Params, page.LangOf(r.Request)
	missing := r.Incomplete() // Reasons why check-ins may be missing from the report.
	choice := r.ReadPartChoice()
	var report timesheet.Report
	fresh, err := r.Read(r.Latest(), func(tx *access.Scope) error {
		// Read the query. The form shows the dates as they were typed, even if they are invalid.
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

		// Read the report. Only a caller who oversees other staff gets tabs for the departments.
		departments, err := timesheet.Departments(tx, sel.Days)
		if err != nil {
			return err
		}
		if len(departments) > 0 || tx.ToOverseeStaff().Everyone() {
			d.Tabs = timesheetTabs(sel, tx.Viewer.ID, departments)
		} else if sel.GroupID == 0 {
			sel.UserID, sel.View = cmp.Or(sel.UserID, tx.Viewer.ID), timesheet.DaysView
		}
		report, err = readTimesheetPart(r, tx, sel, choice, d)
		if err != nil {
			return err
		}

		isOpen := func(s timesheet.Sheet) bool { return s.Revision == 0 }
		isClosed := len(report.Sheets) > 0 && !slices.ContainsFunc(report.Sheets, isOpen)
		d.IsLocked = isClosed && tx.Viewer.Role != attendance.Admin

		// Add the roll calls that are still missing, whether staff attendance was switched off, and today's attendance.
		if d.Untaken, err = rollcall.ReadUntakenStaff(tx, report, departments); err != nil {
			return err
		}
		pauses, err := tx.StaffPauses()
		if err != nil {
			return err
		}
		d.IsPaused = pauses.Overlaps(sel.Days)
		if sel.View == timesheet.TotalsView && sel.Days.Has(tx.Today()) {
			d.Today, err = s.readStaffToday(tx, departments, sel.GroupID)
		}
		return err
	})
	if problem.IsCode(err, problem.CodeInvalidQuery) || problem.IsCode(err, problem.CodeManyDays) {
		return r.Refuse(err)
	}
	if err != nil {
		return err
	}

	r.Days, d.Coverage = report.Days, page.CoverageView(report.Coverage)
	d.Warning = recap.Warning(missing.On(r.Days), lang)
	d.Stale, d.Now = fresh.Stale, page.Zone(report.Zone).Local(attendance.MillisOf(r.Began))
	d.AsOf, d.Period = fresh.AsOf.In(d.Now.Location()), report.Period(lang)
	d.Downloads = page.ReportDownloads(paths.Timesheets, lang, fresh, timesheetParams(report.Selection))
	linkTimesheets(report.Selection, d)
	fillTimesheets(report, choice, lang, d)
	return nil
}

// daysPerSlip determines how many timesheets fit in one part. A part has room for page.MaxPerPart (400) slips, which
// are small printouts for one person. A timesheet counts as one slip, plus one for every daysPerSlip days. A month
// therefore counts as 3 slips, and a part contains 133 people.
const daysPerSlip = 11

// readTimesheetPart reads the whole summary, or one part of the sheets of the selected people.
func readTimesheetPart(
	r *page.Request, tx *access.Scope, sel timesheet.Selection, choice page.PartChoice, d *Timesheets,
) (timesheet.Report, error) {
	describe := func(u attendance.User) page.PrintSection {
		return page.PrintSection{Name: u.Name, Size: 1 + sel.Days.Len()/daysPerSlip}
	}
	return timesheet.ReadPart(r.Context(), tx, sel, func(users []attendance.User) []attendance.User {
		if sel.View == timesheet.DaysView {
			d.TooLarge = len(users)*sel.Days.Len() > recap.MaxCodes
			users, d.Parts = page.ChoosePart(choice, users, describe, paths.Timesheets, timesheetParams(sel)...)
		}
		return users
	})
}

// readStaffToday reads today's attendance in the department with the id selected, or in all of groups if selected is 0.
func (s *Pages) readStaffToday(
	tx *access.Scope, groups []attendance.Group, selected uint64,
) (schoolday.StaffToday, error) {
	rolls, err := s.Rolls.All(tx) // A roll is a group's member list, with each member's current attendance.
	if err != nil {
		return schoolday.StaffToday{}, err
	}
	rolls = schoolday.StaffOf(slices.DeleteFunc(rolls, func(roll register.Roll) bool {
		isListed := slices.ContainsFunc(groups, func(g attendance.Group) bool { return g.ID == roll.Group.ID })
		return !isListed || (selected != 0 && selected != roll.Group.ID)
	}))

	// Count all members, but name only the notable members: those who are expected by now and not simply present.
	today := schoolday.CountStaff(rolls)
	for m := range schoolday.Everyone(rolls) {
		if code := schoolday.PartOf(*m); code != ui.Present && code != ui.NoSchool && code != ui.Later {
			href := schoolday.DayOf(m.ID, cmp.Or(m.Session.Day, tx.Today()))
			member := schoolday.StaffMember{
				Member: schoolday.MemberView(tx, m.Name, m.Mark), Href: href, Reason: leaveReason(*m).String(),
			}
			today.Notable = append(today.Notable, member)
		}
	}
	slices.SortStableFunc(today.Notable, func(a, b schoolday.StaffMember) int {
		return schoolday.ByUrgency(a.Member, b.Member)
	})
	today.Notable, today.More = page.ShortenQueue(today.Notable, func(m schoolday.StaffMember) page.ListEntry {
		return page.ListEntry{Name: page.WithNote(m.Name, m.Code.Letter())}
	})
	return today, nil
}

// leaveReason returns the reason of the approved leave note behind a member's attendance code, such as annual leave or
// official travel. It returns 0 if there is no such reason.
func leaveReason(m register.Member) attendance.NoteReason {
	for _, f := range slices.Backward(m.Notes) {
		n, _ := f.Content.(attendance.Note)
		// A departure, such as being sent home, is not a kind of leave.
		if n.State != attendance.Approved || n.Code != m.Code || n.Reason.IsDeparture() {
			continue
		}
		return n.Reason
	}
	return 0
}

// timesheetTabs returns the tabs of the page: all staff, each department, and the viewer's own timesheet.
func timesheetTabs(sel timesheet.Selection, viewer uint64, groups []attendance.Group) []TimesheetTab {
	tab := func(name string, user, group uint64) TimesheetTab {
		to := timesheet.Selection{UserID: user, GroupID: group, Days: sel.Days}
		link := ui.Link{Name: name, Href: timesheetsOf(to)}
		return TimesheetTab{Link: link, Own: user != 0, Current: sel.UserID == user && sel.GroupID == group}
	}
	tabs := []TimesheetTab{tab("", 0, 0)}
	for _, g := range groups {
		tabs = append(tabs, tab(g.Name, 0, g.ID))
	}
	return append(tabs, tab("", viewer, 0))
}

// linkTimesheets links the adjacent periods, the other view, and a department's recap of attendance codes.
func linkTimesheets(sel timesheet.Selection, d *Timesheets) {
	previous, next := sel.Adjacent()
	d.Previous, d.Next = timesheetsOf(previous), timesheetsOf(next)
	if sel.View == timesheet.TotalsView {
		other := sel
		other.View = timesheet.DaysView
		d.All = timesheetsOf(other)
	}
	if sel.GroupID != 0 && sel.IsMonth() {
		d.Codes = schoolday.RecapOf(recap.Selection{GroupID: sel.GroupID, Days: sel.Days, View: recap.Days}, "letters",
			"true")
	}
}

// fillTimesheets sets the tables. A name links to the person's sheet, and a date to the person's day.
func fillTimesheets(report timesheet.Report, choice page.PartChoice, lang ui.Lang, d *Timesheets) {
	if report.View == timesheet.TotalsView && len(report.Sheets) > 0 {
		// A summary is one table with a row for each person.
		t := report.Summary(lang.OnPaper())
		summary := Timesheet{Table: t, Totals: staffChips(report.Totals, lang)}
		summary.Doubts = timesheet.Reservations(lang, report.Sheets...)
		for _, s := range report.Sheets {
			href := timesheetsOf(timesheet.Selection{UserID: s.ID, Days: report.Days})
			summary.List = append(summary.List, personRow(ui.Link{Name: s.Name, Href: href}, s.Totals, lang))
		}
		list := summary.List
		summary.Link("name", func(row int) string { return list[row].Href })

		// Keep only the rows of the chosen part.
		describe := func(row TimesheetRow) page.PrintSection { return page.PrintSection{Name: row.Name, Size: 1} }
		summary.List, d.Parts = page.ChoosePart(choice, list, describe, paths.Timesheets,
			timesheetParams(report.Selection)...)
		first := (d.Parts.Number - 1) * page.MaxPerPart
		summary.Table = summary.Slice(first, first+len(summary.List))
		if d.Parts.IsDivided() {
			summary.Part = lang.Text("timesheets.part", d.Parts.Number, len(d.Parts.All), len(list))
		}
		d.Sheets = []Timesheet{summary}
		return
	}

	// Otherwise each person has a table with a row for each day.
	for _, s := range report.Sheets {
		t := report.Table(s, lang.OnPaper())
		t.Link("date", func(row int) string {
			if len(s.Days[row].Sessions) == 0 {
				return ""
			}
			return schoolday.DayOf(s.ID, s.Days[row].Date)
		})
		d.Sheets = append(d.Sheets, Timesheet{
			Table: t, NoGroup: len(s.Groups) == 0 && !d.IsPaused, Totals: staffChips(s.Totals, lang),
			List: dayRows(t), Doubts: timesheet.Reservations(lang, s),
		})
	}
}

// kindTones maps a kind of day to the colour of its chip. The kinds of leave are omitted, and get "info".
var kindTones = map[timesheet.Kind]string{
	timesheet.Present: "good", timesheet.Late: "warn", timesheet.Absent: "bad", timesheet.Unknown: "warn",
}

// staffChips returns a chip (a small coloured label) for each total that is not 0.
func staffChips(t timesheet.Totals, lang ui.Lang) (chips []ui.Chip) {
	add := func(applies bool, tone, number, name string) {
		if applies {
			chips = append(chips, ui.Chip{Tone: tone, Text: number + " " + strings.ToLower(lang.Text(name))})
		}
	}
	for k := timesheet.Present; k <= timesheet.Unknown; k++ {
		add(t.Days[k] > 0, cmp.Or(kindTones[k], "info"), lang.Decimal(t.Days[k].Days()), "sheet.staff.kind."+k.String())
	}
	if minutes := int(t.Worked); minutes > 0 {
		chips = append(chips, ui.Chip{Tone: "plain", Text: lang.Text("timesheets.worked", minutes/60, minutes%60)})
	}
	add(t.Late > 0, "plain", lang.Decimal(float64(t.Late)), "timesheets.late")
	add(t.Early > 0, "plain", lang.Decimal(float64(t.Early)), "sheet.staff.column.early")
	add(t.NoCheckOuts > 0, "plain", lang.Decimal(float64(t.NoCheckOuts)), "sheet.staff.column.no_check_out")
	add(t.Doubtful > 0, "warn", lang.Decimal(float64(t.Doubtful)), "sheet.staff.column.doubtful")
	add(t.Remote > 0, "warn", lang.Decimal(float64(t.Remote)), "sheet.staff.column.remote")
	return chips
}

// personRow returns a row of a summary. Its chips are the unusual days, and its note has the other totals.
func personRow(link ui.Link, t timesheet.Totals, lang ui.Lang) TimesheetRow {
	row := TimesheetRow{Link: link}
	var usual []string
	for _, chip := range staffChips(t, lang) {
		if chip.Tone == "good" || chip.Tone == "plain" {
			usual = append(usual, chip.Text)
		} else {
			row.Chips = append(row.Chips, chip)
		}
	}
	row.Note = strings.Join(usual, " · ")
	return row
}

// dayRows returns the days of a person's table, the latest first. It omits those on which nothing has happened.
func dayRows(t sheet.Table) (rows []TimesheetRow) {
	for i := range t.Len {
		var row TimesheetRow
		var figures []string
		for _, column := range t.Columns {
			switch cell := column.Cell(i); {
			case column.Class == "date":
				row.Link = ui.Link{Name: cell.Text, Href: cell.Href}
			case column.Class == "letters":
				code, _ := attendance.ParseCode(cell.Class)
				row.Code = schoolday.Codes[code]
			case column.Class == "remarks":
				row.Remarks = cell.Text
			case cell.Text != "":
				figures = append(figures, column.Title+" "+cell.Text)
			}
		}

		row.Note = strings.Join(figures, " · ")
		if row.Note != "" || (row.Code != ui.NoSchool && row.Code != ui.NotYet) {
			rows = append(rows, row)
		}
	}
	slices.Reverse(rows)
	return rows
}

// timesheetInstead returns the URL of the timesheet to show instead of a recap, or "" to show the recap. The timesheet
// replaces the monthly recap of a single staff department, if the caller may see it.
func timesheetInstead(tx *access.Scope, sel recap.Selection, l recap.List, params ...string) (string, error) {
	isLiveByDay := sel.View == recap.Days && sel.Revision == 0 // A revision is the stored result of a closed month.
	if !isLiveByDay || l.IsTooLarge {
		return "", nil
	}
	if len(l.Sheets) != 1 || !l.Sheets[0].IsOfStaff() {
		return "", nil
	}
	id := l.Sheets[0].GroupID
	departments, err := timesheet.Departments(tx, sel.Days)
	if err != nil {
		return "", err
	}
	if !slices.ContainsFunc(departments, func(g attendance.Group) bool { return g.ID == id }) {
		return "", nil
	}
	return timesheetsOf(timesheet.Selection{GroupID: id, Days: sel.Days}, params...), nil
}
