package fsm

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// TryTimeCorrection applies all steps of a time correction, as if it were accepted now, so that the caller can preview
// the result. A time correction (attendance.TimeCorrection) moves the events that a wrong clock has dated, for example
// a check-in from 13:42 to 06:42.
//
// It bypasses the log, so tx must belong to a scratch copy of the state; see [store.ReadTx.WithScratch].
func TryTimeCorrection(ctx context.Context, tx *store.Tx, s attendance.TimeCorrection, now attendance.Millis) error {
	// Prepare the state as the next log entry would: advance its clock, and begin a new day if one is due.
	m := tx.Meta()
	lost, err := lostTime(tx, m.Level)
	if err != nil {
		return err
	}
	advanceClock(tx, now, lost)

	command := attendance.SystemCommand("", "", attendance.PutTimeCorrection{TimeCorrection: s})
	a := applier{Tx: tx, Command: command, entry: m.Applied + 1, level: m.Level, proposedAt: now, lost: lost}
	if err := a.beginDay(); err != nil {
		return err
	}
	for s.First <= s.Last {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := a.stepTimeCorrection(&s); err != nil {
			return err
		}
	}
	return nil
}
