package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A note explains why a person is away on some days, for example because of sickness. It is stored as a fact, the
// general form of entered data. A batch is the same note for many people, as for a class trip. Each person has a
// separate note, whose Batch is the id of the batch's first note.

// storedNote returns n with the fields that the state machine sets: Batch, Rank and PartOf. old is the version that n
// replaces, or zero for a new note. A note that is edited on its own leaves its batch.
//
// Rank determines which of two overlapping notes applies. Log entries from before attendance.LeaveLevel set neither
// field.
func (a *applier) storedNote(old attendance.Fact, n attendance.Note) attendance.Note {
	n = n.Entered()
	before, exists := old.Content.(attendance.Note)
	if !exists || a.level < attendance.LeaveLevel {
		return n
	}
	if n == before.Entered() {
		n.Batch = before.Batch
	}
	n.Rank = before.RankAfter(n, old.Seq, a.Meta().Seq+1)
	n.PartOf = before.PartOf
	return n
}

// putBatch creates, updates or deletes all notes of a batch, or refuses the command. Only the last note's event has the
// idempotency key.
func (a *applier) putBatch(b attendance.PutBatch) (attendance.Outcome, error) {
	typ := attendance.FactCreated
	switch {
	case b.Delete:
		typ = attendance.FactDeleted
	case b.ID != 0:
		typ = attendance.FactUpdated
	}
	notes, reason, err := a.notesOf(b)
	if err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, b.ID, err)
	}

	var out attendance.Outcome
	for i, f := range notes {
		each := a.withoutKey()
		if i == len(notes)-1 {
			each = a
		}
		if out, err = each.saveFact(typ, f); err != nil {
			return out, err
		}
	}
	return out, nil
}

// notesOf returns the notes that a command stores or deletes, or the reason to refuse it.
func (a *applier) notesOf(b attendance.PutBatch) ([]attendance.Fact, attendance.Reason, error) {
	if b.ID == 0 {
		return a.newBatch(b)
	}
	notes, err := a.Batch(b.ID)
	switch {
	case err != nil || len(notes) == 0:
		return nil, attendance.UnknownFact, err
	case slices.ContainsFunc(notes, func(f attendance.Fact) bool { return f.Seq > b.Seq }):
		// A note was changed after the sender read the batch.
		return nil, attendance.FactChanged, nil
	case slices.ContainsFunc(notes, func(f attendance.Fact) bool { return a.sentBy(f.Subject()) }):
		// Users cannot change their own leave.
		return nil, attendance.OwnCase, nil
	case b.Delete:
		return notes, attendance.NoReason, nil
	}

	for i, old := range notes {
		n := a.storedNote(old, b.For(old.Subject()))
		n.Batch = b.ID
		notes[i].Content = n
		if reason, err := a.checkFact(notes[i]); err != nil || reason != attendance.NoReason {
			return nil, reason, err
		}
	}
	return notes, attendance.NoReason, nil
}

// newBatch returns the notes of a new batch, with consecutive ids.
func (a *applier) newBatch(b attendance.PutBatch) (notes []attendance.Fact, reason attendance.Reason, err error) {
	people := b.People()
	for _, user := range people {
		reason, err := a.checkFact(attendance.Fact{Content: b.For(user)})
		if err != nil || reason != attendance.NoReason {
			return nil, reason, err
		}
	}
	for _, user := range people {
		id, err := a.NewFactID(attendance.NoteFact)
		if err != nil {
			return nil, attendance.NoReason, err
		}
		if b.Note.Batch == 0 {
			b.Note.Batch = id
		}
		notes = append(notes, attendance.Fact{ID: id, Content: b.For(user)})
	}
	return notes, attendance.NoReason, nil
}
