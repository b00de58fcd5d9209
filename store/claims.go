package store

import (
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A claim is a check-in that a user's phone made offline, and delivered later. Only the phone vouches for its time, so
// it is "open" until a person reviews it. This file indexes the open claims by user and time.

// keyClaim returns a key of the bucket claims: user(8) time(8) seq(8).
func keyClaim(user uint64, at attendance.Millis, seq uint64) []byte {
	return slices.Concat(appendMillis(keySeq(user), at), keySeq(seq))
}

// Claims returns a user's open claims that are dated in [from, until), sorted by time.
func (r *ReadTx) Claims(user uint64, from, until attendance.Millis) (all []attendance.Claim, err error) {
	for k, v := range r.rows(bucketClaims, keyClaim(user, from, 0), idLen) {
		c := attendance.Claim{At: millisOf(k[idLen:]), Seq: seqOf(k[len(k)-idLen:])}
		if c.At >= until {
			break
		}
		if err := attendance.DecodeRow(v, (*uint8)(&c.Kind), &c.Delivered); err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketClaims, err)
		}
		all = append(all, c)
	}
	return all, nil
}

// OpenSince yields, in order, the seqs greater than after of the events that wait for a review. It omits claims and
// check-ins with an unknown badge if their day is before oldest. A seq is an event's sequence number, and a badge is a
// card, a barcode or a PIN.
func (r *ReadTx) OpenSince(after uint64, oldest attendance.Day) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for k, v := range r.rows(bucketOpen, keySeq(after+1), 0) {
			// The value is the day of a claim or of an unknown badge, and is empty for any other review.
			if (len(v) == 0 || dayOf(v) >= oldest) && !yield(seqOf(k)) {
				return
			}
		}
	}
}

// waitingCheckIns returns, by user, the check-ins after the event after that await a review. It omits claims and
// unknown badges.
func (r *ReadTx) waitingCheckIns(after uint64) (map[uint64][]attendance.Tap, error) {
	waiting := make(map[uint64][]attendance.Tap)
	for seq := range r.OpenSince(after, attendance.Forever) {
		e, err := r.Event(seq)
		if err != nil {
			return nil, err
		}
		tap, _ := e.Detail.(attendance.Tap)
		waiting[tap.UserID] = append(waiting[tap.UserID], tap)
	}
	return waiting, nil
}

// OpenClaim opens the review of a claim.
func (t *Tx) OpenClaim(seq uint64, tap attendance.Tap) error {
	return errors.Join(
		t.put(bucketOpen, keySeq(seq), appendDay(nil, tap.Day)),
		t.put(bucketClaims, keyClaim(tap.UserID, tap.At, seq), attendance.EncodeRow((*uint8)(&tap.Kind), &tap.Claim)),
	)
}

// UnlistClaim removes the check-in of an event from Claims, if it is there.
func (t *Tx) UnlistClaim(seq uint64, tap attendance.Tap) error {
	return t.delete(bucketClaims, keyClaim(tap.UserID, tap.At, seq))
}

// DropClaim deletes what OpenClaim has stored.
func (t *Tx) DropClaim(seq uint64, tap attendance.Tap) error {
	return errors.Join(t.delete(bucketOpen, keySeq(seq)), t.UnlistClaim(seq, tap))
}
