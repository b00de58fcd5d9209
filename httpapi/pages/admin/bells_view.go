package admin

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Bells is the Bell times page. It sets the lesson periods of a day, and which members of staff teach lessons.
type Bells struct {
	ui.Inputs
	// IsOn reports whether the school records attendance in lessons.
	IsOn   bool
	Breaks int       // the number of breaks in the form
	Days   []BellDay // Monday to Sunday, and then the days with special hours

	// Teachers and NonTeaching divide the active users with the role teacher into those who teach lessons and those who
	// do not.
	Teachers, NonTeaching []StaffBox
	// Picked contains the ids of the people who were selected in a form that the server has refused.
	Picked []uint64
}

// StaffBox is the checkbox of a member of staff.
type StaffBox struct {
	ui.Person
	IsPicked bool
}

// BellDay sums up the periods of a day.
type BellDay struct {
	// IsSpecial marks the row for the days with special hours, as opposed to a weekday.
	IsSpecial bool
	// Count is the number of periods.
	Count       int
	From, Until time.Time // the first and the last bell
}
