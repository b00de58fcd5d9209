package fsm

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// TryShift applies all steps of a time correction, as if it were accepted now. It bypasses the log, so tx must belong
// to a scratch copy of the state; see [store.ReadTx.WithScratch].
func TryShift(ctx context.Context, tx *store.Tx, s attendance.Shift, now attendance.Millis) error {
	advanceClock(tx, now)
	command := attendance.SystemCommand("", "", attendance.PutShift{Shift: s})
	a := applier{Tx: tx, Command: command, entry: tx.Meta().Applied + 1, level: tx.Meta().Level, proposedAt: now}
	if err := a.beginDay(); err != nil {
		return err
	}
	for s.First <= s.Last {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := a.stepShift(&s); err != nil {
			return err
		}
	}
	return nil
}
