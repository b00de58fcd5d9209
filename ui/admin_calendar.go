package ui

import (
	"fmt"
	"slices"
	"time"
)

// Calendar is the form that adds or edits a special day.
type Calendar struct {
	Inputs
	Action     string
	Stored     *SpecialDay // nil for a new one
	Overridden []string    // names of later entries for the same days, which saving would override

	Groups     []Choice
	OwnHours   []string // names of the groups and people whose own hours would still apply
	MayReplace bool     // the form offers to replace the week of a class
	Longer     Longer
}

// HasEnds reports whether the form shows an end time for each weekday. It does if one is filled in, or if the form asks
// about longer days, which an earlier end can avoid.
func (c Calendar) HasEnds() bool {
	for weekday := range 7 {
		if c.Values.Get(fmt.Sprint("end.", weekday)) != "" {
			return true
		}
	}
	return len(c.Longer.Days) > 0
}

// HasGroups reports whether the form shows the checkboxes of the groups. It does if one is checked, or if the form asks
// about longer days, which limiting the entry to some groups can avoid.
func (c Calendar) HasGroups() bool {
	return len(c.Longer.Days) > 0 || slices.ContainsFunc(c.Groups, func(g Choice) bool { return g.Picked })
}

// Longer asks for confirmation when special hours would lengthen some days. The zero value asks nothing.
type Longer struct {
	Days   []LongerDays
	Digest string // identifies Days; the form sends it back as the confirmation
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

	OwnHours      []string // names of the groups and people whose own hours still apply
	Author        string   // the entry skips its author's own days up to AuthorThrough; "" if it skips none
	AuthorThrough time.Time
	MayDelete     bool
}
