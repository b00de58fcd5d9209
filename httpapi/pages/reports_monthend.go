package pages

import (
	"bytes"
	"errors"
	"net/http"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/monthend"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

func (s *Site) monthEndRoutes() []auth.Route {
	p, papers := newPage(s, "recap", s.readMonthEnd), newPage(s, "recap", readMonthPapers, "print")
	const route = monthEndPath + "/{month}"
	return []auth.Route{
		get(route, access.Principal, p.show).FromHome(),
		post(route, access.Principal, p.form(closeAll)).FromHome(),
		get(route+"/sheets", access.Principal, papers.show).FromHome(),
		get(route+"/excel", access.Principal, p.download(openMonthWorkbook)).FromHome(),
	}
}

func pathMonth(r *request) (attendance.DayRange, error) {
	month, ok := attendance.ParseMonth(r.Var("month"))
	if !ok {
		return month, problem.NotFound("A month is named like 2026-11.")
	}
	return month, nil
}

// readMonthEnd reads the school's figure, what is open, and how far the month is closed.
func (s *Site) readMonthEnd(r *request, d *ui.MonthEnd) error {
	month, err := pathMonth(r)
	if err != nil {
		return err
	}
	lang := langOf(r.Request)
	d.Month, d.Path = month.Since.Time(), monthEndOf(month)
	d.Recap = recapOf(recap.Selection{Days: month, View: recap.Days})
	r.days = month
	d.Warning = recap.Warning(r.Incomplete().On(month), lang)
	d.Asks = d.Form.Problem == "" && r.status == http.StatusConflict

	return r.readState(func(tx *access.Scope) error {
		m, err := monthend.Read(r.Context(), tx, month)
		if err != nil {
			return err
		}
		d.School, d.Departments = uiSchool(recap.SchoolOf(m.Sheets), lang), len(m.Staff)
		if last := lastMonth(tx); month.Since > last.Since {
			d.LastMonth = ui.Link{Name: lang.Month(last.Since.Time()), Href: monthEndOf(last)}
		}
		d.TooLarge = m.IsTooLarge()
		describeClosing(m, r.Kind() == access.Admin, d)

		open, err := m.ReadOpen(tx)
		if err != nil {
			return err
		}
		if err := readOpenThings(tx, open, lang, d); err != nil || len(open.Rolls) == 0 {
			return err
		}
		return s.readMonthQuestions(r, tx, month, d)
	})
}

func uiSchool(school recap.School, lang ui.Lang) ui.SchoolRecap {
	return ui.SchoolRecap{
		Attendance: uiAttendance(ui.Link{}, school.Totals, lang), Classes: len(school.Classes),
		Pupils: school.Pupils, Days: school.Days, HasUnknown: len(school.NotTaken) > 0,
	}
}

// describeClosing sorts the groups by their state.
func describeClosing(m monthend.Month, mayRevise bool, d *ui.MonthEnd) {
	for _, s := range m.Sheets {
		switch {
		case s.IsTooLong():
			d.MaxPeople, d.AwaitsUpgrade = s.MaxRows(), s.AwaitsUpgrade()
		case len(s.Revisions) == 0:
			d.Waiting++
			d.Unfinished = d.Unfinished || s.IsUnfinished()
			d.StoresAbsent = !s.CanStoreUnknown()
		default:
			d.Closed++
		}
		if s.HasChanged() {
			d.Changed = append(d.Changed, ui.Link{Name: s.Name, Href: recapOf(s.Selection)})
		}
	}
	d.NeedsReason = mayRevise && len(d.Changed) > 0
}

// readOpenThings adds a row for each open thing. Its button is for the first session, and returns to this page.
func readOpenThings(tx *access.Scope, open monthend.Open, lang ui.Lang, d *ui.MonthEnd) error {
	d.Seq = tx.Meta().Seq
	d.Count, d.Reviews = open.Len(), open.Reviews
	for _, roll := range open.Rolls {
		first := roll.Sessions[0]
		row := ui.OpenThing{Link: ui.Link{Name: roll.Name}, Dates: roll.Sessions.Dates(lang)}
		may, err := tx.MayTakeRoll(roll.GroupID, first.Day)
		if err != nil {
			return err
		}
		if may {
			row.Href = returning(rollCallPath(roll.GroupID, first.Day, first.Number), d.Path)
		}
		d.Rolls = append(d.Rolls, row)
	}

	names := listNamesOf(tx)
	for _, f := range open.Requests {
		row, err := uiRequest(tx, f, d.Path)
		if err != nil {
			return err
		}
		if row.Name, err = names(f.Subject()); err != nil {
			return err
		}
		row.Href = returning(dayOf(f.Subject(), f.Days().Since), d.Path)
		d.Requests = append(d.Requests, row)
	}

	for _, gap := range open.Gaps {
		day := gap.Sessions[0].Day
		row := ui.OpenThing{Link: ui.Link{Name: gap.Name}, Dates: gap.Sessions.Dates(lang)}
		if facts.MayChange(tx, nil, attendance.Correction{UserID: gap.ID, Day: day, Reason: anyReason}) {
			row.Href = returning(dayOf(gap.ID, day), d.Path)
		}
		d.Gaps = append(d.Gaps, row)
	}
	return nil
}

// readMonthQuestions reads the days of the month on which no class was taken. They may be holidays.
func (s *Site) readMonthQuestions(r *request, tx *access.Scope, month attendance.DayRange, d *ui.MonthEnd) error {
	school, err := s.Untaken.School(tx)
	if err != nil {
		return err
	}
	var runs []attendance.Dates
	for _, run := range school.Questions {
		if days := run.Days().Within(month); !days.IsEmpty() {
			runs = append(runs, attendance.Dates{First: days.Since, Last: days.Until - 1})
		}
	}

	d.Questions, err = uiQuestions(r, runs)
	if err != nil {
		return err
	}
	for i := range d.Questions {
		d.Questions[i].Return = d.Path
	}
	return nil
}

// closeAll closes all groups, and leads to their papers. It asks first while check-ins may be missing, or if more is
// open than the form has shown.
func closeAll(r *request, in *form, d *ui.MonthEnd) (next, error) {
	month, err := pathMonth(r)
	if err != nil {
		return nil, err
	}
	accepted, err := in.number("open", strconv.IntSize-1)
	if err != nil {
		return nil, err
	}
	seq, err := in.number("shown", 63)
	if err != nil {
		return nil, err
	}
	if r.Incomplete().On(month) != 0 && in.text("anyway") == "" {
		return stay(http.StatusConflict), nil
	}

	err = monthend.Close(r.Context(), r.Caller, month, monthend.Shown{Open: int(accepted), Seq: seq}, in.text("reason"))
	if errors.Is(err, monthend.ErrMoreOpen) {
		d.HasMoreOpen = true
		return stay(http.StatusConflict), nil
	}
	return done(monthEndOf(month)+"/sheets", "closed", "print", "true"), err
}

// readPapers returns the papers of the month in the path, or none if they are too many.
func readPapers(r *request, tx *access.Scope) (month attendance.DayRange, p monthend.Papers, err error) {
	if month, err = pathMonth(r); err != nil {
		return month, p, err
	}
	m, err := monthend.Read(r.Context(), tx, month)
	if err != nil || m.IsTooLarge() {
		return month, p, err
	}
	p, err = m.ReadPapers(r.Context(), tx)
	return month, p, err
}

// readMonthPapers reads all sheets of a month. The parameter print opens the browser's dialog.
func readMonthPapers(r *request, d *ui.MonthPapers) error {
	lang := langOf(r.Request)
	d.Prints = r.query.Flag("print")
	missing := r.Incomplete()
	if err := r.query.Done(); err != nil {
		return err
	}
	var month attendance.DayRange
	var p monthend.Papers
	var labels sheetNames
	fresh, err := r.Read(r.latest(), func(tx *access.Scope) (err error) {
		d.Now = siteZone(tx.Params().Zone).local(attendance.MillisOf(r.Began))
		month, p, err = readPapers(r, tx)
		if err != nil {
			return err
		}
		labels = readSheetNames(tx, p.Classes)
		return nil
	})
	if err != nil {
		return err
	}

	r.days = month
	d.Warning = recap.Warning(missing.On(month), lang)
	d.Stale, d.AsOf = fresh.Stale, fresh.AsOf.In(d.Now.Location())
	d.Month, d.Path = month.Since.Time(), monthEndOf(month)
	if len(p.Classes) > 0 {
		d.Sheets = append(d.Sheets, ui.Paper{Table: p.Table(lang.OnPaper()), Class: "of-school"})
	}
	for _, class := range p.Classes {
		d.Sheets = append(d.Sheets, recapPaper(labels.onPaper(class), lang))
		d.HasDrafts = d.HasDrafts || class.Revision == 0
	}
	for _, report := range p.Timesheets {
		d.Sheets = append(d.Sheets, ui.Paper{Table: report.Summary(lang.OnPaper()), Class: "timesheet"})
		d.HasDrafts = d.HasDrafts || report.Fingerprint == ""
	}
	if len(d.Sheets) == 0 { // The month's own page has the reason.
		return r.Redirect(address(d.Path, "min_index", web.Cursor(fresh.Index)))
	}
	return nil
}

func openMonthWorkbook(r *request) (attachment, error) {
	var month attendance.DayRange
	var p monthend.Papers
	missing := r.Incomplete()
	if _, err := r.Read(r.latest(), func(tx *access.Scope) (err error) {
		month, p, err = readPapers(r, tx)
		return err
	}); err != nil {
		return attachment{}, err
	}
	if len(p.Classes)+len(p.Timesheets) == 0 {
		return attachment{}, problem.NotFound("The month has no sheets, or too many for one file.")
	}

	file, err := p.Workbook(missing.On(month), langOf(r.Request))
	if err != nil {
		return attachment{}, err
	}
	return attachment{"month-" + r.Var("month") + ".xlsx", web.MediaXLSX, int64(len(file)), bytes.NewReader(file)}, nil
}
