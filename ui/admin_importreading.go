package ui

import (
	"slices"
	"strings"
)

// ImportReading is a form that shows how an imported file was interpreted, and lets the user correct that.
type ImportReading struct {
	Fault          Reason // what is wrong with the file's header row; zero for nothing
	Sheets         []ImportSheet
	IsOpen         bool // the columns need attention
	Used, Unused   []ImportColumn
	Role           string // "" unless it is stated
	IgnoreHeadings bool
}

// HasChoices reports whether the list of sheets has an input.
func (r ImportReading) HasChoices() bool {
	return len(r.Sheets) > 1 || slices.ContainsFunc(r.Sheets, func(s ImportSheet) bool {
		return s.TakesClass || s.NoHeader || s.UnknownHeader != ""
	})
}

// ImportSheet is a line in the list of a file's sheets.
type ImportSheet struct {
	Input            string // the prefix of the names of its inputs
	Name             string // "" unless the file is a workbook
	IsRead, IsHidden bool
	Rows             int
	FirstPerson      string

	TakesClass           bool   // Class can be edited
	Class                string // of all its pupils
	Classes, FilledTwice ClassNames

	NoHeader      bool
	UnknownHeader string // the text of a header that may be a person
	NeedsColumns  bool

	HasTeachers, HasLeavers bool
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
	Input, Title, Example string
	Field                 string
	Choices               []string
}
