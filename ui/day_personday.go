package ui

import (
	"fmt"
	"slices"
	"time"
)

// PersonDay shows one person's attendance on one day, with its notes (entries of leave or sickness) and the corrections
// that staff have made. A day has one or two sessions, such as the morning and the afternoon. Each session gets an
// attendance code, such as present or late.
type PersonDay struct {
	Inputs
	Subject
	Name, Class string
	Day         time.Time
	// Marks contains the person's attendance in each session. The field Name of each item contains the session's
	// number.
	Marks        []Member
	IsHomeUntold bool       // the message that the pupil was sent home ill has failed
	Sightings    []Sighting // in the order of the day
	Notes        []Note
	Corrections  []Correction // latest first
	// Fixes has a correction form for each session. It is empty if the user may not correct the day.
	Fixes    []FixForm
	Month    *Month   // nil if the user may see only this day
	Semester Semester // zero if Month is nil

	Lessons []PupilLesson
	// Skipped lists the lessons that the pupil has skipped in the semester, the latest first.
	Skipped []PupilLesson

	DaysBack int // how many days back teachers can edit, if this day is too old for that; otherwise 0

	// Sheet is the dialog that enters leave. It is nil while the dialog is closed.
	Sheet *LeaveSheet

	// MayExcuse reports whether the user may enter leave. IsLate reports whether the person was late, so that the page
	// offers to print the slip that admits a late pupil to class.
	MayExcuse, IsLate bool
	IsToday           bool
	IsRunning         bool // the day is in progress, and the user may check the person in
	// MayArrive and MayLeave report whether the page offers to check the person in, and to check the person out.
	MayArrive, MayLeave bool
}

// IsFixOpen reports whether a correction was sent and refused.
func (d PersonDay) IsFixOpen() bool {
	return slices.ContainsFunc(d.Fixes, func(f FixForm) bool { return f.Open })
}

// LeaveButtons returns the links that open the dialog for leave.
func (d PersonDay) LeaveButtons() LeaveButtons { return LeaveButtons{Path: d.Back, Return: d.Return} }

// Semester summarizes a person's attendance in a semester.
type Semester struct {
	Dates
	// Totals counts the days by attendance code. It omits the codes that no day has.
	Totals []Total
	// Coverage says from which day the totals count, if they do not cover the whole semester.
	Coverage  Counting
	IsCurrent bool
	IsExtract bool   // the user may see only some of the days
	Sheet     string // URL of the sheet to print; "" on the pupil's own page, and for staff
}

// Sighting is an observation: a roll call or a lesson has marked the person present or absent.
type Sighting struct {
	Seen
	// Afterwards reports whether the observation was entered later. Its time is then the end of the lesson or the
	// session.
	Afterwards bool
}

// Correction is a change of the times or the attendance code of a session.
type Correction struct {
	ID      uint64
	Session uint8
	In, Out Override
	Code    Code // "" lets the times determine the code
	// Discards lists the check-ins that no longer count.
	Discards []Discard
	// Clears names the parts of earlier corrections that this one undoes: "in", "out", "code" or "discards".
	Clears []string
	Reason string

	MayDelete bool
}

// FixForm is the form that corrects one session.
type FixForm struct {
	Inputs
	Session uint8
	// Open reports whether the form is unfolded, because it was sent and refused.
	Open bool
	// TimesOnly reports whether only the times can be corrected, because the day has no attendance code.
	TimesOnly bool
	// CheckIns lists the session's check-ins, which the correction may discard.
	CheckIns []Discard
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
	// Name identifies the checkbox, as in pick.NAME. Kind is "in" or "out".
	Name, Kind string
	At         time.Time // zero for all check-ins of the kind
	Picked     bool
}

// Override is a corrected time. The zero value keeps the recorded one.
type Override struct {
	// Discards reports whether the correction removes the recorded time, so that the session has none.
	Discards bool
	At       *time.Time
}
