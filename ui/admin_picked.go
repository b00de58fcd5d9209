package ui

import "time"

// Picked contains the people who were selected in the People list, for an action such as a move to another class.
type Picked struct {
	IDs []uint64
	// People lists the selected people to whom the action applies.
	People  []Person
	Skipped []SkippedPerson
	List    string // URL of the People list, with its filters
	// Action is the URL of a further form about the same people.
	Action string
}

// SkippedPerson is a selected person to whom an action does not apply, such as a teacher in a move of pupils.
type SkippedPerson struct {
	ID   uint64
	Name string // "" for an unknown id
	Why  string // unknown, left, active, erased, staff, in_class or self
}

// MovePage asks for the class of some pupils, and then shows the result.
type MovePage struct {
	Inputs
	ClassFields
	Picked Picked
	Action string
	// Class names the class to which the pupils were moved. It is "" until they are moved.
	Class string
	// On is their first day in that class.
	On time.Time

	Unplanned []Person // pupils whose planned class or last day the move has cancelled
}

// LeaversPage asks for the last day of some people at the school, and then shows the result.
type LeaversPage struct {
	Inputs
	Picked  Picked
	Action  string
	LastDay string // value in the form

	// Saved is the last day that was stored. It is zero until the form is saved.
	Saved          time.Time
	AreDeactivated bool
	Undo           Undo
}

// ReturnsPage asks for the day on which some people who have left come back, and then shows the result.
type ReturnsPage struct {
	Inputs
	Picked Picked
	Action string
	Since  string // value in the form

	// Saved is the day that was stored. It is zero until the form is saved.
	Saved time.Time
}
