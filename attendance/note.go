package attendance

import (
	"cmp"

	"hadir/attendance/invalid"
)

// MaxText bounds the texts of notes and corrections, in bytes.
const MaxText = 300

// NoteDaysBack is how many days before today a note may begin, unless an administrator enters it.
const NoteDaysBack = 7

// NoteState is the state of a request for leave. The values are append-only.
type NoteState uint8

// The states. Only an approved note changes a letter.
const (
	Requested NoteState = 1
	Approved  NoteState = 2
	Refused   NoteState = 3
	Withdrawn NoteState = 4
)

// String returns the name used in the API.
func (s NoteState) String() string { return nameOf(noteStateNames, s) }

// ParseNoteState is the inverse of String.
func ParseNoteState(s string) (NoteState, bool) { return parseName(noteStateNames, s) }

var noteStateNames = map[NoteState]string{
	Requested: "requested", Approved: "approved", Refused: "refused", Withdrawn: "withdrawn",
}

// Note explains why a user is away or late on some days.
type Note struct {
	UserID uint64
	Dates
	Session uint8 // counted from 1; 0 for all
	Code    Code  // Sick, Excused or OnDuty; or Late, which changes no letter
	State   NoteState
	Text    string
}

// Covers reports whether the note is about a session of a day.
func (n Note) Covers(day Day, session uint8) bool {
	return n.Days().Has(day) && (n.Session == 0 || n.Session == session)
}

// excuses reports whether the note sets the letter of a person who is away.
func (n Note) excuses() bool { return n.State == Approved && n.Code != Late }

func (n Note) check() error {
	if n.UserID == 0 {
		return invalid.New("user_id", invalid.Missing)
	}
	return cmp.Or(
		n.CheckDates(), checkRange("session", n.Session, 0, MaxSessions), checkRange("code", n.Code, Late, OnDuty),
		checkRange("state", n.State, Requested, Withdrawn), CheckText("text", n.Text, MaxText),
	)
}

func (n Note) canon(c codec) Content {
	c.fields(&n.UserID, (*int32)(&n.First), (*int32)(&n.Last), &n.Session, (*uint8)(&n.Code), (*uint8)(&n.State))
	c.personalFields(&n.Text)
	return n
}

// Override is the correction of an arrival or a departure. The zero value keeps the recorded time.
type Override struct {
	Set bool
	At  Minute // or NoTime
}

// NoTime is the time of an Override that discards the recorded one.
const NoTime Minute = -1

// String returns "keep", "none" or the time.
func (o Override) String() string {
	switch {
	case !o.Set:
		return "keep"
	case o.At == NoTime:
		return "none"
	}
	return o.At.String()
}

// ParseOverride is the inverse of String.
func ParseOverride(s string) (Override, bool) {
	switch s {
	case "keep":
		return Override{}, true
	case "none":
		return Override{true, NoTime}, true
	}
	at, ok := ParseMinute(s)
	return Override{true, at}, ok
}

func (o Override) check(field string) error {
	if parsed, ok := ParseOverride(o.String()); !ok || parsed != o {
		return invalid.New(field, invalid.OutOfRange)
	}
	return nil
}

// Correction overrides the times or the letter of one session. The latest one holds as a whole.
type Correction struct {
	UserID       uint64
	Day          Day
	Session      uint8 // counted from 1
	In, Out      Override
	Code         Code // Present … Absent; 0 leaves the letter to the times
	Reason, Text string
}

func (x Correction) check() error {
	switch {
	case x.UserID == 0:
		return invalid.New("user_id", invalid.Missing)
	case x.Reason == "":
		return invalid.New("reason", invalid.Missing)
	case x.Out.Set && x.Out.At != NoTime && x.In.At > x.Out.At:
		return invalid.New("in", invalid.After, "out")
	}
	return cmp.Or(
		CheckDay("date", x.Day), checkRange("session", x.Session, 1, MaxSessions), x.In.check("in"), x.Out.check("out"),
		checkRange("code", x.Code, 0, Absent), CheckText("reason", x.Reason, MaxText), CheckText("text", x.Text, MaxText),
	)
}

func (x Correction) canon(c codec) Content {
	c.fields(&x.UserID, (*int32)(&x.Day), &x.Session, (*uint8)(&x.Code))
	c.fields(&x.In.Set, (*int32)(&x.In.At), &x.Out.Set, (*int32)(&x.Out.At))
	c.personalFields(&x.Reason, &x.Text)
	return x
}
