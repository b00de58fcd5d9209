package attendance

import (
	"cmp"

	"hadir/attendance/invalid"
)

// MaxText bounds the texts of notes and corrections, in bytes.
const MaxText = 300

// NoteDaysBack is how many days before today a note or a correction may begin, unless an administrator enters it.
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

var noteDescriptor = descriptor{name: "note", empty: Note{}, level: SchoolDayLevel, personal: true}

// Kind implements Content.
func (Note) Kind() FactKind { return NoteFact }

// Subject implements Content.
func (n Note) Subject() uint64 { return n.UserID }

// NamedGroups implements Content.
func (Note) NamedGroups() []uint64 { return nil }

// Covers reports whether the note is about a session of a day.
func (n Note) Covers(day Day, session uint8) bool {
	return n.Days().Has(day) && (n.Session == 0 || n.Session == session)
}

// excuses reports whether the note sets the letter of a person who is away.
func (n Note) excuses() bool { return n.State == Approved && n.Code != Late }

func (n Note) isRuling() bool    { return n.State == Approved || n.State == Refused }
func (n Note) setsLetters() bool { return n.excuses() }

func (n Note) level() uint32 {
	if n.Code == Late {
		return DeskLevel
	}
	return SchoolDayLevel
}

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
	)
}

func (n Note) canon(c codec) Content {
	c.fields(&n.UserID, (*int32)(&n.First), (*int32)(&n.Last), &n.Session, (*uint8)(&n.Code), (*uint8)(&n.State))
	c.personalFields(&n.Text)
	return n
}
