package ui

import (
	"strconv"
	"time"
)

// History shows the user's own month, notes and records.
type History struct {
	Inputs              // of a request for leave
	Month      *Month   // nil for a person without a group
	Semester   Semester // of that month; only for a pupil
	Notes      []Note
	MayRequest bool
	Sheet      *LeaveSheet // nil unless it is open

	Staff *OwnLeave // in place of Notes; nil for a pupil

	Days  []Day  // newest first
	Older string // cursor of the next page; "" if there is none
	First bool   // this is the first page
}

// LeaveButtons returns the links that open the sheet.
func (History) LeaveButtons() LeaveButtons { return LeaveButtons{Path: "/history"} }

// Day contains the records of one day. It has at least one row.
type Day struct{ Rows []Row }

// Month is a calendar with one person's attendance codes.
type Month struct {
	First          time.Time
	Previous, Next string         // URLs
	Weeks          [][7]*MonthDay // from Monday on; nil outside the month
	Totals         []Total
	Late           int // minutes
	Coverage       Counting
}

// MonthDay is a cell of a Month.
type MonthDay struct {
	Date    time.Time
	Marks   []Member // empty without a group, or for a day that is yet to come
	Href    string   // "" for no link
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
