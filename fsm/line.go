package fsm

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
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
	if err != nil {
		return attendance.NoReason, err
	}
	if !ok || token.Revoked {
		return attendance.UnknownToken, nil
	}
	state, err := a.Machine(token.ID)
	if err != nil || len(b.Lines) > 0 && state.Waiting >= attendance.MaxBundle {
		return attendance.TooMany, err
	}
	for _, line := range b.Lines {
		if line, err = a.AsKnown(a.level, token, line); err != nil {
			return attendance.NoReason, err
		}
		key := line.Key(token)
		if a.KnowsLine(token.ID, key) {
			continue
		}
		if err := a.OpenLine(token.ID, store.WaitingLine{MachineLine: line, Key: key, Received: a.Meta().Clock}); err != nil {
			return attendance.NoReason, err
		}
	}
	if err := a.advanceMemory(token.ID, state.Memory, b.Memory); err != nil || b.Stamp == "" {
		return attendance.NoReason, err
	}
	return attendance.NoReason, a.PutStamp(token.ID, b.Stamp)
}

// advanceMemory stores how far a request for the memory has come. A node that is behind may report an earlier stage.
func (a *applier) advanceMemory(machine uint64, old, now attendance.Memory) error {
	same := now.Request == old.Request && now.AccessControl == old.AccessControl
	if now.Request == 0 || same && now.Stage <= old.Stage {
		return nil
	}
	if now.Stage >= attendance.MemoryRewound {
		if err := a.PutStamp(machine, ""); err != nil {
			return err
		}
	}
	return a.PutMemory(machine, now)
}

// wantMemory makes nodes ask a machine that was added for its whole memory.
func (a *applier) wantMemory(token attendance.Token) error {
	if token.Scope != attendance.MachineScope || a.level < attendance.MemoryLevel {
		return nil
	}
	state, err := a.Machine(token.ID)
	if err != nil {
		return err
	}
	mode := state.Memory.AccessControl
	return a.PutMemory(token.ID, attendance.Memory{Request: attendance.NeverAsked, AccessControl: mode})
}

func (a *applier) decideLines(b attendance.DecideLines) (attendance.Reason, error) {
	token, ok, err := found(a.MachineToken(b.MachineID))
	if err != nil {
		return attendance.NoReason, err
	}
	if !ok {
		return attendance.UnknownToken, nil
	}
	reviewer := a.withoutKey()
	for _, line := range b.Lines {
		key := line.Key(token)
		if !a.LineWaits(token.ID, key) {
			continue
		}
		if b.Accept {
			var accepted bool
			if accepted, err = reviewer.acceptLine(line, b.Shift); accepted && err == nil {
				err = a.CloseLine(token.ID, key)
			}
		} else {
			err = a.discardLine(token.ID, key)
		}
		if err != nil {
			return attendance.NoReason, err
		}
	}
	return attendance.NoReason, nil
}

// discardLine removes a line from a bundle. If it came ahead of its time, its key stays usable for a check-in.
func (a *applier) discardLine(machine uint64, key string) error {
	ahead, err := a.LineCameAhead(machine, key)
	switch {
	case err != nil:
		return err
	case ahead && a.level >= attendance.MemoryLevel:
		return a.DismissLine(machine, key)
	}
	return a.CloseLine(machine, key)
}

// acceptLine applies the duplicate rule to a line at its own time plus shift, and reports whether that was possible.
func (a *applier) acceptLine(line attendance.MachineLine, shift attendance.Millis) (bool, error) {
	line.Wall += shift
	if line.Check() != nil {
		return false, nil //nolint:nilerr // the line stays in the bundle
	}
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
	pins := []string{u.MachinePIN}
	if a.level < attendance.MemoryLevel {
		return a.DiscardLines(pins)
	}

	// A spelling that fits two users goes, too. Else it would pass to the other one.
	for pin := range attendance.PINSpellings(u.MachinePIN) {
		_, isTaken, err := found(a.Holder(attendance.Identifier{Kind: attendance.MachinePIN, Value: pin}))
		if err != nil {
			return err
		}
		if !isTaken {
			pins = append(pins, pin)
		}
	}
	return a.DiscardLines(pins)
}
