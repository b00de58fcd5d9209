package ui

import (
	"slices"
	"strings"
	"time"
)

// Import is the form that imports people from a file.
type Import struct {
	Inputs
	On, Passwords string // values in the form
	Deactivate    bool
	IsTeachers    bool // the user has said that the file lists teachers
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

// Report is the result of an import. With DryRun, it is a preview, and nothing has been stored.
type Report struct {
	DryRun, CanApply         bool
	Role                     string    // student or teacher; "" for a list of both
	On                       time.Time // first day in the new classes
	Totals                   []Tally   // by status
	KeptActive, Slips        int
	NewGroups, IgnoredSheets []string
	Refused, Changes         []ImportList // by kind of refusal, and by status

	Count       int    // of the people who change
	NewRole     string // their role if all are new and have the same, or else ""
	KeepsPlaces bool   // no existing person changes class or role, or is deactivated
	Created     int    // people whom CreatedHref lists
	CreatedHref string

	Past              PastChanges
	Admins            AdminChanges
	Warnings, Skipped []ImportList     // by kind
	Many              *ManyDeactivated // nil unless that needs a confirmation
	Reading           *ImportReading   // nil unless the file can be checked again
	Whose             *WhosePhone      // nil without such columns
	Guardians         int              // created or changed
}

// IsSkippedExpanded reports whether the user has asked for all rows of a list of skipped lines.
func (r Report) IsSkippedExpanded() bool {
	return slices.ContainsFunc(r.Skipped, func(l ImportList) bool { return l.Rest.IsExpanded })
}

// AdminChanges lists the people who become administrators, and the administrators who get another role.
type AdminChanges struct{ Gain, Lose []ImportRow }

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

// WhosePhone asks whose phone numbers some columns contain, if their titles do not say so.
type WhosePhone struct {
	Columns []string
	Owner   string // "" until it is answered
	Owners  []string
}

// ImportTemplate returns the name of the empty list of people, and the titles of its columns.
func ImportTemplate(lang Lang) (name string, titles []string) {
	return lang.Text("emptylist.file"), strings.Split(lang.Text("emptylist.titles"), "|")
}
