package ui

import (
	"cmp"
	"fmt"
	"time"
)

// LateSlip is the paper that admits a late pupil to the class, with the form for its reason.
type LateSlip struct {
	Inputs
	Subject
	Member // without a code if the person was not late
	Class  string
	Day    time.Time
	Reason string
	Nth    int  // late day of the month; 0 if that is unknown
	May    bool // the user may enter a reason
	Prints bool // the page opens the print dialog

	Arrives bool   // the pupil is missing, and the form records an arrival at about Member.In
	Missing *Pupil // the row of that pupil

	IsCorrected bool // the pupil's letter stays after the arrival
}

// Reasons returns the usual reasons. Each selects the text latereason.REASON.
func (LateSlip) Reasons() []string {
	return []string{"traffic", "overslept", "rain", "vehicle", "family"}
}

// Chosen returns the reason that the form shows: the one that was just refused, or else the stored one.
func (s LateSlip) Chosen() string {
	return cmp.Or(s.Values.Get("reason"), s.Values.Get("text"), s.Reason)
}

// PersonDay is one day of a person, with its notes and corrections.
type PersonDay struct {
	Inputs
	Subject
	Name, Class  string
	Day          time.Time
	Marks        []Member   // one for each session, named by its number
	IsHomeUntold bool       // the message that the pupil was sent home ill has failed
	Sightings    []Sighting // in the order of the day
	Notes        []Note
	Corrections  []Correction // latest first
	Fixes        []FixForm    // one for each session; none if the user may not correct
	Month        *Month       // nil if the user may see only this day

	Lessons []PupilLesson
	Skipped []PupilLesson // in the semester, the latest first

	DaysBack int // that teachers can change, if the day is older and has no forms; otherwise 0

	SendHome, Permit *LeaveForm // nil if the user may not enter them

	MayExcuse, MayCheckIn, IsLate bool
	SeesGuardians, Reissues       bool
	IsAtSchool                    bool // the person is a pupil who needs no further arrival
	NoCheckOut                    bool // the person is a pupil, and pupils do not check out
}

// Sighting is a tick or a miss.
type Sighting struct {
	Seen
	Afterwards bool // so its time is the end of the lesson or the session
}

// Correction is a change of the times or the letter of a session.
type Correction struct {
	ID       uint64
	Session  uint8
	In, Out  Override
	Code     Code // "" leaves the letter to the times
	Discards []Discard
	Clears   []string // the parts that it takes back
	Reason   string

	MayDelete bool
}

// FixForm is the form that corrects one session.
type FixForm struct {
	Inputs
	Session   uint8
	Open      bool      // it was sent and refused
	TimesOnly bool      // the day has no letter
	CheckIns  []Discard // in order
}

// FixField is a field of a FixForm, with an id that the form of another session lacks.
type FixField struct {
	Input
	ID string
}

// Field returns a field with an HTML input type.
func (f FixForm) Field(name, inputType string) FixField {
	return FixField{f.Input(name, inputType), fmt.Sprint(name, "-", f.Session)}
}

// Discard is a check-in that a correction may discard.
type Discard struct {
	Name, Kind string
	At         time.Time // zero for all check-ins of the kind
	Picked     bool
}

// Override is a corrected time. The zero value keeps the recorded one.
type Override struct {
	Discards bool
	At       *time.Time
}
