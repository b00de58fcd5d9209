package store

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A correction is a manual change of a person's attendance. It can discard a record (an accepted check-in), for example
// if a friend scanned a pupil's card. The record then stays stored, but does not count for attendance.

// repeatsOfDiscarded returns the duplicates of the discarded records in f, one person's data, that were decided after
// the discarding correction. They count in place of the record. For example, a scan at 06:50 is discarded at 06:52, and
// the pupil really arrives at 06:53. The second scan is a duplicate only because of a check-in that does not count.
func (r *ReadTx) repeatsOfDiscarded(f attendance.EvalInput) (all []attendance.Sighting, err error) {
	for _, fact := range f.Entered {
		c, _ := fact.Content.(attendance.Correction)
		for _, d := range c.Discards {
			discarded := func(x attendance.Sighting) bool { return x.Kind == d.Kind && x.At == d.At }
			i := slices.IndexFunc(f.Records, discarded)
			if i < 0 {
				continue
			}
			// Trail lists the later events about the record. c.After is the newest event before the correction.
			for _, seq := range r.Trail(f.Records[i].Seq, c.After, MaxPage) {
				e, err := r.Event(seq)
				if err != nil {
					return nil, err
				}
				if e.Type.IsDuplicate() && !r.WasShifted(e) { // WasShifted: another event has replaced it.
					all = append(all, sightingOf(e, e.DataSubject()))
				}
			}
		}
	}
	return all, nil
}

// IsDiscarded reports whether a correction discards the check-in of e. A duplicate is discarded together with its
// record, unless it was decided after the correction. A duplicate that may count can also be discarded by itself.
func (r *ReadTx) IsDiscarded(e attendance.Event, tap attendance.Tap) (bool, error) {
	if tap.MayReverse {
		_, isDiscarded, err := r.discardOf(tap.UserID, tap.Day, attendance.Discard{Kind: tap.Kind, At: tap.At})
		if err != nil || isDiscarded {
			return isDiscarded, err
		}
	}

	id := cmp.Or(tap.Winner, e.Seq)                // the record that e duplicates, or else e itself
	if r.IsWithdrawn(id) || id < r.meta.FirstSeq { // A time correction has removed the record, or it has expired.
		return false, nil
	}
	record, err := r.Record(id)
	if err != nil {
		return false, err
	}
	d := attendance.Discard{Kind: record.Kind, At: record.FirstSeenAt}
	after, isDiscarded, err := r.discardOf(tap.UserID, tap.Day, d)
	return isDiscarded && (id == e.Seq || e.Seq <= after), err
}

// discardOf reports whether a correction around a day discards a user's check-in d. after is the seq of the newest
// event before that correction, or else 0.
func (r *ReadTx) discardOf(user uint64, day attendance.Day, d attendance.Discard) (after uint64, ok bool, _ error) {
	facts, err := r.FactsBySeq(user, day.Only().Widen(1))
	if err != nil {
		return 0, false, err
	}

	// Find the last correction that discards the check-in, unless a later correction has reverted its discards.
	var by attendance.Correction
	for _, f := range facts {
		c, _ := f.Content.(attendance.Correction)
		switch {
		case slices.Contains(c.Discards, d):
			by = c
		case c.Clears&attendance.DiscardsPart != 0 && c.Day == by.Day && c.Session == by.Session:
			by = attendance.Correction{}
		}
	}
	return by.After, len(by.Discards) > 0, nil
}
