package schoolday

import (
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/hadir-school/hadir/ui"
)

// Share is the attendance rate: how many pupils have come, out of those who have school. It includes late pupils. It
// excludes pupils whose attendance is not taken, and pupils for whom check-in has not opened yet. For example, pupils
// who start at 13:00 count from 11:30 on.
type Share struct {
	// Came is the number of pupils who have come, and Due the number who are expected.
	Came, Due int
	// OnDuty counts the pupils who are on school duty elsewhere.
	OnDuty int
	// Percent is the rate as the reports compute it, where school duty counts as attended.
	Percent int
}

// Summary contains the counts of all classes together.
type Summary struct {
	ui.Count
	Share Share
	// Rolls shows the progress of the roll calls. It is nil in a school whose pupils check in at a gate.
	Rolls *Rolls
	IsOff bool // the day has no school
}

// Chips returns the non-zero counts that link to a list of people: one for each attendance code, and then the requests
// for leave, the people who have left, and those who came on a day off.
func (s Summary) Chips() []ui.Tally {
	apart := []ui.Tally{{Name: "requests", Count: s.Requests}, {Name: "left", Count: s.Left}, s.VisitorTally()}
	return append(s.Only(ui.PartOrder...), slices.DeleteFunc(apart, func(t ui.Tally) bool { return t.Count == 0 })...)
}

// StaffToday shows today's attendance of teachers and other staff.
type StaffToday struct {
	ui.Count
	Share
	// Notable lists the people who are expected today and are not present on time, the most urgent first.
	Notable []StaffMember
	// More names those of them who have no row.
	More ui.ByClass
}

// StaffMember is a row of StaffToday.
type StaffMember struct {
	ui.Member
	// Href is the URL of the person's day.
	Href string
	// Reason is the reason for the person's leave, as the API names it, or "".
	Reason string
}

// Rolls shows the progress of today's roll calls, in a school whose pupils do not check in at a gate. A class is
// "taken" once its teacher has saved the roll call of the session: a part of the school day, such as the morning.
type Rolls struct {
	// Classes lists the classes whose session has opened, in the order in which a school lists its classes.
	Classes []RollMark
	// Count counts the pupils of the classes whose roll call is taken.
	ui.Count

	IsPartial bool // the user sees only some classes of the school

	StartLater int // the number of classes whose session has yet to open
	// Start is when the first of those later sessions starts.
	Start time.Time
}

// RollMark is the chip that shows whether a class's roll call is taken.
type RollMark struct {
	Name    string
	IsTaken bool
}

// Label returns the short name of the class.
func (m RollMark) Label() string { return ShortName(m.Name) }

// ShortName returns the name of a class without the word for a class: "4" for "Kelas 4".
func ShortName(class string) string {
	word, rest, ok := strings.Cut(class, " ")
	if ok && slices.Contains([]string{"kelas", "class", "grade"}, strings.ToLower(word)) {
		return rest
	}
	return class
}

// Taken returns the number of classes that are taken.
func (r Rolls) Taken() (n int) {
	for _, class := range r.Classes {
		if class.IsTaken {
			n++
		}
	}
	return n
}

// IsOpen reports whether a class still lacks its roll call. While one does, no page shows a percentage.
func (r Rolls) IsOpen() bool { return r.Taken() < len(r.Classes) }

// Longest returns the number of characters of the longest label, which sets the width of all chips.
func (r Rolls) Longest() (n int) {
	for _, class := range r.Classes {
		n = max(n, utf8.RuneCountInString(class.Label()))
	}
	return n
}

// NotInSchool returns how many pupils of the classes that are taken are known to be away.
func (r Rolls) NotInSchool() int { return r.Away() - r.Unknown }
