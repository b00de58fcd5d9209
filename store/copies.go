package store

import (
	"math"

	"github.com/hadir-school/hadir/attendance"
)

// Several nodes may receive a copy of the same check-in, under one idempotency key. A copy that was received earlier,
// but is decided later, changes the check-in's time or replaces its decision. This file reads the result.

// Copies summarizes the decisions about one check-in.
type Copies struct {
	First attendance.Event // the decision that has the idempotency key
	// Standing is the decision that holds now: First, or the last event that has resolved or replaced it.
	Standing attendance.Event
	// Earliest has the time at which the check-in counts. It is Standing, unless that is a record whose first_seen_at
	// an earlier copy has lowered.
	Earliest attendance.Event
	// Answer is the decision that the sender gets. It is Standing, or the review that Standing has rejected.
	Answer attendance.Event

	HadReview bool // a decision has opened a review
	IsShifted bool // a time correction has moved the check-in
	hasCopy   bool // a further copy has an event
	// isRedecided means that First counted, and was decided again at its own time, because a record was withdrawn.
	isRedecided bool
}

// Counts reports whether the check-in is a record or a duplicate.
func (c Copies) Counts() bool { return c.Standing.Type.Counts() }

// CountsBy reports whether the check-in counts at t or earlier.
func (c Copies) CountsBy(t attendance.Millis) bool { return c.Counts() && tapTime(c.Earliest) <= t }

// Copies returns the decisions about the check-in that the event first has decided.
func (r *ReadTx) Copies(first uint64) (Copies, error) {
	var c Copies
	for seq, ok := first, true; ok; seq, ok = r.ResolvedBy(seq) {
		e, err := r.Event(seq)
		if err != nil {
			return Copies{}, err
		}
		if e.Type == attendance.ClaimAccepted || e.Type == attendance.ClaimRejected {
			break // It decides only the time of an offline record from below attendance.SchoolDayLevel.
		}

		c.IsShifted = c.IsShifted || isShiftOf(c.Standing, e)
		if c.Standing.Seq == first && c.Counts() {
			c.isRedecided = tapTime(e) == tapTime(c.First)
		}
		c.Standing = e
		c.HadReview = c.HadReview || e.Type == attendance.TapReview
		if seq == first {
			c.First = e
		}
		if e.Type != attendance.ReviewRejected {
			c.Answer = e
		}
	}

	c.Earliest = c.Standing
	for _, seq := range idsAfter(r.tx, bucketTrail, keySeq(first), 0, math.MaxInt) {
		e, err := r.Event(seq)
		if err != nil {
			return Copies{}, err
		}
		tap, _ := e.Detail.(attendance.Tap)
		if tap.CopyOf != first {
			continue
		}
		c.hasCopy = true
		c.HadReview = c.HadReview || e.Type == attendance.TapReview
		if tap.Winner == c.Standing.Seq && tap.At < tapTime(c.Earliest) {
			c.Earliest = e
		}
	}
	return c, nil
}

// isShiftOf reports whether a time correction has replaced the decision old with e. A copy differs from that: it never
// moves a check-in that counts to a later time, and it is proposed after the decision that it replaces.
func isShiftOf(old, e attendance.Event) bool {
	before, _ := old.Detail.(attendance.Tap)
	after, _ := e.Detail.(attendance.Tap)
	return old.Type.Counts() && after.ReviewOf == 0 && (after.At > before.At || after.ProposedAt < before.ProposedAt)
}

// IsCopyOfRecord reports whether a duplicate is an earlier copy of the check-in that created its record. The arguments
// are the duplicate's Tap.CopyOf and Tap.Winner.
func (r *ReadTx) IsCopyOfRecord(copyOf, record uint64) (bool, error) {
	if copyOf < r.meta.FirstSeq { // It is no copy, or the first decision has expired.
		return false, nil
	}
	c, err := r.Copies(copyOf)
	if err != nil {
		return false, err
	}
	return c.Standing.Seq == record, nil
}

// KeyOutcome returns the outcome for a request whose idempotency key has the decision seq. That is the outcome of this
// event, unless an earlier copy of a check-in has changed it, or the check-in was decided again at the same time.
func (r *ReadTx) KeyOutcome(seq uint64) (attendance.Outcome, error) {
	if _, isReplaced := r.ResolvedBy(seq); !isReplaced && len(r.Trail(seq, 0, 1)) == 0 {
		return r.Outcome(seq)
	}
	c, err := r.Copies(seq)
	if err != nil {
		return attendance.Outcome{}, err
	}
	isChanged := c.hasCopy || c.isRedecided && r.meta.Level >= attendance.ReceiptLevel
	if !isChanged {
		return r.OutcomeOf(c.First)
	}

	out, err := r.OutcomeOf(c.Answer)
	if err != nil || out.Status != attendance.AcceptedStatus {
		return out, err
	}
	out.At = tapTime(c.Earliest)
	*out.Record, err = r.withOverlay(*out.Record)
	return out, err
}
