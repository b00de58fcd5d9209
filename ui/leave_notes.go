package ui

import "time"

// LeaveForm is one of several forms about leave on a page.
type LeaveForm struct {
	Inputs
	ID string // makes the ids of its fields unique
	// Open reports whether the form is unfolded, because it was sent and refused.
	Open bool
}

// Field returns a field with an HTML input type. label selects its texts.
func (f LeaveForm) Field(name, inputType, label string) LeaveField {
	return LeaveField{f.Input(name, inputType), f.ID + "-" + name, label}
}

// LeaveField is a field of a LeaveForm.
type LeaveField struct {
	Input
	ID, Label string
}

// Leave returns the only form about leave on a page.
func (in Inputs) Leave() LeaveForm { return LeaveForm{Inputs: in, ID: "leave"} }

// NoteEnd is the form that shortens or extends a leave. It sets the last day (the field "last"), the end time (the
// field "until"), or both. With both, it also has the field "continuous", for a leave that runs through all its days
// without a break.
type NoteEnd struct {
	LeaveForm
	Action string
}

// PermitSlip is the printed permit with which a person leaves school.
type PermitSlip struct {
	Inputs
	Note        Note
	Name, Class string
	Day         time.Time
	Back        string // path of the person's day
	// Valid reports whether the entry of leave (Note) is approved, and is about a departure.
	Valid bool
}
