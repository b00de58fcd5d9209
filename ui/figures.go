package ui

import (
	"slices"
	"time"
)

// Code is an attendance code, or another state of a person on a day. It selects a one-letter abbreviation, a word and
// the shape of a cell.
type Code string

// The codes.
const (
	Present  Code = "present"
	Late     Code = "late"
	Sick     Code = "sick"
	Excused  Code = "excused" // has permission to be away
	OnDuty   Code = "on_duty" // is away on the school's behalf, as at a competition
	Absent   Code = "absent"
	NotYet   Code = "not_yet" // has not come, but does not count as absent yet
	NoSchool Code = "no_school"
	Unknown  Code = "unknown" // neither a roll call nor check-ins show whether the person has come
	Later    Code = "later"   // like NotYet, but check-ins have not opened; only today's lists have it
	Skipped  Code = "skipped" // in a lesson: missing, although at school

	// Uncounted is shown instead of NoSchool until the school counts attendance. A [Count] includes it in NoSchool.
	Uncounted Code = "uncounted"
)

// letters contains the Indonesian initials: hadir, terlambat, sakit, izin, dinas, alpa and bolos.
var letters = map[Code]string{
	Present: "H", Late: "T", Sick: "S", Excused: "I", OnDuty: "D", Absent: "A", Unknown: "?", NotYet: "–",
	Later: "–", Skipped: "B",
}

// Letter returns the abbreviation that the school's paper forms use. It is the same in every language. NoSchool has
// none.
func (c Code) Letter() string { return letters[c] }

// IsAttending reports whether the code is Present or Late.
func (c Code) IsAttending() bool { return c == Present || c == Late }

// IsLeave reports whether the code is Sick, Excused or OnDuty.
func (c Code) IsLeave() bool { return c == Sick || c == Excused || c == OnDuty }

// Count counts the people of a class or a school by attendance code. Each person is counted under exactly one code.
type Count struct {
	People int

	// Present and the other fields on this line are the parts: each counts one [Code], and their sum is People.
	Present, Late, Sick, Excused, OnDuty, Absent, Unknown, NotYet, Later, NoSchool int

	// Left counts the people who have left. Like Requests and Visitors, it counts people who are in a part, too.
	Left int
	// Requests counts the people with a request for leave that waits for a decision.
	Requests int
	// Visitors counts the people who have come although they have no school.
	Visitors int

	IsUncounted bool // the school does not count attendance yet
}

// PartOrder is the order of the parts on all pages.
var PartOrder = []Code{Present, Late, Sick, Excused, OnDuty, Absent, Unknown, NotYet, Later, NoSchool}

// part returns the field that counts code, which must be in PartOrder.
func (c *Count) part(code Code) *int {
	parts := [...]*int{
		&c.Present, &c.Late, &c.Sick, &c.Excused, &c.OnDuty, &c.Absent, &c.Unknown, &c.NotYet, &c.Later, &c.NoSchool,
	}
	return parts[slices.Index(PartOrder, code)]
}

// Add counts a person with one of the codes.
func (c *Count) Add(code Code) {
	c.People++
	*c.part(code)++
}

// Figures returns the count for each code, and then the counts of those who have left or have come on a day off. It
// omits counts that are 0.
func (c Count) Figures() []Tally {
	all := append(c.Only(PartOrder...), Tally{"left", c.Left}, c.VisitorTally())
	return slices.DeleteFunc(all, func(t Tally) bool { return t.Count == 0 })
}

// VisitorTally returns the count in Visitors. Its name mentions a day off only once attendance counts.
func (c Count) VisitorTally() Tally {
	if c.IsUncounted {
		return Tally{"arrived", c.Visitors}
	}
	return Tally{"visitors", c.Visitors}
}

// Only returns the counts of the given codes. It omits counts that are 0.
func (c Count) Only(codes ...Code) (parts []Tally) {
	for _, code := range codes {
		n := *c.part(code)
		if code == NoSchool && c.IsUncounted {
			code = Uncounted
		}
		if n > 0 {
			parts = append(parts, Tally{string(code), n})
		}
	}
	return parts
}

// Arrived returns how many have come, on time or not.
func (c Count) Arrived() int { return c.Present + c.Late + c.Visitors }

// Missing returns how many people are expected, have not come, and have no leave.
func (c Count) Missing() int { return c.Absent + c.Unknown + c.NotYet }

// OnLeave returns how many are away for a reason.
func (c Count) OnLeave() int { return c.Sick + c.Excused + c.OnDuty }

// Away returns how many are missing or on leave.
func (c Count) Away() int { return c.Missing() + c.OnLeave() }

// Free returns how many have no school and have not come.
func (c Count) Free() int { return c.NoSchool - c.Visitors }

// Night is a session (a period of school or work) in progress that belongs to another day than today, such as
// yesterday's night shift at 02:00.
type Night struct {
	Day        time.Time
	Start, End time.Time
	Groups     []string // empty on a page of one group
}

// Card shows a group's attendance, with one cell for each member.
type Card struct {
	Count
	ID    uint64
	Name  string
	Cells []Code
	// Start is the start of the session. It is zero unless some members' session has yet to open.
	Start time.Time
	// IsClass is false for a department.
	IsClass bool
	// IsUntaken shows "not taken" instead of the counts.
	IsUntaken bool
	// Packed sends the cells as one attribute, for JavaScript to expand. Parsing 1 500 elements takes half a frame.
	Packed bool
	// IsSample marks a card of the page of components. Its group may not exist.
	IsSample bool
}

// StartsLater reports whether the group has nothing to show but the start of its session.
func (c Card) StartsLater() bool { return c.Later > 0 && c.Missing() == 0 && c.Arrived() == 0 }
