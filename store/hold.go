package store

import "github.com/hadir-school/hadir/attendance"

// A school year is deleted only after an administrator has chosen how many to keep. Coordinates expire by default,
// except in a state from an early release that never deleted data. Such a state is put on hold: nothing expires until
// an administrator chooses how long to keep it.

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

// KeepsAllYears reports whether the deletion of old school years waits for an administrator's choice.
func (r *ReadTx) KeepsAllYears() bool {
	return r.IsHeld() || r.params.KeepYears == 0 && r.meta.Level >= attendance.KeepYearsLevel
}

// NeedsRetentionChoice reports whether the school keeps data only because no administrator has chosen for how long.
// For example, a school that began in August 2026 needs no choice before 1 July 2030.
func (r *ReadTx) NeedsRetentionChoice(today attendance.Day) (bool, error) {
	if r.IsHeld() {
		return true, nil
	}
	if !r.KeepsAllYears() {
		return false, nil
	}
	oldest, err := r.OldestDay()
	if err != nil {
		return false, err
	}
	return oldest < r.params.FirstKeptDay(today), nil
}

// OldestDay returns the day of the oldest stored event, or the day of the state's clock if there is none.
func (r *ReadTx) OldestDay() (attendance.Day, error) {
	if r.meta.FirstSeq > r.meta.Seq {
		return r.DayAt(r.meta.Clock), nil
	}
	oldest, err := r.Event(r.meta.FirstSeq)
	if err != nil {
		return 0, err
	}
	day, _ := r.params.Zone.Day(oldest.At)
	return day, nil
}
