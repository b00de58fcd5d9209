package checkins

import (
	"slices"

	"github.com/hadir-school/hadir/ui"
)

// Doubts is the page that lists today's signs of cheating.
type Doubts struct {
	ui.Live
	// Admin reports whether the viewer is an administrator, and HasPlaces whether the school has drawn its area.
	Admin, HasPlaces bool
	Lists            []DoubtList
	Expanded         uint64 // identifies the class whose folded rows stay open in a refresh; 0 for none
}

// HasPeople reports whether any list names a person.
func (d Doubts) HasPeople() bool { return slices.ContainsFunc(d.Lists, DoubtList.HasPeople) }

// DoubtList lists the people with one sign of cheating. Kind is one of these:
//
//   - shared, new, outside, remote: as for a [ui.Label];
//   - early: a very early check-in without evidence;
//   - skipping: the pupil has come to school, but is not in class;
//   - no_lesson: the pupil was seen, and then marked absent twice.
type DoubtList struct {
	Kind   string
	People []Doubt
	More   ui.ByClass // the people without a row
}

// HasPeople reports whether the list names a person, with or without a row.
func (l DoubtList) HasPeople() bool { return len(l.People) > 0 || len(l.More.Lines) > 0 }

// Doubt is a person in Doubts, with the doubtful check-ins or the attendance that has raised the doubt.
type Doubt struct {
	User        uint64
	Name, Class string
	// Date is the day of the session, such as 2026-11-23.
	Date string
	Rows []Row  // oldest first
	With string // name of another user of the phone; "" if the viewer may not see one
	// Mark is the person's attendance in that session, if the attendance has raised the doubt.
	Mark *ui.Member
}
