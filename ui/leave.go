package ui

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

// CoveredDays are consecutive days that already have leave.
type CoveredDays struct {
	Dates
	Code  Code
	State string // requested or approved
}

// Overlap is the question whether to save a note for days that already have leave.
type Overlap struct {
	Days []CoveredDays
	// Confirmation is the value of the checkbox that answers the question.
	Confirmation string
}

// Overruling is the question whether leave may replace the codes of days that the person has attended.
type Overruling struct {
	Days []CoveredDays // with their present codes, and without a State
	Code Code          // what they become
	// Confirmation is the value of the hidden field with which the next press of Save answers the question.
	Confirmation string
}
