package rollcall

import (
	"slices"
	"time"
)

// Conflict is a member for whom a roll call has kept another entry instead of the teacher's answer. For example, a
// colleague has entered the pupil as sick while the teacher's form was open.
type Conflict struct {
	Name   string
	Stored string // the answer that counts now
	// Other is the entry that was kept, and Own is the teacher's answer.
	Other, Own AnswerSource
	KeepHref   string // the same page without this conflict

	// RowForm lets the teacher insist on her answer. Overruling is the answer to send, or "" if there is no such form.
	RowForm
	Overruling string
}

// Dispute is a member whom one teacher has marked present and another absent, without having seen each other's answer.
type Dispute struct {
	Name    string
	Answers []AnswerSource // the earlier one first

	RowForm
	Decisions []Decision
}

// Decision is a button that ends a dispute. It is labelled with Answer, and submits the answer Sends.
type Decision struct{ Answer, Sends string }

// RowForm is a roll call with a single row.
type RowForm struct {
	Action, Key string
	Date        string
	Session     uint8
	ID          uint64 // the member
	// Was and Evidence describe the member's state when the form was read; see Seat.
	Was, Evidence string
}

// AnswerSource is an answer with its author and time. It is unknown if Kind is empty.
type AnswerSource struct {
	// Kind is where the answer came from, such as "recorded". Answer is, for example, "sick". Package register defines
	// both.
	Kind, Answer string
	By           string // the author's name; "" unless a user is the author
	// IsOwn reports whether the user is the author, and ByGuardian whether a guardian is.
	IsOwn, ByGuardian bool
	At                time.Time
	// IsSameDay reports whether the answer was saved on the day that it is about.
	IsSameDay bool
}

// ConflictsAreWithColleagues reports whether other staff have recorded all conflicting answers.
func (r RollCall) ConflictsAreWithColleagues() bool {
	return !slices.ContainsFunc(r.Conflicts, func(c Conflict) bool {
		return c.Other.Kind != "recorded" || c.Other.By == "" || c.Other.IsOwn
	})
}
