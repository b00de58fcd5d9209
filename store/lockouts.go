package store

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// An undo or a backdated return gives a user back days on which her account was inactive. This file keeps what those
// days need: the check-ins that the inactive account turned away, and the lockouts, the times for which it was inactive
// on such days. Each row of a user is deleted with its event. A seq is an event's sequence number.

// turned_away: user(8) day(4) seq(8)
func keyTurnedAway(user uint64, day attendance.Day, seq uint64) []byte {
	return append(appendDay(keySeq(user), day), keySeq(seq)...)
}

// AddTurnedAway indexes a check-in that was rejected, or awaits a review, because its user was inactive. A check-in
// with an unknown badge is indexed under the user 0.
func (t *Tx) AddTurnedAway(seq uint64, tap attendance.Tap) error {
	return t.put(bucketTurnedAway, keyTurnedAway(tap.UserID, tap.Day, seq), []byte{})
}

// TurnedAway returns the seqs of at most limit such check-ins on the days, unless a later event has decided them.
func (r *ReadTx) TurnedAway(user uint64, days attendance.DaySet, limit int) (seqs []uint64) {
	for _, p := range days {
		for k := range r.rows(bucketTurnedAway, keyTurnedAway(user, p.Since, 0), idLen) {
			if dayOf(k[idLen:]) >= p.Until || len(seqs) == limit {
				break
			}
			seq := seqOf(k[idLen+dayLen:])
			if _, isDecided := r.ResolvedBy(seq); !isDecided {
				seqs = append(seqs, seq)
			}
		}
	}
	return seqs
}

// AddLockout stores a lockout of a user. The next event must be the change of her account.
func (t *Tx) AddLockout(user uint64, s attendance.Span) error {
	return t.put(bucketLockouts, keyPair(user, t.meta.Seq+1), attendance.EncodeRow(&s.From, &s.Until))
}

// unindexed is the user under whom the bucket lockouts has the time for which turned_away is incomplete.
const unindexed = 0

// NoteUnindexed stores that the check-ins that were turned away until now are not indexed. It stores nothing if no
// account has been inactive.
func (t *Tx) NoteUnindexed() error {
	for u, err := range t.AllUsers() {
		if err != nil {
			return err
		}
		inactive, err := t.InactiveDays(u)
		if err != nil {
			return err
		}
		if len(inactive) > 0 {
			return t.AddLockout(unindexed, attendance.Span{Until: t.meta.Clock})
		}
	}
	return nil
}

func decodeLockout(v []byte) (s attendance.Span, _ error) {
	err := attendance.DecodeRow(v, &s.From, &s.Until)
	return s, err
}

// dropFromLockouts deletes the rows of an expired event.
func (t *Tx) dropFromLockouts(e attendance.Event) error {
	switch d := e.Detail.(type) {
	case attendance.Tap:
		return t.delete(bucketTurnedAway, keyTurnedAway(d.UserID, d.Day, e.Seq))
	case attendance.UserChange:
		return t.delete(bucketLockouts, keyPair(d.User.ID, e.Seq))
	}
	return nil
}

// lockoutDuring returns a user's first lockout that overlaps a span.
func (r *ReadTx) lockoutDuring(user uint64, s attendance.Span) (_ attendance.Span, ok bool, _ error) {
	for _, v := range r.rows(bucketLockouts, keySeq(user), idLen) {
		lockout, err := decodeLockout(v)
		if err != nil {
			return attendance.Span{}, false, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketLockouts, err)
		}
		if lockout.Overlaps(s) {
			return lockout, true, nil
		}
	}
	return attendance.Span{}, false, nil
}

// wasLockedOut reports whether a lockout may have kept a user's arrival from being recorded: her scan may have been
// turned away for good, she was missing from the list of a roll call, or she checks in by herself and could not sign
// in.
func (r *ReadTx) wasLockedOut(user uint64, a attendance.Absence) (bool, error) {
	onTime := a.Session.OnTime(r.params.Zone)
	lockout, ok, err := r.lockoutDuring(user, onTime)
	if err != nil || !ok {
		return false, err
	}
	if _, isUnindexed, err := r.lockoutDuring(unindexed, onTime); err != nil || isUnindexed {
		return isUnindexed, err
	}
	if hasCome, err := r.wasTurnedAway(user, a.Session.Arrivals(r.params.Zone)); err != nil || hasCome {
		return hasCome, err
	}

	for _, group := range a.Groups {
		if _, err := r.RollCall(group, a.Session.Day, a.Session.Number); !errors.Is(err, ErrNotFound) {
			return err == nil, err
		}
	}
	return r.checksInByHerself(user, attendance.UTCDay(lockout.From))
}

// wasTurnedAway reports whether a user's inactive account turned a check-in away during a span, whatever was decided
// about it later. The office may have rejected it only because she seemed to have left. If she was removed, her badge
// was unknown then.
func (r *ReadTx) wasTurnedAway(user uint64, s attendance.Span) (bool, error) {
	own, errOwn := r.turnedAwayDuring(user, s)
	unknown, err := r.turnedAwayDuring(0, s)
	if err := cmp.Or(errOwn, err); err != nil || len(own) > 0 {
		return err == nil, err
	}

	// The event of a lockout has the badges that she got back. She may have lost them since.
	for k := range r.rows(bucketLockouts, keySeq(user), idLen) {
		e, err := r.Event(seqOf(k[idLen:]))
		if err != nil {
			return false, err
		}
		change, _ := e.Detail.(attendance.UserChange)
		for _, badge := range change.User.BadgesSince(attendance.User{}) {
			isHers := func(tap attendance.Tap) bool {
				return tap.Badge.Kind == badge.Kind && isSameBadge(tap.Badge, badge)
			}
			if slices.ContainsFunc(unknown, isHers) {
				return true, nil
			}
		}
	}
	return false, nil
}

// turnedAwayDuring returns the check-ins of a span that are indexed under a user.
func (r *ReadTx) turnedAwayDuring(user uint64, s attendance.Span) (all []attendance.Tap, _ error) {
	first, _ := r.params.Zone.Day(s.From)
	last, _ := r.params.Zone.Day(s.Until)
	for k := range r.rows(bucketTurnedAway, keyTurnedAway(user, first, 0), idLen) {
		if dayOf(k[idLen:]) > last {
			break
		}
		e, err := r.Event(seqOf(k[idLen+dayLen:]))
		if err != nil {
			return nil, err
		}
		if tap, _ := e.Detail.(attendance.Tap); s.Has(tap.At) {
			all = append(all, tap)
		}
	}
	return all, nil
}

// habitDays is how far checksInByHerself looks back. It is longer than a school holiday.
const habitDays = 60

// checksInByHerself reports whether a user sent one of the records of her last day at school, up to a UTC day.
func (r *ReadTx) checksInByHerself(user uint64, last attendance.Day) (bool, error) {
	var rows []timeRow
	for day := last; len(rows) == 0 && day > last-habitDays; day-- {
		rows = r.userDay(day, user, nil)
	}

	self := attendance.Principal{Kind: attendance.UserPrincipal, ID: user}
	for _, row := range rows {
		e, err := r.Event(row.seq)
		if err != nil || e.Evidence().By == self {
			return err == nil, err
		}
	}
	return false, nil
}
