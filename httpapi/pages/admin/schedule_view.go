package admin

import (
	"strings"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// Schedule is the page with the school's hours.
type Schedule struct {
	ui.Inputs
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
	Hours       []schoolday.Hours
	Break       *Break // nil for none
}

// Break is the time that is deducted from the hours worked. Its date has no meaning.
type Break struct{ Start, End time.Time }

// BreakForm contains the form fields for the breaks of a week.
type BreakForm struct{ inputs ui.Inputs }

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
