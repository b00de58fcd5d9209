package fsm

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// maxPerCommand bounds the check-ins that one command accepts for new badges. Further ones wait for a person.
const maxPerCommand = 16

// acceptBadges accepts today's check-ins of the badges that a change has set.
func (a *applier) acceptBadges(u, old attendance.User) error {
	if !u.Active || a.sentBy(u.ID) {
		return nil
	}
	var reviews []uint64 // collected first, because each decision deletes its row
	for _, id := range u.Identifiers() {
		if !id.Kind.IsBadge() || old.Has(id) {
			continue
		}
		for _, id.Value = range a.spellings(id) {
			for _, seq := range a.UnknownBadges(a.today(), id) {
				if len(reviews) == maxPerCommand {
					break
				}
				reviews = append(reviews, seq)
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

// spellings returns the values under which devices may have sent a user's badge, and which mean no other user.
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

// acceptIfServed accepts the review of an unknown badge, if the device that has read it serves the user.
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

// serves reports whether a device may check a user in. For a badge, only the state machine knows the user.
func (a *applier) serves(device, user uint64) (bool, error) {
	token, ok, err := found(a.Token(device))
	if err != nil {
		return false, err
	}
	return ok && (len(token.Groups) == 0 || a.TakesPart(user, token.Groups)), nil
}
