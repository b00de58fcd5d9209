package rollcall

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// StandIn is the page that chooses a stand-in: a colleague who takes the roll call of a class while its teacher is
// away.
type StandIn struct {
	ui.Inputs
	// Dates are the days on which the teacher is away.
	ui.Dates
	Class string
	// Path and Query make up the URL of this page. Query begins with "?".
	Path, Query string
	Back        ui.Link // the page that has led here

	// Away names the teacher with leave, and Kind is the kind of leave as a timesheet names it. Both are "" without
	// leave.
	Away, Kind string
	// Note is the id of the teacher's entry of leave, and Seq is its sequence number. The new stand-in's assignment
	// ends with that leave. Both are 0 if there is no such leave.
	Note, Seq uint64
	Approves  bool // the form also approves that leave

	// Named lists the stand-ins who are already assigned.
	Named []Duty
	Open  ui.Dates // the days that still need a stand-in; zero if all have one
	// Candidates lists the first few teachers who could stand in, and Others the rest.
	Candidates, Others []Candidate
}

// IsOtherPicked reports whether the chosen teacher is among Others, which the page then unfolds.
func (s StandIn) IsOtherPicked() bool {
	return slices.ContainsFunc(s.Others, func(c Candidate) bool { return c.Picked })
}

// Candidate is a teacher who could stand in.
type Candidate struct {
	ui.Choice
	// Code is the teacher's attendance code: present, sick, excused or on_duty. It is "" if nothing is known.
	Code string
	// IsThere reports whether the teacher has come, on time or late.
	IsThere bool
	// IsAwaited reports whether the day is today, and the teacher has not been seen yet.
	IsAwaited bool
	ArrivedAt time.Time // zero if it is not known
	// Classes names the classes of which the candidate is the homeroom teacher. Covered names those in which she is a
	// stand-in.
	Classes, Covered []string
}

// ComingStandIn is a teacher's own duty as a stand-in that has yet to begin.
type ComingStandIn struct {
	ui.Dates
	Class string
	By    string // who has named her; "" if that is unknown
}
