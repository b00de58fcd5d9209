package store

import "github.com/hadir-school/hadir/attendance"

// Early releases never deleted data. Upgrading must not start to delete a school's old data unasked, so such a state is
// put on hold: nothing expires until an administrator chooses how long to keep it.

// PredatesRetention reports whether the state contains events from a release that never deleted data, and is still
// below [attendance.RetentionLevel], the version of the cluster's rules that introduced deletion.
func (r *ReadTx) PredatesRetention() (bool, error) {
	if r.meta.Level >= attendance.RetentionLevel || r.meta.FirstSeq > r.meta.Seq {
		return false, nil
	}
	first, err := r.Event(r.meta.FirstSeq)
	if err != nil {
		return false, err
	}
	// A new cluster may also start below that level, but its first event then records its founding.
	note, _ := first.Detail.(attendance.AuditNote)
	return note.Action != attendance.FoundedAction, nil
}

// Hold suspends the automatic deletion of check-in coordinates and old school years whenever Params.CoordinateDays is
// unset. The marker is permanent, so that writing back stale parameters cannot replace an administrator's choice with
// the default retention.
func (t *Tx) Hold() error { return t.tx.Bucket(bucketMeta).Put(rowHold, attendance.EncodeRow()) }

// IsHeld reports whether the automatic deletion of coordinates and school years is suspended until an administrator
// chooses how long to keep them.
func (r *ReadTx) IsHeld() bool {
	return r.params.CoordinateDays == 0 && r.tx.Bucket(bucketMeta).Get(rowHold) != nil
}
