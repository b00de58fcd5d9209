package ui

import "time"

// Picked contains the people who were selected in the list.
type Picked struct {
	IDs     []uint64
	People  []Person // to whom the action applies
	Skipped []SkippedPerson
	List    string // address of the list, with its filters
	Action  string // address of a further form about them
}

// SkippedPerson is a selected person to whom an action does not apply.
type SkippedPerson struct {
	ID   uint64
	Name string // "" for an unknown id
	Why  string // unknown, left, staff, in_class or self
}

// MovePage asks for the class of some pupils, and then shows the result.
type MovePage struct {
	Inputs
	ClassFields
	Picked Picked
	Action string
	Class  string    // to which they were moved; "" before that
	On     time.Time // from which day

	Unplanned []Person // pupils whose planned class or last day the move has cancelled
}

// LeaversPage asks for the last day of some people at the school, and then shows the result.
type LeaversPage struct {
	Inputs
	Picked  Picked
	Action  string
	LastDay string // value in the form

	Saved          time.Time // the last day; zero before it is saved
	AreDeactivated bool
}
