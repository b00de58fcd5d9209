package ui

import (
	"fmt"
	"slices"
	"time"
)

// Calendar is the form that adds or edits a special day. A special day is an entry of the calendar: a day off, or a day
// with other hours than usual.
type Calendar struct {
	Inputs
	// Action is the URL to which the form is sent.
	Action string
	// Stored is the entry that the form edits. It is nil for a new entry.
	Stored *SpecialDay

	// Groups lists the classes and departments to which the entry can be limited. A department is any group that is not
	// a class, such as a club or the staff.
	Groups []Choice
	// OwnHours names the groups and people who have a schedule of their own, which would still apply on these days.
	OwnHours []string
	// MayReplace reports whether the form asks if the entry replaces the class's hours for pupils who are also in a
	// department.
	MayReplace bool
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
	// Names lists the groups and people concerned. The name "" stands for all who follow the school's hours.
	Names       []string
	First, Last int // 0 is Monday
	// Before and After are the day's sessions, such as 07:00 to 14:15, without and with the special hours. Before is
	// empty for a day off.
	Before, After []Extent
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
	ID    uint64
	Name  string
	Hours []Hours      // empty for days off
	Ends  []WeekdayEnd // the weekdays that end at another time than Hours says
	// ForAll reports whether the entry applies to the whole school. Otherwise it applies to Groups.
	ForAll bool
	Groups []string

	// KeepsClass and ReplacesClass concern pupils who are in a department among Groups. They report whether the hours
	// of such a pupil's class still apply, or are replaced by the entry.
	KeepsClass, ReplacesClass bool

	// OwnHours names the groups and people who have a schedule of their own, which still applies on these days.
	OwnHours []string
	// Author names the user who made the entry, if the entry does not apply to that user up to the day AuthorThrough.
	// Users may not change their own attendance. Author is "" if the entry skips no days.
	Author        string
	AuthorThrough time.Time
	Overrides     []OtherEntry
	MayDelete     bool
}

// OtherEntry is an entry of the calendar that applies instead of another one, on their shared days.
type OtherEntry struct {
	Dates  // the shared days
	Name   string
	ForAll bool // it applies to the whole school, and not only to some groups
}
