package checkins

import (
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// History is the page with the user's own attendance: a month's calendar, the leave notes, and the check-ins (records).
type History struct {
	// Inputs contains the form of a request for leave.
	ui.Inputs
	Month *schoolday.Month // nil for a person without a group
	// Semester summarizes the semester that contains Month. It is set only for a pupil.
	Semester   schoolday.Semester
	Notes      []schoolday.Note
	MayRequest bool
	// Sheet is the dialog for a request for leave. It is nil while the dialog is closed.
	Sheet *leave.LeaveSheet

	// Staff lists the leave of a member of staff, and is shown instead of Notes. It is nil for a pupil.
	Staff *leave.OwnLeave

	Days  []Day  // newest first
	Older string // cursor of the next page; "" if there is none
	First bool   // this is the first page
}

// AdjustFrame implements [ui.FramedPage].
func (History) AdjustFrame(f *ui.Frame) { f.MarkSnapshot(true) }

// LeaveButtons returns the links that open the dialog for a request for leave.
func (History) LeaveButtons() leave.LeaveButtons { return leave.LeaveButtons{Path: "/history"} }

// Day contains the records of one day. It has at least one row.
type Day struct{ Rows []Row }
