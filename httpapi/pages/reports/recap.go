package reports

import (
	"errors"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/monthend"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// The recap is the attendance report of a month or a semester. It has one sheet (a table) per group, with a row per
// person. Closing a month stores the sheet as a numbered revision, which later changes do not affect. A sheet has three
// views: the attendance codes of each day of a month (Days), the totals of a period (Totals), and the missed days for
// report cards (ReportCard).

var recapParams = recap.Params(page.WithParts("all", "start", "letters", "sort")...)

func (s *Pages) recapRoutes() []auth.Route {
	p := page.New(s.Site, "recap", readRecap, recapParams...)
	return []auth.Route{
		page.Get(paths.Recap, access.Staff.About(access.People), p.Show).FromHome(),
		page.Post(paths.Recap, access.Principal, p.Form(closeMonth)).FromHome(),
	}
}

// readRecap reads a single sheet, or a list of several. For the month of a staff department, it redirects to the
// department's timesheet, and for a club to its meetings. It has these parameters besides the selection:
//
// "all" shows all sheets, for printing. "start" is the first group for which a long list shows numbers. "letters" shows
// a department's attendance codes instead of redirecting. "sort" orders the rows for a phone.
func readRecap(r *page.Request, d *Recap) error {
	q, lang := r.Params, page.LangOf(r.Request)
	all, choice := q.Flag("all"), r.ReadPartChoice()
	start, codes := q.ID("start"), q.Flag("letters")
	var redirectTo, missingRollURL string
	var sel recap.Selection
	var list recap.List
	var zone page.Zone
	var openHours []OpenHours
	var seesSchool, mayClose, byName bool
	missing := r.Incomplete() // the reasons why this node may lack check-ins
	fresh, err := r.Read(r.Latest(), func(tx *access.Scope) (err error) {
		// Find what the caller may see, and link the other groups and periods.
		sel, zone = recap.ReadSelection(q, tx.Today()), page.Zone(tx.Params().Zone)
		mayClose, byName = tx.MayCloseMonth(), schoolday.ReadsByName(q, sel.View)
		view := tx.ToSeeRecaps(sel.Days)
		own, err := view.OfferedGroups(sel.Days, sel.GroupID)
		if err != nil {
			return err
		}
		if len(own) > 1 || view.Everyone() {
			d.Index = indexOf(sel, all)
		}
		seesSchool = view.AllPupils()
		d.NoClass = len(own) == 0 && !view.Everyone()
		linkPeriods(sel, tx.Today(), d)
		// Read the list of all groups, one printable part of their sheets, or one group's sheet.
		switch err = q.Done(); {
		case err != nil:
		case sel.GroupID == 0 && !all:
			list, err = recap.ReadList(r.Context(), tx, sel, start)
		case sel.GroupID == 0:
			list, d.Parts, err = readRecapPart(r, tx, sel, choice)
		default:
			list.Sheets, err = recap.Read(r.Context(), tx, sel)
		}
		if err != nil {
			return err
		}
		if sel.View == recap.ReportCard && sel.GroupID == 0 { // Staff get no report card.
			list.Sheets = slices.DeleteFunc(list.Sheets, recap.Sheet.IsOfStaff)
		}
		if !codes && r.PageStatus == http.StatusOK {
			if list.Sheets, d.Clubs, err = lesson.WithoutClubs(tx, list.Sheets, own, sel); err != nil {
				return err
			}
		}
		if len(list.Sheets) == 0 && len(d.Clubs) == 1 && !d.Parts.IsDivided() {
			redirectTo = d.Clubs[0].Href
		} else if !all && !codes && r.PageStatus == http.StatusOK {
			redirectTo, err = timesheetInstead(tx, sel, list, "did", d.Form.Done, "min_index", q.Text("min_index"))
		}
		if err == nil && len(list.Sheets) == 1 {
			missingRollURL, err = schoolday.OpenRollOf(tx, list.Sheets[0])
		}
		if err == nil && len(list.Sheets) == 1 {
			d.Earlier, err = readEarlierNotice(tx, list.Sheets[0], lang)
		}
		if err == nil && len(list.Sheets) == 1 && !d.Parts.IsDivided() {
			err = readRevisions(tx, list.Sheets[0], sel.Revision != 0, lang, d)
		}
		if err == nil && len(list.Sheets) == 1 && mayClose && sel.View == recap.Days && redirectTo == "" {
			openHours, err = readOpenHours(r, tx, list.Sheets[0])
		}
		return err
	})

	// Fill the form for the period before handling errors, so that a refused query keeps its dates.
	if sel.View != recap.Days {
		d.Values = typedDates(r, sel.Days)
	}
	r.Days = sel.Days
	d.Warning = recap.Warning(missing.On(r.Days), lang)
	d.Period = sel.Heading(lang)
	if problem.IsCode(err, problem.CodeInvalidQuery) || problem.IsCode(err, problem.CodeManyDays) {
		return r.Refuse(err)
	}
	if err != nil {
		return err
	}
	if redirectTo != "" {
		return r.Redirect(redirectTo)
	}
	// Show whole tables for one group or for printing, and otherwise a line for each group.
	d.Stale, d.Now = fresh.Stale, zone.Local(attendance.MillisOf(r.Began))
	d.AsOf = fresh.AsOf.In(d.Now.Location())
	d.Downloads = page.ReportDownloads(paths.Recap, lang, fresh, schoolday.ParamsOf(sel))
	d.All = schoolday.RecapOf(sel, "all", "true")
	d.TooLarge, d.Coverage = list.IsTooLarge, page.CoverageView(recap.CoverageOf(list.Sheets...))
	single := len(list.Sheets) == 1 && !list.IsTooLarge && !d.Parts.IsDivided()
	for _, group := range list.Sheets {
		if all || single {
			d.Sheets = append(d.Sheets, recapPaper(group, lang))
		} else {
			d.List = append(d.List, schoolday.SummaryView(group, lang))
		}
	}
	// Report cards include a pupil's absences in earlier groups, so their sum would count those days twice.
	if len(d.List) > 1 && seesSchool && !list.IsTooLarge && sel.View != recap.ReportCard {
		d.School = uiSchool(recap.SchoolOf(list.Sheets), lang)
	}
	// Link the related reports: those of the school from the list, and the leave notes from a class.
	if seesSchool && sel.GroupID == 0 && !all && len(list.Sheets) > 0 {
		d.Summary = page.URL(paths.Summary, schoolday.DatesOf(sel.Days)...)
		d.Absentees = page.URL(paths.Absentees, "date", min(attendance.DateOf(d.Now), sel.Days.Until-1).String())
	}
	d.Pupils = pupilTableOf(sel, list.Sheets)
	if single && !list.Sheets[0].IsOfStaff() && list.Sheets[0].HasRoll {
		d.Notes = page.URL(paths.ClassNotes,
			schoolday.DatesOf(sel.Days, "group_id", web.Cursor(list.Sheets[0].GroupID))...)
	}
	if single {
		d.Digest = schoolday.DigestView(list.Sheets[0], byName, lang)
		d.Digest.Status, d.Digest.Roll = d.Sheets[0].Status, missingRollURL
	}
	// Staff have no report card, so do not link that view.
	if single && list.Sheets[0].IsOfStaff() && sel.View != recap.ReportCard {
		d.Views = slices.DeleteFunc(d.Views, func(l ui.Link) bool { return l.Name == string(recap.ReportCard) })
	}
	// Offer to close the month.
	if !mayClose || sel.View != recap.Days {
		return nil
	}
	if single {
		d.Close = uiClose(list.Sheets[0], r.Kind() == access.Admin)
		d.Close.Hours, d.Close.Asks = openHours, r.PageStatus == http.StatusConflict
	}
	if sel.GroupID == 0 && len(list.Sheets) > 0 {
		d.MonthEnd = schoolday.MonthEndOf(sel.Days)
	}
	return nil
}

// readRecapPart reads one part of the sheets of all groups.
func readRecapPart(
	r *page.Request, tx *access.Scope, sel recap.Selection, choice page.PartChoice,
) (list recap.List, parts ui.PrintParts, err error) {
	groups, err := recap.ReadContents(tx, sel)
	if err != nil {
		return list, parts, err
	}
	list.IsTooLarge = groups.People()*sel.Days.Len() > recap.MaxCodes // counts attendance codes
	if sel.View == recap.ReportCard {
		groups = slices.DeleteFunc(groups, func(e recap.Entry) bool { return e.IsOfStaff })
	}

	groups, parts = page.ChoosePart(choice, groups, sheetSection, paths.Recap,
		append(schoolday.ParamsOf(sel), "all", "true")...)
	list.Sheets, err = groups.Read(r.Context(), tx, sel)
	return list, parts, err
}

// sheetSection describes the sheet of a group. A sheet is signed as a whole, so it is never split.
func sheetSection(e recap.Entry) page.PrintSection {
	return page.PrintSection{Name: e.Name, Size: e.People}
}

// indexOf returns the URL of the list of all groups, or "" on that page.
func indexOf(sel recap.Selection, all bool) string {
	if sel.GroupID == 0 && !all {
		return ""
	}
	return schoolday.RecapOf(recap.Selection{Days: sel.Days, View: sel.View})
}

// linkPeriods links the other views and the adjacent months or semesters.
func linkPeriods(sel recap.Selection, today attendance.Day, d *Recap) {
	link := func(view recap.View, days attendance.DayRange) string {
		return schoolday.RecapOf(recap.Selection{GroupID: sel.GroupID, Days: days, View: view})
	}
	// When the user switches to the month, show the month of the period that is closest to today.
	month, semester := min(max(today, sel.Days.Since), sel.Days.Until-1).Month(), sel.Days
	periodOf := recap.Semester
	if sel.View == recap.Days {
		semester, periodOf = recap.Semester(sel.Days.Since), attendance.Day.Month
	}
	d.View, d.GroupID = string(sel.View), sel.GroupID
	shown := periodOf(sel.Days.Since)
	d.Previous, d.Next = link(sel.View, periodOf(shown.Since-1)), link(sel.View, periodOf(shown.Until))
	d.Views = []ui.Link{
		{Name: string(recap.Days), Href: link(recap.Days, month)},
		{Name: string(recap.Totals), Href: link(recap.Totals, semester)},
		{Name: string(recap.ReportCard), Href: link(recap.ReportCard, semester)},
	}
}

// recapPaper returns the table of a sheet. A name links to the person's month.
func recapPaper(s recap.Sheet, lang ui.Lang) Paper {
	table := s.Table
	if s.IsOfStaff() {
		table = s.StaffTable
	}
	t := table(lang.OnPaper())
	t.Period = s.Heading(lang)
	t.Link("name", func(row int) string { return schoolday.DayOf(s.Rows[row].ID, s.Rows[row].First) })
	return Paper{Table: t, Class: "of-" + string(s.View)}
}

// uiClose returns the form that closes a sheet's month. If the sheet has changed since it was closed, the form is
// offered only if mayRevise is true.
func uiClose(s recap.Sheet, mayRevise bool) (c Close) {
	if s.IsTooLong() {
		c.MaxPeople = attendance.MaxLines
	}
	if !s.NeedsClosing() || (s.HasChanged() && !mayRevise) {
		return c
	}
	if s.IsUnfinished() {
		return Close{Unfinished: true}
	}
	return Close{Action: schoolday.RecapOf(s.Selection), NeedsReason: s.HasChanged(), NotTaken: uiOpenRolls(s)}
}

// readOpenHours returns the staff on a sheet whose working time is incomplete.
func readOpenHours(r *page.Request, tx *access.Scope, s recap.Sheet) ([]OpenHours, error) {
	hours, err := monthend.ReadHours(r.Context(), tx, s)
	if err != nil {
		return nil, err
	}
	return uiOpenHours(tx, hours, page.LangOf(r.Request), schoolday.RecapOf(s.Selection, "letters", "true")), nil
}

// uiOpenRolls returns the sessions of a sheet in which attendance was not taken. They link to their roll calls only if
// the sheet belongs to a class that still exists.
func uiOpenRolls(s recap.Sheet) (rolls []OpenRoll) {
	hasSecond := slices.ContainsFunc(s.NotTaken, func(x recap.Session) bool { return x.Number > 1 })
	for _, x := range s.NotTaken {
		roll := OpenRoll{Day: x.Day.Time()}
		if hasSecond {
			roll.Session = x.Number
		}
		if s.HasRoll {
			roll.Href = schoolday.RollCallPath(s.GroupID, x.Day, x.Number)
		}
		rolls = append(rolls, roll)
	}
	return rolls
}

// closeMonth closes the month of the group in the query. It first asks for confirmation if check-ins may be missing, if
// attendance was not taken in a session, or if working time is incomplete.
func closeMonth(r *page.Request, in *page.Form, _ *Recap) (page.Next, error) {
	q := r.Params
	for _, name := range recapParams {
		if q.Has(name) && name != "group_id" && name != "month" { // The other parameters select no month.
			q.Wrong(name, invalid.Unknown)
		}
	}
	sel := recap.ReadSelection(q, 0)
	for _, name := range []string{"group_id", "month"} {
		if q.Text(name) == "" {
			q.Wrong(name, invalid.Missing)
		}
	}
	if err := q.Done(); err != nil {
		return page.ErrorPage(err), nil
	}

	named := page.Details{Group: sel.GroupID, Month: sel.Days.Since}
	if isRenewal(in) {
		return page.Done(paths.Recap, "renewed", schoolday.ParamsOf(sel)...).Naming(named), renew(r, in, sel)
	}

	closed := page.Done(paths.Recap, "closed", schoolday.ParamsOf(sel)...).Naming(named)
	if in.Get("anyway") != "" {
		_, err := recap.Close(r.Context(), r.Caller, sel, in.Get("reason"))
		return closed, err
	}
	if r.Incomplete().On(sel.Days) != 0 {
		return page.Stay(http.StatusConflict), nil
	}
	err := monthend.CloseIfComplete(r.Context(), r.Caller, sel, in.Get("reason"))
	if errors.Is(err, monthend.ErrMoreOpen) {
		return page.Stay(http.StatusConflict), nil
	}
	return closed, err
}
