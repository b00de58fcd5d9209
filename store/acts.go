package store

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// An act is what one press of a button did; see [attendance.ActKind]. A single command, and the saves of a roll call,
// are read from their events (actevents.go). This file stores the named acts, whose commands are scattered over the
// log, and which acts were undone. A seq is an event's sequence number.

// Act describes an act that can be undone.
type Act struct {
	// ID is the seq of the act's first decision. Like the seq of any other event of the act, it addresses the act.
	ID   uint64
	Kind attendance.ActKind
	By   attendance.Principal // for a roll call, the sender of the first save
	At   attendance.Millis

	// Undone is the seq of the event that finished undoing the act, or 0.
	Undone uint64
	// LastStep is the seq of the newest decision of an undo that takes several steps, or 0.
	LastStep uint64

	isNamed   bool
	decisions []uint64 // of an act without a name, ascending
}

// IsUndone reports whether the act was undone.
func (a Act) IsUndone() bool { return a.Undone != 0 }

// ActOf returns the act that the event seq belongs to. The error is ErrNotFound if there is no such event, or if it
// belongs to nothing that can be undone. All saves of a roll call form one act, except those that were undone alone.
func (r *ReadTx) ActOf(seq uint64) (Act, error) {
	c, isNamed, err := r.actCommandAt(seq)
	if err != nil {
		return Act{}, err
	}
	if !isNamed {
		return r.unnamedAct(seq)
	}

	row, err := r.namedAct(c.act)
	if err != nil {
		return Act{}, err
	}
	act, err := r.newAct(c.act, row.name.Kind)
	if err != nil {
		return Act{}, err
	}
	act.isNamed, act.By, act.LastStep = true, row.by, row.lastStep
	return act, nil
}

// FindAct is like [ReadTx.ActOf]. With oneSave, it narrows a roll call to the save that has stored the event seq.
// Without it, even a save that was undone alone stands for what is left of its roll call.
func (r *ReadTx) FindAct(seq uint64, oneSave bool) (Act, error) {
	act, err := r.ActOf(seq)
	if err != nil {
		return Act{}, err
	}
	if oneSave && act.Kind == attendance.RollCallAct && !act.IsUndone() {
		return r.saveOf(act, seq)
	}
	if oneSave || act.Kind != attendance.SaveAct {
		return act, nil
	}

	saves, err := r.savesOf(act.ID)
	if errors.Is(err, ErrNotFound) {
		return act, nil
	}
	if err != nil {
		return Act{}, err
	}
	return r.ActOf(saves[len(saves)-1].Seq)
}

// NamedCommand is one command of a named act.
type NamedCommand struct {
	Act   uint64 // id of the act; 0 for none
	First uint64 // seq of the command's first event
}

// NamedCommandOf returns the command that has stored the event seq, or zero if that command has no act's name. Unlike
// [ReadTx.ActOf], it reads no events.
func (r *ReadTx) NamedCommandOf(seq uint64) (NamedCommand, error) {
	c, isNamed, err := r.actCommandAt(seq)
	if err != nil || !isNamed {
		return NamedCommand{}, err
	}
	return NamedCommand{c.act, c.first}, nil
}

// newAct returns the act whose first decision is the event id.
func (r *ReadTx) newAct(id uint64, kind attendance.ActKind) (Act, error) {
	e, err := r.Event(id)
	if err != nil {
		return Act{}, err
	}
	row, _, err := r.undoneRowOf(id)
	if err != nil {
		return Act{}, err
	}
	return Act{ID: id, Kind: kind, By: e.Principal, At: e.At, Undone: row.by}, nil
}

// namedAct is a row of the bucket acts.
type namedAct struct {
	name attendance.ActName
	// by is the sender. The event with the act's id has another if it decides a device's check-in again.
	by attendance.Principal

	// These fields are the progress of an undo, which handles the people by descending id.
	lastUser uint64 // the last person of the finished steps; 0 before the first step
	reverted uint64 // number of changes that those steps have reverted
	lastStep uint64 // seq of the last one's decision
}

func (x *namedAct) fields() []any {
	return []any{
		(*uint8)(&x.name.Kind), x.name.Hash[:], (*uint8)(&x.by.Kind), &x.by.ID, &x.lastUser, &x.reverted, &x.lastStep,
	}
}

func decodeNamedAct(v []byte) (x namedAct, _ error) {
	err := attendance.DecodeRow(v, x.fields()...)
	return x, err
}

func (r *ReadTx) namedAct(id uint64) (namedAct, error) {
	return get(r.tx, bucketActs, keySeq(id), decodeNamedAct)
}

// actCommand is a row of the bucket act_commands: one command of a named act. Its key is the seq of its last event.
type actCommand struct {
	act, first uint64
	rows       []uint64 // its rows in act_rows, as pairs of a user and a seq
}

func (c *actCommand) fields() []any { return []any{&c.act, &c.first, &c.rows} }

func decodeActCommand(v []byte) (c actCommand, _ error) {
	err := attendance.DecodeRow(v, c.fields()...)
	return c, err
}

// actCommandAt returns the command of a named act that has stored the event seq, and reports whether there is one.
func (r *ReadTx) actCommandAt(seq uint64) (actCommand, bool, error) {
	for _, v := range r.rows(bucketActCommands, keySeq(seq), 0) {
		c, err := decodeActCommand(v)
		if err != nil {
			return actCommand{}, false, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketActCommands, err)
		}
		return c, c.first <= seq, nil
	}
	return actCommand{}, false, nil
}

// act_names: principal kind(1) principal id(8) kind of act(1) hash(16)
func keyActName(by attendance.Principal, name attendance.ActName) []byte {
	return append(append(appendKey(nil, by, ""), byte(name.Kind)), name.Hash[:]...)
}

// act_rows: act(8) inverted user(8) seq(8). The newest people come first, so that they release their identifiers before
// the former holders get them back. Groups have the user 0, and come last.
func keyActRow(act, user, seq uint64) []byte { return append(keyPair(act, ^user), keySeq(seq)...) }

// AddToAct adds the command that has just been decided to the act with a name, and begins the act if necessary. first
// is the seq of the command's first event. before contains the people whom it has changed, as they were before.
func (t *Tx) AddToAct(by attendance.Principal, name attendance.ActName, first uint64, before map[uint64]Person) error {
	act, err := t.actNamed(by, name)
	if err != nil {
		return err
	}
	row, last := actCommand{act: act, first: first}, t.meta.Seq
	for seq := first; seq <= last; seq++ {
		e, err := t.Event(seq)
		if err != nil {
			return err
		}
		if _, isCheckIn := e.Detail.(attendance.Tap); isCheckIn && e.Key == "" {
			continue // The command has only decided an earlier check-in again.
		}
		if isRevertible(e) || e.Type == attendance.GroupCreated {
			row.rows = append(row.rows, e.DataSubject(), seq)
		}
	}
	for _, user := range slices.Sorted(maps.Keys(before)) {
		if err := t.putPersonChange(user, last, before[user]); err != nil {
			return err
		}
		row.rows = append(row.rows, user, last)
	}

	for pair := range slices.Chunk(row.rows, 2) {
		if err := t.put(bucketActRows, keyActRow(act, pair[0], pair[1]), []byte{}); err != nil {
			return err
		}
	}
	return t.put(bucketActCommands, keySeq(last), attendance.EncodeRow(row.fields()...))
}

// ActNamed returns the id of a sender's act with a name, or 0 if no command has begun that act.
func (r *ReadTx) ActNamed(by attendance.Principal, name attendance.ActName) uint64 {
	if v := r.value(bucketActNames, keyActName(by, name)); v != nil {
		return seqOf(v)
	}
	return 0
}

// actNamed returns the id of the act with a name. It begins an act with the newest event if the name is unused.
func (t *Tx) actNamed(by attendance.Principal, name attendance.ActName) (uint64, error) {
	if id := t.ActNamed(by, name); id != 0 {
		return id, nil
	}
	key := keyActName(by, name)
	id, row := keySeq(t.meta.Seq), namedAct{name: name, by: by}
	err := errors.Join(t.put(bucketActNames, key, id), t.put(bucketActs, id, attendance.EncodeRow(row.fields()...)))
	return t.meta.Seq, err
}

// releaseName makes a further command with the name of an act begin a new act.
func (t *Tx) releaseName(id uint64, row namedAct) error {
	key := keyActName(row.by, row.name)
	if !bytes.Equal(t.value(bucketActNames, key), keySeq(id)) {
		return nil
	}
	return t.delete(bucketActNames, key)
}

// undoneRow is a row of the bucket undone. Its key is the seq of a decision that was undone.
type undoneRow struct {
	act  uint64
	kind attendance.ActKind
	by   uint64 // seq of the undo's decision
}

func (m *undoneRow) fields() []any { return []any{&m.act, (*uint8)(&m.kind), &m.by} }

func decodeUndoneRow(v []byte) (m undoneRow, _ error) {
	err := attendance.DecodeRow(v, m.fields()...)
	return m, err
}

func (r *ReadTx) undoneRowOf(seq uint64) (undoneRow, bool, error) {
	if !r.IsUndone(seq) {
		return undoneRow{}, false, nil
	}
	m, err := get(r.tx, bucketUndone, keySeq(seq), decodeUndoneRow)
	return m, err == nil, err
}

// IsUndone reports whether the event seq is an undone check-in, an undone save of a roll call, or the id of an undone
// act.
func (r *ReadTx) IsUndone(seq uint64) bool { return r.value(bucketUndone, keySeq(seq)) != nil }

// MarkUndone marks a duplicate check-in that goes with the record that an undo has just withdrawn.
func (t *Tx) MarkUndone(seq uint64) error {
	row := undoneRow{act: seq, kind: attendance.EntryAct, by: t.meta.Seq}
	return t.put(bucketUndone, keySeq(seq), attendance.EncodeRow(row.fields()...))
}

// EndUndoStep stores the progress after a step whose decision is the newest event. An act of which nothing could be
// reverted does not count as undone, so it can still be undone after the later changes have been.
func (t *Tx) EndUndoStep(act Act, step UndoStep) error {
	if act.IsUndone() {
		return nil
	}
	reverted, undone := step.Reverted(), step.checkIns()
	if act.isNamed {
		row, err := t.namedAct(act.ID)
		if err != nil {
			return err
		}
		row.lastUser, row.reverted = step.lastUser, row.reverted+reverted
		reverted, row.lastStep = row.reverted, t.meta.Seq
		err = t.put(bucketActs, keySeq(act.ID), attendance.EncodeRow(row.fields()...))
		if err := errors.Join(err, t.releaseName(act.ID, row)); err != nil {
			return err
		}
	}
	if step.IsLast && reverted > 0 {
		undone = append(append(undone, act.ID), act.decisions...)
	}

	undoRecord := undoneRow{act: act.ID, kind: act.Kind, by: t.meta.Seq}
	for _, seq := range undone {
		if err := t.put(bucketUndone, keySeq(seq), attendance.EncodeRow(undoRecord.fields()...)); err != nil {
			return err
		}
	}
	return nil
}

// UndoReason returns the newest reason among the steps of an undo, up to last. The rest of an interrupted undo has no
// reason if only the earlier steps have changed a closed month.
func (r *ReadTx) UndoReason(last attendance.UndoStep) (string, error) {
	for last.Reason == "" && last.Previous >= r.meta.FirstSeq {
		e, err := r.Event(last.Previous)
		if err != nil {
			return "", err
		}
		last, _ = e.Detail.(attendance.UndoStep)
	}
	return last.Reason, nil
}

// dropFromActs deletes the rows that belong to an expired event. An act cannot be undone without its first decision.
func (t *Tx) dropFromActs(e attendance.Event) error {
	k := keySeq(e.Seq)
	errs := []error{t.delete(bucketUndone, k)}
	if e.Type == attendance.FactUpdated {
		errs = append(errs, t.delete(bucketReplaced, keyReplaced(e.DataSubject(), e.Seq, replacedFact)))
	}
	if v := t.value(bucketActs, k); v != nil {
		row, err := decodeNamedAct(v)
		if err != nil {
			return fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketActs, err)
		}
		errs = append(errs, t.releaseName(e.Seq, row), t.delete(bucketActs, k))
	}
	if v := t.value(bucketActCommands, k); v != nil {
		c, err := decodeActCommand(v)
		if err != nil {
			return fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketActCommands, err)
		}
		errs = append(errs, t.delete(bucketActCommands, k))
		for pair := range slices.Chunk(c.rows, 2) {
			errs = append(errs,
				t.delete(bucketActRows, keyActRow(c.act, pair[0], pair[1])),
				t.delete(bucketReplaced, keyReplaced(pair[0], pair[1], replacedPerson)),
			)
		}
	}
	return errors.Join(errs...)
}
