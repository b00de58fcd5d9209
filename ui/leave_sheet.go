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
	// Name is the person's name. It is "" for the user's own leave.
	Name  string
	Code  Code // Sick or Excused
	Today time.Time

	// IsRequest reports whether the form sends a request, instead of entering approved leave.
	IsRequest bool
	// Kinds lists the kinds of leave to choose from, as the staff's timesheets name them. The first is the default.
	Kinds []string

	// Absent and Coming are the tiles: earlier days on which the person was absent, and the next school days.
	Absent, Coming []LeaveDay
	Covered        []CoveredDays // the days that have no tile because they have leave

	HasOtherDates    bool   // the user may enter other days than those of the tiles
	Earliest, Latest string // limits of the first day; "" for none
	// MaxDays is the most days that a guardian's request may cover. It is 0 for other users.
	MaxDays    int
	TakesPhoto bool // the user may add the photo of a letter
	// HasSessions reports whether the user may limit the leave to one of the day's two sessions, such as the morning.
	HasSessions bool

	// Overruled lists, for each kind of leave, the sessions whose attendance the leave would replace.
	Overruled map[string][]OverruledSession

	Departure *Departure // nil unless the person may have left during the day of the page
}

// OtherDates is the value of the field "when" if the fields first and last contain the days.
const OtherDates = "span"

// IsOtherDates reports whether the fields for the first and the last day are chosen instead of the tiles.
func (s LeaveSheet) IsOtherDates() bool { return s.Values.Get("when") == OtherDates }

// HasDutyBox reports whether there are only two kinds, as for a pupil's leave. The checkbox for school duty then
// replaces the select.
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
}

// CoveredDays are consecutive days that already have leave.
type CoveredDays struct {
	Dates
	Code  Code
	State string // requested or approved
}

// Overlap is the question whether to save a note for days that already have leave.
type Overlap struct {
	Days []CoveredDays
	// Confirmation is the value of the checkbox that answers the question.
	Confirmation string
}

// OverruledSession is a session whose code Present or Late the leave would replace. JavaScript reads it.
type OverruledSession struct {
	Day    string `json:"day"`
	Number uint8  `json:"number"`
	Code   Code   `json:"code"`
}

// Departure is the form for a person who is sent home ill, or leaves with a permit. Its field ID contains the reason
// for the leave.
type Departure struct {
	LeaveForm
	Action string
	Day    time.Time
	// IsRunning reports whether the day is in progress, so that an empty time field means now.
	IsRunning bool
}

// LeaveButtons are the two links that open a LeaveSheet.
type LeaveButtons struct {
	// Path is the path of the page over which the sheet opens.
	Path   string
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
