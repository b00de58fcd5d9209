package ui

import (
	"strings"
	"time"
)

// Hours are the times of a session: the part of a day for which a person gets one attendance code, such as present. An
// arrival is late from LateFrom on, and a person who has not come is absent from AbsentFrom on. The date of the times
// has no meaning.
type Hours struct{ Start, LateFrom, AbsentFrom, End time.Time }

// EndsNextDay reports whether the session lasts until midnight or longer.
func (h Hours) EndsNextDay() bool { return h.End.Day() != h.Start.Day() }

// LateAfterCutOff reports whether a person counts as absent while an arrival is still on time, as with AbsentFrom 07:10
// and LateFrom 07:16.
func (h Hours) LateAfterCutOff() bool { return h.LateFrom.After(h.AbsentFrom) }

// OnTimeUntil returns the last minute in which an arrival is on time.
func (h Hours) OnTimeUntil() time.Time {
	if h.LateFrom.After(h.End) {
		return h.End
	}
	return h.LateFrom.Add(-time.Minute)
}

// Schedule is the page with the school's hours.
type Schedule struct {
	Inputs
	// ID is 0 if the school has no schedule.
	ID         uint64
	Versions   []Version // latest first
	Simplifies bool      // the stored schedule has details that saving the form would drop
}

// Version is a weekly schedule that applies from a given day on.
type Version struct {
	Since   time.Time
	Last    time.Time // the day before the next version; zero for the last version
	Current bool
	// Spans contains the week, with adjacent days that have the same hours in one item.
	Spans []Weekdays
}

// Weekdays are adjacent days with the same sessions. Monday is 0.
type Weekdays struct {
	First, Last int
	Hours       []Hours
	Break       *Break // nil for none
}

// Break is the time that is deducted from the hours worked. Its date has no meaning.
type Break struct{ Start, End time.Time }

// BreakForm contains the form fields for the breaks of a week.
type BreakForm struct{ inputs Inputs }

// Breaks returns the fields of the breaks.
func (p Schedule) Breaks() BreakForm { return BreakForm{p.Inputs} }

// Breaks returns the fields of the breaks.
func (p OwnHours) Breaks() BreakForm { return BreakForm{p.Inputs} }

// Field returns the field with a name such as "break_start", or "break_start.4" for one weekday. Monday is 0.
func (f BreakForm) Field(name string) SessionField {
	text, _, _ := strings.Cut(name, ".")
	return SessionField{f.inputs.Input(name, "time"), text}
}

// IsSet reports whether a field has a value.
func (f BreakForm) IsSet() bool { return f.has("break_start") || f.has("break_end") }

// HasOtherDays reports whether a weekday has a break of its own.
func (f BreakForm) HasOtherDays() bool { return f.has("break_start.") || f.has("break_end.") }

// has reports whether any field whose name begins with prefix has a value.
func (f BreakForm) has(prefix string) bool {
	for name := range f.inputs.Values {
		if strings.HasPrefix(name, prefix) && f.inputs.Values.Get(name) != "" {
			return true
		}
	}
	return false
}
