package ui

import (
	"slices"
	"time"
)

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
	Member
	Subject
	IsHomeUntold bool   // the message that the pupil was sent home ill has failed
	Class        string // set only in lists of several classes
	// Request is a request for leave that waits for a decision, or nil.
	Request *Note
	// Excuse is a leave that was approved today and can be undone, or nil.
	Excuse *Note
	// Reason is the reason for a late arrival.
	Reason string
	// AbsentDays is the number of consecutive days of absence before today.
	AbsentDays int
	// Queued is the time of a check-in that waits for its decision, or zero.
	Queued time.Time
	// Told reports whether the pupil's parents were notified.
	Told Told

	// Leave lists the approved leave for some hours of the session.
	Leave []Note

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

	Undo Undo // takes back the check-in that staff have just entered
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

// Note is an entry that explains a person's attendance: a request for leave, an approved leave, or the reason for a
// late arrival.
type Note struct {
	Dates
	// Runs lists the days of a note that leaves out some of its Dates. It is nil for any other note.
	Runs []Dates
	// Seq is the sequence number of the event that last changed the note.
	ID, Seq uint64
	Code    Code
	// State is the note's state as the API names it, such as "requested" or "approved".
	State string
	Text  string
	// Session is the number of the session that the note covers. It is 0 for all sessions of the day.
	Session uint8
	// Changed is the time of the last change, if that was today. Otherwise it is zero.
	Changed time.Time
	// Acts lists the buttons that change the note's state.
	Acts []NoteAct
	// Offer is set if approving or refusing the request applies to only some of its days, or needs a reason.
	Offer *NoteOffer
	// Others lists the days of a request that the user is not asked to decide.
	Others []NoteDays
	// IsRecorded reports whether staff have recorded leave by hand for all days of an open or a refused request.
	IsRecorded bool

	Back string // see Subject
	// StandIn is the URL at which the user names a substitute for the absent teacher, or "". If the note is a request,
	// that form also approves it.
	StandIn string

	// From and Until are the times at which the leave begins and ends. Nil means the start or the end of the day.
	From, Until *time.Time
	// Reason is the reason for the leave, as the API names it.
	Reason string
	// Batch identifies the entry for many people, such as a school trip, that the note is part of. It is 0 for a single
	// note.
	Batch       uint64
	ByGuardian  bool
	Unconfirmed bool // the message that confirms a guardian's request has failed
	IsOneSpan   bool // From is on the first day and Until on the last; otherwise both apply on each day

	// Letter describes the photo of a letter, such as a doctor's, that supports the note.
	Letter Letter
	// Counting.NotYet is set if the note begins before the first day on which the person's attendance is counted.
	Counting Counting

	// End is the form that shortens or extends the leave. It is nil unless the user may do so.
	End                    *NoteEnd
	MayPrint, MayOpenBatch bool
}

// HasHours reports whether the note is for some hours.
func (n Note) HasHours() bool { return n.From != nil || n.Until != nil }

// SpansDays reports whether the leave runs without a break over several days, and begins or ends at a time of day. An
// example is Monday 10:00 to Wednesday 12:00.
func (n Note) SpansDays() bool { return n.IsOneSpan && n.HasHours() && n.Last.After(n.First) }

// Includes reports whether a day is one of the note's days.
func (n Note) Includes(day time.Time) bool {
	has := func(d Dates) bool { return !day.Before(d.First) && !day.After(d.Last) }
	return has(n.Dates) && (n.Runs == nil || slices.ContainsFunc(n.Runs, has))
}

// NoteAct is a button that sets the state of a note. Its key selects the text.
type NoteAct struct{ Key, State string }
