package ui

import (
	"slices"
	"time"
)

// Evidence describes how well a check-in proves that the person was at school.
type Evidence struct {
	Labels []Label // empty if By is the only evidence
	By     string  // name of another user who made the check-in; "" for none
}

// Label is one piece of evidence about a check-in:
//
//   - gate: it was made at a device at the school's gate;
//   - code: it includes the code that is shown at the gate;
//   - inside, outside, uncertain: its location, relative to the school's area;
//   - remote: it came over the internet;
//   - new, shared: the phone is not the person's usual phone, or is also used by another person;
//   - none: the person checked in without any evidence.
type Label string

// IsDoubtful reports whether the label suggests cheating: a place outside the school, or a new or shared phone.
func (l Label) IsDoubtful() bool { return l == "outside" || l == "new" || l == "shared" }

// IsDoubtful reports whether the check-in has a doubtful label.
func (e Evidence) IsDoubtful() bool { return slices.ContainsFunc(e.Labels, Label.IsDoubtful) }

// IsZero reports whether there is no check-in.
func (e Evidence) IsZero() bool { return e.By == "" && len(e.Labels) == 0 }

// IsEmpty reports whether there is no evidence to show: there is no check-in, or it has the label "none".
func (e Evidence) IsEmpty() bool { return e.IsZero() || slices.Contains(e.Labels, "none") }

// Remote is a check-in that may have been made away from school. The zero value shows nothing.
type Remote struct {
	Kind string // "in" or "out"
	At   time.Time
	Why  Label // remote or outside
}

// Doubts is the page that lists today's signs of cheating.
type Doubts struct {
	Live
	// Admin reports whether the viewer is an administrator, and HasPlaces whether the school has drawn its area.
	Admin, HasPlaces bool
	Lists            []DoubtList
	Expanded         uint64 // identifies the class whose folded rows stay open in a refresh; 0 for none
}

// HasPeople reports whether any list names a person.
func (d Doubts) HasPeople() bool { return slices.ContainsFunc(d.Lists, DoubtList.HasPeople) }

// DoubtList lists the people with one sign of cheating. Kind is one of these:
//
//   - shared, new, outside, remote: as for a [Label];
//   - early: a very early check-in without evidence;
//   - skipping: the pupil has come to school, but is not in class;
//   - no_lesson: the pupil was seen, and then marked absent twice.
type DoubtList struct {
	Kind   string
	People []Doubt
	More   ByClass // the people without a row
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
	Mark *Member
}
