package reports

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/absence"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/ui"
)

// This file serves the reports that consist of a single table, called a sheet: the absentees of a day, the summary by
// class, a pupil's semester, and the leave notes of a class.

const excelSuffix = "/excel"

func (s *Pages) paperRoutes() []auth.Route {
	people, person := access.Staff.About(access.People), access.Staff.About(access.Person)
	class := access.Staff.About(access.OneGroup)
	notes := page.New[SingleSheet](s.Site, "recap", nil, recap.Params()...)
	return slices.Concat(
		s.sheetRoutes(paths.Absentees, people, readAbsentees, page.WithParts("date")...),
		s.sheetRoutes(paths.Summary, people, readSummary, recap.Params()...),
		s.sheetRoutes(paths.PupilSheet, person, readPupilSheet, "date"),
		[]auth.Route{page.Get(paths.ClassNotes, class, notes.Download(sheetSource(readClassNotes).open)).FromHome()},
	)
}

// sheetRoutes returns the routes of a sheet's page, and of its Excel file.
func (s *Pages) sheetRoutes(path string, who access.Access, source sheetSource, params ...string) []auth.Route {
	p := page.New(s.Site, "recap", source.show, params...)
	return []auth.Route{
		page.Get(path, who, p.Show).FromHome(),
		page.Get(path+excelSuffix, who, p.Download(source.open)).FromHome(),
	}
}

// sheetSource reads the table of a report, for both its web page and its Excel file. For the web page, it also sets the
// title and the links in page. For the file, page is nil.
type sheetSource func(r *page.Request, tx *access.Scope, page *SingleSheet) (singleSheet, error)

// singleSheet is the result of a sheetSource.
type singleSheet struct {
	table    func(sheet.Language) sheet.Table // nil if the caller sees nothing on these days
	days     attendance.DayRange
	class    string // CSS class
	filename string // without the extension
	empty    string // the sentence that replaces a nil table
}

// read calls the source, and explains why it has no table.
func (source sheetSource) read(r *page.Request, tx *access.Scope, view *SingleSheet) (singleSheet, error) {
	s, err := source(r, tx, view)
	if err != nil || s.table != nil {
		return s, err
	}
	key, lang := "papers.empty", page.LangOf(r.Request)
	if tx.ToSeeRecaps(s.days).AllPupils() {
		key = "papers.no_school"
	}
	period := recap.PeriodName(s.days, lang)
	if view != nil {
		period = view.Period
	}
	s.empty = lang.Text(key, period)
	return s, nil
}

// show fills a sheet's page. It warns if this node may lack check-ins on the sheet's days.
func (source sheetSource) show(r *page.Request, d *SingleSheet) error {
	lang, missing := page.LangOf(r.Request), r.Incomplete()
	d.Back = ui.Link{Name: lang.Text("hub.recap"), Href: paths.Recap}

	var s singleSheet
	fresh, err := r.Read(r.Latest(), func(tx *access.Scope) (err error) {
		d.Now = page.Zone(tx.Params().Zone).Local(attendance.MillisOf(r.Began))
		s, err = source.read(r, tx, d)
		return err
	})
	if err != nil {
		return err
	}

	r.Days, d.Empty = s.days, s.empty
	d.Stale, d.AsOf = fresh.Stale, fresh.AsOf.In(d.Now.Location())
	d.Warning = recap.Warning(missing.On(s.days), lang)
	if s.table != nil {
		t := s.table(lang.OnPaper())
		t.Period = d.Period
		d.Sheets = []Paper{{Table: t, Class: s.class}}
	}
	return nil
}

// open returns the sheet as an Excel file.
func (source sheetSource) open(r *page.Request) (page.Attachment, error) {
	lang, missing := page.LangOf(r.Request), r.Incomplete()
	var s singleSheet
	if err := r.ReadState(func(tx *access.Scope) (err error) {
		s, err = source.read(r, tx, nil)
		return err
	}); err != nil {
		return page.Attachment{}, err
	}

	t := sheet.Table{Columns: []sheet.Column{{Title: s.empty}}}
	if s.table != nil {
		t = s.table(lang)
	}
	t.Warning = recap.Warning(missing.On(s.days), lang)
	return r.Workbook(s.filename+".xlsx", t)
}

// readDateParam returns the day in the parameter date, which defaults to today. It also validates the whole query.
func readDateParam(r *page.Request, today attendance.Day) (attendance.Day, error) {
	day, hasDay := r.Params.Day("date")
	if hasDay && attendance.CheckDay("date", day) != nil {
		r.Params.Wrong("date", invalid.OutOfRange)
	}
	return cmp.Or(day, today), r.Params.Done()
}

// readAbsentees reads the absentees of a day. The page has one part of a long list, and the file has all of it.
func readAbsentees(r *page.Request, tx *access.Scope, view *SingleSheet) (singleSheet, error) {
	choice := r.ReadPartChoice()
	day, err := readDateParam(r, tx.Today())
	if err != nil {
		return singleSheet{}, err
	}
	if day > tx.Today() { // A future day has no attendance codes, not even for approved leave.
		r.Params.Wrong("date", invalid.OutOfRange)
		return singleSheet{}, r.Params.Done()
	}
	list, err := absence.ReadDay(r.Context(), tx, day)
	if err != nil {
		return singleSheet{}, err
	}

	isComplete := func(c absence.Class) bool { return len(c.Absentees) == 0 }
	classes := slices.DeleteFunc(slices.Clone(list.Classes), isComplete)
	if view != nil {
		describe := func(c absence.Class) page.PrintSection {
			return page.PrintSection{Name: c.Name, Size: len(c.Absentees)}
		}
		classes, view.Parts = page.ChoosePart(choice, classes, describe, paths.Absentees, "date", day.String())
		linkAbsentees(view, day, tx.Today(), page.LangOf(r.Request))
	}

	s := singleSheet{days: day.Only(), class: "of-absentees", filename: "absentees-" + day.String()}
	if len(list.Classes) > 0 {
		s.table = func(l sheet.Language) sheet.Table { return list.Table(classes, l) }
	}
	return s, nil
}

// linkAbsentees sets the title of the absentees' page, and its links to the file and to the adjacent days.
func linkAbsentees(view *SingleSheet, day, today attendance.Day, lang ui.Lang) {
	view.Title, view.Period = lang.Text("absence.title.day"), lang.Date(day.Time())
	view.Date, view.Today = day.String(), today.String()
	view.Excel = page.URL(paths.Absentees+excelSuffix, "date", day.String())
	view.Previous = page.URL(paths.Absentees, "date", (day - 1).String())
	if day < today {
		view.Next = page.URL(paths.Absentees, "date", (day + 1).String())
	}
}

// readSummary reads the totals of each class in a month, or between two dates.
func readSummary(r *page.Request, tx *access.Scope, view *SingleSheet) (singleSheet, error) {
	asked := recap.ReadSelection(r.Params, tx.Today())
	if err := r.Params.Done(); err != nil {
		return singleSheet{}, err
	}
	school, err := recap.ReadSchool(r.Context(), tx, asked.Days)
	if err != nil {
		return singleSheet{}, err
	}

	if view != nil {
		linkSummary(view, asked.Days, page.LangOf(r.Request))
	}
	s := singleSheet{days: asked.Days, class: "of-school"}
	s.filename = fmt.Sprintf("summary-%s-%s", asked.Days.Since, asked.Days.Until-1)
	if len(school.Classes) > 0 {
		s.table = school.Table
	}
	return s, nil
}

// linkSummary sets the title of the summary's page, and its links to the file and to the adjacent months or semesters.
func linkSummary(view *SingleSheet, days attendance.DayRange, lang ui.Lang) {
	sel, periodOf := recap.Selection{Days: days, View: recap.Totals}, recap.Semester
	if days == days.Since.Month() {
		sel.View, periodOf = recap.Days, attendance.Day.Month
	}
	view.Title, view.Period = lang.Text("papers.summary"), sel.Heading(lang)
	view.Back.Href, view.Excel = schoolday.RecapOf(sel), page.URL(paths.Summary+excelSuffix, schoolday.DatesOf(days)...)

	shown := periodOf(days.Since)
	view.Previous = page.URL(paths.Summary, schoolday.DatesOf(periodOf(shown.Since-1))...)
	view.Next = page.URL(paths.Summary, schoolday.DatesOf(periodOf(shown.Until))...)
}

// readPupilSheet reads the totals of the person in the path, for the semester of the parameter date.
func readPupilSheet(r *page.Request, tx *access.Scope, view *SingleSheet) (singleSheet, error) {
	user, err := r.PathID()
	if err != nil {
		return singleSheet{}, err
	}
	day, err := readDateParam(r, tx.Today())
	if err != nil {
		return singleSheet{}, err
	}
	totals, err := recap.ReadPersonSheet(tx, user, day)
	if err != nil {
		return singleSheet{}, err
	}

	days := recap.Semester(day)
	if view != nil {
		lang := page.LangOf(r.Request)
		view.Title, view.Period = lang.Text("sheet.title.person"), recap.Selection{Days: days}.Heading(lang)
		view.Back = ui.Link{Name: totals.Name(), Href: schoolday.DayOf(user, day)}
		view.Excel = page.URL(paths.WithID(paths.PupilSheet, user)+excelSuffix, "date", day.String())
	}
	filename := fmt.Sprintf("semester-%s-person-%d", days.Since, user)
	return singleSheet{table: totals.Table, days: days, class: "of-person", filename: filename}, nil
}

// readClassNotes reads the leave notes of the group in the query. They contain the reasons for absences, so they are
// offered only as a download.
func readClassNotes(r *page.Request, tx *access.Scope, _ *SingleSheet) (singleSheet, error) {
	sel := recap.ReadSelection(r.Params, tx.Today())
	if sel.GroupID == 0 {
		r.Params.Wrong("group_id", invalid.Missing)
	}
	if err := r.Params.Done(); err != nil {
		return singleSheet{}, err
	}
	notes, err := absence.ReadNotes(r.Context(), tx, sel.GroupID, sel.Days)
	if err != nil {
		return singleSheet{}, err
	}
	filename := fmt.Sprintf("notes-%s-%s-group-%d", sel.Days.Since, sel.Days.Until-1, sel.GroupID)
	return singleSheet{table: notes.Table, days: sel.Days, filename: filename}, nil
}
