package store

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"hadir/attendance"
)

// Machine is what an attendance machine has uploaded.
type Machine struct {
	Stamp   string // "" before the first
	Waiting uint64 // lines in its bundle
}

// MachineToken returns the token of a machine, or ErrNotFound for any other id.
func (r *ReadTx) MachineToken(id uint64) (attendance.Token, error) {
	t, err := r.Token(id)
	if err == nil && t.Scope != attendance.MachineScope {
		return attendance.Token{}, fmt.Errorf("machine %d: %w", id, ErrNotFound)
	}
	return t, err
}

// Machine returns the state of the machine with a token id; zero before its first upload.
func (r *ReadTx) Machine(id uint64) (m Machine, err error) {
	if v := r.value(bucketMachines, keySeq(id)); v != nil {
		if err := attendance.DecodeRow(v, &m.Stamp, &m.Waiting); err != nil {
			return m, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketMachines, err)
		}
	}
	return m, nil
}

func (t *Tx) changeMachine(id uint64, change func(*Machine)) error {
	m, err := t.Machine(id)
	change(&m)
	return errors.Join(err, t.put(bucketMachines, keySeq(id), attendance.EncodeRow(&m.Stamp, &m.Waiting)))
}

// PutStamp stores the stamp of a machine.
func (t *Tx) PutStamp(machine uint64, stamp string) error {
	return t.changeMachine(machine, func(m *Machine) { m.Stamp = stamp })
}

// WaitingLine is a line in a bundle.
type WaitingLine struct {
	attendance.MachineLine
	Key      string
	Received attendance.Millis // replicated clock
}

func (l *WaitingLine) fields() []any { return []any{&l.PIN, &l.Wall, (*uint8)(&l.Kind), &l.Received} }

// bundles: machine(8) key
func keyLine(machine uint64, key string) []byte { return append(keySeq(machine), key...) }

func decodeLine(k, v []byte) (WaitingLine, error) {
	l := WaitingLine{Key: string(k[idLen:])}
	if err := attendance.DecodeRow(v, l.fields()...); err != nil {
		return l, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketBundles, err)
	}
	return l, nil
}

// Bundle yields the lines that wait for a person, by time, from a key on. An error ends it.
func (r *ReadTx) Bundle(machine uint64, from string) iter.Seq2[WaitingLine, error] {
	return func(yield func(WaitingLine, error) bool) {
		for k, v := range r.rows(bucketBundles, keyLine(machine, from), idLen) {
			if l, err := decodeLine(k, v); !yield(l, err) || err != nil {
				return
			}
		}
	}
}

// LineWaits reports whether the line with a key is in the bundle of a machine.
func (r *ReadTx) LineWaits(machine uint64, key string) bool {
	return r.value(bucketBundles, keyLine(machine, key)) != nil
}

// LineDecided reports whether the line with a key was decided. Unlike Key, it does not expire.
func (r *ReadTx) LineDecided(key string) bool { return r.value(bucketLines, []byte(key)) != nil }

// KnowsLine reports whether the line with a key waits or was decided.
func (r *ReadTx) KnowsLine(machine uint64, key string) bool {
	return r.LineDecided(key) || r.LineWaits(machine, key)
}

// OpenLine adds a line to the bundle of a machine. The line must be new.
func (t *Tx) OpenLine(machine uint64, l WaitingLine) error {
	return errors.Join(
		t.put(bucketBundles, keyLine(machine, l.Key), attendance.EncodeRow(l.fields()...)),
		t.changeMachine(machine, func(m *Machine) { m.Waiting++ }),
	)
}

// CloseLine records that a line is decided, and removes it from the bundle if it is there.
func (t *Tx) CloseLine(machine uint64, key string) error {
	if err := t.put(bucketLines, []byte(key), []byte{1}); err != nil {
		return err
	}
	t.tx.Bucket(bucketLines).FillPercent = appendFill
	if !t.LineWaits(machine, key) {
		return nil
	}
	return errors.Join(t.delete(bucketBundles, keyLine(machine, key)), t.changeMachine(machine, func(m *Machine) { m.Waiting-- }))
}

// DiscardLines closes the lines with a PIN in all bundles. It reads every waiting line.
func (t *Tx) DiscardLines(pin string) error {
	var keys [][]byte
	for k, v := range t.rows(bucketBundles, nil, 0) {
		l, err := decodeLine(k, v)
		if err != nil {
			return err
		}
		if strings.EqualFold(l.PIN, pin) { // both are ASCII
			keys = append(keys, slices.Clone(k))
		}
	}
	for _, k := range keys {
		if err := t.CloseLine(seqOf(k), string(k[idLen:])); err != nil {
			return err
		}
	}
	return nil
}

// DropLines forgets at most limit decided lines from before the oldest kept day, and returns how many.
func (t *Tx) DropLines(limit int) (int, error) {
	lines := t.tx.Bucket(bucketLines)
	first, err := t.firstDay()
	if lines == nil || first <= 0 || err != nil {
		return 0, err
	}
	kept := attendance.LineKeyPrefix(attendance.MillisOf(first.Time()))
	return deleteFirst(lines, limit, func(k, _ []byte) bool { return string(k) < kept })
}
