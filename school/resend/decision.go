package resend

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
)

// Restoring a backup loses the roll calls and lessons that were saved after it, so teachers' phones resend their forms.
// This file detects a resent form that the restored state already contains, so that it is not stored twice.

// FindDecision returns the sequence number of the event that has stored the form with an idempotency key, or 0 if the
// state lacks the form. receipt is the sequence number that the phone got when it first sent the form, or 0. It may be
// from before a restore. With it, FindDecision finds the event even after the state has forgotten the key.
func FindDecision(state structure.Reader, sender attendance.Principal, key string, receipt uint64) (uint64, error) {
	tx := unchecked.Tx(state)
	row, isKnown, err := tx.Key(sender, key)
	if err != nil {
		return 0, err
	}
	seq := receipt
	if isKnown {
		seq = row.Seq
	}
	if seq < tx.Meta().FirstSeq { // A pruned event is older than the restore.
		return seq, nil
	}

	e, err := tx.Event(seq)
	if err != nil {
		return 0, ignoreNotFound(err)
	}
	// A restored cluster reuses the lost sequence numbers, so the event may be another request's.
	if e.Principal != sender || e.Key != key || e.Type == attendance.CommandRefused {
		return 0, nil
	}
	return seq, nil
}
