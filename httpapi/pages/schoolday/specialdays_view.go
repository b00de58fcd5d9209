package schoolday

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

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

// WeekdayEnd is the time at which special hours end on one weekday.
type WeekdayEnd struct {
	Weekday int // 0 is Monday
	At      time.Time
}

// SpecialDay is a row of the calendar.
type SpecialDay struct {
	ui.Dates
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
	ui.Dates // the shared days
	Name     string
	ForAll   bool // it applies to the whole school, and not only to some groups
}
