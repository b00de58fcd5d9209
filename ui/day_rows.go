package ui

import "time"

// Subject identifies the person and the session that the buttons of a row act on.
type Subject struct {
	User    uint64
	Date    string // as in the API
	Session uint8
	Back    string // path of the page to which a browser without JavaScript returns
}

// Pupil is a row in a staff list, such as the front desk's, with the actions that the user may take.
type Pupil struct {
	Member
	Subject
	IsHomeUntold bool      // the message that the pupil was sent home ill has failed
	Class        string    // set only in lists of several classes
	Request      *Note     // waits for a decision
	Excuse       *Note     // was approved today, and can be undone
	Reason       string    // of a late arrival
	AbsentDays   int       // in a row, before today
	Queued       time.Time // of a check-in that waits for its decision; zero for none
	Told         Told

	Leave []Note // approved, for some hours of the session

	MayExcuse, MayCheckIn, MayPrintSlip bool
	MaySendHome                         bool
	MayArrive                           bool // the row opens the form for an arrival
	IsTruant                            bool // the row shows that first, and no attendance code
	OnlyNamesRequest                    bool // the row has no buttons for Request
	MayReturn                           bool // a permit expects the person back

	ArrivesIn uint64 // the group whose roll call can record the person's arrival; 0 for none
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

// Note is a request for leave, a leave, or the reason for a late arrival.
type Note struct {
	Dates
	ID, Seq uint64
	Code    Code
	State   string
	Text    string
	Session uint8     // 0 for all
	Changed time.Time // zero unless the last change was today
	Acts    []NoteAct
	Back    string // see Subject
	StandIn string // URL at which the user names a stand-in, and approves the note if it is a request; "" for none

	From, Until *time.Time // nil for an open side
	Reason      string     // as in the API
	Batch       uint64
	ByGuardian  bool
	Unconfirmed bool // the message that confirms a guardian's request has failed
	IsOneSpan   bool // From is on the first day and Until on the last; otherwise both apply on each day

	Letter   Letter
	Counting Counting // NotYet if the note begins before the person's attendance counts

	End                    *NoteEnd // nil unless the user may move it
	MayPrint, MayOpenBatch bool
}

// HasHours reports whether the note is for some hours.
func (n Note) HasHours() bool { return n.From != nil || n.Until != nil }

// SpansDays reports whether the note is one span with a time, over several days.
func (n Note) SpansDays() bool { return n.IsOneSpan && n.HasHours() && n.Last.After(n.First) }

// NoteAct is a button that sets the state of a note. Its key selects the text.
type NoteAct struct{ Key, State string }
