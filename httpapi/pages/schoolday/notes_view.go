package schoolday

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Note is an entry that explains a person's attendance: a request for leave, an approved leave, or the reason for a
// late arrival.
type Note struct {
	ui.Dates
	// Runs lists the days of a note that leaves out some of its Dates. It is nil for any other note.
	Runs []ui.Dates
	// Seq is the sequence number of the event that last changed the note.
	ID, Seq uint64
	Code    ui.Code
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
	Counting ui.Counting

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
	has := func(d ui.Dates) bool { return !day.Before(d.First) && !day.After(d.Last) }
	return has(n.Dates) && (n.Runs == nil || slices.ContainsFunc(n.Runs, has))
}

// NoteAct is a button that sets the state of a note. Its key selects the text.
type NoteAct struct{ Key, State string }

// UndoNote is the button that undoes the last change of a note, instead of setting a state.
var UndoNote = NoteAct{Key: "undo", State: "undone"}

// NoteEnd is the form that shortens or extends a leave. It sets the last day (the field "last"), the end time (the
// field "until"), or both. With both, it also has the field "continuous", for a leave that runs through all its days
// without a break.
type NoteEnd struct {
	ui.LeaveForm
	Action string
}

// Letter describes the photo of a letter, such as a doctor's, that supports an entry of leave (a note).
type Letter struct {
	// Path is the path of the photo's page. Path + ".jpg" is the image. It is "" unless MayOpen or MayAdd is set.
	Path     string
	IsStored bool // the note has a photo
	// DeletedOn is when the photo was deleted. It is zero unless the note had a photo.
	DeletedOn       time.Time
	MayOpen, MayAdd bool
}

// NoteOffer contains the days of a request that the user decides.
type NoteOffer struct {
	ui.Dates
	Runs        []ui.Dates // as in [Note]
	NeedsReason bool       // the days reach into a closed month
}

// NoteDays contains some days of a request. Unless they are recorded, they wait for the homeroom teacher or else for an
// administrator.
type NoteDays struct {
	ui.Dates
	Runs                      []ui.Dates // as in [Note]
	IsRecorded, IsWithTeacher bool
}
