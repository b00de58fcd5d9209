package ui

import (
	"strconv"
	"time"
)

// History is the page with the user's own attendance: a month's calendar, the leave notes, and the check-ins (records).
type History struct {
	// Inputs contains the form of a request for leave.
	Inputs
	Month *Month // nil for a person without a group
	// Semester summarizes the semester that contains Month. It is set only for a pupil.
	Semester   Semester
	Notes      []Note
	MayRequest bool
	// Sheet is the dialog for a request for leave. It is nil while the dialog is closed.
	Sheet *LeaveSheet

	// Staff lists the leave of a member of staff, and is shown instead of Notes. It is nil for a pupil.
	Staff *OwnLeave

	Days  []Day  // newest first
	Older string // cursor of the next page; "" if there is none
	First bool   // this is the first page
}

// AdjustFrame implements [FramedPage].
func (History) AdjustFrame(f *Frame) { f.MarkSnapshot(true) }

// LeaveButtons returns the links that open the dialog for a request for leave.
func (History) LeaveButtons() LeaveButtons { return LeaveButtons{Path: "/history"} }

// Day contains the records of one day. It has at least one row.
type Day struct{ Rows []Row }

// Month is a calendar with one person's attendance codes, such as present or sick.
type Month struct {
	First          time.Time
	Previous, Next string // URLs
	// Weeks has a cell for each day from Monday to Sunday. The cells outside the month are nil.
	Weeks  [][7]*MonthDay
	Totals []Total
	// Late is the sum of the minutes by which the person was late.
	Late int
}

// MonthDay is a cell of a Month.
type MonthDay struct {
	Date time.Time
	// Marks has the person's attendance in each session of the day, such as the morning and the afternoon. It is empty
	// for a person without a group, and for a future day.
	Marks   []Member
	Href    string // "" for no link
	Current bool
}

// Total is the number of days with one attendance code, counted in half days.
type Total struct {
	Code   Code
	Halves int
}

// Days returns the number, such as 2 or 1½.
func (t Total) Days() string {
	switch {
	case t.Halves%2 == 0:
		return strconv.Itoa(t.Halves / 2)
	case t.Halves == 1:
		return "½"
	}
	return strconv.Itoa(t.Halves/2) + "½"
}
