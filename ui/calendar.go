package ui

import "time"

// Calendar is the page with the special days.
type Calendar struct {
	Inputs
	Groups       []Choice
	Coming, Past []SpecialDay // nearest first
	OwnHours     []string     // who would keep their hours
	MayReplace   bool         // the form offers to replace the week of a class
	FileError    Remark       // why an uploaded file is refused
}

// SpecialDay is a row of the calendar.
type SpecialDay struct {
	Dates
	ID     uint64
	Name   string
	Hours  []Hours // empty for days off
	ForAll bool
	Groups []string

	KeepsClass, ReplacesClass bool // for the pupils in a department among the groups

	OwnHours      []string // who keeps their hours
	Author        string   // who is left out up to AuthorThrough; "" for none
	AuthorThrough time.Time
	MayDelete     bool
}

// HoursOfDay has what decides the hours of a day besides the week of the site.
type HoursOfDay struct {
	Special  []SpecialDay
	Shifts   []Shift
	OwnHours []string // who would keep their hours
}

// Shift is the groups and people who have the same hours on a day, which are not those of the site.
type Shift struct {
	Names []string
	Hours []Hours // empty for a day off
}

// CalendarPreview has the entries of a file before they are imported.
type CalendarPreview struct {
	Inputs
	Notes        []Remark   // how the file was read
	Order        *DateOrder // nil unless the file leaves it open
	New, Skipped []Holiday
	Unlisted     int // further skipped lines
}

// DateOrder is the order of day and month in which a file was read.
type DateOrder struct {
	Assumed string // day or month
	Example string // a date of the file
	IsOpen  bool   // the person has to choose
	Copy    string // of the file, to read it again
}

// Holiday is an entry of a file.
type Holiday struct {
	Dates
	Name   string
	Sheet  string
	Line   int
	Value  string // of its checkbox
	Picked bool
	Why    Remark // it is skipped or not ticked
}

// Remark is a message about a calendar's file: a code with its values, or a Reason.
type Remark struct {
	Code   string
	Args   []string
	Reason Reason
}

// Arg returns a value, or "" beyond the last one.
func (r Remark) Arg(i int) string {
	if i >= len(r.Args) {
		return ""
	}
	return r.Args[i]
}
