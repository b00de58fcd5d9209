package ui

import "time"

// Calendar is the form that adds a special day.
type Calendar struct {
	Inputs
	Groups     []Choice
	OwnHours   []string // who would keep their hours
	MayReplace bool     // the form offers to replace the week of a class
	Longer     Longer
}

// CalendarFile is the form that uploads a calendar.
type CalendarFile struct {
	Inputs
	FileError Remark // why an uploaded file is refused
}

// Longer asks for confirmation when special hours would lengthen some days. The zero value asks nothing.
type Longer struct {
	Days   []LongerDays
	Digest string // confirms them
}

// LongerDays are adjacent weekdays on which some people would come earlier or stay longer.
type LongerDays struct {
	Names         []string // "" stands for all who follow the school's hours
	First, Last   int      // 0 is Monday
	Before, After []Extent // the sessions; Before is empty for a day off
}

// Extent is the time from the start of a session or a lesson to its end.
type Extent struct{ Start, End time.Time }

// WeekdayEnd is the time at which special hours end on one weekday.
type WeekdayEnd struct {
	Weekday int // 0 is Monday
	At      time.Time
}

// SpecialDay is a row of the calendar.
type SpecialDay struct {
	Dates
	ID     uint64
	Name   string
	Hours  []Hours // empty for days off
	Ends   []WeekdayEnd
	ForAll bool
	Groups []string

	KeepsClass, ReplacesClass bool // for the pupils in a department among the groups

	OwnHours      []string // who keeps their hours
	Author        string   // who is left out up to AuthorThrough; "" for none
	AuthorThrough time.Time
	MayDelete     bool
}

// HoursOfDay lists the special days and other schedules that override the school's weekly hours on one day.
type HoursOfDay struct {
	Special  []SpecialDay
	Shifts   []SameHoursGroup
	OwnHours []string // who would keep their hours
}

// SameHoursGroup lists the groups and people who share the same hours on a day, where these differ from the school's
// hours.
type SameHoursGroup struct {
	Names []string
	Hours []Hours // empty for a day off
}

// CalendarPreview shows the entries of a calendar file before they are imported.
type CalendarPreview struct {
	Inputs
	Notes        []Remark   // how the file was read
	Order        *DateOrder // nil unless the file leaves it open
	New, Skipped []Holiday
	Unlisted     int  // further skipped lines
	IsNational   bool // the entries are the national holidays with a fixed date
}

// DateOrder is the order of day and month in which a file was read.
type DateOrder struct {
	Assumed string // day or month
	Example string // a date of the file
	IsOpen  bool   // the person has to choose
	Copy    string // of the file, to read it again
}

// Holiday is one entry of a calendar file.
type Holiday struct {
	Dates
	Name   string
	Sheet  string
	Line   int
	Value  string // of its checkbox
	Picked bool
	Why    Remark // it is skipped or not selected
}

// Remark is a message about a calendar file. It is either a code with its arguments, or a Reason.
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
