package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A badge is what a device reads to identify a person: a card, a barcode or a PIN. A check-in with a badge that no user
// holds waits for a review. This file accepts such check-ins when the badge is assigned. For example, a pupil scans a
// new card at 06:50, and the office assigns the card to her at 09:00. She then counts as arrived at 06:50.

// maxAcceptedPerCommand limits the check-ins that one call of acceptBadges accepts. The rest need a manual review.
const maxAcceptedPerCommand = 16

// acceptBadges accepts today's waiting check-ins for each badge that was just assigned to u. old is the user before the
// change. It accepts nothing for users who assign a badge to themselves.
func (a *applier) acceptBadges(u, old attendance.User) error {
	assigned := slices.DeleteFunc(u.Identifiers(), func(id attendance.Identifier) bool {
		return !id.Kind.IsBadge() || old.Has(id)
	})
	return a.acceptWaiting(u, assigned, a.today(), maxAcceptedPerCommand)
}

// acceptWaiting accepts at most limit waiting check-ins with the badges of u, from the day since until today.
func (a *applier) acceptWaiting(
	u attendance.User, badges []attendance.Identifier, since attendance.Day, limit int,
) error {
	if !u.Active || a.sentBy(u.ID) {
		return nil
	}
	var reviews []uint64 // collected first, because each decision deletes its row
	for _, id := range badges {
		// The loop sets id.Value to each spelling in turn.
		for _, id.Value = range a.spellings(id) {
			for day := since; day <= a.today(); day++ {
				for _, seq := range a.UnknownBadges(day, id) {
					if len(reviews) == limit {
						break
					}
					reviews = append(reviews, seq)
				}
			}
		}
	}

	reviewer := a.withoutKey()
	for _, seq := range reviews {
		if err := reviewer.acceptIfServed(seq, u.ID); err != nil {
			return err
		}
	}
	return nil
}

// spellings returns the values that a device may have sent for a badge. A fingerprint reader may send the PIN 7 as 007,
// so a PIN has one spelling for each number of leading zeros. Only the exact value counts for a card, for a PIN that
// differs from another user's only by such zeros, and in log entries from before attendance.MemoryLevel introduced this
// rule.
func (a *applier) spellings(id attendance.Identifier) []string {
	if id.Kind != attendance.MachinePIN || a.level < attendance.MemoryLevel || len(a.PINHolders(id.Value)) > 1 {
		return []string{id.Value}
	}
	return slices.Collect(attendance.PINSpellings(id.Value))
}

// userOf returns the user of a check-in, or 0 if its badge has no holder.
func (a *applier) userOf(b attendance.CheckIn) (uint64, error) {
	if !b.ByBadge() {
		return b.UserID, nil
	}
	return a.HolderIDFor(a.level, b.Badge)
}

// acceptIfServed accepts the waiting check-in with the event number seq, provided that the device that read the badge
// may check the user in.
func (a *applier) acceptIfServed(seq, user uint64) error {
	e, err := a.Event(seq)
	if err != nil {
		return err
	}
	served, err := a.serves(e.Principal.ID, user)
	if err != nil || !served {
		return err
	}
	_, err = a.resolve(attendance.Resolve{Seq: seq, Accept: true})
	return err
}

// serves reports whether a device may check a user in: it is limited to no groups, or to a group of that user. The
// receiving node cannot check this for a badge, because the badge's holder is determined only at the decision.
func (a *applier) serves(device, user uint64) (bool, error) {
	token, ok, err := found(a.Token(device))
	if err != nil {
		return false, err
	}
	return ok && (len(token.Groups) == 0 || a.TakesPart(user, token.Groups)), nil
}
