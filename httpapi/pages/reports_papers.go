package pages

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/reports/absence"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/ui"
)

// This file serves the reports that consist of a single table, called a sheet: the absentees of a day, the summary by
// class, a pupil's semester, and the leave notes of a class.

const excelSuffix = "/excel"

func (s *Site) paperRoutes() []auth.Route {
	people, person := access.Staff.About(access.People), access.Staff.About(access.Person)
	class := access.Staff.About(access.OneGroup)
	notes := newPage[ui.SingleSheet](s, "recap", nil, recap.Params()...)
	return slices.Concat(
		s.sheetRoutes(absenteesPath, people, readAbsentees, withParts("date")...),
		s.sheetRoutes(summaryPath, people, readSummary, recap.Params()...),
		s.sheetRoutes(pupilSheetPath, person, readPupilSheet, "date"),
		[]auth.Route{get(classNotesPath, class, notes.download(sheetSource(readClassNotes).open)).FromHome()},
	)
}

// sheetRoutes returns the routes of a sheet's page, and of its Excel file.
func (s *Site) sheetRoutes(path string, who access.Access, source sheetSource, params ...string) []auth.Route {
	p := newPage(s, "recap", source.show, params...)
	return []auth.Route{
		get(path, who, p.show).FromHome(),
		get(path+excelSuffix, who, p.download(source.open)).FromHome(),
	}
}

// sheetSource reads the table of a report, for both its web page and its Excel file. For the web page, it also sets the
// title and the links in page. For the file, page is nil.
type sheetSource func(r *request, tx *access.Scope, page *ui.SingleSheet) (singleSheet, error)

// singleSheet is the result of a sheetSource.
type singleSheet struct {
	table    func(sheet.Language) sheet.Table // nil if the caller sees nothing on these days
	days     attendance.DayRange
	class    string // CSS class
	filename string // without the extension
	empty    string // the sentence that replaces a nil table
}

// read calls the source, and explains why it has no table.
func (source sheetSource) read(r *request, tx *access.Scope, page *ui.SingleSheet) (singleSheet, error) {
	s, err := source(r, tx, page)
	if err != nil || s.table != nil {
		return s, err
	}
	key, lang := "papers.empty", langOf(r.Request)
	if tx.ToSeeRecaps(s.days).AllPupils() {
		key = "papers.no_school"
	}
	period := recap.PeriodName(s.days, lang)
	if page != nil {
		period = page.Period
	}
	s.empty = lang.Text(key, period)
	return s, nil
}

// show fills a sheet's page. It warns if this node may lack check-ins on the sheet's days.
func (source sheetSource) show(r *request, d *ui.SingleSheet) error {
	lang, missing := langOf(r.Request), r.Incomplete()
	d.Back = ui.Link{Name: lang.Text("hub.recap"), Href: recapPath}

	var s singleSheet
	fresh, err := r.Read(r.latest(), func(tx *access.Scope) (err error) {
		d.Now = siteZone(tx.Params().Zone).local(attendance.MillisOf(r.Began))
		s, err = source.read(r, tx, d)
		return err
	})
	if err != nil {
		return err
	}

	r.days, d.Empty = s.days, s.empty
	d.Stale, d.AsOf = fresh.Stale, fresh.AsOf.In(d.Now.Location())
	d.Warning = recap.Warning(missing.On(s.days), lang)
	if s.table != nil {
		t := s.table(lang.OnPaper())
		t.Period = d.Period
		d.Sheets = []ui.Paper{{Table: t, Class: s.class}}
	}
	return nil
}

// open returns the sheet as an Excel file.
func (source sheetSource) open(r *request) (attachment, error) {
	lang, missing := langOf(r.Request), r.Incomplete()
	var s singleSheet
	if err := r.readState(func(tx *access.Scope) (err error) {
		s, err = source.read(r, tx, nil)
		return err
	}); err != nil {
		return attachment{}, err
	}

	t := sheet.Table{Columns: []sheet.Column{{Title: s.empty}}}
	if s.table != nil {
		t = s.table(lang)
	}
	t.Warning = recap.Warning(missing.On(s.days), lang)
	return r.workbook(s.filename+".xlsx", t)
}

// readDateParam returns the day in the parameter date, which defaults to today. It also validates the whole query.
func readDateParam(r *request, today attendance.Day) (attendance.Day, error) {
	day, hasDay := r.query.Day("date")
	if hasDay && attendance.CheckDay("date", day) != nil {
		r.query.Wrong("date", invalid.OutOfRange)
	}
	return cmp.Or(day, today), r.query.Done()
}

// readAbsentees reads the absentees of a day. The page has one part of a long list, and the file has all of it.
func readAbsentees(r *request, tx *access.Scope, page *ui.SingleSheet) (singleSheet, error) {
	choice := r.readPartChoice()
	day, err := readDateParam(r, tx.Today())
	if err != nil {
		return singleSheet{}, err
	}
	if day > tx.Today() { // A future day has no attendance codes, not even for approved leave.
		r.query.Wrong("date", invalid.OutOfRange)
		return singleSheet{}, r.query.Done()
	}
	list, err := absence.ReadDay(r.Context(), tx, day)
	if err != nil {
		return singleSheet{}, err
	}

	isComplete := func(c absence.Class) bool { return len(c.Absentees) == 0 }
	classes := slices.DeleteFunc(slices.Clone(list.Classes), isComplete)
	if page != nil {
		describe := func(c absence.Class) section { return section{c.Name, len(c.Absentees)} }
		classes, page.Parts = choosePart(choice, classes, describe, absenteesPath, "date", day.String())
		linkAbsentees(page, day, tx.Today(), langOf(r.Request))
	}

	s := singleSheet{days: day.Only(), class: "of-absentees", filename: "absentees-" + day.String()}
	if len(list.Classes) > 0 {
		s.table = func(l sheet.Language) sheet.Table { return list.Table(classes, l) }
	}
	return s, nil
}

// linkAbsentees sets the title of the absentees' page, and its links to the file and to the adjacent days.
func linkAbsentees(page *ui.SingleSheet, day, today attendance.Day, lang ui.Lang) {
	page.Title, page.Period = lang.Text("absence.title.day"), lang.Date(day.Time())
	page.Date, page.Today = day.String(), today.String()
	page.Excel = address(absenteesPath+excelSuffix, "date", day.String())
	page.Previous = address(absenteesPath, "date", (day - 1).String())
	if day < today {
		page.Next = address(absenteesPath, "date", (day + 1).String())
	}
}

// readSummary reads the totals of each class in a month, or between two dates.
func readSummary(r *request, tx *access.Scope, page *ui.SingleSheet) (singleSheet, error) {
	asked := recap.ReadSelection(r.query, tx.Today())
	if err := r.query.Done(); err != nil {
		return singleSheet{}, err
	}
	school, err := recap.ReadSchool(r.Context(), tx, asked.Days)
	if err != nil {
		return singleSheet{}, err
	}

	if page != nil {
		linkSummary(page, asked.Days, langOf(r.Request))
	}
	s := singleSheet{days: asked.Days, class: "of-school"}
	s.filename = fmt.Sprintf("summary-%s-%s", asked.Days.Since, asked.Days.Until-1)
	if len(school.Classes) > 0 {
		s.table = school.Table
	}
	return s, nil
}

// linkSummary sets the title of the summary's page, and its links to the file and to the adjacent months or semesters.
func linkSummary(page *ui.SingleSheet, days attendance.DayRange, lang ui.Lang) {
	sel, periodOf := recap.Selection{Days: days, View: recap.Totals}, recap.Semester
	if days == days.Since.Month() {
		sel.View, periodOf = recap.Days, attendance.Day.Month
	}
	page.Title, page.Period = lang.Text("papers.summary"), sel.Heading(lang)
	page.Back.Href, page.Excel = recapOf(sel), address(summaryPath+excelSuffix, datesOf(days)...)

	shown := periodOf(days.Since)
	page.Previous = address(summaryPath, datesOf(periodOf(shown.Since-1))...)
	page.Next = address(summaryPath, datesOf(periodOf(shown.Until))...)
}

// readPupilSheet reads the totals of the person in the path, for the semester of the parameter date.
func readPupilSheet(r *request, tx *access.Scope, page *ui.SingleSheet) (singleSheet, error) {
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
	if page != nil {
		lang := langOf(r.Request)
		page.Title, page.Period = lang.Text("sheet.title.person"), recap.Selection{Days: days}.Heading(lang)
		page.Back = ui.Link{Name: totals.Name(), Href: dayOf(user, day)}
		page.Excel = address(pathOf(pupilSheetPath, user)+excelSuffix, "date", day.String())
	}
	filename := fmt.Sprintf("semester-%s-person-%d", days.Since, user)
	return singleSheet{table: totals.Table, days: days, class: "of-person", filename: filename}, nil
}

// readClassNotes reads the leave notes of the group in the query. They contain the reasons for absences, so they are
// offered only as a download.
func readClassNotes(r *request, tx *access.Scope, _ *ui.SingleSheet) (singleSheet, error) {
	sel := recap.ReadSelection(r.query, tx.Today())
	if sel.GroupID == 0 {
		r.query.Wrong("group_id", invalid.Missing)
	}
	if err := r.query.Done(); err != nil {
		return singleSheet{}, err
	}
	notes, err := absence.ReadNotes(r.Context(), tx, sel.GroupID, sel.Days)
	if err != nil {
		return singleSheet{}, err
	}
	filename := fmt.Sprintf("notes-%s-%s-group-%d", sel.Days.Since, sel.Days.Until-1, sel.GroupID)
	return singleSheet{table: notes.Table, days: sel.Days, filename: filename}, nil
}
