package fsm

import (
	"github.com/hadir-school/hadir/attendance"
)

// An undo or a backdated return gives a user back days on which her account was inactive. This file keeps those days
// from becoming false absences. For example, Ani is taken out of school by mistake on Monday, and her scan on Tuesday
// is rejected. After the undo on Thursday, that scan counts at its own time.

// maxRegained bounds the check-ins of one user that a command decides again. It covers a semester.
const maxRegained = 250

// regainedNote is the note that closes the review of a check-in which is decided again.
const regainedNote = "the account counts as active on that day"

// regainDays decides the check-ins again that a user's inactive account has turned away, and stores the lockout. before
// contains her inactive days before the command, and the account ended no earlier than from. The present inactive days
// must be stored, and the next event must be the change of the account.
func (a *applier) regainDays(u attendance.User, before attendance.DaySet, from attendance.Millis) error {
	inactive, err := a.InactiveDays(u)
	if err != nil {
		return err
	}
	past := attendance.DayRange{Until: a.today() + 1}
	regained := before.Minus(inactive).Within(past)
	if len(regained) == 0 {
		return nil
	}

	// The day of an earlier reactivation is not among the regained days, but may have such check-ins, too.
	past.Since = regained[0].Since
	for _, seq := range a.TurnedAway(u.ID, attendance.DaySet{past}.Minus(inactive), maxRegained) {
		if err := a.withoutKey().admitCheckIn(seq); err != nil {
			return err
		}
	}

	zone := a.Params().Zone
	lockout := attendance.Span{
		From: zone.StartFor(a.level, past.Since), Until: zone.StartFor(a.level, regained[len(regained)-1].Until),
	}
	return a.AddLockout(u.ID, lockout.Within(attendance.Span{From: from, Until: a.Meta().Clock}))
}

// admitCheckIn decides the check-in of the event seq again, as that of an active user.
func (a *applier) admitCheckIn(seq uint64) error {
	e, err := a.Event(seq)
	if err != nil {
		return err
	}
	tap, _ := e.Detail.(attendance.Tap)
	if !a.Params().NeighboursKept(tap.At, a.Meta().Floor) {
		return nil
	}
	if a.IsOpen(seq) {
		if _, err := a.resolve(attendance.Resolve{Seq: seq, Note: regainedNote}); err != nil {
			return err
		}
	}

	tap.Reason = attendance.NoReason
	tap, err = a.undecided(tap)
	if err != nil {
		return err
	}
	out, err := a.asSender(e).decideForActive(tap, attendance.Span{})
	if err != nil {
		return err
	}
	return a.CloseReview(seq, out.Seq)
}

// noteUnindexed stores when the index of turned-away check-ins begins, if level raises the state to
// attendance.UndoLevel. A regained day before that may have had a scan that nobody can find.
func (a *applier) noteUnindexed(level uint32) error {
	if a.Meta().Level >= attendance.UndoLevel || level < attendance.UndoLevel {
		return nil
	}
	return a.NoteUnindexed()
}
