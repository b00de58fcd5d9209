package attendance

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// A note explains why a person is away, for example "sick from Monday to Wednesday", or "at the doctor until 09:00". It
// may begin as a request, and affects attendance only once it is approved. A note is stored as a [Fact].
//
// Its attendance code is the result, such as Sick or Absent. A seq is the sequence number of an event.

// MaxText bounds the texts of notes and corrections, in bytes.
const MaxText = 300

// NoteDaysBack is how many days before today a note or a correction may begin, unless an administrator enters it.
const NoteDaysBack = 7

// NoteState is the state of a request for leave. The values are append-only.
type NoteState uint8

// Note states. Only an approved note affects attendance codes.
const (
	Requested NoteState = 1
	Approved  NoteState = 2
	Refused   NoteState = 3
	Withdrawn NoteState = 4
)

// String returns the name used in the API.
func (s NoteState) String() string { return nameOf(noteStateNames, s) }

var noteStateNames = map[NoteState]string{
	Requested: "requested", Approved: "approved", Refused: "refused", Withdrawn: "withdrawn",
}

// NoteReason refines the attendance code of a note. The values are append-only, and 0 means no reason.
type NoteReason uint8

// Reasons for leave.
const (
	AnnualLeave    NoteReason = 1 // Indonesian: cuti
	OfficialTravel NoteReason = 2 // Indonesian: dinas luar
	SentHome       NoteReason = 3 // the person left at From on the first day
	Permit         NoteReason = 4 // the person left at From, and is to be back by Until if that is set
)

// String returns the name used in the API; "" for none.
func (r NoteReason) String() string { return nameOf(noteReasonNames, r) }

// ParseNoteReason is the inverse of String.
func ParseNoteReason(s string) (NoteReason, bool) { return parseName(noteReasonNames, s) }

var noteReasonNames = map[NoteReason]string{
	0: "", AnnualLeave: "annual_leave", OfficialTravel: "official_travel", SentHome: "sent_home", Permit: "permit",
}

// reasonCodes contains the attendance codes that fit each reason, the usual code first.
var reasonCodes = map[NoteReason][]Code{
	AnnualLeave: {Excused}, OfficialTravel: {OnDuty}, SentHome: {Sick, Excused}, Permit: {Excused, OnDuty},
}

// Code returns the default attendance code for a note with this reason, or 0.
func (r NoteReason) Code() Code {
	if codes := reasonCodes[r]; len(codes) > 0 {
		return codes[0]
	}
	return 0
}

// IsDeparture reports whether a note with the reason records that the person has left school.
func (r NoteReason) IsDeparture() bool { return r == SentHome || r == Permit }

// Bound is the time at which leave begins or ends. The zero value leaves that side open.
type Bound struct {
	Set bool
	At  Minute
}

// String returns the time; "" for an open side.
func (b Bound) String() string {
	if !b.Set {
		return ""
	}
	return b.At.String()
}

// ParseBound is the inverse of String.
func ParseBound(s string) (Bound, bool) {
	if s == "" {
		return Bound{}, true
	}
	at, ok := ParseMinute(s)
	return Bound{true, at}, ok
}

// later returns the bound moved by a number of days, which may be negative. A bound that is not set is unchanged.
func (b Bound) later(days Day) Bound {
	if b.Set {
		b.At += Minute(days) * DayMinutes
	}
	return b
}

func (b Bound) check(field string) error {
	// A bound is valid if it survives formatting and parsing.
	if parsed, ok := ParseBound(b.String()); !ok || parsed != b {
		return invalid.New(field, invalid.OutOfRange)
	}
	return nil
}

// Note is a leave note or a leave request. It explains why a user is away or late on a range of dates.
type Note struct {
	UserID uint64
	Dates
	Session uint8 // counted from 1; 0 for all
	Code    Code  // Sick, Excused or OnDuty; or Late, which does not affect attendance codes
	State   NoteState
	Text    string

	// The following fields are zero below LeaveLevel.
	From, Until Bound // limit the leave to some hours; see [Note.In]
	Reason      NoteReason
	Batch       uint64 // id of the first note of the same [PutBatch]; 0 for an individual note
	Rank        uint64 // precedence among overlapping notes; 0 means the seq of the last change
	ByGuardian  bool   // a guardian has requested it

	Continuous bool // From is on the first day and Until on the last; otherwise both apply on each day
	Yields     bool // the note applies only to minutes that no other note covers, as for a class trip
	Announced  bool // a confirmation of the guardian's request is to be sent to the guardians' phones

	Gaps Gaps // the days within Dates that the note leaves out; none below GapLevel

	// The following fields are zero below RequestLevel.
	PartOf uint64 // id of the note from which this one was divided; see [Note.Origin]
	// Rest is set only in a command. It makes an update divide the note: the days that the note loses become notes of
	// their own, in this state.
	Rest NoteState
}

// IsOneSpan reports whether the note is one continuous interval, instead of the same hours on each day. A SentHome note
// is continuous: it covers its remaining days in full.
func (n Note) IsOneSpan() bool { return n.Continuous || n.Reason == SentHome }

// In returns the part of the note that applies to a session, and reports whether any part does. For example, a note
// from Monday 11:00 until Wednesday 09:00 covers Monday from 11:00, all of Tuesday, and Wednesday until 09:00.
//
// A continuous note uses calendar dates. A start or an end on Tuesday at 02:00 therefore falls in Monday's night
// session, and is returned as 26:00.
func (n Note) In(s DatedSession) (Note, bool) {
	part, ok := n, n.Covers(s.Day, s.Number)
	part.Dates, part.Gaps = Dates{s.Day, s.Day}, ""
	part.Continuous = false
	if !n.Continuous {
		// A person who was sent home is away for the whole of each later day.
		if n.Reason == SentHome && s.Day != n.First {
			part.From = Bound{}
		}
		return part, ok
	}

	// Count both times from the midnight that begins the session's day.
	part.From, part.Until = n.From.later(n.First-s.Day), n.Until.later(n.Last-s.Day)
	if s.Day == n.First-1 && n.From.Set && part.From.At < s.End {
		// The note begins during the night session of the day before its first day.
		ok = n.Covers(n.First, s.Number)
	}
	// Drop a start on an earlier day, and an end on a later day that follows the session.
	if s.Day > n.First && part.From.At <= 0 {
		part.From = Bound{}
	}
	if s.Day < n.Last && part.Until.At >= s.End {
		part.Until = Bound{}
	}
	hours := part.hours()
	return part, ok && hours.from < hours.until
}

// PlaceUntil moves Until to the next day where [EndAfter] would, so that 22:00–02:00 ends at 26:00. It leaves a
// continuous note unchanged.
func (n *Note) PlaceUntil() {
	if n.From.Set && n.Until.Set && !n.Continuous {
		n.Until.At = EndAfter(n.From.At, n.Until.At)
	}
}

// Precedence returns the note's rank among overlapping notes: n.Rank if it is set, and otherwise seq, the seq of the
// note's last change.
func (n *Note) Precedence(seq uint64) uint64 { return cmp.Or(n.Rank, seq) }

// Entered returns the note without the fields that the state machine sets, and without Rest.
func (n Note) Entered() Note {
	n.Batch, n.Rank = 0, 0
	n.PartOf, n.Rest = 0, 0
	return n
}

// MovesOnlyEnd reports whether changed has a different last day than n, and is otherwise the same, apart from its text.
func (n Note) MovesOnlyEnd(changed Note) bool {
	moves := n.Last != changed.Last
	n.Text = changed.Text
	return moves && n.withLastOf(changed).Entered() == changed.Entered()
}

// withLastOf returns n with the last day of other. A note of one day is never continuous, so if either note has only
// one day, Continuous is copied, too.
func (n Note) withLastOf(other Note) Note {
	if n.First == n.Last || other.First == other.Last {
		n.Continuous = other.Continuous
	}
	return n.WithDates(Dates{n.First, other.Last})
}

// RankAfter returns the Rank that the note has after an update. seq is the note's current seq, and next is the seq of
// the update.
//
// Where notes overlap, the most recently changed note takes precedence, but changing only the end or the text keeps the
// old rank. For example, extending a sick note does not override a newer note for one of its days. The result is 0 if
// the update approves a request, or leaves the note unapproved.
func (n Note) RankAfter(changed Note, seq, next uint64) uint64 {
	if changed.State != Approved || n.State == Requested || n.State == Refused {
		return 0
	}
	n.Until, n.Text = changed.Until, changed.Text
	if n.withLastOf(changed).Entered() == changed.Entered() {
		return n.Precedence(seq)
	}
	return next
}

// HasHours reports whether the note has a start time or an end time.
func (n Note) HasHours() bool { return n.From.Set || n.Until.Set }

var noteDescriptor = descriptor{name: "note", empty: Note{}, personal: true}

// Kind implements Content.
func (Note) Kind() FactKind { return NoteFact }

// Subject implements Content.
func (n Note) Subject() uint64 { return n.UserID }

// NamedGroups implements Content.
func (Note) NamedGroups() []uint64 { return nil }

// Covers reports whether the note is about a session of a day.
func (n Note) Covers(day Day, session uint8) bool {
	return n.Includes(day) && (n.Session == 0 || n.Session == session)
}

// excuses reports whether the note sets the attendance code of a person who is away.
func (n Note) excuses() bool { return n.State == Approved && n.Code != Late }

// isRuling reports whether the note is a decision, which users may not make about themselves.
func (n Note) isRuling() bool  { return n.State == Approved || n.State == Refused }
func (n Note) setsCodes() bool { return n.excuses() }

func (n Note) erase() Content {
	n.Text = ""
	return n
}

func (n Note) check() error {
	if n.UserID == 0 {
		return invalid.New("user_id", invalid.Missing)
	}
	return cmp.Or(
		n.CheckDates(), checkRange("session", n.Session, 0, MaxSessions), checkRange("code", n.Code, Late, OnDuty),
		checkRange("state", n.State, Requested, Withdrawn), CheckText("text", n.Text, MaxText),
		n.checkReason(), n.checkHours(), n.checkGaps(), n.checkRest(),
	)
}

func (n Note) checkReason() error {
	switch codes := reasonCodes[n.Reason]; {
	case n.Reason == 0:
	case len(codes) == 0:
		return invalid.New("reason", invalid.OutOfRange)
	case !slices.Contains(codes, n.Code):
		return invalid.New("code", invalid.Conflict, "reason "+n.Reason.String())
	case n.Reason.IsDeparture() && !n.From.Set:
		return invalid.New("from", invalid.Missing)
	case n.Reason == SentHome && n.Until.Set:
		return invalid.New("until", invalid.Conflict, "reason "+n.Reason.String())
	case n.Reason == Permit && n.Last != n.First:
		return invalid.New("last", invalid.Conflict, "reason "+n.Reason.String())
	}
	return nil
}

func (n Note) checkHours() error {
	switch {
	case n.Code == Late && n.HasHours():
		return invalid.New("code", invalid.Conflict, "from, until")
	case n.Continuous && (n.First == n.Last || !n.HasHours()):
		// Continuous has a meaning only for a note with hours and more than one day.
		return invalid.New("continuous", invalid.OutOfRange)
	case n.From.Set && n.Until.Set && n.From.At >= n.Until.At && !n.Continuous:
		return invalid.New("from", invalid.After, "until")
	}
	return cmp.Or(n.From.check("from"), n.Until.check("until"))
}

// canon writes or reads the fields of the stored form. Fields that were added later are appended in further layouts,
// each with a pair of methods: has… reports whether the layout is needed, and canon… encodes it.
func (n Note) canon(c codec) Content {
	c.fields(&n.UserID, (*int32)(&n.First), (*int32)(&n.Last), &n.Session, (*uint8)(&n.Code), (*uint8)(&n.State))
	c.personalFields(&n.Text)
	return n
}

func (n Note) hasAppended() bool {
	return n.From != Bound{} || n.Until != Bound{} || n.Reason != 0 || n.Batch != 0 || n.Rank != 0 || n.ByGuardian
}

func (n Note) canonAppended(c codec) Content {
	c.fields(&n.From.Set, (*int32)(&n.From.At), &n.Until.Set, (*int32)(&n.Until.At), (*uint8)(&n.Reason))
	c.fields(&n.Batch, &n.Rank, &n.ByGuardian)
	return n
}

func (n Note) hasLayout3() bool { return n.Continuous || n.Yields || n.Announced }

func (n Note) canonLayout3(c codec) Content {
	c.fields(&n.Continuous, &n.Yields, &n.Announced)
	return n
}

func (n Note) hasLayout4() bool { return n.Gaps != "" || n.PartOf != 0 || n.Rest != 0 }

func (n Note) canonLayout4(c codec) Content {
	c.fields((*string)(&n.Gaps), &n.PartOf, (*uint8)(&n.Rest))
	return n
}

// chosen returns the part of the note that the hash of a request covers; see [Command.BodyHash].
func (n Note) chosen() Content { return n.Entered() }
