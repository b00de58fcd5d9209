package admin

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// SchoolTime is the page with the hours, the bell times and the calendar that apply.
type SchoolTime struct {
	ui.Inputs
	Hours  SchoolHours
	Bells  BellChart
	Others OtherHours
	Days   SchoolMonth
}

// SchoolHours is the school's current weekly schedule.
type SchoolHours struct {
	// IsSet reports whether a schedule applies today.
	IsSet bool
	Since time.Time
	Usual []schoolday.Hours // the sessions (such as 07:00 to 14:15) of most days
	// Days lists the weekdays with school.
	Days []Weekdays
	// Others lists the weekdays whose hours differ from Usual.
	Others []Weekdays
	// Later lists the schedules that begin after today.
	Later []WeeklyHours

	Today []schoolday.Hours // today's sessions
	// IsTodaySpecial reports whether Today comes from an entry of the calendar instead of the weekly schedule.
	IsTodaySpecial bool
}

// SessionNumber returns the number of the session at an index of Usual.
func (SchoolHours) SessionNumber(i int) int { return i + 1 }

// OtherEnd returns the time at which the weekdays w end, if that is their only difference from the usual day, as on a
// Friday that ends at 11:00. Otherwise it returns nil.
func (h SchoolHours) OtherEnd(w Weekdays) *time.Time {
	if len(w.Hours) != len(h.Usual) {
		return nil
	}
	last := len(w.Hours) - 1
	same := slices.Clone(h.Usual)
	same[last].End = w.Hours[last].End
	if !slices.Equal(same, w.Hours) {
		return nil
	}
	return &same[last].End
}

// DayOff is the next day off. The zero value means that there is none.
type DayOff struct {
	Date    time.Time
	IsToday bool
}

// Line returns the summary that a menu shows for this page, such as "Starts 07:00 · next day off 8 February".
func (h SchoolHours) Line(l ui.Lang, off DayOff) string {
	dayAndMonth := l.Language().Day
	line := l.Text("time.unset")
	switch {
	case len(h.Usual) > 0:
		line = l.Text("time.line", strings.Replace(h.Usual[0].Start.Format("15:04"), ":", l.Text("separator.clock"), 1))
	case h.IsSet: // A schedule applies, but it has no day with school.
		line = l.Text("hours.free")
	case len(h.Later) > 0:
		line = l.Text("schedule.from", dayAndMonth(h.Later[0].Since))
	}

	switch {
	case off.IsToday:
		return line + " · " + l.Text("time.line.today")
	case !off.Date.IsZero():
		return line + " · " + l.Text("time.line.off", dayAndMonth(off.Date))
	}
	return line
}

// WeeklyHours is a weekly schedule that applies from a given day on.
type WeeklyHours struct {
	// Since is the first day of the schedule. It is zero for the schedule that applies now.
	Since time.Time
	IsSet bool // false if no schedule applies
	// ReplacesClass reports whether the schedule replaces the hours of a pupil's class.
	ReplacesClass bool
	// KeepsClass reports whether a department has pupils who follow their class's hours instead of this schedule.
	KeepsClass bool
	Spans      []Weekdays
}

// OtherHours lists the groups and people who have their own hours, and those who can be given their own hours.
type OtherHours struct {
	Shared []SharedHours
	// Groups lists all classes and departments.
	Groups []ui.Link

	// Query is the text of a search for a person, and Found is its result.
	Query     string
	Found     []FoundOwner
	MoreFound bool
}

// Add adds a group or a person to the row with the same schedules, or to a new row.
func (o *OtherHours) Add(owner HoursOwner, terms []WeeklyHours) {
	i := slices.IndexFunc(o.Shared, func(s SharedHours) bool { return reflect.DeepEqual(s.Terms, terms) })
	if i < 0 {
		i = len(o.Shared)
		o.Shared = append(o.Shared, SharedHours{Terms: terms})
	}
	o.Shared[i].Owners = append(o.Shared[i].Owners, owner)
}

// SharedHours are the groups and people who have the same hours from today on.
type SharedHours struct {
	Owners []HoursOwner // groups, and then people
	// Terms lists their schedules, one for each period of time from today on.
	Terms []WeeklyHours
}

// maxOwnerNames is how many names the title of a row has.
const maxOwnerNames = 3

// FirstNames returns the names for the title of the row.
func (s SharedHours) FirstNames() (names []string) {
	for _, o := range s.Owners[:len(s.Owners)-s.MoreNames()] {
		names = append(names, o.Name)
	}
	return names
}

// MoreNames returns how many names the title leaves out.
func (s SharedHours) MoreNames() int { return max(0, len(s.Owners)-maxOwnerNames) }

// SchoolMonth is a month of the calendar, with all entries.
type SchoolMonth struct {
	First          time.Time
	Previous, Next string // values of the parameter month; "" at the ends of the calendar
	// Weeks has a cell for each day from Monday to Sunday. The cells outside the month are nil.
	Weeks [][7]*SchoolDay

	// Entries lists the calendar's entries within the month. Earlier and Later list the others, nearest first.
	Entries, Earlier, Later []schoolday.SpecialDay
	HasComing               bool // an entry lasts until today or longer
}

// SchoolDay is a cell of a SchoolMonth.
type SchoolDay struct {
	Number    int
	IsToday   bool
	IsOff     bool
	IsSpecial bool // an entry for the whole school sets its hours
	IsForSome bool // an entry sets other hours for some groups
}
