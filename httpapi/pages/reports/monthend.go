package reports

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/overview"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/monthend"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// At the end of a month, the principal resolves the open items, such as missing roll calls and undecided leave
// requests, and closes the month. Closing stores a fixed revision of each group's report (its sheet). The month's
// papers are these reports, printed for signature.

func (s *Pages) monthEndRoutes() []auth.Route {
	p := page.New(s.Site, "recap", s.readMonthEnd)
	papers := page.New(s.Site, "recap", readMonthPapers, page.WithParts("print")...)
	const route = paths.MonthEnd + "/{month}"
	return []auth.Route{
		page.Get(route, access.Principal, page.ShowAfter(p, allClosed)).FromHome(),
		page.Post(route, access.Principal, p.Form(closeAll)).FromHome(),
		page.Get(route+"/sheets", access.Principal, papers.Show).FromHome(),
		page.Get(route+"/excel", access.Principal, papers.Download(openMonthWorkbook)).FromHome(),
	}
}

func pathMonth(r *page.Request) (attendance.DayRange, error) {
	month, ok := attendance.ParseMonth(r.Var("month"))
	if !ok {
		return month, problem.NotFound("A month is named like 2026-11.")
	}
	return month, nil
}

// readMonthEnd reads the school's attendance rate, the open items, and how many groups have closed the month.
func (s *Pages) readMonthEnd(r *page.Request, d *MonthEnd) error {
	month, err := pathMonth(r)
	if err != nil {
		return err
	}
	lang := page.LangOf(r.Request)
	d.Month, d.Path = month.Since.Time(), schoolday.MonthEndOf(month)
	d.Recap = schoolday.RecapOf(recap.Selection{Days: month, View: recap.Days})
	r.Days = month
	// Warn if this node may lack check-ins of the month. Asks is set if closeAll has returned for a confirmation.
	d.Warning = recap.Warning(r.Incomplete().On(month), lang)
	d.Asks = d.Form.Problem == "" && r.PageStatus == http.StatusConflict

	return r.ReadState(func(tx *access.Scope) error {
		m, err := monthend.Read(r.Context(), tx, month)
		if err != nil {
			return err
		}
		d.School, d.Departments = uiSchool(recap.SchoolOf(m.Sheets), lang), len(m.Staff)
		if last := overview.LastMonth(tx); month.Since > last.Since {
			d.LastMonth = ui.Link{Name: lang.Month(last.Since.Time()), Href: schoolday.MonthEndOf(last)}
		}
		contents, err := monthend.ReadContents(tx, month)
		if err != nil {
			return err
		}
		d.TooLarge = contents.IsTooLarge()
		describeClosing(m, r.Kind() == access.Admin, d)

		d.Renewal = uiRenewal(tx, d.Path, lang, m.Sheets...)
		d.ToSign, err = overview.ReadToSign(tx, func(x attendance.Closing) bool {
			isChanged := func(s recap.Sheet) bool { return s.GroupID == x.GroupID && s.HasChanged() }
			return x.Month == month.Since && !slices.ContainsFunc(m.Sheets, isChanged)
		})
		if err != nil {
			return err
		}

		open, err := m.ReadOpen(r.Context(), tx)
		if err != nil {
			return err
		}
		if err := readOpenThings(tx, open, lang, d); err != nil || len(open.Rolls) == 0 {
			return err
		}
		return s.readMonthQuestions(r, tx, month, d)
	})
}

func uiSchool(school recap.School, lang ui.Lang) SchoolRecap {
	return SchoolRecap{
		Attendance: schoolday.AttendanceView(ui.Link{}, school.Tally, lang), Classes: len(school.Classes),
		Pupils: school.Pupils, Days: school.Days, HasUnknown: len(school.NotTaken) > 0,
	}
}

// describeClosing counts the groups that have and have not closed the month, and lists those that have changed since
// closing.
func describeClosing(m monthend.Month, mayRevise bool, d *MonthEnd) {
	for _, s := range m.Sheets {
		switch {
		case s.IsTooLong(): // The group has too many people for a stored revision.
			d.MaxPeople = attendance.MaxLines
		case len(s.Revisions) == 0:
			d.Waiting++
			d.Unfinished = d.Unfinished || s.IsUnfinished()
		default:
			d.Closed++
		}
		if s.HasChanged() {
			d.Changed = append(d.Changed, ui.Link{Name: s.Name, Href: schoolday.RecapOf(s.Selection)})
		}
	}
	d.NeedsReason = mayRevise && len(d.Changed) > 0
}

// readOpenThings adds a row for each outstanding task. If a row covers several sessions, its button opens the first
// session. All buttons return to this page.
func readOpenThings(tx *access.Scope, open monthend.Open, lang ui.Lang, d *MonthEnd) error {
	d.Seq = tx.Meta().Seq
	d.Count, d.Reviews = open.Len(), open.Reviews
	d.Lines = open.Lines
	rolls, errRolls := uiOpenRollCalls(tx, open.Rolls, lang, d.Path)
	disputes, err := uiOpenRollCalls(tx, open.Disputes, lang, d.Path)
	if err := cmp.Or(errRolls, err); err != nil {
		return err
	}
	d.Rolls, d.Disputes = rolls, disputes

	names := schoolday.ListNamesOf(tx)
	for _, f := range open.Requests {
		row, err := leave.RequestView(tx, f, d.Path)
		if err != nil {
			return err
		}
		if row.Name, err = names(f.Subject()); err != nil {
			return err
		}
		row.Href = page.Returning(schoolday.DayOf(f.Subject(), f.Days().Since), d.Path)
		d.Requests = append(d.Requests, row)
	}
	d.Requests, d.MoreRequests = page.ShortenQueue(d.Requests, leave.RequestEntry)

	for _, gap := range open.Gaps {
		link := linkToCorrect(tx, gap.User, gap.Sessions[0].Day, d.Path)
		d.Gaps = append(d.Gaps, OpenThing{Link: link, Dates: gap.Sessions.Dates(lang)})
	}
	d.Hours = uiOpenHours(tx, open.Hours, lang, d.Path)
	return nil
}

// uiOpenHours returns a row for each person with incomplete working time. Its link returns to back.
func uiOpenHours(tx *access.Scope, hours []monthend.Hours, lang ui.Lang, back string) (rows []OpenHours) {
	for _, h := range hours {
		rows = append(rows, OpenHours{
			Link:       linkToCorrect(tx, h.User, slices.Concat(h.NoCheckOut, h.Doubtful)[0].Day, back),
			NoCheckOut: h.NoCheckOut.Dates(lang), Doubtful: h.Doubtful.Dates(lang),
		})
	}
	return rows
}

// linkToCorrect returns a person's name, which links to her day if the caller may correct it.
func linkToCorrect(tx *access.Scope, u attendance.User, day attendance.Day, back string) ui.Link {
	link := ui.Link{Name: u.Name}
	if facts.MayChange(tx, nil, attendance.Correction{UserID: u.ID, Day: day, Reason: schoolday.AnyReason}) {
		link.Href = page.Returning(schoolday.DayOf(u.ID, day), back)
	}
	return link
}

// uiOpenRollCalls returns a row for each group, which links to its first roll call if the caller may take it.
func uiOpenRollCalls(tx *access.Scope, rolls []monthend.Roll, lang ui.Lang, back string) ([]OpenThing, error) {
	var rows []OpenThing
	for _, roll := range rolls {
		first := roll.Sessions[0]
		row := OpenThing{Link: ui.Link{Name: roll.Name}, Dates: roll.Sessions.Dates(lang)}
		may, err := tx.MayTakeRoll(roll.GroupID, first.Day)
		if err != nil {
			return nil, err
		}
		if may {
			row.Href = page.Returning(schoolday.RollCallPath(roll.GroupID, first.Day, first.Number), back)
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// readMonthQuestions reads the days of the month on which attendance was taken in no class. The page asks whether they
// were holidays.
func (s *Pages) readMonthQuestions(r *page.Request, tx *access.Scope, month attendance.DayRange, d *MonthEnd) error {
	school, err := s.Untaken.SchoolDuring(tx, month)
	if err != nil {
		return err
	}

	d.Questions, err = rollcall.QuestionsView(r, school.Questions)
	if err != nil {
		return err
	}
	for i := range d.Questions {
		d.Questions[i].Return = d.Path
	}
	return nil
}

// closeAll closes the month for all groups, and redirects to the printable reports. It first asks for confirmation if
// check-ins may be missing, or if there are more open items than the form showed.
func closeAll(r *page.Request, in *page.Form, d *MonthEnd) (page.Next, error) {
	month, err := pathMonth(r)
	if err != nil {
		return nil, err
	}
	if isRenewal(in) {
		err := renew(r, in, recap.Selection{Days: month, View: recap.Days})
		return page.Done(schoolday.MonthEndOf(month), "renewed").Naming(page.Details{Month: month.Since}), err
	}

	// The form carries the number of open items that it showed, and the last event at that time.
	accepted, err := in.Number("open", strconv.IntSize-1)
	if err != nil {
		return nil, err
	}
	seq, err := in.Number("shown", 63)
	if err != nil {
		return nil, err
	}

	task := bulk.Task{Kind: bulk.CloseMonth, Closing: bulk.Closing{
		Month: month, Shown: monthend.Shown{Open: int(accepted), Seq: seq},
		Reason: in.Get("reason"), Anyway: in.Get("anyway") != "",
	}}
	return page.Submit(r, in, d, schoolday.MonthEndOf(month), task, allClosed)
}

// allClosed is the conclusion of closeAll.
func allClosed(r *page.Request, _ *page.Form, d *MonthEnd, o bulk.Outcome) (page.Next, error) {
	month, err := pathMonth(r)
	if err != nil {
		return nil, err
	}
	if o.IsIncomplete && r.Incomplete().On(month) == 0 { // No check-ins are missing any more, so ask for a retry.
		d.Form.Problem = string(problem.CodeNotNow)
	}
	if o.IsIncomplete || o.HasMoreOpen {
		d.HasMoreOpen = o.HasMoreOpen
		return page.Stay(http.StatusConflict), nil
	}
	return page.Done(schoolday.MonthEndOf(month)+"/sheets", "closed", "print", "true").
		Naming(page.Details{Month: month.Since}), o.Err
}

// readPapers returns one part of the papers of a month.
func readPapers(
	r *page.Request, tx *access.Scope, month attendance.DayRange, choice page.PartChoice,
) (monthend.Papers, ui.PrintParts, error) {
	contents, err := monthend.ReadContents(tx, month)
	if err != nil {
		return monthend.Papers{}, ui.PrintParts{}, err
	}
	path := schoolday.MonthEndOf(month) + "/sheets"
	groups, parts := page.ChoosePart(choice, contents.Groups, sheetSection, path, "print", r.Params.Text("print"))
	p, err := contents.ReadPapers(r.Context(), tx, groups)
	return p, parts, err
}

// readMonthPapers reads one part of the month's printable reports. The parameter print opens the browser's print
// dialog.
func readMonthPapers(r *page.Request, d *MonthPapers) error {
	lang := page.LangOf(r.Request)
	d.Prints = r.Params.Flag("print")
	missing, choice := r.Incomplete(), r.ReadPartChoice()
	if err := r.Params.Done(); err != nil {
		return err
	}
	month, err := pathMonth(r)
	if err != nil {
		return err
	}

	var p monthend.Papers
	fresh, err := r.Read(r.Latest(), func(tx *access.Scope) (err error) {
		d.Now = page.Zone(tx.Params().Zone).Local(attendance.MillisOf(r.Began))
		p, d.Parts, err = readPapers(r, tx, month, choice)
		return err
	})
	if err != nil {
		return err
	}

	r.Days = month
	d.Warning = recap.Warning(missing.On(month), lang)
	d.Stale, d.AsOf = fresh.Stale, fresh.AsOf.In(d.Now.Location())
	d.Month, d.Path = month.Since.Time(), schoolday.MonthEndOf(month)
	// Print the school's summary, the classes, and the staff's timesheets. A paper that equals no revision is a draft.
	if len(p.Summary.Classes) > 0 {
		d.Sheets = append(d.Sheets, Paper{Table: p.Summary.Table(lang.OnPaper()), Class: "of-school"})
		d.HasDrafts = slices.ContainsFunc(p.Summary.Classes, func(s recap.Sheet) bool { return s.Revision == 0 })
	}
	for _, class := range p.Classes {
		d.Sheets = append(d.Sheets, recapPaper(class, lang))
		d.HasDrafts = d.HasDrafts || class.Revision == 0
	}
	for _, report := range p.Timesheets {
		d.Sheets = append(d.Sheets, Paper{Table: report.Summary(lang.OnPaper()), Class: "timesheet"})
		d.HasDrafts = d.HasDrafts || report.Fingerprint == ""
	}
	if p.IsEmpty() && !d.Parts.IsDivided() { // The month-end page explains why there is nothing to print.
		return r.Redirect(page.URL(d.Path, "min_index", web.Cursor(fresh.Index)))
	}
	return nil
}

// openMonthWorkbook returns the papers of a month as a file: all of them, unless the query names a part.
func openMonthWorkbook(r *page.Request) (page.Attachment, error) {
	month, err := pathMonth(r)
	if err != nil {
		return page.Attachment{}, err
	}

	missing, choice := r.Incomplete(), r.ReadPartChoice()
	name := "month-" + r.Var("month")
	var p monthend.Papers
	if err := r.ReadState(func(tx *access.Scope) error {
		contents, err := monthend.ReadContents(tx, month)
		if err != nil {
			return err
		}
		groups := contents.Groups
		if r.Params.Has(page.PartParam) {
			var parts ui.PrintParts
			groups, parts = page.ChoosePart(choice, groups, sheetSection, "")
			name += fmt.Sprint("-part-", parts.Number, "-of-", len(parts.All))
		} else if contents.IsTooLarge() {
			return nil
		}
		p, err = contents.ReadPapers(r.Context(), tx, groups)
		return err
	}); err != nil {
		return page.Attachment{}, err
	}
	if p.IsEmpty() {
		return page.Attachment{}, problem.NotFound("The month has no sheets, or too many for one file.")
	}

	return r.Workbook(name+".xlsx", p.Tables(missing.On(month), page.LangOf(r.Request))...)
}
