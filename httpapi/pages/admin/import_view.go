package admin

import (
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// Import is the form that imports people from a file.
type Import struct {
	ui.Inputs
	// On and Passwords are values in the form. On is the pupils' first day in their new classes. Passwords says who
	// gets a generated password: "missing" for the people without a password, "all", or "" for no person.
	On, Passwords string
	// Deactivate reports whether the import deactivates the people who are missing from the file.
	Deactivate bool
	IsTeachers bool      // the user has said that the file lists teachers
	HasGate    bool      // pupils check in at a gate, and therefore need cards
	FileError  ui.Reason // why the file cannot be read
	Recent     []RecentImport
	Counting   ui.Counting // whether the school has started to count attendance
}

// RecentImport is a link to the report of an import.
type RecentImport struct {
	Href string
	At   time.Time
}

// ImportJob shows the progress of an import, its failure, or its report.
type ImportJob struct {
	ui.Inputs
	Href     string
	Progress ui.Progress
	// Failure is the error of a failed import, in English.
	Failure string
	Report  *Report // nil until the import is done

	// The rest is set once the import is applied.
	Origin   ImportOrigin
	Undo     ui.Undo
	IsUndone bool
	IsInUse  bool // an undo would leave some of the changes, because they were used or changed since

	// After the undo, KeepsPasswords reports whether earlier people still have a password from the import, and
	// KeepsSlips whether any slip is left to print.
	KeepsPasswords, KeepsSlips bool
}

// ImportOrigin contains the file, the time and the author of an import. File may be "".
type ImportOrigin struct {
	File, By string
	At       time.Time
}

// Report is the result of an import. With DryRun, it is a preview, and nothing has been stored.
type Report struct {
	// CanApply reports whether the preview has changes that the user can store.
	DryRun, CanApply bool
	// IsOutdated reports whether this preview replaces one that the user has confirmed, because the school has changed.
	IsOutdated bool
	// IsPartial reports whether this preview is the rest of an interrupted import, which may have stored a part.
	IsPartial bool
	// Role is the role of the people in the file: "student", "teacher", or "" for a list of both.
	Role string
	On   time.Time // first day in the new classes
	// Totals counts the rows by their status, such as "moved".
	Totals []ui.Tally
	// KeptActive is the number of people who are missing from the file, but stay active because lines were refused or
	// sheets were not read. Slips is the number of generated passwords to print.
	KeptActive, Slips        int
	NewGroups, IgnoredSheets []string
	// Refused lists the refused rows by kind of refusal. Changes lists the rows that change something, by status.
	Refused, Changes []ImportList

	// Count is the number of people whom the import creates or changes.
	Count int
	// NewRole is the role of those people if all are new and have the same role. Otherwise it is "".
	NewRole string
	// KeepsPlaces reports whether all existing people keep their class and their role, and stay active.
	KeepsPlaces bool
	// Created is the number of new people, and CreatedHref is the URL of their list.
	Created     int
	CreatedHref string

	// Past lists what the import changes in the attendance of past days.
	Past      schoolday.PastChanges
	Questions ImportQuestions
	// Ticks lists what the user must confirm.
	Ticks     []ImportTick
	Homerooms []ImportHomeroom
	Phones    ImportPhones
	FirstDays ImportFirstDays
	// Warnings and Skipped list the rows with a warning, and the skipped lines. Each has one list for each cause.
	Warnings, Skipped []ImportList
	// Reading shows how the file was interpreted. It is nil unless the file can be checked again.
	Reading *ImportReading
	// Whose is set if the file has phone columns whose titles do not say whose numbers they contain.
	Whose *WhosePhone
	// Guardians is the number of guardians who are created or changed.
	Guardians int
}

// IsSkippedExpanded reports whether the user has asked for all rows of a list of skipped lines.
func (r Report) IsSkippedExpanded() bool {
	return slices.ContainsFunc(r.Skipped, func(l ImportList) bool { return l.Rest.IsExpanded })
}

// ImportList is the rows of a report that share a status or a kind of refusal.
type ImportList struct {
	// ID is the id of the list's HTML element.
	ID string
	// First is the first entry, from which the list takes its heading. It need not be among Rows.
	First ImportRow
	Rows  []ImportRow
	// Rest names the entries that have no row.
	Rest ui.ByClass
}

// Len returns the number of entries.
func (l ImportList) Len() int { return l.Rest.With(len(l.Rows)) }

// Others returns the number of entries after the first.
func (l ImportList) Others() int { return l.Len() - 1 }

// ImportRow is the result for one person.
type ImportRow struct {
	// Person contains those of the person's fields that are known.
	ui.Person
	// Place is the row's position in the file. It is "" for a person who is missing from the file.
	Place           string
	Status          string // what the import does with the row, such as "moved"
	OldName         string
	Class, OldClass string
	// Changed names the fields that the import changes.
	Changed []string
	// Field names the column with an invalid value, or is "".
	Field   string
	Reason  ui.Reason
	LeftOut string // the text of a cell that is not imported
}

// WhosePhone asks whose phone numbers some columns contain, if their titles do not say so.
type WhosePhone struct {
	// Columns contains the titles of those columns.
	Columns []string
	// Owner is the answer, such as "mother". It is "" until the user has answered.
	Owner string
	// Owners lists the possible answers.
	Owners []string
}

// ImportTemplate returns the file name of the empty list that a school can download and fill in, and the titles of its
// columns.
func ImportTemplate(lang ui.Lang) (name string, titles []string) {
	return lang.Text("emptylist.file"), strings.Split(lang.Text("emptylist.titles"), "|")
}
