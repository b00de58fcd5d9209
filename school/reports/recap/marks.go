package recap

import (
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// This file adds marks to the names on a sheet: a label that tells two pupils of the same name apart, and the day on
// which a person left the group. They are part of the table, so the screen, the paper and a workbook show them alike.

// labelNamesakes sets the Label of the rows that share a name.
func (r reader) labelNamesakes(rows []Row) {
	first := make(map[string]*Row, len(rows))
	for i := range rows {
		row, key := &rows[i], names.Key(rows[i].Name)
		other := first[key]
		if other == nil {
			first[key] = row
			continue
		}
		other.Label, row.Label = r.NameInSchool(other.ID, other.Name), r.NameInSchool(row.ID, row.Name)
	}
}

// nameInTable returns the marked name of a row. A namesake gets a label unless the row shows a number. A closed sheet
// stays as it was signed.
func (s Sheet) nameInTable(row Row, l sheet.Language) string {
	// A report card shows only the national number (NISN). Other views also show the school number (NIS).
	showsNumber := row.NISN != "" || (row.NIS != "" && s.View != ReportCard)
	if row.Label == "" || showsNumber || s.Revision != 0 {
		return s.Marked(row.Name, row, l)
	}
	return s.Marked(row.Label, row, l)
}

// Marked returns a name, followed by the day on which the person of a row left the group: "Maya (changed class 20 Jan
// 2027)".
func (s Sheet) Marked(name string, row Row, l sheet.Language) string {
	departure := s.departure(row, l)
	if departure == "" {
		return name
	}
	return name + " (" + departure + ")"
}

// departure returns the mark of a person who left the group, or "". The view Days omits it, because its cells show it.
func (s Sheet) departure(row Row, l sheet.Language) string {
	switch {
	case row.LastDay == 0 || s.View == Days || s.isOld:
		return ""
	case row.HasMoved:
		return l.Text("sheet.moved", l.Date((row.LastDay + 1).Time()))
	}
	return l.Text("sheet.left", l.Date(row.LastDay.Time()))
}
