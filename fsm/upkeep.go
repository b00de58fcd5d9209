package fsm

import (
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file applies the commands that maintain the cluster itself: they rotate secrets, change the settings, set the
// clock back, finish an upgrade, permit the deletion of old events, and verify that all nodes have the same history.

// rotateSecret replaces a named secret. The previous value is kept, unless b.DropPrevious is set. Dropping the previous
// secret of the sign-ins also revokes all API tokens.
func (a *applier) rotateSecret(b attendance.RotateSecret) (attendance.Outcome, error) {
	old, ok, err := found(a.Secret(b.Name))
	if err != nil {
		return attendance.Outcome{}, err
	}
	if !ok && a.Secrets() >= attendance.MaxSecrets {
		return a.refuse(attendance.TooMany, 0)
	}
	s := attendance.Secret{Name: b.Name, ID: old.ID + 1, Value: b.Value, Previous: old.Value, At: a.Meta().Clock}
	if b.DropPrevious {
		s.Previous = nil
	}
	err = a.PutSecret(s)
	if err == nil && b.DropPrevious && b.Name == attendance.SignInSecret {
		err = a.revokeAPITokens(0)
	}
	if err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(attendance.SecretRotated, attendance.SecretChange{Name: s.Name, ID: s.ID, Dropped: b.DropPrevious})
}

func (a *applier) setParams(b attendance.SetParams) (attendance.Outcome, error) {
	if err := errors.Join(a.PutParams(b.Params), a.reviseDeletion()); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(attendance.ParamsSet, attendance.ParamsChange(b))
}

// setClock sets back the state's clock, after a leader with a wrong clock has moved it ahead. Meta.SetBack adds up all
// such steps, so that the age of idempotency keys is measured on a scale that never falls.
func (a *applier) setClock(b attendance.SetClock) (attendance.Outcome, error) {
	from := a.Meta().Clock
	if b.Clock >= from {
		return a.refuse(attendance.ClockNotBehind, 0)
	}
	a.SetMeta(func(m *store.Meta) {
		m.SetBack += from - b.Clock
		m.Clock = b.Clock
	})
	if err := errors.Join(a.reviseDeletion(), a.redatePhotos()); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(attendance.ClockSet, attendance.ClockChange{From: from, To: b.Clock})
}

// quiet returns the outcome of an operation that has no decision event. The operation may append other events.
func (a *applier) quiet(reason attendance.Reason, err error) (attendance.Outcome, error) {
	out := attendance.Outcome{Status: attendance.DoneStatus, Reason: reason, DecidedAt: a.Meta().Clock}
	if reason != attendance.NoReason {
		out.Status = attendance.RejectedStatus
	}
	return out, err
}

// setLevel raises the command level. A binary that does not support the level stops here, instead of later at an
// operation that it cannot read.
func (a *applier) setLevel(b attendance.SetLevel) (attendance.Reason, error) {
	if b.Level > attendance.Level {
		return attendance.NoReason, fmt.Errorf("%w %d: this binary supports levels up to %d",
			attendance.ErrUnknownLevel, b.Level, attendance.Level)
	}
	if b.Level < a.Meta().Level {
		return attendance.LevelFalls, nil
	}
	// A school that comes from a release that kept everything must not lose data through the upgrade. Hold suspends
	// deletion until an administrator chooses how long to keep data.
	old, err := a.PredatesRetention()
	if err != nil {
		return attendance.NoReason, err
	}
	if old && b.Level >= attendance.ChoiceLevel {
		if err := a.Hold(); err != nil {
			return attendance.NoReason, err
		}
	}
	if err := errors.Join(a.noteNewRules(b.Level), a.noteEarlierLeavers(b.Level)); err != nil {
		return attendance.NoReason, err
	}
	if err := errors.Join(a.noteOlderSlips(b.Level), a.noteUnindexed(b.Level)); err != nil {
		return attendance.NoReason, err
	}
	a.SetMeta(func(m *store.Meta) { m.Level = b.Level })
	return attendance.NoReason, a.stopUnchosenDeletion()
}

// noteNewRules stores a notice for the administrators ([attendance.NewRulesItem]) if level raises the state to
// ObservationLevel or beyond, and the school already has attendance codes, such as present or late. The rules for
// computing those codes change at that level.
func (a *applier) noteNewRules(level uint32) error {
	m := a.Meta()
	hasCodes := m.Groups > 0 && a.Params().CountsFrom <= a.DayAt(m.Clock)
	if !hasCodes || m.Level >= attendance.ObservationLevel || level < attendance.ObservationLevel {
		return nil
	}
	return a.PutItem(attendance.Item{Name: attendance.NewRulesItem, Value: []byte("true"), Version: m.Seq})
}

// putWatermark stores the watermark of an export target, such as an SQL database. The watermark is the sequence number
// of the last event that the target has received. Events are not deleted before every target has them.
func (a *applier) putWatermark(b attendance.PutWatermark) (attendance.Reason, error) {
	watermarks := a.Watermarks()
	_, known := watermarks[b.Target]
	switch {
	case b.Retired:
		return attendance.NoReason, a.DeleteWatermark(b.Target)
	case b.Seq > a.Meta().Seq:
		return attendance.UnknownSeq, nil
	case !known && len(watermarks) >= attendance.MaxTargets:
		return attendance.TooMany, nil
	}
	// A watermark may fall: a target that was restored from a backup needs its events again.
	return attendance.NoReason, a.PutWatermark(b.Target, b.Seq)
}

// prune permits the deletion of events up to b.ThroughSeq, which later entries carry out in steps. It also raises
// Meta.Floor, the time below which records may be deleted. A record is an accepted check-in. prune refuses to delete
// what is still needed to detect a duplicate check-in, to answer a retry, or to serve an export target.
func (a *applier) prune(b attendance.Prune) attendance.Reason {
	m, params := a.Meta(), a.Params()
	if reason := params.CheckPrune(b.Floor, m.Clock, m.Floor, b.ThroughSeq); reason != attendance.NoReason {
		return reason
	}
	if b.ThroughSeq > m.Seq {
		return attendance.UnknownSeq
	}
	if b.ThroughSeq > 0 {
		for _, seq := range a.Watermarks() {
			if b.ThroughSeq+params.ExportMargin > seq {
				return attendance.NotExported
			}
		}
	}
	a.SetMeta(func(m *store.Meta) {
		m.Floor = b.Floor
		m.PruneThrough = max(m.PruneThrough, b.ThroughSeq)
	})
	return attendance.NoReason
}

// withNewDirectory is the advice for the operator of a node whose history differs from the leader's.
const withNewDirectory = "keep the data directory for analysis and start this node as a new one with another directory"

// verify compares this node's chain hash, the running hash over all events, after the event b.Seq with the leader's,
// and returns ErrDiverged if they differ. The leader chose b.Seq as the last event of an entry that it had applied. So
// this node has also diverged if it has not reached b.Seq, or if none of its entries ends there.
func (a *applier) verify(b attendance.Verify) (attendance.Reason, error) {
	own, kept := a.ChainAt(b.Seq)
	if !kept {
		if b.Seq <= a.Meta().Seq && !a.Recent(b.Seq) {
			return attendance.UnknownSeq, nil // old chain hashes are deleted
		}
		return attendance.NoReason, fmt.Errorf("%w: the leader has an entry that ends with event %d, this node (at event %d) has none: %s",
			ErrDiverged, b.Seq, a.Meta().Seq, withNewDirectory)
	}
	if own != b.Hash {
		return attendance.NoReason, fmt.Errorf("%w: after event %d the chain hash is %s here and %s at the leader: %s",
			ErrDiverged, b.Seq, own, b.Hash, withNewDirectory)
	}
	return attendance.NoReason, nil
}
