package store

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sort"

	"github.com/hadir-school/hadir/attendance"
)

// A time correction (attendance.TimeCorrection) moves the events that a wrong clock has dated, for example by minus
// seven hours if the clock showed 13:40 at 06:40. This file stores time corrections and their results, and finds the
// events that a correction affects. Package fsm applies it. A clock run is a period in which the clock ran without a
// restart or a jump (a step).
//
// A seq is an event's sequence number. A record is an accepted check-in, and a fact is entered data, such as a roll
// call. A time correction withdraws a misdated record, and decides its check-in again at the right time.

// TimeCorrections returns the proposed and running time corrections, oldest first.
func (r *ReadTx) TimeCorrections() ([]attendance.TimeCorrection, error) {
	return readList(r, bucketTimeCorrections, (*attendance.TimeCorrection).Fields)
}

// PutTimeCorrections replaces all stored time corrections.
func (t *Tx) PutTimeCorrections(all []attendance.TimeCorrection) error {
	return putList(t, bucketTimeCorrections, all, attendance.MaxTimeCorrections, (*attendance.TimeCorrection).Fields)
}

// ClockRuns returns the most recent clock runs, oldest first.
func (r *ReadTx) ClockRuns() (attendance.ClockRuns, error) {
	return readList(r, bucketStretches, (*attendance.ClockRun).Fields)
}

// PutClockRuns replaces all runs.
func (t *Tx) PutClockRuns(all attendance.ClockRuns) error {
	return putList(t, bucketStretches, all, attendance.MaxClockRuns, (*attendance.ClockRun).Fields)
}

// readList reads a bucket whose keys are the indexes of a short list.
func readList[T any](r *ReadTx, bucket []byte, fields func(*T) []any) (all []T, _ error) {
	for _, v := range r.rows(bucket, nil, 0) {
		var row T
		if err := attendance.DecodeRow(v, fields(&row)...); err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucket, err)
		}
		all = append(all, row)
	}
	return all, nil
}

// putList replaces the rows that readList reads. There are at most limit.
func putList[T any](t *Tx, bucket []byte, all []T, limit int, fields func(*T) []any) (err error) {
	for i := range limit {
		key := keySeq(uint64(i))
		if i < len(all) {
			err = errors.Join(err, t.put(bucket, key, attendance.EncodeRow(fields(&all[i])...)))
		} else {
			err = errors.Join(err, t.delete(bucket, key))
		}
	}
	return err
}

// FirstSince returns the seq of the first event at or after a time of the replicated clock, or Meta.Seq + 1 if there is
// none. If the clock was set back by an hour, for example, the events before that change count as an hour earlier.
func (r *ReadTx) FirstSince(at attendance.Millis) (uint64, error) {
	return r.firstEvent(r.meta.FirstSeq, func(e attendance.Event) bool { return e.Elapsed()-r.meta.SetBack >= at })
}

// GapAt returns the interval between the event that FirstSince finds and the preceding event. It returns the zero value
// unless both events exist.
func (r *ReadTx) GapAt(at attendance.Millis) (gap attendance.Span, err error) {
	seq, err := r.FirstSince(at)
	if err != nil || seq <= r.meta.FirstSeq || seq > r.meta.Seq {
		return gap, err
	}
	before, err := r.Event(seq - 1)
	if err != nil {
		return attendance.Span{}, err
	}
	after, err := r.Event(seq)
	if err != nil {
		return attendance.Span{}, err
	}
	return attendance.Span{From: before.At, Until: after.At}, nil
}

// firstEvent returns the seq of the first event at or after from that matches, or Meta.Seq + 1. It uses a binary
// search, so every event after a matching one must match too.
func (r *ReadTx) firstEvent(from uint64, matches func(attendance.Event) bool) (seq uint64, err error) {
	skipped := sort.Search(int(r.meta.Seq+1-from), func(i int) bool {
		e, failed := r.Event(from + uint64(i))
		err = cmp.Or(err, failed)
		return matches(e)
	})
	return from + uint64(skipped), err
}

// Shifted yields the events that the time correction s would affect, in order. Iteration stops after an error.
func (r *ReadTx) Shifted(s attendance.TimeCorrection) iter.Seq2[attendance.Event, error] {
	return func(yield func(attendance.Event, error) bool) {
		for seq := max(s.First, r.meta.FirstSeq); seq <= min(s.Last, r.meta.Seq) && s.From < s.Until; seq++ {
			e, shifted, err := r.shiftedFor(s, seq)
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

// shiftedFor returns the event that s must examine for the event seq, and reports whether s would change it. That is
// normally the event itself. It is a later event, beyond s.Last, in two cases:
//
//   - seq opened a review, and the later event resolved it;
//   - the check-in was decided again at the same time, because a time correction or a copy withdrew its record.
func (r *ReadTx) shiftedFor(s attendance.TimeCorrection, seq uint64) (_ attendance.Event, isShifted bool, _ error) {
	e, err := r.Event(seq)
	if err != nil {
		return e, false, err
	}
	followsDuplicate := e.Type.IsDuplicate() && r.meta.Level >= attendance.ClockRunLevel
	if by, _ := r.ResolvedBy(seq); by > s.Last && e.Type == attendance.TapReview {
		if e, err = r.Event(by); err != nil {
			return e, false, err
		}
	}

	followsAny := e.Type.Counts() && r.meta.Level >= attendance.ReceiptLevel
	if by, _ := r.ResolvedBy(e.Seq); by > s.Last && (followsDuplicate || followsAny) {
		later, err := r.Event(by)
		if err != nil {
			return e, false, err
		}
		isCovered, err := r.Covers(s, e)
		if err != nil {
			return e, false, err
		}
		if tapTime(later) == tapTime(e) && isCovered {
			s.Last = by
			return r.shiftedFor(s, by)
		}
	}

	isShifted, err = r.isShifted(s, e)
	return e, isShifted, err
}

func tapTime(e attendance.Event) attendance.Millis {
	tap, _ := e.Detail.(attendance.Tap)
	return tap.At
}

// FirstShifted returns the first event that the time correction s would affect. ok is false if there is none.
func (r *ReadTx) FirstShifted(s attendance.TimeCorrection) (_ attendance.Event, ok bool, _ error) {
	for e, err := range r.Shifted(s) {
		return e, err == nil, err
	}
	return attendance.Event{}, false, nil
}

// Covers reports whether s covers e; see [attendance.TimeCorrection.Covers]. The time of receipt cannot confirm a
// device's time if the clock was stepped between the corrected interval and the receipt, because the two have different
// errors.
//
// For example, at 06:30 a clock that is an hour fast is set ahead by another hour. A kiosk dates one more scan 07:30,
// and the server receives it at 08:30. The scan must move back by an hour, although 08:30 less an hour is its time.
func (r *ReadTx) Covers(s attendance.TimeCorrection, e attendance.Event) (bool, error) {
	if s.Covers(e) {
		return true, nil
	}
	s.By = 0 // A correction without an amount confirms no device.
	if r.meta.Level < attendance.OldClockLevel || !s.Covers(e) {
		return false, nil
	}

	runs, err := r.ClockRuns()
	if err != nil {
		return false, err
	}
	received := e.Seq
	if tap, _ := e.Detail.(attendance.Tap); e.Type.AcceptsReview() {
		received = tap.ReviewOf
	}
	// Find the clock run in which the check-in was received. It must have begun with a step after s's interval.
	run := slices.DeleteFunc(runs, func(x attendance.ClockRun) bool { return x.First > received }).Current()
	return run.Step() != 0 && s.Until <= run.Began, nil
}

// isShifted reports whether s would change e. s must cover e, and e must be one of these: a check-in that counts or
// awaits a review, a fact that was entered for "today", or a change of an account or a membership that took effect
// "today".
func (r *ReadTx) isShifted(s attendance.TimeCorrection, e attendance.Event) (bool, error) {
	if _, replaced := r.ResolvedBy(e.Seq); replaced || r.IsUndone(e.Seq) {
		return false, nil
	}
	if isCovered, err := r.Covers(s, e); err != nil || !isCovered {
		return false, err
	}

	switch d := e.Detail.(type) {
	case attendance.Tap:
		if !e.Type.Counts() {
			return e.Type == attendance.TapReview, nil
		}
		// A correction that discards the check-in applies only to its old day, so the check-in moves regardless.
		if r.dayOf(d.At+s.By) != d.Day {
			return true, nil
		}
		discarded, err := r.IsDiscarded(e, d)
		return !discarded, err
	case attendance.Fact:
		// A time correction with By 0 still awaits its amount.
		changesDay := s.By == 0 || r.dayOf(e.At+s.By) != r.dayOf(e.At)
		return r.meta.Level >= attendance.ClockRunLevel && e.EntersToday(r.dayOf(e.At), changesDay), nil
	case attendance.UserChange:
		inactive, err := r.InactiveDays(d.User)
		return len(inactive) > 0 && r.dayOf(e.At+s.By) < r.dayOf(e.At), err
	}
	groups, _ := e.DatedToday(r.dayOf(e.At))
	return len(groups) > 0, nil
}

// Dating is the time at which a fact was saved, and the day and session that it applies to.
type Dating struct {
	At  attendance.Millis
	Day attendance.Day

	// Session and Afterwards are set only for a roll call.
	Session    uint8
	Afterwards bool
}

func (d *Dating) fields() []any { return []any{&d.At, (*int32)(&d.Day), &d.Session, &d.Afterwards} }

func decodeDating(b []byte) (d Dating, _ error) {
	err := attendance.DecodeRow(b, d.fields()...)
	return d, err
}

// Dating returns the Dating that a time correction assigned to a fact's event, or ErrNotFound.
func (r *ReadTx) Dating(seq uint64) (Dating, error) {
	return get(r.tx, bucketDatings, keySeq(seq), decodeDating)
}

// PutDating stores the Dating that a time correction assigns to a fact's event.
func (t *Tx) PutDating(seq uint64, d Dating) error {
	return t.put(bucketDatings, keySeq(seq), attendance.EncodeRow(d.fields()...))
}

func decodeSaves(b []byte) (seqs []uint64, _ error) {
	err := attendance.DecodeRow(b, &seqs)
	return seqs, err
}

// Saves returns the seqs of the events from which a time correction derived a version of a fact, ascending. It returns
// ErrNotFound for a version that a person saved directly.
func (r *ReadTx) Saves(version uint64) ([]uint64, error) {
	return get(r.tx, bucketSaves, keySeq(version), decodeSaves)
}

// PutSaves stores the seqs of the events from which a time correction derived a version of a fact.
func (t *Tx) PutSaves(version uint64, seqs []uint64) error {
	return t.put(bucketSaves, keySeq(version), attendance.EncodeRow(&seqs))
}

// IsWithdrawn reports whether a time correction, an earlier copy or an undo has withdrawn a record.
func (r *ReadTx) IsWithdrawn(id uint64) bool { return r.value(bucketWithdrawn, keySeq(id)) != nil }

// Withdraw removes the record of an event from the indexes and counters. The event stays.
func (t *Tx) Withdraw(e attendance.Event) error {
	tap, _ := e.Detail.(attendance.Tap)
	t.meta.Records--
	counters := recordCounters(e, tap)
	for _, c := range append(counters[:], decisionCounter(tap.Day, e.Type)) {
		t.counts[c]-- // The increment may wrap around, and the stored sum is still right.
	}
	err := t.unlistRecord(e, tap)
	return errors.Join(err, t.put(bucketWithdrawn, keySeq(e.Seq), []byte{1}))
}

// unlistRecord deletes the rows of a record in the buckets days and times. It skips a withdrawn record, whose rows are
// already gone: its key in times may by now belong to another record.
func (t *Tx) unlistRecord(e attendance.Event, tap attendance.Tap) error {
	if !e.Type.MakesRecord() || t.IsWithdrawn(e.Seq) {
		return nil
	}
	return errors.Join(t.deleteTime(e), t.tx.Bucket(bucketDays).Delete(keyDay(tap.Day, tap.At, e.Seq)))
}

// WasShifted reports whether a time correction, an earlier copy or an undo has replaced a record or a duplicate.
func (r *ReadTx) WasShifted(e attendance.Event) bool {
	_, replaced := r.ResolvedBy(e.Seq)
	return r.IsWithdrawn(e.Seq) || e.Type.IsDuplicate() && (replaced || r.IsUndone(e.Seq))
}
