package ui

import "time"

// Bells is the Bell times page.
type Bells struct {
	Inputs
	IsOn   bool      // lessons are on
	Breaks int       // the number of breaks in the form
	Days   []BellDay // Monday to Sunday, and then the days with special hours

	Teachers, NonTeaching []StaffBox // the active users with the role teacher
	Picked                []uint64   // the people who were selected in a refused form
}

// StaffBox is the checkbox of a member of staff.
type StaffBox struct {
	Person
	IsPicked bool
}

// BellDay sums up the periods of a day.
type BellDay struct {
	IsSpecial   bool
	Count       int
	From, Until time.Time
}
