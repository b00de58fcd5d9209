package store

import (
	"cmp"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
)

// This file finds the acts that have no name, from their events alone. That also works for the events of earlier
// releases. commands.go finds the events of one command, and revertsaves.go the saves (versions) of a roll call.

// unnamedAct is ActOf for an event outside all named acts.
func (r *ReadTx) unnamedAct(seq uint64) (Act, error) {
	e, err := r.decisionAfter(seq)
	if err != nil {
		return Act{}, err
	}
	e, err = r.correctedSave(e)
	if err != nil {
		return Act{}, err
	}
	row, isUndone, err := r.undoneRowOf(e.Seq)
	if err != nil {
		return Act{}, err
	}
	if isUndone {
		return r.newAct(row.act, row.kind)
	}

	kind, decisions, err := r.classify(e)
	if err != nil {
		return Act{}, err
	}
	act, err := r.newAct(decisions[0], kind)
	if err != nil {
		return Act{}, err
	}
	act.decisions = decisions
	return act, nil
}

// classify returns the kind of the act that a decision belongs to, and all its decisions, or ErrNotFound.
func (r *ReadTx) classify(e attendance.Event) (attendance.ActKind, []uint64, error) {
	errNoAct := fmt.Errorf("act of event %d: %w", e.Seq, ErrNotFound)
	f, _ := e.Detail.(attendance.Fact)
	switch c := f.Content.(type) {
	case attendance.RollCall:
		if e.Restores() {
			return 0, nil, errNoAct
		}
		saves, err := r.savesOf(e.Seq)
		var seqs []uint64
		for _, s := range saves {
			if s.undoneBy == 0 {
				seqs = append(seqs, s.Seq)
			}
		}
		return attendance.RollCallAct, seqs, err
	case attendance.Note:
		other, hasOther, err := r.noteStoredWith(e)
		if err != nil {
			return 0, nil, err
		}
		isOfBatch := other.Batch == c.Batch || e.Type == attendance.FactCreated || e.Seq == r.meta.FirstSeq
		if c.Batch != 0 && isOfBatch {
			return attendance.LeaveAct, []uint64{e.Seq}, nil
		}
		// Restoring a divided request would duplicate its other days. Each of its parts is taken back by its own state.
		if hasOther {
			return 0, nil, errNoAct
		}
	}
	if !r.isEntry(e) {
		return 0, nil, errNoAct
	}
	return attendance.EntryAct, []uint64{e.Seq}, nil
}

// noteStoredWith returns the last other note that the command of a decision has stored, and reports whether there is
// one: a note of the same batch, or the rest of a divided request; see [attendance.Note.Remainders].
func (r *ReadTx) noteStoredWith(decision attendance.Event) (attendance.Note, bool, error) {
	if decision.Seq == r.meta.FirstSeq {
		return attendance.Note{}, false, nil
	}
	c, errCommand := r.CommandEndingWith(decision)
	before, err := r.Event(decision.Seq - 1)
	if err := cmp.Or(errCommand, err); err != nil || !c.HasPart(before) {
		return attendance.Note{}, false, err
	}
	f, _ := before.Detail.(attendance.Fact)
	n, isNote := f.Content.(attendance.Note)
	return n, isNote, nil
}

// correctedSave returns the version that a time correction has derived from the save in e, or else e. That version may
// belong to the roll call of another day.
func (r *ReadTx) correctedSave(e attendance.Event) (attendance.Event, error) {
	f, _ := e.Detail.(attendance.Fact)
	_, isSave := f.Content.(attendance.RollCall)
	if by, isCorrected := r.ResolvedBy(e.Seq); isSave && isCorrected {
		return r.Event(by)
	}
	return e, nil
}

// isEntry reports whether a decision is a note, a correction or a check-in that one user entered for another.
func (r *ReadTx) isEntry(e attendance.Event) bool {
	if e.Principal.Kind != attendance.UserPrincipal || e.Principal.ID == e.DataSubject() {
		return false
	}
	if f, isFact := e.Detail.(attendance.Fact); isFact {
		return f.IsAboutCodes() && !r.isDerived(e.Seq)
	}
	return isRevertible(e)
}

// isDerived reports whether a time correction has derived the fact in the event seq from earlier saves.
func (r *ReadTx) isDerived(seq uint64) bool { return r.value(bucketSaves, keySeq(seq)) != nil }

// isRevertible reports whether an undo can revert the fact or the check-in in an event.
func isRevertible(e attendance.Event) bool {
	switch d := e.Detail.(type) {
	case attendance.Fact:
		return isRevertibleKind(d.Kind())
	case attendance.Tap:
		// A check-in by hand is a record, or a duplicate that changed only the person's whereabouts.
		isReversal := e.Type == attendance.TapDuplicate && d.Reason == attendance.Reversal
		return !d.ByBadge() && (e.Type == attendance.TapAccepted || isReversal)
	}
	return false
}

// isRevertibleKind reports whether an undo reverts the facts of a kind. It never restores a guardian's link, which is a
// secret, and leaves sent messages and closings as they are.
func isRevertibleKind(kind attendance.FactKind) bool {
	switch kind {
	case attendance.NoteFact, attendance.CorrectionFact, attendance.ObservationFact, attendance.RollCallFact,
		attendance.DutyFact, attendance.GuardianFact, attendance.EarlierTotalsFact:
		return true
	}
	return false
}

// isSideEffect reports whether e may be a part of a command that can be undone: it is about a note, a correction or an
// observation, and has no idempotency key.
func isSideEffect(e attendance.Event) bool {
	f, isFact := e.Detail.(attendance.Fact)
	return isFact && e.Key == "" && (f.IsAboutCodes() || f.Kind() == attendance.ObservationFact)
}

// decisionAfter returns the event by which the act of the event seq is found: the first that is no side effect. Unlike
// [ReadTx.DecisionOf], it also finds a roll call within a time correction. The error is ErrNotFound if the event seq is
// not a part of that command. Stored log entries depend on this result.
func (r *ReadTx) decisionAfter(seq uint64) (attendance.Event, error) {
	first, err := r.Event(seq)
	if err != nil {
		return first, err
	}
	e := first
	for isSideEffect(e) && e.Seq < r.meta.Seq {
		next, err := r.Event(e.Seq + 1)
		if err != nil {
			return e, err
		}
		if !mayPrecede(e, next) || next.Principal != e.Principal {
			break
		}
		e = next
	}

	c, err := r.CommandEndingWith(e)
	if err == nil && e.Seq != seq && !c.HasPart(first) {
		err = fmt.Errorf("act of event %d: %w", seq, ErrNotFound)
	}
	return e, err
}
