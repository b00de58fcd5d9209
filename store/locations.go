package store

import (
	"errors"

	"github.com/hadir-school/hadir/attendance"
)

// The coordinates of a check-in are kept for a limited number of days. This file erases them from the stored events, in
// the order of their sequence numbers (seqs). A row in the meta bucket records how far the erasure has come.

// locationsChecked returns the seq up to which all events have been examined by EraseLocations, or deleted.
func (r *ReadTx) locationsChecked() uint64 {
	checked := r.meta.FirstSeq - 1
	if v := r.tx.Bucket(bucketMeta).Get(rowLocations); v != nil {
		checked = max(checked, seqOf(v))
	}
	return checked
}

// LocationsDue reports whether EraseLocations has work on a day.
func (r *ReadTx) LocationsDue(today attendance.Day) (bool, error) {
	_, due, err := r.nextExpiredLocation(r.locationsChecked(), today)
	return due, err
}

// nextExpiredLocation returns the event with the seq after+1. ok reports whether that event exists, and is too old to
// keep coordinates as of today.
func (r *ReadTx) nextExpiredLocation(after uint64, today attendance.Day) (e attendance.Event, ok bool, err error) {
	// Nothing expires if the cluster's rules predate the erasure, if no event is left, or if deletion is suspended.
	if r.meta.Level < attendance.PlaceLevel || after >= r.meta.Seq || r.IsHeld() {
		return e, false, nil
	}
	e, err = r.Event(after + 1)
	if err != nil {
		return e, false, err
	}
	at, err := r.latestTimeOf(e)
	return e, err == nil && at < r.params.Zone.StartFor(r.meta.Level, r.params.FirstLocatedDay(today)), err
}

// latestTimeOf returns the latest time at which e can really have happened. That is e.At, or the time to which the
// clock was later set back, if that is earlier. For example, if the clock showed 2030 and was set back to 2027, the
// event counts as from 2027. It would otherwise block the erasure of all later events for three years.
func (r *ReadTx) latestTimeOf(e attendance.Event) (attendance.Millis, error) {
	// SetBack is the total by which the clock has been set back. Equal totals mean that it was not set back after e.
	if r.meta.Level < attendance.ClockLevel || e.SetBack == r.meta.SetBack {
		return e.Elapsed() - r.meta.SetBack, nil
	}
	// Visit the first event after each later setting back of the clock.
	at := e.At
	for e.SetBack < r.meta.SetBack {
		before := e.SetBack
		seq, err := r.firstEvent(e.Seq, func(later attendance.Event) bool { return later.SetBack > before })
		if err != nil {
			return 0, err
		}
		if e, err = r.Event(seq); err != nil {
			return 0, err
		}
		at = min(at, e.At)
		if e.At-at > attendance.DayMillis { // The clock has moved on, so later corrections are about later times.
			break
		}
	}
	return at, nil
}

// EraseLocations examines at most limit events whose coordinates have expired as of today, and erases the coordinates.
// It returns a range of events that now contains no coordinates, or the zero value if it erased nothing. After an
// erasure, the nodes purge the data from their files.
func (t *Tx) EraseLocations(today attendance.Day, limit int) (erased attendance.EventRange, err error) {
	events, from := t.tx.Bucket(bucketEvents), t.locationsChecked()
	checked := from
	for range limit {
		e, ok, err := t.nextExpiredLocation(checked, today)
		if err != nil {
			return erased, err
		}
		if !ok {
			break
		}
		checked = e.Seq
		tap, _ := e.Detail.(attendance.Tap)
		if !tap.Location.Known {
			continue
		}
		// An event's personal data can only be erased as a whole, but a reviewer's note and an unknown badge must stay.
		// Such an event keeps its coordinates, so the returned range must end before it.
		if tap.Note != "" || tap.ByBadge() && tap.UserID == 0 {
			break
		}
		if err := events.Put(keySeq(e.Seq), e.Erased(events.Get(keySeq(e.Seq)))); err != nil {
			return erased, err
		}
		erased = attendance.EventRange{First: from + 1, Last: e.Seq}
	}
	if erased.Last != 0 {
		// Make every node purge the coordinates from its Raft log and snapshots.
		r := t.Retention()
		r.PurgeIndex = t.meta.Applied
		err = t.PutRetention(r)
	}
	return erased, errors.Join(err, t.tx.Bucket(bucketMeta).Put(rowLocations, keySeq(checked)))
}
