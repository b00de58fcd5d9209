package store

import "github.com/hadir-school/hadir/attendance"

// PredatesRetention reports whether the state has events from a program that deleted nothing, and is still at such a
// command level.
func (r *ReadTx) PredatesRetention() (bool, error) {
	if r.meta.Level >= attendance.RetentionLevel || r.meta.FirstSeq > r.meta.Seq {
		return false, nil
	}
	first, err := r.Event(r.meta.FirstSeq)
	if err != nil {
		return false, err
	}
	note, _ := first.Detail.(attendance.AuditNote)
	return note.Action != attendance.FoundedAction, nil
}

// Hold suspends the expiry of coordinates and school years whenever Params.CoordinateDays is unset. The row stays
// after a choice, so that parameters which were read before it cannot replace it with the defaults.
func (t *Tx) Hold() error { return t.tx.Bucket(bucketMeta).Put(rowHold, attendance.EncodeRow()) }

// IsHeld reports whether coordinates and school years are kept until an administrator chooses for how long.
func (r *ReadTx) IsHeld() bool {
	return r.params.CoordinateDays == 0 && r.tx.Bucket(bucketMeta).Get(rowHold) != nil
}
