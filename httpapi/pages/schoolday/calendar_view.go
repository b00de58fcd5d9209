package schoolday

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// CalendarToday names today's entries of the school calendar, such as a holiday or shortened hours, on a home page. A
// personal page shows the user's entries, and an overview shows the whole school's. The zero value shows nothing.
type CalendarToday struct {
	Off   *NamedDayOff // nil unless the user, or the school on an overview, has a day off
	Lines []CalendarLine
}

// NamedDayOff is a day off from the calendar.
type NamedDayOff struct {
	Name    string
	NextDay time.Time // the next school day; zero if it is not known
	// NextStart is the time at which that school day starts. Its date has no meaning.
	NextStart time.Time
}

// CalendarLine is an entry with special hours, or a day off for some groups.
type CalendarLine struct {
	ui.Dates // zero for today

	Name   string
	Hours  []Extent // empty for a day off
	Groups []string // empty if the entry applies to the user, or to the whole school
}

// Extent is the time from the start of a session or a lesson to its end.
type Extent struct{ Start, End time.Time }
