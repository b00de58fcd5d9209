package store

import (
	"errors"

	"github.com/hadir-school/hadir/attendance"
)

// An entry is a check-in, or one version of a note, a correction or an observation. When it is edited, deleted or
// undone, it remains only in its event. The bucket ended indexes such events by person and day, so that the page of a
// day can list them. A row is deleted with the entry's event. A seq is an event's sequence number.

// Ended is an entry that no longer applies.
type Ended struct {
	Entry attendance.Event // stored the entry
	By    attendance.Event // edited, deleted or undid it
}

// keyEnded returns the key of the entry in e: user(8) until(4) seq(8). until is the day after the entry's last day. The
// key is nil if e contains no entry.
func keyEnded(e attendance.Event) []byte {
	days := entryDays(e)
	if days.IsEmpty() {
		return nil
	}
	return keyFact(e.DataSubject(), days.Until, keySeq(e.Seq))
}

// entryDays returns the days that the entry in e is about, or no days if e contains no entry.
func entryDays(e attendance.Event) attendance.DayRange {
	switch d := e.Detail.(type) {
	case attendance.Tap:
		return d.Day.Only()
	case attendance.Fact:
		if d.IsAboutCodes() || d.Kind() == attendance.ObservationFact {
			return d.Days()
		}
	}
	return attendance.DayRange{}
}

// EndEntry records that the next event ends the entry in the event seq. It ignores an event that has expired, or that
// contains no entry.
func (t *Tx) EndEntry(seq uint64) error {
	key, err := t.entryKey(seq)
	if err != nil || key == nil {
		return err
	}
	return t.put(bucketEnded, key, keySeq(t.meta.Seq+1))
}

// ResumeEntry is the inverse of EndEntry, for an entry that an undo restores.
func (t *Tx) ResumeEntry(seq uint64) error {
	key, err := t.entryKey(seq)
	if err != nil || key == nil {
		return err
	}
	return t.delete(bucketEnded, key)
}

func (r *ReadTx) entryKey(seq uint64) ([]byte, error) {
	e, err := r.Event(seq)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return keyEnded(e), nil
}

// dropEnded deletes the row of an expired event.
func (t *Tx) dropEnded(e attendance.Event) error {
	if key := keyEnded(e); key != nil {
		return t.delete(bucketEnded, key)
	}
	return nil
}

// EndedEntries returns a user's ended entries that are about a day in p. It lacks those that ended below
// [attendance.UndoLevel].
func (r *ReadTx) EndedEntries(user uint64, p attendance.DayRange) (all []Ended, _ error) {
	for k, v := range r.rows(bucketEnded, keyFact(user, p.Since+1, nil), idLen) {
		entry, err := r.Event(seqOf(k[idLen+dayLen:]))
		if err != nil {
			return nil, err
		}
		if entryDays(entry).Since >= p.Until {
			continue
		}
		by, err := r.Event(seqOf(v))
		if err != nil {
			return nil, err
		}
		all = append(all, Ended{entry, by})
	}
	return all, nil
}

// isSoundEnded reports whether both events of a row of the bucket ended are stored.
func isSoundEnded(r *ReadTx, k, v []byte) bool {
	return r.value(bucketEvents, k[idLen+dayLen:]) != nil && r.value(bucketEvents, v) != nil
}
