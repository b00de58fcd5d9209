package admin

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/ui"
)

// MovePage asks for the class of some pupils, and then shows the result.
type MovePage struct {
	ui.Inputs
	ClassFields
	Picked devices.Picked
	Action string
	// Class names the class to which the pupils were moved. It is "" until they are moved.
	Class string
	// On is their first day in that class.
	On time.Time

	Unplanned []ui.Person // pupils whose planned class or last day the move has cancelled
}

// LeaversPage asks for the last day of some people at the school, and then shows the result.
type LeaversPage struct {
	ui.Inputs
	Picked  devices.Picked
	Action  string
	LastDay string // value in the form

	// Saved is the last day that was stored. It is zero until the form is saved.
	Saved          time.Time
	AreDeactivated bool
	Undo           ui.Undo
	Cancelled      []string // the plans that the departures have cancelled, in words

	cancelled []people.Plan
}

// ReturnsPage asks for the day on which some people who have left come back, and then shows the result.
type ReturnsPage struct {
	ui.Inputs
	Picked devices.Picked
	Action string
	Since  string // value in the form

	// Saved is the day that was stored. It is zero until the form is saved.
	Saved time.Time
}
