package person

import (
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// PersonDay shows one person's attendance on one day, and what happened on it. A day has one or two sessions, such as
// the morning and the afternoon. Each session gets an attendance code, such as present or late.
type PersonDay struct {
	ui.Inputs
	frontdesk.Subject
	Name, Class string
	Day         time.Time
	// Marks contains the person's attendance in each session. The field Name of each item contains the session's
	// number.
	Marks        []ui.Member
	IsHomeUntold bool             // the message that the pupil was sent home ill has failed
	Happenings   []Happening      // in the order of time
	OtherNotes   []schoolday.Note // leave on the month's other days, and requests for any other day
	// Fixes has a correction form for each session. It is empty if the user may not correct the day.
	Fixes    []FixForm
	Month    *schoolday.Month   // nil if the user may see only this day
	Semester schoolday.Semester // zero if Month is nil

	// Skipped lists the lessons that the pupil has skipped in the semester, the latest first.
	Skipped []lesson.PupilLesson

	DaysBack int  // how many days back teachers can edit, if this day is too old for that; otherwise 0
	IsLocked bool // the day is in a closed month, and the user is no administrator

	// Sheet is the dialog that enters leave. It is nil while the dialog is closed.
	Sheet *leave.LeaveSheet

	// MayExcuse reports whether the user may enter leave. IsLate reports whether the person was late, so that the page
	// offers to print the slip that admits a late pupil to class.
	MayExcuse, IsLate bool
	// MayRequest reports whether the user may only request leave, as the head of a dormitory may.
	MayRequest bool
	IsToday    bool
	IsRunning  bool // the day is in progress, and the user may check the person in
	// MayArrive and MayLeave report whether the page offers to check the person in, and to check the person out.
	MayArrive, MayLeave bool
}

// IsFixOpen reports whether a correction was sent and refused.
func (d PersonDay) IsFixOpen() bool {
	return slices.ContainsFunc(d.Fixes, func(f FixForm) bool { return f.Open })
}

// Notes returns the notes that apply now: those of the day, and then the others.
func (d PersonDay) Notes() (all []*schoolday.Note) {
	for _, h := range d.Happenings {
		if h.Note != nil && h.End == nil && !h.IsEdited {
			all = append(all, h.Note)
		}
	}
	for i := range d.OtherNotes {
		all = append(all, &d.OtherNotes[i])
	}
	return all
}

// LeaveButtons returns the links that open the dialog for leave.
func (d PersonDay) LeaveButtons() leave.LeaveButtons {
	return leave.LeaveButtons{Path: d.Back, Return: d.Return}
}

// FixForm is the form that corrects one session.
type FixForm struct {
	ui.Inputs
	Session uint8
	// Open reports whether the form is unfolded, because it was sent and refused.
	Open bool
	// TimesOnly reports whether only the times can be corrected, because the day has no attendance code.
	TimesOnly bool
	// CheckIns lists the session's check-ins, which the correction may discard.
	CheckIns []Discard
}

// Codes returns the attendance codes that the form offers.
func (FixForm) Codes() []ui.Code {
	return []ui.Code{ui.Present, ui.Late, ui.Sick, ui.Excused, ui.OnDuty, ui.Absent}
}

// ShowsTimes reports whether the times are unfolded: they are all that the form has, or they contain an entry.
func (f FixForm) ShowsTimes() bool {
	isPicked := slices.ContainsFunc(f.CheckIns, func(d Discard) bool { return d.Picked })
	return f.TimesOnly || isPicked || f.Values.Get("in") != "" || f.Values.Get("out") != ""
}

// FixField is a field on a person's day, with an id that is unique among the page's forms.
type FixField struct {
	ui.Input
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
