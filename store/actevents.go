package store

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file finds the acts that have no name, from their events alone. That also works for the events of earlier
// releases. The events of a command are adjacent, and its decision comes last. A save is one version of a roll call.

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
	f, _ := e.Detail.(attendance.Fact)
	switch c := f.Content.(type) {
	case attendance.RollCall:
		saves, err := r.savesOf(f)
		return attendance.RollCallAct, saves, err
	case attendance.Note:
		if isOfBatch, err := r.isOfBatch(e, c); err != nil || isOfBatch {
			return attendance.LeaveAct, []uint64{e.Seq}, err
		}
	}
	// Restoring a divided request would duplicate its other days. Each of its parts is taken back by its own state.
	isDivision, err := r.isDivision(e)
	if err != nil {
		return 0, nil, err
	}
	if isDivision || !r.isEntry(e) {
		return 0, nil, fmt.Errorf("act of event %d: %w", e.Seq, ErrNotFound)
	}
	return attendance.EntryAct, []uint64{e.Seq}, nil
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
		return f.IsAboutCodes() && !r.isDerived(e)
	}
	return isRevertible(e)
}

// isDivision reports whether the command of the decision e has divided a note; see [attendance.Note.Remainders].
func (r *ReadTx) isDivision(e attendance.Event) (bool, error) {
	if e.Type != attendance.FactUpdated || e.Seq == r.meta.FirstSeq {
		return false, nil
	}
	before, err := r.Event(e.Seq - 1)
	if err != nil {
		return false, err
	}
	f, _ := before.Detail.(attendance.Fact)
	rest, _ := f.Content.(attendance.Note)
	isCreated := before.Type == attendance.FactCreated && isSideEffect(before)
	return rest.PartOf != 0 && isCreated && before.Index == e.Index, nil
}

// isDerived reports whether a time correction has derived the fact in e from earlier saves.
func (r *ReadTx) isDerived(e attendance.Event) bool {
	return r.value(bucketSaves, keySeq(e.Seq)) != nil
}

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

// isSideEffect reports whether e may precede the decision of its command: it is about a note, a correction or an
// observation, and has no idempotency key.
func isSideEffect(e attendance.Event) bool {
	f, isFact := e.Detail.(attendance.Fact)
	return isFact && e.Key == "" && (f.IsAboutCodes() || f.Kind() == attendance.ObservationFact)
}

// decisionAfter returns the decision of the command that stored the event seq. The error is ErrNotFound if the event is
// the side effect of a command that is not an act, such as a lesson.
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
		if next.Index != e.Index || next.Principal != e.Principal {
			break
		}
		e = next
	}
	if e.Seq != seq && !r.isPartOf(e, first) {
		return e, fmt.Errorf("act of event %d: %w", seq, ErrNotFound)
	}
	return e, nil
}

// eventsOf returns the events of the command whose decision is the event seq, in order.
func (r *ReadTx) eventsOf(seq uint64) ([]attendance.Event, error) {
	decision, err := r.Event(seq)
	if err != nil {
		return nil, err
	}
	all := []attendance.Event{decision}
	for seq--; seq >= r.meta.FirstSeq; seq-- {
		e, err := r.Event(seq)
		if err != nil {
			return nil, err
		}
		if !r.isPartOf(decision, e) {
			break
		}
		all = append(all, e)
	}
	slices.Reverse(all)
	return all, nil
}

// isPartOf reports whether e, which precedes a decision without a gap, belongs to the same command.
func (r *ReadTx) isPartOf(decision, e attendance.Event) bool {
	if !isSideEffect(e) || e.Index != decision.Index || e.Principal != decision.Principal {
		return false
	}
	decided, _ := decision.Detail.(attendance.Fact)
	f, _ := e.Detail.(attendance.Fact)
	switch c := decided.Content.(type) {
	case attendance.RollCall:
		// One step of a time correction changes many facts. Only the roll call's own marks belong to it.
		o, _ := f.Content.(attendance.Observation)
		return !r.isDerived(decision) || o.IsOfRoll() && o.GroupID == c.GroupID
	case attendance.Note:
		n, _ := f.Content.(attendance.Note)
		return c.Batch != 0 && n.Batch == c.Batch
	}
	return false
}

// isOfBatch reports whether the decision e, which is about the note n, is that of a command for a whole batch.
func (r *ReadTx) isOfBatch(e attendance.Event, n attendance.Note) (bool, error) {
	if n.Batch == 0 || e.Type == attendance.FactCreated || e.Seq == r.meta.FirstSeq {
		return n.Batch != 0, nil
	}
	before, err := r.Event(e.Seq - 1)
	return err == nil && r.isPartOf(e, before), err
}

// savesOf returns the seqs of all saves of a roll call, ascending. The error is ErrNotFound if the roll call is gone,
// or if its first save cannot be found.
func (r *ReadTx) savesOf(call attendance.Fact) (seqs []uint64, _ error) {
	f, err := r.Fact(attendance.RollCallFact, call.ID)
	if err != nil {
		return nil, err
	}
	for {
		e, err := r.Event(f.Seq)
		if err != nil {
			return nil, err
		}
		seqs = slices.Insert(seqs, 0, e.Seq)
		if e.Type == attendance.FactCreated {
			return seqs, nil
		}

		earlier, err := r.replacedFacts([]attendance.Event{e})
		if err != nil {
			return nil, err
		}
		f = earlier[e.Seq]
		if f.Content == nil {
			return nil, fmt.Errorf("save before event %d: %w", e.Seq, ErrNotFound)
		}
	}
}
