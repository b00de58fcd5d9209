package monthend

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/reports/timesheet"
)

// At the end of a month, a school prints and signs its attendance documents: a summary of all classes, a report (a
// sheet) for each class, and a staff timesheet for each department. This file collects them. A large school reads them
// in parts of several groups each.

// Contents lists the groups that may have a document to sign for a month.
type Contents struct {
	Days   attendance.DayRange
	Groups recap.Contents // the classes, and then the departments with staff
}

// ReadContents returns the contents of a month. It computes no attendance codes.
func ReadContents(s *access.Scope, days attendance.DayRange) (Contents, error) {
	all, err := recap.ReadContents(s, recap.Selection{Days: days, View: recap.Days})
	if err != nil {
		return Contents{}, err
	}
	departments, err := timesheet.Departments(s, days)
	if err != nil {
		return Contents{}, err
	}

	staff := slices.DeleteFunc(slices.Clone(all), func(e recap.Entry) bool {
		return !slices.ContainsFunc(departments, func(g attendance.Group) bool { return g.ID == e.ID })
	})
	return Contents{Days: days, Groups: append(classesAmong(all), staff...)}, nil
}

// classesAmong returns the classes, and the deleted groups, which may have been classes.
func classesAmong(all recap.Contents) recap.Contents {
	isOther := func(e recap.Entry) bool { return e.Kind != attendance.Class && e.Kind != 0 }
	return slices.DeleteFunc(slices.Clone(all), isOther)
}

// IsTooLarge reports whether the documents of all groups are too large for one file, and must be read in parts.
func (c Contents) IsTooLarge() bool { return c.Groups.People()*c.Days.Len() > recap.MaxCodes }

// Papers are the documents that a school signs for a month, or some of them.
type Papers struct {
	Summary    recap.School // totals of all classes; set only for the part with the first group
	Classes    []recap.Sheet
	Timesheets []timesheet.Report // one for each department, with a row for each person
}

// ReadPapers returns the documents of the groups in part, which is a subset of c.Groups. If part includes the first
// group, the result also contains the summary of all classes. s must be the scope with which c was read.
func (c Contents) ReadPapers(ctx context.Context, s *access.Scope, part recap.Contents) (p Papers, err error) {
	needed, isFirst := part, len(c.Groups) > 0 && part.Has(c.Groups[0].ID)
	if isFirst {
		needed = append(classesAmong(c.Groups), part...)
	}
	sheets, err := needed.Read(ctx, s, recap.Selection{Days: c.Days, View: recap.Days})
	if err != nil {
		return p, err
	}
	m, err := monthOf(s, c.Days, sheets)
	if err != nil {
		return p, err
	}

	school := recap.SchoolOf(m.Sheets)
	if isFirst {
		p.Summary = school.AsSigned()
	}
	for _, class := range school.Classes {
		if part.Has(class.GroupID) {
			p.Classes = append(p.Classes, class)
		}
	}
	for _, department := range m.Staff {
		sel := timesheet.Selection{GroupID: department.GroupID, Days: m.Days, View: timesheet.TotalsView}
		report, err := timesheet.Read(ctx, s, sel)
		if err != nil {
			return p, err
		}
		p.Timesheets = append(p.Timesheets, report)
	}
	return p, nil
}

// IsEmpty reports whether there is nothing to print.
func (p Papers) IsEmpty() bool { return len(p.Summary.Classes)+len(p.Classes)+len(p.Timesheets) == 0 }

// Tables returns the worksheets of an Excel file, one for each document. If missing is not 0, each worksheet warns that
// check-ins may be missing.
func (p Papers) Tables(missing incomplete.Reasons, l sheet.Language) []sheet.Table {
	var tables []sheet.Table
	if len(p.Summary.Classes) > 0 {
		tables = append(tables, p.Summary.Table(l))
	}
	for _, class := range p.Classes {
		tables = append(tables, class.Table(l))
	}
	for _, report := range p.Timesheets {
		t := report.Summary(l)
		t.Layout, t.ID = sheet.Paper, report.GroupID
		tables = append(tables, t)
	}

	for i := range tables {
		tables[i].Warning = recap.Warning(missing, l)
	}
	return tables
}
