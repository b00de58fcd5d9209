package store

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
)

// An attendance machine, such as a fingerprint reader, uploads its log. A line is one check-in from that log. Lines
// that need a person's approval wait in the machine's bundle. A machine may send the same line again years later, so
// the bucket lines remembers the key of every decided line until its school year is deleted.

// Machine is the upload state of an attendance machine.
type Machine struct {
	Stamp   string            // upload cursor; "" before the first upload
	Waiting uint64            // number of lines that await approval
	Memory  attendance.Memory // state of the last request that the machine resend its full log
}

// fields returns the fields of a row. A row omits Memory if that is zero, as it always is in the rows of older
// releases.
func (m *Machine) fields(withMemory bool) []any {
	if !withMemory {
		return []any{&m.Stamp, &m.Waiting}
	}
	return []any{&m.Stamp, &m.Waiting, &m.Memory.Request, (*uint8)(&m.Memory.Stage), &m.Memory.AccessControl}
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
	v := r.value(bucketMachines, keySeq(id))
	// Try the short form of the row first, and then the form with Memory.
	if v == nil || attendance.DecodeRow(v, m.fields(false)...) == nil {
		return m, nil
	}
	if err := attendance.DecodeRow(v, m.fields(true)...); err != nil {
		return m, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketMachines, err)
	}
	return m, nil
}

func (t *Tx) changeMachine(id uint64, change func(*Machine)) error {
	m, err := t.Machine(id)
	if err != nil {
		return err
	}
	change(&m)
	row := attendance.EncodeRow(m.fields(m.Memory != attendance.Memory{})...)
	return t.put(bucketMachines, keySeq(id), row)
}

// PutMemory stores the state of the last request that a machine resend its full log.
func (t *Tx) PutMemory(machine uint64, memory attendance.Memory) error {
	return t.changeMachine(machine, func(m *Machine) { m.Memory = memory })
}

// PutStamp stores a machine's upload cursor.
func (t *Tx) PutStamp(machine uint64, stamp string) error {
	return t.changeMachine(machine, func(m *Machine) { m.Stamp = stamp })
}

// WaitingLine is an uploaded check-in that awaits approval; see [ReadTx.Bundle].
type WaitingLine struct {
	attendance.MachineLine
	Key      string            // identifies the line, and begins with its time
	Received attendance.Millis // time of the upload, by the replicated clock
	// IsMisdated means that a slow clock has dated the line; see [attendance.Upload].
	IsMisdated bool
}

// fields returns the fields of a row. Only the row of a misdated line has that flag, which older releases lack.
func (l *WaitingLine) fields(withFlag bool) []any {
	fields := []any{&l.PIN, &l.Wall, (*uint8)(&l.Kind), &l.Received}
	if withFlag {
		return append(fields, &l.IsMisdated)
	}
	return fields
}

// CameAhead reports whether the line was dated more than the duplicate window, p.Window, in the future when it was
// received.
func (l WaitingLine) CameAhead(p attendance.Params) bool {
	return p.Zone.Instant(l.Wall) > l.Received+p.Window
}

// keyLine returns a key of the bucket bundles: machine(8), followed by the line's key.
func keyLine(machine uint64, key string) []byte { return append(keySeq(machine), key...) }

func decodeLine(k, v []byte) (WaitingLine, error) {
	l := WaitingLine{Key: string(k[idLen:])}
	if attendance.DecodeRow(v, l.fields(false)...) == nil {
		return l, nil
	}
	if err := attendance.DecodeRow(v, l.fields(true)...); err != nil {
		return l, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketBundles, err)
	}
	return l, nil
}

// Bundle yields a machine's lines that await approval, sorted by time, starting at the key from. Iteration stops after
// an error.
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

// WaitingLine returns the line with a key in the bundle of a machine, or ErrNotFound.
func (r *ReadTx) WaitingLine(machine uint64, key string) (WaitingLine, error) {
	k := keyLine(machine, key)
	if v := r.value(bucketBundles, k); v != nil {
		return decodeLine(k, v)
	}
	return WaitingLine{}, ErrNotFound
}

// Values of the bucket lines.
var (
	lineDecided   = []byte{1}
	lineDismissed = []byte{2}
)

// LineDecided reports whether the line with the given key has a final decision. Unlike the result of [ReadTx.Key], this
// outlasts the idempotency key.
func (r *ReadTx) LineDecided(key string) bool {
	return bytes.Equal(r.value(bucketLines, []byte(key)), lineDecided)
}

// KnowsLine reports whether the line with the given key is pending, decided or dismissed.
func (r *ReadTx) KnowsLine(machine uint64, key string) bool {
	return r.value(bucketLines, []byte(key)) != nil || r.LineWaits(machine, key)
}

// LineCameAhead reports whether the line with the given key is pending or dismissed, and was dated in the future when
// it was received.
func (r *ReadTx) LineCameAhead(machine uint64, key string) (bool, error) {
	l, err := r.WaitingLine(machine, key)
	if errors.Is(err, ErrNotFound) {
		return bytes.Equal(r.value(bucketLines, []byte(key)), lineDismissed), nil
	}
	return l.CameAhead(r.params), err
}

// AsKnown returns l with the PIN spelling under which the line is already stored, or l unchanged. A machine may send a
// PIN as 7 over the network, and write it as 007 in its files. Lines of different users are never merged.
func (r *ReadTx) AsKnown(
	level uint32, machine attendance.Token, l attendance.MachineLine,
) (attendance.MachineLine, error) {
	// Keep l if the cluster's rules predate this merging, if no stored line has its time, or if l itself is stored.
	if level < attendance.MemoryLevel || !r.hasLinesAt(machine.ID, l.Wall) || r.KnowsLine(machine.ID, l.Key(machine)) {
		return l, nil
	}
	other := l
	for other.PIN = range attendance.PINSpellings(l.PIN) {
		if !r.KnowsLine(machine.ID, other.Key(machine)) {
			continue
		}
		// Use the stored spelling unless l's PIN belongs to a user who does not hold that spelling.
		holder, errHolder := r.HolderIDFor(level, l.Badge())
		otherHolder, err := r.HolderIDFor(level, other.Badge())
		if err := errors.Join(errHolder, err); err != nil || holder == 0 || holder == otherHolder {
			return other, err
		}
	}
	return l, nil
}

// hasLinesAt reports whether a line with the wall-clock time wall is waiting in the machine's bundle, or was decided or
// dismissed for any machine.
func (r *ReadTx) hasLinesAt(machine uint64, wall attendance.Millis) bool {
	prefix := attendance.LineKeyPrefix(wall)
	return r.hasPrefix(bucketLines, []byte(prefix)) || r.hasPrefix(bucketBundles, keyLine(machine, prefix))
}

func (r *ReadTx) hasPrefix(bucket, prefix []byte) bool {
	for range r.rows(bucket, prefix, len(prefix)) {
		return true
	}
	return false
}

// OpenLine adds a line to the bundle of a machine. The line must be new.
func (t *Tx) OpenLine(machine uint64, l WaitingLine) error {
	return errors.Join(
		t.put(bucketBundles, keyLine(machine, l.Key), attendance.EncodeRow(l.fields(l.IsMisdated)...)),
		t.changeMachine(machine, func(m *Machine) { m.Waiting++ }),
	)
}

// CloseLine records that a line is decided, and removes it from the bundle if it is there.
func (t *Tx) CloseLine(machine uint64, key string) error {
	return t.closeLine(machine, key, lineDecided)
}

// DismissLine removes a line that was dated in the future from the bundle. A real check-in at that time can still use
// the same key.
func (t *Tx) DismissLine(machine uint64, key string) error {
	return t.closeLine(machine, key, lineDismissed)
}

// closeLine stores a line's final state in the bucket lines, and removes the line from the bundle if it is there.
func (t *Tx) closeLine(machine uint64, key string, value []byte) error {
	if err := t.put(bucketLines, []byte(key), value); err != nil {
		return err
	}
	t.tx.Bucket(bucketLines).FillPercent = appendFill
	if !t.LineWaits(machine, key) {
		return nil
	}
	return errors.Join(t.delete(bucketBundles, keyLine(machine, key)), t.changeMachine(machine, func(m *Machine) { m.Waiting-- }))
}

// DiscardLines closes the lines with one of the PINs in all bundles. It reads every waiting line.
func (t *Tx) DiscardLines(pins []string) error {
	var keys [][]byte
	for k, v := range t.rows(bucketBundles, nil, 0) {
		l, err := decodeLine(k, v)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(pins, func(pin string) bool { return strings.EqualFold(l.PIN, pin) }) { // both are ASCII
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
