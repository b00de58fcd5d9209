package admin

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/roster"
)

// The preview of an import shows how the file was interpreted: which sheets were read, and which column contains which
// field. This file builds that section, and reads the user's corrections into a roster.Mapping.

// readMapping returns the mapping of a dry run with the changes that its form has made, and whether there are any.
func readMapping(values url.Values, checked roster.Result) (m roster.Mapping, changed bool) {
	m = checked.Mapping
	m.Columns, m.Sheets = make(map[string]string), make(map[string]roster.SheetChoice)
	maps.Copy(m.Columns, checked.Mapping.Columns)
	maps.Copy(m.Sheets, checked.Mapping.Sheets)

	for i, column := range checked.Columns {
		if field := values.Get(columnInput(i)); field != "" && field != column.Field {
			m.Columns[column.Title] = field
			changed = true
		}
	}
	for i, sheet := range checked.Sheets {
		before := m.Sheets[sheet.Name]
		if choice := readSheetChoice(values, sheetInput(i), sheet, before); choice != before {
			m.Sheets[sheet.Name] = choice
			changed = true
		}
	}
	if values.Has("role") {
		m.Role, _ = attendance.ParseRole(values.Get("role")) // An empty choice leaves the role unset.
		m.IgnoreHeadings = values.Has("ignore_headings")
	}
	if owner := values.Get("phone_owner"); owner != "" && owner != m.PhoneOwner {
		m.PhoneOwner = owner
		changed = true
	}
	return m, changed || m.Role != checked.Mapping.Role || m.IgnoreHeadings != checked.Mapping.IgnoreHeadings
}

// readSheetChoice returns c with the choices that the user has changed for one sheet. input is the prefix of the
// sheet's form fields.
func readSheetChoice(values url.Values, input string, shown roster.Sheet, c roster.SheetChoice) roster.SheetChoice {
	if isRead := values.Has(input + "-read"); isRead != shown.Read {
		c.Read = &isRead
	}
	if class := strings.TrimSpace(values.Get(input + "-class")); values.Has(input+"-class") && class != shown.Class {
		c.Class = &class
	}
	c.NoHeader = values.Has(input + "-person")
	return c
}

func columnInput(i int) string { return fmt.Sprint("column-", i) }

func sheetInput(i int) string { return fmt.Sprint("sheet-", i) }

// uiReading returns the section of the preview in which the user can correct how sheets and columns were read.
func uiReading(r roster.Result, hasGate bool) *ImportReading {
	out := &ImportReading{IgnoreHeadings: r.Mapping.IgnoreHeadings}
	if r.Mapping.Role != 0 {
		out.Role = r.Mapping.Role.String()
	}
	if r.Fault != nil {
		out.Fault = uiReason(r.Fault.Code, r.Fault.Args, r.Fault.Field+" "+r.Fault.Reason)
	}
	// Unfold the section if the file was probably misread: it is unusable, every row has an error, or there is a
	// warning about the staff's role or an unread column.
	out.IsOpen = r.Fault != nil || r.Errors > 0 && r.Errors-r.OpenQuestions() == r.Rows ||
		slices.ContainsFunc(r.Warnings, func(d roster.Diagnostic) bool {
			return d.Code == invalid.StaffRole || d.Code == invalid.UnreadColumn
		})
	for i, sheet := range r.Sheets {
		out.Sheets = append(out.Sheets, uiImportSheet(r, sheet, sheetInput(i)))
	}

	for i, c := range r.Columns {
		// A school without a gate uses no cards or PINs, so offer those fields only if the column already has one.
		fields := slices.DeleteFunc(roster.Fields(), func(field string) bool {
			kind, _ := attendance.ParseIdentifierKind(field)
			return !hasGate && kind.IsBadge() && field != c.Field
		})
		column := ImportColumn{
			Input: columnInput(i), Title: c.Title, Example: r.Examples[c.Title], Field: c.Field, Choices: fields,
		}
		if c.Field == roster.Ignore {
			out.Unused = append(out.Unused, column)
		} else {
			out.Used = append(out.Used, column)
		}
	}
	return out
}

// uiImportSheet describes how one sheet was read. input is the prefix of the sheet's form fields.
func uiImportSheet(r roster.Result, s roster.Sheet, input string) ImportSheet {
	out := ImportSheet{
		Input: input, Name: s.Name, IsRead: s.Read, IsHidden: s.Hidden, Rows: s.Rows - s.Leavers, Leavers: s.Leavers,
		FirstPerson: s.FirstPerson, Class: s.Class, Classes: s.Classes, FilledTwice: s.FilledTwice,
		NoHeader: s.NoHeader, UnknownHeader: s.UnknownHeader,
		NeedsColumns: r.Fault != nil && s.Read && r.Fault.Sheet == s.Name,
	}
	if s.LeftOut != roster.ByChoice {
		out.LeftOut = string(s.LeftOut)
	}
	if s.Read && r.Fault == nil {
		describeStored(&out, r.RowsOf(s))
	}

	// The user can name one class for a whole sheet, unless the sheet is hidden, names its classes itself, or lists
	// teachers and has no class yet.
	hasOwnClasses := s.Class == "" && len(s.Classes) > 0
	listsTeachers := out.HasTeachers || r.Mapping.Role == attendance.Teacher
	out.TakesClass = !s.Hidden && !hasOwnClasses && (s.Class != "" || !listsTeachers)
	return out
}

// describeStored describes a sheet by the rows that the import will store, whatever its headings and cells say.
func describeStored(s *ImportSheet, rows []roster.Row) {
	stored := slices.DeleteFunc(slices.Clone(rows), isMistaken)
	s.Rows, s.Refused = len(stored), len(rows)-len(stored)
	if len(stored) > 0 {
		s.FirstPerson = stored[0].Name
	}

	s.Classes, s.HasTeachers = nil, len(stored) > 0
	for _, row := range stored {
		if row.Role != attendance.Student.String() {
			continue
		}
		s.HasTeachers = false
		if row.Class != "" && !slices.Contains(s.Classes, row.Class) {
			s.Classes = append(s.Classes, row.Class)
		}
	}
}
