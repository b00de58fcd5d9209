package timesheet

import (
	"slices"
	"strings"

	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// FileTable returns the staff timesheets as one table for a download. Each row names its person, and every total has a
// column. A workbook also contains the heading, notes and signatures. A CSV file cannot, so it has extra columns for
// the warning about missing check-ins, and for the remark that the minutes are computed now, and were not stored when
// the month was closed.
func (r Report) FileTable(form sheet.Form, missing incomplete.Reasons, lang sheet.Language) sheet.Table {
	// Take the heading and the signatures from the printed table, and replace its notes and columns.
	t := r.Summary(lang)
	if r.UserID != 0 {
		t = r.Table(r.Sheets[0], lang)
	}
	l := r.layoutOf(r.Sheets, r.Totals, r.View, lang)
	t.Warning = recap.Warning(missing, lang)
	t.Notes = []string{l.Text("sheet.staff.legend"), l.Text("sheet.staff.hours")}
	t.Notes = append(t.Notes, Reservations(lang, r.Sheets...)...)
	t.Notes = append(t.Notes, r.department.RevisionNotes(lang)...)

	state := func(s Status) string {
		if form != sheet.XLSX && !s.isDraft() && !s.IsPartial { // Programs read this wording.
			return l.Text("sheet.csv.revision", s.Revision, s.Fingerprint)
		}
		return l.status(s)
	}

	t.Columns, t.Len = l.person(), len(l.rows)
	add := func(columns ...sheet.Column) { t.Columns = append(t.Columns, columns...) }
	if r.View == DaysView {
		add(l.column("date", l.label("date"), func(r row) sheet.Cell { return sheet.Date(r.day.Date.Time()) }))
		add(l.times()...)
		add(l.remarks())
	}
	add(l.sums(Absent)...)
	add(
		l.sum("summed", l.label("worked_off"), func(t Totals) sheet.Cell { return duration(t.WorkedOnDaysOff) }),
		l.sum("summed", l.label("worked_minutes"), func(t Totals) sheet.Cell { return l.number(float64(t.Worked)) }),
		sheet.Column{Title: l.label("month"), Cell: sheet.Same(r.MonthName())},
		l.text("name", l.label("groups"), func(r row) string { return strings.Join(r.person.Groups, ", ") }),
		l.text("remarks", l.Text("recap.state"), func(r row) string { return state(r.person.Status) }),
		l.sum("summed", l.label("break"), func(t Totals) sheet.Cell { return l.number(float64(t.Break)) }),
		l.sum("summed", l.label("doubtful"), func(t Totals) sheet.Cell { return l.number(float64(t.Doubtful)) }),
		l.column("date", l.label("from"), func(row) sheet.Cell { return sheet.Date(r.Days.Since.Time()) }),
		l.column("date", l.label("to"), func(row) sheet.Cell { return sheet.Date((r.Days.Until - 1).Time()) }),
	)
	// The remaining columns appear only when they apply.
	if form != sheet.XLSX && t.Warning != "" {
		add(sheet.Column{Title: l.Text("sheet.column.warning"), Cell: sheet.Same(t.Warning)})
	}
	if form != sheet.XLSX && slices.ContainsFunc(r.Sheets, func(s Sheet) bool { return s.IsComputed }) {
		add(l.text("remarks", l.label("computed"), func(r row) string {
			if !r.person.IsComputed {
				return ""
			}
			return l.Text("sheet.staff.computed")
		}))
	}
	if r.Totals.Days[Unknown] > 0 { // Programs read the file, so a new column comes last.
		add(l.days(l.Text("sheet.column.not_taken"), Unknown))
	}
	if r.Totals.Remote > 0 {
		add(l.remote())
	}
	return t
}
