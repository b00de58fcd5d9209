package monthend

import (
	"context"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/reports/timesheet"
)

// Month has the sheets of a month.
type Month struct {
	Days   attendance.DayRange
	Sheets []recap.Sheet // of all groups that had school or are closed, in the order of a school
	Staff  []recap.Sheet // those among them that have a timesheet
}

// Read returns a month. The caller must be one who may close it.
func Read(ctx context.Context, s *access.Scope, days attendance.DayRange) (m Month, err error) {
	m.Days = days
	m.Sheets, err = recap.ReadEach(s, recap.Selection{Days: days, View: recap.Days}, ctx.Err)
	if err != nil {
		return m, err
	}
	m.Sheets = slices.DeleteFunc(m.Sheets, recap.Sheet.IsBlank)

	departments, err := timesheet.Departments(s, days)
	if err != nil {
		return m, err
	}
	for _, group := range m.Sheets {
		if slices.ContainsFunc(departments, func(g attendance.Group) bool { return g.ID == group.GroupID }) {
			m.Staff = append(m.Staff, group)
		}
	}
	return m, nil
}

// IsTooLarge reports whether the sheets are too many for one page or one file.
func (m Month) IsTooLarge() bool {
	rows := 0
	for _, s := range m.Sheets {
		rows += len(s.Rows)
	}
	return rows*m.Days.Len() > recap.MaxLetters
}

// ErrMoreOpen is the refusal of Close.
var ErrMoreOpen = errors.New("more is open than the caller has accepted")

// Shown describes the page on which the caller has seen what is open.
type Shown struct {
	Open int    // see [Open.Len]
	Seq  uint64 // the last event that it included
}

// Close closes a month for all groups; see [recap.Close]. If more is open than was shown, or a request is newer, it
// returns ErrMoreOpen and stores nothing.
func Close(ctx context.Context, c *access.Caller, days attendance.DayRange, shown Shown, reason string) error {
	var open Open
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		m, err := Read(ctx, s, days)
		if err != nil {
			return err
		}
		open, err = m.ReadOpen(s)
		return err
	}); err != nil {
		return err
	}
	isNewer := func(request attendance.Fact) bool { return request.Seq > shown.Seq }
	if open.Len() > shown.Open || slices.ContainsFunc(open.Requests, isNewer) {
		return ErrMoreOpen
	}

	_, err := recap.Close(ctx, c, recap.Selection{Days: days, View: recap.Days}, reason)
	return err
}

// Papers are what a school signs for a month.
type Papers struct {
	recap.School
	Timesheets []timesheet.Report // one for each department, with a row for each person
}

// ReadPapers returns the papers of the month. s is the scope that has read it.
func (m Month) ReadPapers(ctx context.Context, s *access.Scope) (p Papers, err error) {
	p.School = recap.SchoolOf(m.Sheets)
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

// Workbook returns the papers as an Excel file, with a worksheet for each.
func (p Papers) Workbook(missing incomplete.Reasons, l sheet.Language) ([]byte, error) {
	var tables []sheet.Table
	if len(p.Classes) > 0 {
		tables = append(tables, p.Table(l))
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
	return sheet.Encode(sheet.XLSX, tables...)
}
