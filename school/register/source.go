package register

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A teacher's answer can be overruled by something that was entered while the form was open; see [Change.answerFor].
// This file finds that entry, so that the page can explain the result: for example, that the front desk entered a sick
// note at 07:18.
//
// An answer is what a teacher enters for one member in a roll call, and an observation is its stored form. A note
// reports or requests sickness or leave. A correction sets an attendance code by hand. Each of them is stored as a
// fact.

// SourceKind identifies where a row's stored answer came from.
type SourceKind string

// The kinds of sources.
const (
	Recorded  SourceKind = "recorded"  // by a roll call, a lesson, an approved note or a correction
	Requested SourceKind = "requested" // a request for leave that is not decided yet
	Refused   SourceKind = "refused"   // a request for leave that was refused
	CheckedIn SourceKind = "checked_in"
)

// Source describes the entry behind a stored answer. The zero value means that the entry is unknown.
type Source struct {
	Kind   SourceKind
	Answer Answer               // what the entry states; for a request, the leave that it asks for
	By     attendance.Principal // zero for a check-in
	At     attendance.Millis    // when the author saved it, which may be long before it arrived
}

// ReadSource returns who saved a fact that states an answer, and when. The source is zero if the fact's event has been
// pruned. It checks no permissions.
func ReadSource(state structure.Reader, f attendance.Fact, answer Answer) (Source, error) {
	tx := unchecked.Tx(state)
	source := Source{Kind: Recorded, Answer: answer}
	if n, isNote := f.Content.(attendance.Note); isNote {
		source.Kind = noteSources[n.State]
		f.Seq = cmp.Or(n.Rank, f.Seq) // Editing the text of a note does not change its author.
	}

	e, err := tx.Event(f.Seq)
	if errors.Is(err, store.ErrNotFound) {
		return Source{}, nil
	}
	if err != nil {
		return Source{}, err
	}
	source.By = e.Principal
	source.At, err = tx.SavedAt(f)
	return source, err
}

// noteSources maps the state of a note to its kind of source. A withdrawn note is no source.
var noteSources = map[attendance.NoteState]SourceKind{
	attendance.Approved: Recorded, attendance.Requested: Requested, attendance.Refused: Refused,
}

// StoredAnswer is like the row's Answer, but is Late after a late check-in, and Absent instead of Unknown.
func (s Row) StoredAnswer() Answer {
	if s.Answer == Present && s.IsLate() {
		return Late
	}
	return cmp.Or(s.Answer, Absent)
}

// Source returns the entry that has overruled a teacher's answer in the row.
func (s Row) Source(state structure.Reader, teacher attendance.Principal) (Source, error) {
	tx := unchecked.Tx(state)
	if s.HasCorrectedCode {
		return s.lastCorrection(tx)
	}
	if s.Excused() {
		return s.lastNote(tx, func(n attendance.Note) bool {
			return n.State == attendance.Approved && n.Code == s.Code
		})
	}
	if s.Missing() || s.Skipping() {
		return s.sourceOfAbsence(tx, teacher)
	}
	if s.ArrivedAt != 0 && s.Answer != Late {
		return Source{Kind: CheckedIn, At: s.ArrivedAt}, nil
	}
	return s.lastObservation(tx, attendance.Observation.IsTick)
}

// sourceOfAbsence returns the entry that made the member absent. It prefers a note to the teacher's own observation.
// For example, if the teacher presses "all are present" while a request for leave is open, that save marks the member
// absent, but the request is the cause.
func (s Row) sourceOfAbsence(tx *store.ReadTx, teacher attendance.Principal) (Source, error) {
	miss, err := s.lastObservation(tx, func(o attendance.Observation) bool { return o.Saw == attendance.Absent })
	if err != nil {
		return Source{}, err
	}
	if miss.Kind != "" && miss.By != teacher {
		return miss, nil
	}

	note, err := s.lastNote(tx, func(n attendance.Note) bool {
		return noteSources[n.State] != "" && n.Code != attendance.Late
	})
	if err != nil {
		return Source{}, err
	}
	return cmp.Or(note, miss), nil
}

// lastCorrection returns the source of the newest correction that sets the row's current attendance code.
func (s Row) lastCorrection(tx *store.ReadTx) (Source, error) {
	for _, f := range slices.Backward(s.person.Facts.Entered) {
		if c, ok := f.Content.(attendance.Correction); ok && s.Session.Is(c.Day, c.Session) && c.Code == s.Code {
			return ReadSource(tx, f, Answer(c.Code.String()))
		}
	}
	return Source{}, nil
}

func (s Row) lastNote(tx *store.ReadTx, matches func(attendance.Note) bool) (Source, error) {
	for _, f := range slices.Backward(s.Notes) {
		if n, _ := f.Content.(attendance.Note); matches(n) {
			return ReadSource(tx, f, Answer(n.Code.String()))
		}
	}
	return Source{}, nil
}

func (s Row) lastObservation(tx *store.ReadTx, matches func(attendance.Observation) bool) (Source, error) {
	for _, o := range slices.Backward(s.person.Facts.Observations.In(s.Session.Day, s.Session.Number)) {
		if !matches(o.Observation) {
			continue
		}
		answer := Answer(o.Saw.String())
		if answer == Absent && s.Arrived() {
			// The member has come to school, and was only missing from the room.
			answer = Away
		}
		return ReadSource(tx, attendance.Fact{Seq: o.Seq, Content: o.Observation}, answer)
	}
	return Source{}, nil
}
