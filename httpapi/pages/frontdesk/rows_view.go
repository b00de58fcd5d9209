package frontdesk

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// Roll is a class list: the members of a group with their attendance.
type Roll struct {
	ID      uint64
	Name    string
	Members []ui.Member
}

// Subject identifies the person and the session that the buttons of a row act on.
type Subject struct {
	User uint64
	// Date is the day, such as 2026-11-23.
	Date    string
	Session uint8
	Back    string // path of the page to which a browser without JavaScript returns
}

// Pupil is a row in a staff list, such as the front desk's, with the actions that the user may take.
type Pupil struct {
	ui.Member
	Subject
	IsHomeUntold bool   // the message that the pupil was sent home ill has failed
	Class        string // set only in lists of several classes
	// Request is a request for leave that waits for a decision, or nil.
	Request *schoolday.Note
	// Excuse is a leave that was approved today and can be undone, or nil.
	Excuse *schoolday.Note
	// Reason is the reason for a late arrival.
	Reason string
	// AbsentDays is the number of consecutive days of absence before today.
	AbsentDays int
	// Queued is the time of a check-in that waits for its decision, or zero.
	Queued time.Time
	// Told reports whether the pupil's parents were notified.
	Told Told

	// Leave lists the approved leave for some hours of the session.
	Leave []schoolday.Note

	MayExcuse, MayCheckIn, MayPrintSlip bool
	MaySendHome                         bool
	MayArrive                           bool // the row opens the form for an arrival
	// IsTruant reports whether the pupil skips class. The row then shows that first, and omits the attendance code.
	IsTruant         bool
	OnlyNamesRequest bool // the row has no buttons for Request

	Exit        Exit
	MayBeInside bool // the person counts as out, but may be at school
	MayReturn   bool // the row offers to record that the person is back

	ArrivesIn uint64 // the group whose roll call can record the person's arrival; 0 for none

	Undo ui.Undo // takes back the check-in that staff have just entered
}

// WithoutButtons returns the row without its buttons. If the pupil was sent home, the buttons for undoing that and for
// contacting the guardians stay.
func (p Pupil) WithoutButtons(isSentHome bool) Pupil {
	p.MayExcuse, p.MayPrintSlip = false, false
	p.MayReturn, p.OnlyNamesRequest = false, true
	if !isSentHome {
		p.Excuse, p.Contact = nil, nil
	}
	return p
}

// ShowsOnlyTold reports whether a phone, which has room for one remark in a row, shows whether the parents were
// notified. A request, leave or a check-in takes precedence. So do earlier absences, unless the message to the parents
// needs attention.
func (p Pupil) ShowsOnlyTold() bool {
	isPlain := p.Request == nil && len(p.Leave) == 0 && p.In.IsZero() && p.Queued.IsZero() && p.NotInClass.IsZero()
	return p.Told.Status != "" && isPlain && (p.AbsentDays == 0 || p.Told.IsOpen)
}
