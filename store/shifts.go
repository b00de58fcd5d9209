package store

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"math"
	"sort"

	"github.com/hadir-school/hadir/attendance"
)

// Shifts returns the shifts that are offered or running, the oldest first.
func (r *ReadTx) Shifts() (all []attendance.Shift, err error) {
	for _, v := range r.rows(bucketShifts, nil, 0) {
		var s attendance.Shift
		if err := attendance.DecodeRow(v, s.Fields()...); err != nil {
			return nil, fmt.Errorf("%w: shift: %w", ErrCorrupt, err)
		}
		all = append(all, s)
	}
	return all, nil
}

// PutShifts replaces all shifts.
func (t *Tx) PutShifts(all []attendance.Shift) (err error) {
	for i := range attendance.MaxShifts {
		key := keySeq(uint64(i))
		if i < len(all) {
			err = errors.Join(err, t.put(bucketShifts, key, attendance.EncodeRow(all[i].Fields()...)))
		} else {
			err = errors.Join(err, t.delete(bucketShifts, key))
		}
	}
	return err
}

// FirstSince returns the first event since a time of the replicated clock, or Seq + 1. Events from before the clock was
// set back count as earlier by that much.
func (r *ReadTx) FirstSince(at attendance.Millis) (uint64, error) {
	return r.firstEvent(r.meta.FirstSeq, func(e attendance.Event) bool { return e.Elapsed()-r.meta.SetBack >= at })
}

// GapAt returns the times of the events before and after a time, as FirstSince counts them. It is zero without both.
func (r *ReadTx) GapAt(at attendance.Millis) (gap attendance.Span, err error) {
	seq, err := r.FirstSince(at)
	if err != nil || seq <= r.meta.FirstSeq || seq > r.meta.Seq {
		return gap, err
	}
	before, errBefore := r.Event(seq - 1)
	after, err := r.Event(seq)
	return attendance.Span{From: before.At, Until: after.At}, errors.Join(errBefore, err)
}

// firstEvent returns the first event from a seq on that matches, or Seq + 1. All later ones must match, too.
func (r *ReadTx) firstEvent(from uint64, matches func(attendance.Event) bool) (seq uint64, err error) {
	skipped := sort.Search(int(r.meta.Seq+1-from), func(i int) bool {
		e, failed := r.Event(from + uint64(i))
		err = cmp.Or(err, failed)
		return matches(e)
	})
	return from + uint64(skipped), err
}

// Shifted yields the events that a shift would change, in their order. A later acceptance stands for its review. It
// ends after an error.
func (r *ReadTx) Shifted(s attendance.Shift) iter.Seq2[attendance.Event, error] {
	return func(yield func(attendance.Event, error) bool) {
		for seq := max(s.First, r.meta.FirstSeq); seq <= min(s.Last, r.meta.Seq) && s.From < s.Until; seq++ {
			e, err := r.Event(seq)
			by, _ := r.ResolvedBy(seq)
			if err == nil && e.Type == attendance.TapReview && by > s.Last {
				e, err = r.Event(by)
			}
			shifted := false
			if err == nil {
				shifted, err = r.isShifted(s, e)
			}
			if err != nil {
				yield(e, err)
				return
			}
			if shifted && !yield(e, nil) {
				return
			}
		}
	}
}

// isShifted reports whether a shift covers a check-in that counts or may count, an observation, or a change as of a
// day. An observation keeps its day, like its roll or lesson, so only a shift within the day covers it.
func (r *ReadTx) isShifted(s attendance.Shift, e attendance.Event) (bool, error) {
	_, replaced := r.ResolvedBy(e.Seq)
	if replaced || !s.Covers(e) {
		return false, nil
	}
	switch d := e.Detail.(type) {
	case attendance.Tap:
		if !e.Type.MakesRecord() && !e.Type.IsDuplicate() {
			return e.Type == attendance.TapReview, nil
		}
		if r.dayOf(d.At+s.By) != d.Day { // A correction is about its own day.
			return true, nil
		}
		discarded, err := r.isDiscarded(e, d)
		return !discarded, err
	case attendance.Fact:
		o, isObservation := d.Content.(attendance.Observation)
		if !isObservation || o.Afterwards || r.dayOf(o.At+s.By) != r.dayOf(o.At) {
			return false, nil
		}
		stored, err := r.Fact(attendance.ObservationFact, d.ID)
		if errors.Is(err, ErrNotFound) {
			return false, nil
		}
		return stored.Seq == e.Seq, err
	case attendance.UserChange:
		inactive, err := r.InactiveDays(d.User)
		return len(inactive) > 0 && r.dayOf(e.At+s.By) < r.dayOf(e.At), err
	}
	groups, _ := e.DatedToday(r.dayOf(e.At))
	return len(groups) > 0, nil
}

// IsWithdrawn reports whether a shift has withdrawn a record.
func (r *ReadTx) IsWithdrawn(id uint64) bool { return r.value(bucketWithdrawn, keySeq(id)) != nil }

// Withdraw removes the record of an event from the indexes and counters. The event stays.
func (t *Tx) Withdraw(e attendance.Event) error {
	tap, _ := e.Detail.(attendance.Tap)
	t.meta.Records--
	counters := recordCounters(e, tap)
	for _, key := range append(counters[:], keyStat(tap.Day, statType, byte(e.Type))) {
		t.counts[string(key)] += math.MaxUint64 // minus one
	}
	err := t.unlistRecord(e, tap)
	return errors.Join(err, t.put(bucketWithdrawn, keySeq(e.Seq), []byte{1}))
}

// unlistRecord deletes the rows of a record in the buckets days and times. Another record may have the time of one that
// was withdrawn.
func (t *Tx) unlistRecord(e attendance.Event, tap attendance.Tap) error {
	if !e.Type.MakesRecord() || t.IsWithdrawn(e.Seq) {
		return nil
	}
	return errors.Join(t.deleteTime(e), t.tx.Bucket(bucketDays).Delete(keyDay(tap.Day, tap.At, e.Seq)))
}

// WasShifted reports whether a shift has replaced a record or a duplicate by another event.
func (r *ReadTx) WasShifted(e attendance.Event) bool {
	_, replaced := r.ResolvedBy(e.Seq)
	return r.IsWithdrawn(e.Seq) || replaced && e.Type.IsDuplicate()
}
