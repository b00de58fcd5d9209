package leave

import (
	"net/url"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// LeaveSheetID is the value of the field "form" that a LeaveSheet sends.
const LeaveSheetID = "leave"

// LeaveSheet is the form for one person's sickness or leave, shown as a dialog over a page. Teachers enter approved
// leave with it, and guardians, pupils and staff send requests. It offers the nearest days as tiles.
type LeaveSheet struct {
	ui.LeaveForm
	Action string // path to which the form is sent
	Close  string // URL of the page without the sheet
	// Name is the person's name. It is "" for the user's own leave.
	Name  string
	Code  ui.Code // Sick or Excused
	Today time.Time

	// IsRequest reports whether the form sends a request, instead of entering approved leave.
	IsRequest bool
	// Kinds lists the kinds of leave to choose from, as the staff's timesheets name them. The first is the default.
	Kinds []string

	// Absent and Coming are the tiles: earlier days on which the person was absent, and the next school days.
	Absent, Coming []LeaveDay
	Covered        []ui.CoveredDays // the days that have no tile because they have leave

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
func (s LeaveSheet) KindOptions() any {
	return ui.SelectOptions{Texts: "staffleave", Chosen: s.Values.Get("kind"), Values: s.Kinds}
}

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

// OverruledSession is a session whose code Present or Late the leave would replace. JavaScript reads it.
type OverruledSession struct {
	Day    string  `json:"day"`
	Number uint8   `json:"number"`
	Code   ui.Code `json:"code"`
}

// Departure is the form for a person who is sent home ill, or leaves with a permit. Its field ID contains the reason
// for the leave.
type Departure struct {
	ui.LeaveForm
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

// ComingDay is a school day for which an absence can be reported.
type ComingDay struct {
	Date time.Time
	// FromToday is the number of days from today: 0 for today, and 1 for tomorrow.
	FromToday int
}

// Value returns the day as a form sends it.
func (d ComingDay) Value() string { return d.Date.Format(time.DateOnly) }
