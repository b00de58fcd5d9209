package fsm

import (
	"hadir/attendance"
	"hadir/store"
)

// checkInLine decides the check-in of a machine. A machine may send a line again after years, so lines are remembered
// for longer than keys.
func (a *applier) checkInLine(b attendance.CheckIn) (attendance.Outcome, error) {
	if a.LineDecided(a.Key) {
		return a.refuseKey()
	}
	if err := a.CloseLine(a.Principal.ID, a.Key); err != nil {
		return attendance.Outcome{}, err
	}
	return a.checkIn(b)
}

func (a *applier) upload(b attendance.Upload) (attendance.Reason, error) {
	token, ok, err := found(a.MachineToken(a.Principal.ID))
	if !ok || token.Revoked {
		return attendance.UnknownToken, err
	}
	state, err := a.Machine(token.ID)
	if err != nil || len(b.Lines) > 0 && state.Waiting >= attendance.MaxBundle {
		return attendance.TooMany, err
	}
	for _, line := range b.Lines {
		key := line.Key(token)
		if a.KnowsLine(token.ID, key) {
			continue
		}
		if err := a.OpenLine(token.ID, store.WaitingLine{MachineLine: line, Key: key, Received: a.Meta().Clock}); err != nil {
			return attendance.NoReason, err
		}
	}
	if b.Stamp == "" {
		return attendance.NoReason, nil
	}
	return attendance.NoReason, a.PutStamp(token.ID, b.Stamp)
}

func (a *applier) decideLines(b attendance.DecideLines) (attendance.Reason, error) {
	token, ok, err := found(a.MachineToken(b.MachineID))
	if !ok {
		return attendance.UnknownToken, err
	}
	reviewer := a.withoutKey()
	for _, line := range b.Lines {
		key := line.Key(token)
		decided := a.LineWaits(token.ID, key)
		if decided && b.Accept {
			decided, err = reviewer.acceptLine(line)
		}
		if decided && err == nil {
			err = a.CloseLine(token.ID, key)
		}
		if err != nil {
			return attendance.NoReason, err
		}
	}
	return attendance.NoReason, nil
}

// acceptLine applies the rule to a line at its own time, and reports whether that was possible.
func (a *applier) acceptLine(line attendance.MachineLine) (bool, error) {
	at := a.Params().Zone.InstantFor(a.level, line.Wall)
	tap, err := a.newTap(attendance.CheckIn{Badge: line.Badge(), Kind: line.Kind, ClientTime: at, ClaimTrusted: true})
	if err != nil || tap.UserID == 0 || a.sentBy(tap.UserID) ||
		!a.Params().CanAccept(a.level, at, tap.Claim, a.Meta().Floor) {
		return false, err
	}
	tap.Reason = attendance.NoReason // a person has waived its age
	_, err = a.applyRule(tap, attendance.TapAccepted, attendance.TapDuplicate)
	return true, err
}

// discardLinesOf removes the lines of a user from all bundles, before the user loses the PIN by an erasure.
func (a *applier) discardLinesOf(u attendance.User) error {
	if u.MachinePIN == "" {
		return nil
	}
	return a.DiscardLines(u.MachinePIN)
}
