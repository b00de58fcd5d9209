package store

import (
	"errors"

	"github.com/hadir-school/hadir/attendance"
)

// A guardian is a pupil's parent or another contact person. Each is stored as a fact, the general form of entered data,
// under the pupil's id with guardianBit set.

// Guardians returns the guardians of a pupil, by id.
func (r *ReadTx) Guardians(pupil uint64) ([]attendance.Fact, error) {
	return r.FactsAbout(guardianBit|pupil, attendance.Always())
}

// GuardiansOf is like [ReadTx.Guardians], but returns only the contents of the facts, in the order in which they were
// created.
func (r *ReadTx) GuardiansOf(pupil uint64) (all []attendance.Guardian, err error) {
	facts, err := r.Guardians(pupil)
	if err != nil {
		return nil, err
	}
	for _, f := range facts {
		g, _ := f.Content.(attendance.Guardian)
		all = append(all, g)
	}
	return all, nil
}

// CountGuardians returns the number of guardians of a pupil.
func (r *ReadTx) CountGuardians(pupil uint64) int { return r.CountFacts(guardianBit|pupil, 0) }

// DropGuardians deletes at most limit guardians of pupils who were deactivated before the oldest kept day, and returns
// how many.
func (t *Tx) DropGuardians(limit int) (n int, err error) {
	first, err := t.firstDay()
	if err != nil || first == 0 { // first is 0 if no old data was ever deleted.
		return 0, err
	}
	var old []attendance.Fact
	for row := range t.FactRowsWithRemoved(attendance.GuardianFact, 0) {
		u, err := t.User(row.Subject)
		if err != nil {
			return 0, err
		}
		// The last change of an inactive account counts as the day on which the pupil left.
		if left, _ := t.params.Zone.Day(u.UpdatedAt); u.Active || left >= first {
			continue
		}
		if old = append(old, attendance.Fact{ID: row.ID, Content: attendance.Guardian{}}); len(old) == limit {
			break
		}
	}
	for _, f := range old {
		err = errors.Join(err, t.DeleteFact(f))
	}
	return len(old), err
}

// deleteGuardians deletes the guardians of a pupil.
func (t *Tx) deleteGuardians(pupil uint64) error { return t.deleteFacts(guardianBit | pupil) }
