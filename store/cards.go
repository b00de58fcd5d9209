package store

import (
	"errors"
	"iter"
	"slices"

	"hadir/attendance"
)

// cards: day(4) card(10) seq(8)
func keyCard(seq uint64, tap attendance.Tap) []byte {
	return slices.Concat(appendDay(nil, tap.Day), []byte(tap.Card), keySeq(seq))
}

// UserOf returns the user of a check-in, or 0 if its card has no holder.
func (r *ReadTx) UserOf(b attendance.CheckIn) (uint64, error) {
	if b.Card == "" {
		return b.UserID, nil
	}
	return r.CardHolder(b.Card)
}

// CardHolder returns the user who has a card, or 0.
func (r *ReadTx) CardHolder(card string) (uint64, error) {
	u, err := r.Holder(attendance.Identifier{Kind: attendance.Card, Value: card})
	if errors.Is(err, ErrNotFound) {
		return 0, nil
	}
	return u.ID, err
}

// TakesPart reports whether a user is a member or a teacher of one of the groups.
func (r *ReadTx) TakesPart(user uint64, groups []uint64) bool {
	return slices.ContainsFunc(groups, func(g uint64) bool {
		return r.Belongs(g, Member, user) || r.Belongs(g, Responsible, user)
	})
}

// UnknownCards yields the card and the seq of each check-in of a day that waits for a holder, by card and seq. A card
// other than "" selects only its own.
func (r *ReadTx) UnknownCards(day attendance.Day, card string) iter.Seq2[string, uint64] {
	prefix := append(appendDay(nil, day), card...)
	return func(yield func(string, uint64) bool) {
		for k := range r.rows(bucketCards, prefix, len(prefix)) {
			if end := len(k) - idLen; !yield(string(k[dayLen:end]), seqOf(k[end:])) {
				return
			}
		}
	}
}

// DataSubject is attendance.Event.DataSubject. For an unknown card it returns the user of the later decision.
func (r *ReadTx) DataSubject(e attendance.Event) uint64 {
	if tap, _ := e.Detail.(attendance.Tap); tap.ByCard && tap.UserID == 0 {
		if by, resolved := r.ResolvedBy(e.Seq); resolved {
			e, _ = r.Event(by) // EraseEvents fails when it reaches a damaged one
		}
	}
	return e.DataSubject()
}

// OpenCard is OpenReview for the check-in of an unknown card.
func (t *Tx) OpenCard(seq uint64, tap attendance.Tap) error {
	return errors.Join(t.put(bucketOpen, keySeq(seq), appendDay(nil, tap.Day)), t.put(bucketCards, keyCard(seq, tap), []byte{}))
}

// UnlistCard removes the check-in of an event from UnknownCards, if it is there.
func (t *Tx) UnlistCard(seq uint64) error {
	e, err := t.Event(seq)
	tap, _ := e.Detail.(attendance.Tap)
	return errors.Join(err, t.delete(bucketCards, keyCard(seq, tap)))
}

// DropCard deletes what OpenCard has stored.
func (t *Tx) DropCard(seq uint64) error {
	return errors.Join(t.delete(bucketOpen, keySeq(seq)), t.UnlistCard(seq))
}
