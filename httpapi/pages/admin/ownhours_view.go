package admin

import (
	"fmt"
	"strings"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// HoursOwner is a group or a person that can have a weekly schedule of its own, instead of the school's hours. An
// example is a class that has school in the afternoon.
type HoursOwner struct {
	ui.Link
	Kind string // class, department or person
}

// FoundOwner is a person whom a search has found.
type FoundOwner struct {
	ui.Link
	Role, Class string
}

// HoursEntry is a schedule that is assigned to a group or a person.
type HoursEntry struct {
	ID       uint64
	Versions []Version // latest first
	// Last is the last day on which the schedule applies. It is zero if there is no end.
	Last time.Time
	// ReplacesClass reports whether the schedule replaces the hours of a pupil's class.
	ReplacesClass bool
}

// OwnHours is the page with the hours of one group or person.
type OwnHours struct {
	ui.Inputs
	HoursOwner
	Entries []HoursEntry // latest first

	// MayEnd reports whether the owner has hours today or later, which the user can end.
	MayEnd bool
	// MayReplace reports whether the form offers to let these hours replace the hours of a pupil's class.
	MayReplace bool
	// NoGroup reports whether the person is in no group, and is therefore never counted as present or absent.
	NoGroup    bool
	Simplifies bool // the stored schedule has details that saving the form would drop
}

// SessionForm contains the form fields of one session: a part of the day with its own attendance, such as the morning.
type SessionForm struct {
	inputs ui.Inputs
	Number int
}

// Session returns the fields of a session, counted from 1.
func (p OwnHours) Session(number int) SessionForm { return SessionForm{p.Inputs, number} }

// SessionField is a field of a SessionForm. Text selects its label and its error.
type SessionField struct {
	ui.Input
	Text string
}

// Field returns the session's field with a name such as "start", or "start.4" for one weekday. Monday is 0.
func (f SessionForm) Field(name, inputType string) SessionField {
	text, _, _ := strings.Cut(name, ".")
	return SessionField{f.inputs.Input(fmt.Sprint(f.Number, ".", name), inputType), text}
}

// HasTimes reports whether the session has a start or an end.
func (f SessionForm) HasTimes() bool { return f.isSet("start") || f.isSet("end") }

// HasOtherTimes reports whether a weekday has a start or an end of its own.
func (f SessionForm) HasOtherTimes() bool {
	for i := range 7 {
		if f.isSet(fmt.Sprint("start.", i)) || f.isSet(fmt.Sprint("end.", i)) {
			return true
		}
	}
	return false
}

// isSet reports whether a field has a value or an error, and so must be shown.
func (f SessionForm) isSet(name string) bool {
	field := f.Field(name, "")
	return field.Value != "" || field.Wrong != ""
}
