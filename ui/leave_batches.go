package ui

import "time"

// BatchRow is the row of a batch in a list. A batch is one entry of leave for many people, such as a school trip.
type BatchRow struct {
	Note
	People int
}

// NewBatch is the form for one note for many people.
type NewBatch struct {
	Inputs
	Path      string
	Class     Choice // zero on the page of all groups
	Groups    []BatchGroup
	OnlyToday bool // the user acts as the front desk
	MayYield  bool // all servers are upgraded, so people who already have leave can be picked too
	HasOthers bool // the user has more groups than Class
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
	Members  []BatchBox
	Teachers []BatchBox // The box of the group excludes them.
	Open     bool       // a member is picked, or the user has asked for the members
	IsShort  bool       // Members is omitted, and a button requests it
}

// BatchBox is the checkbox of a person or a group.
type BatchBox struct {
	Field, Name string
	Picked      bool
	Code        Code // of a person who has leave already
}

// Batch is one note for many people.
type Batch struct {
	Inputs
	Note      Note // Seq is that of the batch
	People    []BatchPerson
	More      ByClass // the people without a row
	MayChange bool
}

// BatchPerson is a person of a Batch, with their own note.
type BatchPerson struct {
	Name, Class, Href string
	Note              Note
	Others            []Note // the other leave of the person on those days
}
