package resend

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// FindDecision returns the seq of the event that has stored the form with a key, or 0 if the state lacks the form.
// receipt is an earlier result, possibly from another history, or 0. It finds the event after the key has expired.
func FindDecision(tx *store.ReadTx, sender attendance.Principal, key string, receipt uint64) (uint64, error) {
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
	if e.Principal != sender || e.Key != key || e.Type == attendance.CommandRefused {
		return 0, nil
	}
	return seq, nil
}
