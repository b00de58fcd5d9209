package ui

import (
	"net/url"
	"time"
)

// LeaveSheetID is the value of the field "form" that a LeaveSheet sends.
const LeaveSheetID = "leave"

// LeaveSheet is the form for one person's sickness or leave, shown as a dialog over a page. Teachers enter approved
// leave with it, and guardians, pupils and staff send requests. It offers the nearest days as tiles.
type LeaveSheet struct {
	LeaveForm
	Action string // path to which the form is sent
	Close  string // URL of the page without the sheet
	Name   string // of the person; "" for the user's own leave
	Code   Code   // Sick or Excused
	Today  time.Time

	IsRequest bool
	Kinds     []string // of the leave, as on a timesheet; the first is the default

	Absent, Coming []LeaveDay
	Covered        time.Time // the first day that Coming skips because it has leave; zero for none

	HasOtherDates    bool   // the user may enter other days than those of the tiles
	Earliest, Latest string // limits of the first day; "" for none
	MaxDays          int    // of a guardian's request; 0 for other users
	TakesPhoto       bool   // the user may add the photo of a letter
	HasSessions      bool   // the user may choose one of two sessions

	Overruled map[string][]OverruledSession // by kind

	Departure *Departure // nil unless the person may have left during the day of the page
}

// OtherDates is the value of the field "when" if the fields first and last contain the days.
const OtherDates = "span"

// IsOtherDates reports whether the fields for the first and the last day are chosen instead of the tiles.
func (s LeaveSheet) IsOtherDates() bool { return s.Values.Get("when") == OtherDates }

// HasDutyBox reports whether one checkbox chooses the kind, which is the case for a pupil's leave.
func (s LeaveSheet) HasDutyBox() bool { return len(s.Kinds) == 2 }

// KindOptions returns the data of the select for the kind.
func (s LeaveSheet) KindOptions() any { return options{"staffleave", s.Values.Get("kind"), s.Kinds} }

// HasHours reports whether the form limits the leave to a part of the day.
func (s LeaveSheet) HasHours() bool {
	session := s.Values.Get("session")
	return s.Values.Get("from") != "" || s.Values.Get("until") != "" || (session != "" && session != "0")
}

// LeaveDay is a tile of a LeaveSheet.
type LeaveDay struct {
	ComingDay
	IsPicked bool
	IsGuess  bool // it is preselected, so JavaScript clears it when the user first picks another day
}

// OverruledSession is a session whose code Present or Late the leave would replace. JavaScript reads it.
type OverruledSession struct {
	Day    string `json:"day"`
	Number uint8  `json:"number"`
	Code   Code   `json:"code"`
}

// Departure is the form for a person who is sent home ill, or leaves with a permit. Its ID is the reason of the note.
type Departure struct {
	LeaveForm
	Action    string
	Day       time.Time
	IsRunning bool // so an empty time means now
}

// LeaveButtons are the two links that open a LeaveSheet.
type LeaveButtons struct {
	Path   string // of the page
	Return string // see Inputs
}

// Href returns the URL of the page with the sheet for a code.
func (b LeaveButtons) Href(code string) string {
	query := url.Values{"leave": {code}}
	if b.Return != "" {
		query.Set("return", b.Return)
	}
	return b.Path + "?" + query.Encode()
}
