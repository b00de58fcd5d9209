package ui

import (
	"slices"
	"time"
)

// StandIn is the page that chooses who takes the roll call of a class in place of its teacher.
type StandIn struct {
	Inputs
	Dates       // on which the teacher is away
	Class       string
	Path, Query string // of the page; Query begins with "?"
	Back        Link   // the page that has led here

	Away, Kind string // the teacher with leave, and its kind as on a timesheet; "" without leave
	Note, Seq  uint64 // of the leave with which a new stand-in ends; 0 for none
	Approves   bool   // the form also approves that leave

	Named              []Duty
	Open               Dates       // the days that still need a stand-in; zero if all have one
	Candidates, Others []Candidate // the first few, and the rest
	OffersRunning      bool        // see Duties
}

// IsOtherPicked reports whether the chosen teacher is among Others, which the page then unfolds.
func (s StandIn) IsOtherPicked() bool {
	return slices.ContainsFunc(s.Others, func(c Candidate) bool { return c.Picked })
}

// Candidate is a teacher who could stand in.
type Candidate struct {
	Choice
	Letter           string // present, sick, excused or on_duty; "" if nothing is known
	IsThere          bool
	IsAwaited        bool      // today, and not seen yet
	ArrivedAt        time.Time // zero if it is not known
	Classes, Covered []string  // as a homeroom teacher, and as a stand-in
}
