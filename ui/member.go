package ui

import (
	"slices"
	"time"
)

// Person is a user account.
type Person struct {
	ID     uint64
	Name   string
	Login  string // name or number to sign in with; "" for none
	Role   string // student, teacher or admin
	Active bool
	Erased bool

	Removed     bool // the person was entered by mistake
	NonTeaching bool // the role is teacher, and the person enters no lessons
}

// Evidence describes how well a check-in proves that the person was at school.
type Evidence struct {
	Labels []Label // empty if By is the only evidence
	By     string  // name of another user who made the check-in; "" for none
}

// Label is one piece of evidence about a check-in:
//
//   - gate: it was made at a device at the school's gate;
//   - code: it includes the code that is shown at the gate;
//   - inside, outside, uncertain: its location, relative to the school's area;
//   - remote: it came over the internet;
//   - new, shared: the phone is not the person's usual phone, or is also used by another person;
//   - none: the person checked in without any evidence.
type Label string

// IsDoubtful reports whether the label suggests cheating: a place outside the school, or a new or shared phone.
func (l Label) IsDoubtful() bool { return l == "outside" || l == "new" || l == "shared" }

// IsDoubtful reports whether the check-in has a doubtful label.
func (e Evidence) IsDoubtful() bool { return slices.ContainsFunc(e.Labels, Label.IsDoubtful) }

// IsZero reports whether there is no check-in.
func (e Evidence) IsZero() bool { return e.By == "" && len(e.Labels) == 0 }

// IsEmpty reports whether there is no evidence to show: there is no check-in, or it has the label "none".
func (e Evidence) IsEmpty() bool { return e.IsZero() || slices.Contains(e.Labels, "none") }

// Member is a person's attendance in one session (a part of a school day), with the first arrival and the last
// departure.
type Member struct {
	Name    string
	Code    Code      // such as present, late or sick
	In, Out time.Time // zero if there is none yet
	Late    int       // minutes
	// Flags contains remarks on the attendance, as the API names them, such as "left_early".
	Flags []string

	// RemoteIn and RemoteOut are the evidence that the arrival or the departure was recorded away from school, or "".
	RemoteIn, RemoteOut Label
	IsUnconfirmed       bool // only remote check-ins show that the person has come

	// NotInClass is the time of a roll call that missed the person in class. It is zero unless Flags has
	// "not_in_class".
	NotInClass time.Time
	// Evidence shows how well the arrival is proven. The zero value shows nothing.
	Evidence Evidence
	Contact  *ContactButton // nil for no button
}

// IsAttending reports whether the code is Present or Late. Beside any other code, a page must label the time In.
func (m Member) IsAttending() bool { return m.Code.IsAttending() }

// Guardian is a person whom the school contacts about a pupil.
type Guardian struct {
	ID uint64
	// Relation is the relation to the pupil as the API names it, such as "mother".
	Relation string
	Name     string
	// Phone is the number as people read it, or "".
	Phone string
	// Digits contains the digits of the number in its international form, which begins with the country code.
	Digits   string
	IsMobile bool
	Text     string // the prepared message for a WhatsApp chat; "" for none
}

// Chat returns the address that opens WhatsApp with the text; "" for a landline.
func (g Guardian) Chat() string {
	if !g.IsMobile {
		return ""
	}
	return ChatURL(g.Digits, g.Text)
}

// ContactButton is the button for contacting the guardians of a missing pupil.
type ContactButton struct {
	User uint64
	// Name is the pupil's name.
	Name string
	// Guardians lists the guardians who have a phone number.
	Guardians []Guardian
	// Unread reports whether Guardians was not loaded, because the page lists too many pupils. The button then leads to
	// the guardians' page.
	Unread bool
	MayAdd bool // the user may enter a number
}
