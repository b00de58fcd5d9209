package timesheet

import (
	"bytes"
	"slices"
	"strings"

	"hadir/school/incomplete"
	"hadir/school/reports/recap"
	"hadir/school/reports/sheet"
)

// widths of the columns by kind, in characters. Others are as wide as their title.
var widths = map[string]int{"name": 32, "nip": 20, "date": 10, "time": 8, "days": 4, "summed": 8, "remarks": 40}

// File returns the report as one table. A workbook also has the totals, and what a print has around the table. In a
// CSV file, each row has the status and the warning.
func (r Report) File(form sheet.Form, missing incomplete.Reasons, lang recap.Language) ([]byte, error) {
	l := layout{lang, r.Zone}
	t, warning := r.flatTable(l), recap.Warning(missing, l)
	var columns []sheet.Column
	for _, c := range t.Columns {
		columns = append(columns, sheet.Column{Title: c.Label, Width: widths[c.Kind]})
	}
	switch {
	case form == sheet.XLSX:
		t.Rows = slices.Concat(t.Rows, [][]Cell{t.Foot}, r.linesBelow(t, warning))
	case warning != "":
		columns = append(columns, sheet.Column{Title: l.Text("sheet.column.warning")})
		for i := range t.Rows {
			t.Rows[i] = append(t.Rows[i], text(warning))
		}
	}

	var b bytes.Buffer
	w, err := sheet.NewWriter(&b, form, columns)
	if err != nil {
		return nil, err
	}
	for _, row := range t.Rows {
		values := make([]sheet.Cell, len(row))
		for i, c := range row {
			values[i] = c.Value
		}
		if err := w.Write(values); err != nil {
			return nil, err
		}
	}
	err = w.Close()
	return b.Bytes(), err
}

// flatTable returns the view with a person in each row, and with all sums as columns.
func (r Report) flatTable(l layout) Table {
	t := r.Summary(l.Language)
	if r.UserID != 0 {
		t = r.Table(r.Sheets[0], l.Language)
	}
	var times []column[Day]
	if r.View == DaysView {
		date := func(d Day) Cell { return Cell{Value: sheet.Cell{Kind: sheet.Date, Text: d.Date.String()}} }
		times = slices.Concat([]column[Day]{{"date", l.label("date"), date}}, l.times(sessionsOf(r.Sheets...)),
			[]column[Day]{{"remarks", l.label("remarks"), l.remarks}})
	}
	sums := slices.Concat(l.counts(), l.figures(), []column[Totals]{
		{"summed", l.label("worked_off"), func(t Totals) Cell { return duration(t.WorkedOnDaysOff) }},
		{"summed", l.label("worked_minutes"), func(t Totals) Cell { return l.number(float64(t.Worked)) }},
	})
	person := []column[Sheet]{
		{"name", l.Text("sheet.column.name"), func(s Sheet) Cell { return text(s.Name) }},
		{"nip", l.label("nip"), func(s Sheet) Cell { return text(s.NIP) }},
	}
	about := []column[Sheet]{
		{"month", l.label("month"), func(Sheet) Cell { return text(r.MonthName()) }},
		{"name", l.label("groups"), func(s Sheet) Cell { return text(strings.Join(s.Groups, ", ")) }},
		{"remarks", l.Text("recap.state"), func(s Sheet) Cell { return text(l.status(s.Status)) }},
	}

	t.Columns, t.Rows = slices.Concat(headsOf(person), headsOf(times), headsOf(sums), headsOf(about)), nil
	for _, s := range r.Sheets {
		add := func(d Day, totals Totals) {
			row := slices.Concat(rowOf(person, s), rowOf(times, d), rowOf(sums, totals), rowOf(about, s))
			t.Rows = append(t.Rows, row)
		}
		if r.View == TotalsView {
			add(Day{}, s.Totals)
			continue
		}
		for _, d := range s.Days {
			add(d, d.Totals())
		}
	}
	t.Foot = append(make([]Cell, len(person)+len(times)), rowOf(sums, r.Totals)...)
	t.Foot[0] = text(l.Text("sheet.sum"))
	t.Notes = []string{l.Text("sheet.staff.legend"), l.Text("sheet.staff.hours")}
	return t
}

// linesBelow returns the rows that follow the table in a workbook.
func (r Report) linesBelow(t Table, warning string) [][]Cell {
	title := slices.DeleteFunc([]string{t.Title, t.Name, t.Period, r.School}, func(s string) bool { return s == "" })
	rows := [][]Cell{nil}
	for _, line := range append([]string{strings.Join(title, " · "), t.Status, warning}, t.Notes...) {
		if line != "" {
			rows = append(rows, []Cell{text(line)})
		}
	}
	for _, s := range t.Signatures {
		rows = append(rows, nil, nil, []Cell{text(s.Role + ": " + s.Name)})
	}
	return rows
}
