package undo

import (
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// The state keeps no copy of a replaced password or a deleted photo, so no undo can bring them back. This file adds
// such losses to a plan, as changes that stay.

// losses returns what the act has destroyed for good.
func (p Plan) losses(tx *store.ReadTx) ([]Change, error) {
	passwords, err := passwordsOf(tx, p.Act)
	if err != nil {
		return nil, err
	}
	photos, err := p.photos(tx)
	if err != nil {
		return nil, err
	}
	return append(passwords, photos...), nil
}

// maxSearchedEvents bounds the search for the photo of a deleted note. It covers a day of a large school.
const maxSearchedEvents = 10_000

// photos returns a change for each note that returns without its photo. Only the events tell whether a deleted note had
// one. A note that is older than the searched events may have had one, and is included.
func (p Plan) photos(tx *store.ReadTx) (all []Change, _ error) {
	open := make(map[string]uint64) // the undecided notes, by the subject of their photo's events
	for note := range p.revived {
		open[attendance.PhotoSubject(note)] = note
	}
	lost := maps.Clone(p.revived)

	oldest := max(tx.Meta().FirstSeq, p.ID-min(p.ID, maxSearchedEvents), 1)
	for seq := p.ID; seq >= oldest && len(open) > 0; seq-- {
		e, err := tx.Event(seq)
		if err != nil {
			return nil, err
		}
		subject, hasPhoto := photoAfter(e)
		if note, isOpen := open[subject]; isOpen && !hasPhoto {
			delete(lost, note)
		}
		delete(open, subject)
	}

	for _, note := range slices.Sorted(maps.Keys(lost)) {
		all = append(all, Change{What: Photo, UserID: lost[note], Stays: true})
	}
	return all, nil
}

// photoAfter returns the subject of the photo that an event decides, or "", and whether that photo exists afterwards.
func photoAfter(e attendance.Event) (subject string, exists bool) {
	switch d := e.Detail.(type) {
	case attendance.AuditNote:
		if d.Action == attendance.PhotoAddedAction || d.Action == attendance.PhotoRemovedAction {
			return d.Subject, d.Action == attendance.PhotoAddedAction
		}
	case attendance.Fact:
		if e.Type == attendance.FactCreated && d.Kind() == attendance.NoteFact {
			return attendance.PhotoSubject(d.ID), false
		}
	}
	return "", false
}

// passwordsOf returns the passwords that an import has set.
func passwordsOf(tx *store.ReadTx, act Act) (all []Change, _ error) {
	if act.Kind != attendance.ImportAct {
		return nil, nil
	}
	users, err := tx.PasswordsSetBy(act.Act)
	if err != nil {
		return nil, err
	}
	for _, user := range users {
		all = append(all, Change{What: Password, UserID: user, Stays: true})
	}
	return all, nil
}

// HasLaterChanges reports whether something stays because it has changed since the act.
func (p Plan) HasLaterChanges() bool { return p.Reverted()+len(p.lost) < len(p.Changes) }

// KeptPasswords returns the number of passwords that stay as the act has set them.
func (p Plan) KeptPasswords() (n int) {
	for _, c := range p.Changes {
		if c.What == Password {
			n++
		}
	}
	return n
}
