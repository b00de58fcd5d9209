package store

import (
	"errors"
	"iter"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
)

// A badge is what a device reads to identify a person: a card, a barcode or an attendance machine's PIN. This file
// finds the holder of a badge, and indexes the check-ins whose badge has no holder, which are "open": they wait for a
// person's review. A seq is the sequence number of a check-in's event, and an attendance.Tap is that event's detail.

// badgePrefixes contains the letter that precedes a badge's value in a key of the bucket cards. A card number needs no
// prefix, because it begins with a digit.
var badgePrefixes = map[attendance.IdentifierKind]string{
	attendance.MachinePIN: "p", attendance.PrintedCard: "q", attendance.Barcode: "r", attendance.Ambiguous: "s",
}

// keyBadge returns a key of the bucket cards: day(4) badge seq(8).
func keyBadge(seq uint64, tap attendance.Tap) []byte {
	return append(badgePrefix(tap.Day, tap.Badge), keySeq(seq)...)
}

func badgePrefix(day attendance.Day, badge attendance.Identifier) []byte {
	b := append(appendDay(nil, day), badgePrefixes[badge.Kind]...)
	return append(b, attendance.Fold(badge.Value)...)
}

// badgeOf returns the badge in a result of keyBadge.
func badgeOf(k []byte) attendance.Identifier {
	text := string(k[dayLen : len(k)-idLen])
	for kind, prefix := range badgePrefixes {
		if value, found := strings.CutPrefix(text, prefix); found {
			return attendance.Identifier{Kind: kind, Value: value}
		}
	}
	return attendance.Identifier{Kind: attendance.Card, Value: text}
}

// UserOf returns the user of a check-in, or 0 if its badge has no holder.
func (r *ReadTx) UserOf(b attendance.CheckIn) (uint64, error) {
	if !b.ByBadge() {
		return b.UserID, nil
	}
	return r.HolderID(b.Badge)
}

// HolderID returns the id of the user who holds a badge, or 0. A PIN without an exact match is compared without leading
// zeros, and must then match exactly one user. For example, 007 finds the user with PIN 7, unless another user has 07.
func (r *ReadTx) HolderID(badge attendance.Identifier) (uint64, error) {
	return r.HolderIDFor(r.meta.Level, badge)
}

// HolderIDFor is like [ReadTx.HolderID], but applies the rules of the given command level, the version of the cluster's
// rules. Below [attendance.MemoryLevel], a PIN must match exactly.
func (r *ReadTx) HolderIDFor(level uint32, badge attendance.Identifier) (uint64, error) {
	u, err := r.Holder(badge)
	if !errors.Is(err, ErrNotFound) {
		return u.ID, err
	}
	if badge.Kind == attendance.MachinePIN && level >= attendance.MemoryLevel {
		if holders := r.PINHolders(badge.Value); len(holders) == 1 {
			return holders[0], nil
		}
	}
	return 0, nil
}

// PINHolders returns the users whose PIN equals pin, ignoring leading zeros.
func (r *ReadTx) PINHolders(pin string) (users []uint64) {
	index := r.tx.Bucket(bucketIdentifiers)
	for spelling := range attendance.PINSpellings(pin) {
		if v := index.Get([]byte(attendance.Identifier{Kind: attendance.MachinePIN, Value: spelling}.Key())); v != nil {
			users = append(users, seqOf(v))
		}
	}
	return users
}

// SharedPINs returns each set of users whose PINs differ only by leading zeros.
func (r *ReadTx) SharedPINs() (sets [][]uint64) {
	// Each such set contains a PIN that begins with 0, so only those PINs are scanned.
	padded := attendance.Identifier{Kind: attendance.MachinePIN, Value: "0"}.Key()
	seen := make(map[string]bool)
	for k := range r.rows(bucketIdentifiers, []byte(padded), len(padded)) {
		pin := string(k[len(padded)-1:]) // The last byte of padded is the PIN's first digit.
		if users := r.PINHolders(pin); len(users) > 1 && !seen[attendance.BarePIN(pin)] {
			seen[attendance.BarePIN(pin)] = true
			sets = append(sets, users)
		}
	}
	return sets
}

// TakesPart reports whether a user is a member or a teacher of one of the groups.
func (r *ReadTx) TakesPart(user uint64, groups []uint64) bool {
	return slices.ContainsFunc(groups, func(g uint64) bool {
		return r.Belongs(g, Member, user) || r.Belongs(g, Responsible, user)
	})
}

// UnknownBadges yields the badge and seq of each open check-in of a day whose badge had no holder, sorted by badge and
// seq. If only is not the zero value, it yields only that badge's check-ins.
func (r *ReadTx) UnknownBadges(day attendance.Day, only attendance.Identifier) iter.Seq2[attendance.Identifier, uint64] {
	prefix := badgePrefix(day, only)
	return func(yield func(attendance.Identifier, uint64) bool) {
		for k := range r.rows(bucketCards, prefix, len(prefix)) {
			if only.Kind != 0 && len(k) > len(prefix)+idLen { // This is a longer value with the same prefix.
				return
			}
			if !yield(badgeOf(k), seqOf(k[len(k)-idLen:])) {
				return
			}
		}
	}
}

// DataSubject returns the user whose personal data an event contains. For a check-in with an unknown badge, that is the
// user to whom a later decision attributed it.
func (r *ReadTx) DataSubject(e attendance.Event) uint64 {
	if tap, _ := e.Detail.(attendance.Tap); tap.ByBadge() && tap.UserID == 0 {
		if by, resolved := r.ResolvedBy(e.Seq); resolved {
			e, _ = r.Event(by) // EraseEvents reports a damaged event when it reaches it.
			return r.DataSubject(e)
		}
	}
	return e.DataSubject()
}

// OpenBadge opens a review for a check-in with an unknown badge.
func (t *Tx) OpenBadge(seq uint64, tap attendance.Tap) error {
	return errors.Join(t.put(bucketOpen, keySeq(seq), appendDay(nil, tap.Day)), t.put(bucketCards, keyBadge(seq, tap), []byte{}))
}

// UnlistBadge removes the check-in of an event from UnknownBadges, if it is there.
func (t *Tx) UnlistBadge(seq uint64) error {
	e, err := t.Event(seq)
	if err != nil {
		return err
	}
	tap, _ := e.Detail.(attendance.Tap)
	return t.delete(bucketCards, keyBadge(seq, tap))
}

// DropBadge deletes what OpenBadge has stored.
func (t *Tx) DropBadge(seq uint64) error {
	return errors.Join(t.delete(bucketOpen, keySeq(seq)), t.UnlistBadge(seq))
}
