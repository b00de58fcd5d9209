package leave

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// BatchRow is the row of a batch in a list. A batch is one entry of leave for many people, such as a school trip.
type BatchRow struct {
	schoolday.Note
	People int
}

// EnteredBatches lists the batches that end on the day Since or later, the latest first.
type EnteredBatches struct {
	Since time.Time
	Rows  []EnteredBatch
}

// EnteredBatch is a batch in that list.
type EnteredBatch struct {
	BatchRow
	Undo ui.Undo
}

// NewBatch is the form that enters the same leave for many people.
type NewBatch struct {
	ui.Inputs
	Path string
	// Class is the group that the form is about. It is zero on the page for all groups.
	Class  ui.Choice
	Groups []BatchGroup
	// OnlyToday reports whether the leave can only be for today, because the user enters it as the teacher on front
	// desk duty.
	OnlyToday bool
	HasOthers bool // the user has more groups than Class

	Entered EnteredBatches
}

// FirstDay returns the day in the field first, which is hidden if OnlyToday is set. It is zero if the field is invalid.
func (b NewBatch) FirstDay() time.Time {
	day, err := time.Parse(time.DateOnly, b.Values.Get("first"))
	if err != nil {
		return time.Time{}
	}
	return day
}

// BatchGroup is a group with its members, each of which can be picked.
type BatchGroup struct {
	BatchBox
	Members []BatchBox
	// Teachers contains the checkboxes of the group's teachers. The group's own checkbox does not pick them.
	Teachers []BatchBox
	Open     bool // a member is picked, or the user has asked for the members
	IsShort  bool // Members is omitted, and a button requests it
}

// BatchBox is the checkbox of a person or a group.
type BatchBox struct {
	// Field is the name of the form field, and Name is its label.
	Field, Name string
	Picked      bool
	// Code is the attendance code of the leave that the person already has, or "".
	Code ui.Code
}

// Batch is the page of one batch. Each of its people has their own entry of leave, which is called a note.
type Batch struct {
	ui.Inputs
	IsLocked bool // the leave begins in a closed month, and the user is no administrator
	// Note describes the leave. Its Seq belongs to the batch, and not to one person's note.
	Note      schoolday.Note
	People    []BatchPerson
	More      ui.ByClass // the people without a row
	MayChange bool
}

// BatchPerson is a person of a Batch, with their own note.
type BatchPerson struct {
	Name, Class, Href string
	Note              schoolday.Note
	Others            []schoolday.Note // the other leave of the person on those days
}
