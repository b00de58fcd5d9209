package fsm

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// An attendance machine, such as a fingerprint reader, uploads its log. A line is one check-in from that log, and names
// the person by a PIN. A line with a plausible time is decided like any check-in. Other lines, such as last month's,
// wait in the machine's bundle until a person accepts or discards them. The machine's "memory" is its full log, which
// the server can ask it to send again.
//
// A machine is identified by its token, and a line by an idempotency key that is derived from its content. To close a
// line is to record that it is decided.

// checkInLine decides a line as a check-in. A machine may send a line again years later, so decided lines are
// remembered for longer than idempotency keys.
func (a *applier) checkInLine(b attendance.CheckIn) (attendance.Outcome, error) {
	if a.LineDecided(a.Key) {
		return a.refuseKey()
	}
	if err := a.CloseLine(a.Principal.ID, a.Key); err != nil {
		return attendance.Outcome{}, err
	}
	return a.checkIn(b)
}

// upload adds the unknown lines of an upload to the machine's bundle. It also stores the machine's upload cursor (its
// stamp), and the progress of a request for its full log.
func (a *applier) upload(b attendance.Upload) (attendance.Reason, error) {
	token, ok, err := found(a.MachineToken(a.Principal.ID))
	if err != nil {
		return attendance.NoReason, err
	}
	if !ok || token.Revoked {
		return attendance.UnknownToken, nil
	}
	state, err := a.Machine(token.ID)
	// A full bundle takes no more lines. An upload without lines may still update the cursor.
	if err != nil || len(b.Lines) > 0 && state.Waiting >= attendance.MaxBundle {
		return attendance.TooMany, err
	}
	for _, line := range b.Lines {
		// The same line may already be stored with another spelling of its PIN, such as 007 for 7.
		if line, err = a.AsKnown(a.level, token, line); err != nil {
			return attendance.NoReason, err
		}
		key := line.Key(token)
		if a.KnowsLine(token.ID, key) {
			continue
		}
		waiting := store.WaitingLine{MachineLine: line, Key: key, Received: a.Meta().Clock, IsMisdated: b.IsMisdated}
		if err := a.OpenLine(token.ID, waiting); err != nil {
			return attendance.NoReason, err
		}
	}
	// An empty stamp keeps the stored cursor.
	if err := a.advanceMemory(token.ID, state.Memory, b.Memory); err != nil || b.Stamp == "" {
		return attendance.NoReason, err
	}
	return attendance.NoReason, a.PutStamp(token.ID, b.Stamp)
}

// advanceMemory stores the progress of a request for a machine's full log. It ignores a report of an earlier stage of
// the same request, which may come from a node that is behind.
func (a *applier) advanceMemory(machine uint64, old, reported attendance.Memory) error {
	same := reported.Request == old.Request && reported.AccessControl == old.AccessControl
	// Request is 0 if the upload reports no progress.
	if reported.Request == 0 || same && reported.Stage <= old.Stage {
		return nil
	}
	// The machine was told to start from the beginning, so the stored cursor is cleared.
	if reported.Stage >= attendance.MemoryRewound {
		if err := a.PutStamp(machine, ""); err != nil {
			return err
		}
	}
	return a.PutMemory(machine, reported)
}

// wantMemory resets the request for the full log of a newly added machine, so that the nodes ask for that log. It does
// nothing for other tokens.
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

// decideLines applies a person's decision to accept or discard lines of a bundle. It skips lines that no longer wait. A
// line that cannot be accepted stays in the bundle.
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

// discardLine removes a line from a bundle. If the line was dated in the future, its key stays usable, because the
// person may later really check in at that time.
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

// acceptLine decides a line like a check-in, which may turn out to be a duplicate. shift corrects the machine's wrong
// clock, and is added to the line's time. acceptLine reports false, and stores nothing, if the time is unacceptable, if
// the PIN has no holder, or if the holder is the sender.
func (a *applier) acceptLine(line attendance.MachineLine, shift attendance.Millis) (bool, error) {
	line.Wall += shift
	if line.Check() != nil {
		return false, nil //nolint:nilerr // the line stays in the bundle
	}
	at := a.Params().Zone.InstantFor(a.level, line.Wall)
	tap, err := a.newTap(attendance.CheckIn{Badge: line.Badge(), Kind: line.Kind, ClientTime: at, ClaimTrusted: true})
	// tap.Claim is the present time. CanAccept refuses a time after it, or before the history that is still kept.
	if err != nil || tap.UserID == 0 || a.sentBy(tap.UserID) ||
		!a.Params().CanAccept(a.level, at, tap.Claim, a.Meta().Floor) {
		return false, err
	}
	tap.Reason = attendance.NoReason // A person has accepted the line despite its age.
	_, err = a.applyRule(tap, attendance.TapAccepted, attendance.TapDuplicate)
	return true, err
}

// discardLinesOf removes the lines of a user who is being erased from all bundles. u must still have its PIN.
func (a *applier) discardLinesOf(u attendance.User) error {
	if u.MachinePIN == "" {
		return nil
	}
	if u.Removed { // Her PIN may be another person's by now.
		_, isTaken, err := found(a.Holder(attendance.Identifier{Kind: attendance.MachinePIN, Value: u.MachinePIN}))
		if err != nil || isTaken {
			return err
		}
	}
	pins := []string{u.MachinePIN}
	if a.level < attendance.MemoryLevel {
		return a.DiscardLines(pins)
	}

	// Also discard the lines whose PIN differs only by leading zeros, unless another user has exactly that PIN. For
	// example, if the user has 7 and another user has 07, a line with 007 would otherwise pass to that user.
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
