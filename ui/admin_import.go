package ui

import (
	"strings"
	"time"
)

// Import is the form that imports people from a file.
type Import struct {
	Inputs
	On, Passwords string // values in the form
	Deactivate    bool
	HasGate       bool
	FileError     Reason // why the file cannot be read
	Recent        []RecentImport
	Counting      Counting
}

// RecentImport is a link to the report of an import.
type RecentImport struct {
	Href string
	At   time.Time
}

// ImportJob shows the progress of an import, its failure, or its report.
type ImportJob struct {
	Inputs
	Href     string
	Progress Progress
	Failure  string  // in English
	Report   *Report // nil until the import is done
}

// Report is the result of an import.
type Report struct {
	DryRun, CanApply                         bool
	On                                       time.Time // first day in the new classes
	Totals                                   []Tally   // by status
	KeptActive, Slips                        int
	NewGroups, IgnoredColumns, IgnoredSheets []string
	Refused, Changes                         []ImportList // by kind of refusal, and by status

	Past              PastChanges
	Warnings, Skipped []ImportList     // by kind
	Many              *ManyDeactivated // nil unless that needs a confirmation
	Reading           *ImportReading   // nil unless the file can be checked again
	Whose             *WhosePhone      // nil without such columns
	Guardians         int              // created or changed
}

// ImportList is the rows of a report that share a status or a kind of refusal.
type ImportList struct {
	ID    string    // of its element
	First ImportRow // It describes the list, whether or not it is among Rows.
	Rows  []ImportRow
	Rest  ByClass
}

// Len returns the number of entries.
func (l ImportList) Len() int { return l.Rest.With(len(l.Rows)) }

// Others returns the number of entries after the first.
func (l ImportList) Others() int { return l.Len() - 1 }

// ImportRow is the result for one person.
type ImportRow struct {
	Person                 // with the fields that are known
	Place           string // in the file; "" for a person whom it lacks
	Status          string
	OldName         string
	Class, OldClass string
	Changed         []string // fields
	Field           string   // invalid column; "" for none
	Reason          Reason
	LeftOut         string // the text of a cell that is not imported
}

// ManyDeactivated reports how many people an import deactivates, out of how many.
type ManyDeactivated struct{ Count, Of int }

// ImportReading is a form that shows how an imported file was interpreted, and lets the user correct that.
type ImportReading struct {
	Fault          Reason // of the header; zero for none
	Tables         []ImportTable
	Used, Unused   []ImportColumn
	Role           string // "" unless it is stated
	IgnoreHeadings bool
}

// WhosePhone asks whose phone numbers some columns contain, if their titles do not say so.
type WhosePhone struct {
	Columns []string
	Owner   string // "" until it is answered
	Owners  []string
}

// ImportTable is one list of people in an imported file, with the role and class that its headings state.
type ImportTable struct {
	Sheet       string
	Line, Rows  int
	Role, Class string
	Leavers     bool
}

// ImportColumn is a column of a file, with its meaning.
type ImportColumn struct {
	Input, Title, Example string
	Field                 string
	Choices               []string
}

// ImportTemplate returns the name of the empty list of people, and the titles of its columns.
func ImportTemplate(lang Lang) (name string, titles []string) {
	return lang.Text("emptylist.file"), strings.Split(lang.Text("emptylist.titles"), "|")
}
