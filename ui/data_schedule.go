package ui

import (
	"net/url"
	"time"
)

// Inputs is a form with the values of its fields.
type Inputs struct {
	Form   Form
	Values url.Values
	Stale  bool
}

// Input is one field. Its name selects the texts.
type Input struct {
	Name, Type, Value string
	Wrong             string // Name if the value is invalid, else ""
}

// Input returns a field with an HTML input type.
func (in Inputs) Input(name, inputType string) Input {
	return Input{name, inputType, in.Values.Get(name), in.Form.IfWrong(name)}
}

// Hours are the times of a session. Their date has no meaning.
type Hours struct{ Start, LateFrom, AbsentFrom, End time.Time }

// Schedule is the page with the hours of the site.
type Schedule struct {
	Inputs
	ID         uint64    // 0 if the site has no schedule
	Versions   []Version // latest first
	Simplifies bool      // the present week has details that the form lacks
}

// Version is the week from a day on.
type Version struct {
	Since   time.Time
	Current bool
	Spans   []Weekdays
}

// Weekdays are adjacent days with the same sessions. Monday is 0.
type Weekdays struct {
	First, Last int
	Hours       []Hours
}

// Calendar is the page with the special days.
type Calendar struct {
	Inputs
	Groups       []Choice
	Coming, Past []SpecialDay // nearest first
}

// Dates are the days from First to Last; zero if they are not known.
type Dates struct{ First, Last time.Time }

// SpecialDay is a row of the calendar.
type SpecialDay struct {
	Dates
	ID     uint64
	Name   string
	Hours  []Hours // empty for days off
	ForAll bool
	Groups []string
}

// CalendarPreview has the entries of a file before they are imported.
type CalendarPreview struct {
	Inputs
	New, Skipped []Holiday
}

// Holiday is an entry of a file.
type Holiday struct {
	Dates
	Name   string
	Value  string // of its checkbox
	Picked bool
	Flaw   string // why it is skipped
}
