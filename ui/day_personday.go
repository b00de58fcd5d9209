package ui

import (
	"fmt"
	"slices"
	"time"
)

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
	Semester     Semester     // zero if Month is nil

	Lessons []PupilLesson
	Skipped []PupilLesson // in the semester, the latest first

	DaysBack int // how many days back teachers can edit, if this day is too old for that; otherwise 0

	Sheet *LeaveSheet // nil unless it is open

	MayExcuse, IsLate   bool
	IsToday             bool
	IsRunning           bool // the day is in progress, and the user may check the person in
	MayArrive, MayLeave bool // the check-in or the check-out fits the person's day
}

// IsFixOpen reports whether a correction was sent and refused.
func (d PersonDay) IsFixOpen() bool {
	return slices.ContainsFunc(d.Fixes, func(f FixForm) bool { return f.Open })
}

// LeaveButtons returns the links that open the sheet.
func (d PersonDay) LeaveButtons() LeaveButtons { return LeaveButtons{Path: d.Back, Return: d.Return} }

// Semester summarizes a person's attendance in a semester.
type Semester struct {
	Dates
	Totals    []Total // without the codes that no day has
	Coverage  Counting
	IsCurrent bool
	IsExtract bool   // the user may see only some of the days
	Sheet     string // URL of the sheet to print; "" on the pupil's own page, and for staff
}

// Sighting is an observation: a roll call or a lesson has marked the person present or absent.
type Sighting struct {
	Seen
	Afterwards bool // it was entered later, so its time is the end of the lesson or the session
}

// Correction is a change of the times or the attendance code of a session.
type Correction struct {
	ID       uint64
	Session  uint8
	In, Out  Override
	Code     Code // "" lets the times determine the code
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
	TimesOnly bool      // the day has no attendance code
	CheckIns  []Discard // in order
}

// FixField is a field on a person's day, with an id that is unique among the page's forms.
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
