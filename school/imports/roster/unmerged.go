package roster

import (
	"regexp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
)

// This file detects cells that were left empty to mean "same as above". For example, a sheet merges the class cell of
// 30 pupils. Saved as CSV, only the first pupil has a class. The import warns of such lines or refuses them. It never
// copies the value from above, because an empty cell may also mean "keep the stored value".

// ditto matches the words for "as above".
var ditto = regexp.MustCompile(`(?i)^(s\.?d\.?a|idem|ditto)\.?$`)

// wasMerged reports whether a column looks like merged cells that were saved as text: it has a value only where that
// changes, and at least every third cell is empty.
func (l *list) wasMerged(field string) bool {
	at, found := l.layout[field]
	if !found {
		return false
	}
	last, empty := "", 0
	for _, row := range l.Rows {
		switch text := row.At(l.Columns[at]).Text; text {
		case last:
			return false // A value is repeated, or the first cell is empty.
		case "":
			empty++
		default:
			last = text
		}
	}
	return 3*empty >= len(l.Rows)
}

// checkMerged marks the entries that merged cells have left incomplete or duplicated. entries has one entry for each
// row of the list.
func (l *list) checkMerged(entries []entry) {
	cell := func(row int, field string) table.Cell {
		if at, found := l.layout[field]; found {
			return l.Rows[row].At(l.Columns[at])
		}
		return table.Cell{}
	}
	classes := l.wasMerged(classField) || l.wasMerged(yearClassField)
	years, roles := l.wasMerged(yearField), l.wasMerged(roleField)

	var roleAbove attendance.Role
	for i := range entries {
		e := &entries[i]
		// A name that spans two lines is one person.
		if i > 0 && cell(i, nameField).Merged && e.wrong == nil {
			e.wrong = invalid.New(nameField, invalid.Twice, Row{Sheet: e.sheet, Line: entries[i-1].line}.Place())
		}
		e.lostClass = classes && e.classCell == ""
		// A bare section, such as "A", has lost its year.
		if years && cell(i, yearField).Text == "" && section.MatchString(e.classCell) {
			e.classes, e.wrongClass = nil, invalid.New(classField, invalid.NoClassName)
		}
		// An empty role below a teacher or an administrator would default to student. That is probably wrong, unless
		// the line has a pupil's number (NIS or NISN).
		if e.user.Role != 0 {
			roleAbove = e.user.Role
		} else if roles && roleAbove > attendance.Student && l.role == 0 && e.user.NIS+e.user.NISN == "" {
			e.warn(roleField, invalid.Missing)
		}
	}
}
