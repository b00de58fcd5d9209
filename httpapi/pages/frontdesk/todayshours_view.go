package frontdesk

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// TodaysHours is the page that changes today's hours, or closes the school for today. Values is nil on a day off.
type TodaysHours struct {
	ui.Inputs
	Day    HoursOfDay
	Longer schoolday.Longer
}

// Date returns the day that the forms save.
func (h TodaysHours) Date() (time.Time, error) {
	return time.Parse(time.DateOnly, h.Values.Get("date"))
}

// HoursOfDay lists the special days and other schedules that override the school's weekly hours on one day. A special
// day is a calendar entry, such as a holiday or an exam day with shorter hours.
type HoursOfDay struct {
	Special []schoolday.SpecialDay
	// Shifts lists the groups and people whose hours differ from the school's.
	Shifts   []SameHoursGroup
	OwnHours []string // names of the groups and people whose own hours would still apply
	StayOpen []string // groups whose special hours also apply on a day off

	// HasTwoSessions reports whether the school's day has two parts, such as a morning and an afternoon.
	HasTwoSessions bool
}

// SameHoursGroup lists the groups and people who share the same hours on a day, where these differ from the school's
// hours.
type SameHoursGroup struct {
	Names []string
	Hours []schoolday.Hours // empty for a day off
}
