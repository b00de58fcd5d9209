package admin

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// EarlyCutOffs lists the schedules whose cut-off, the time from which a person is absent, comes too early. For example,
// a person is absent from 07:10, although an arrival is on time until 07:15.
type EarlyCutOffs struct {
	Rows []EarlyCutOff
	More int // the number of further such schedules, which have no row
}

// EarlyCutOff is one schedule whose cut-off comes too early. Its link leads to the form that edits the schedule, and
// has the name "" for the school's hours.
type EarlyCutOff struct {
	ui.Link
	// Since is the first day on which Hours apply, or today if they apply already.
	Since time.Time
	Hours schoolday.Hours
}
