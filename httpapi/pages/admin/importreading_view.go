package admin

import (
	"slices"
	"strings"

	"github.com/hadir-school/hadir/ui"
)

// ImportReading is a form that shows how an imported spreadsheet of people was interpreted, and lets the user correct
// that.
type ImportReading struct {
	Fault  ui.Reason // what is wrong with the file's header row; zero for nothing
	Sheets []ImportSheet
	// IsOpen reports whether the form is unfolded, because the columns need attention.
	IsOpen bool
	// Used lists the columns that are imported, and Unused those that are ignored.
	Used, Unused []ImportColumn
	// Role is the role that the user has chosen for all people in the file, or "".
	Role string
	// IgnoreHeadings makes the import ignore the headings above tables, and the names of sheets.
	IgnoreHeadings bool
}

// HasChoices reports whether the user has anything to choose in the list of sheets: which sheets to import, a sheet's
// class, or whether its first line is a header.
func (r ImportReading) HasChoices() bool {
	return len(r.Sheets) > 1 || slices.ContainsFunc(r.Sheets, func(s ImportSheet) bool {
		return s.TakesClass || s.NoHeader || s.UnknownHeader != ""
	})
}

// ImportSheet is a line in the list of a file's sheets.
type ImportSheet struct {
	Input string // the prefix of the names of its inputs
	Name  string // "" unless the file is a workbook
	// IsRead reports whether the sheet is imported, and IsHidden whether the workbook hides it.
	IsRead, IsHidden bool
	// LeftOut is the API's name of what in the file keeps the sheet from being imported, or "".
	LeftOut string
	// Rows is the number of people to import. The Refused lines and the Leavers, who have left the school, are not
	// among them.
	Rows, Refused, Leavers int
	FirstPerson            string // the first person on the sheet, as an example

	// TakesClass reports whether the user can edit Class.
	TakesClass bool
	// Class is the class that all pupils of the sheet join.
	Class string
	// Classes lists the classes that the sheet fills. FilledTwice lists those that another sheet fills, too.
	Classes, FilledTwice ClassNames

	// NoHeader reports whether the first line is read as a person instead of as column titles.
	NoHeader bool
	// UnknownHeader is the text of a first line that was read as column titles, but may be a person.
	UnknownHeader string
	// NeedsColumns reports whether the user must choose what the sheet's columns mean.
	NeedsColumns bool

	// HasTeachers reports whether all people who are imported from the sheet belong to the staff.
	HasTeachers bool
}

// ClassNames lists classes in a narrow column.
type ClassNames []string

// Short returns the first names, and an ellipsis for the others.
func (c ClassNames) Short() string {
	const shown = 6
	if len(c) > shown {
		return strings.Join(c[:shown], ", ") + ", …"
	}
	return strings.Join(c, ", ")
}

// ImportColumn is a column of a file, with its meaning.
type ImportColumn struct {
	// Input is the name of the column's select. Title and Example are the column's title and one of its values.
	Input, Title, Example string
	// Field is the chosen meaning of the column, and Choices lists the possible meanings.
	Field   string
	Choices []string
}
