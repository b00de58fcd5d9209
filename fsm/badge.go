package fsm

import "hadir/attendance"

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
		for _, seq := range a.UnknownBadges(a.today(), id) {
			if len(reviews) == maxPerCommand {
				break
			}
			reviews = append(reviews, seq)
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

// acceptIfServed accepts the review of an unknown badge, if the device that has read it serves the user.
func (a *applier) acceptIfServed(seq, user uint64) error {
	e, err := a.Event(seq)
	if err != nil {
		return err
	}
	served, err := a.serves(e.Principal.ID, user)
	if served {
		_, err = a.resolve(attendance.Resolve{Seq: seq, Accept: true})
	}
	return err
}

// serves reports whether a device may check a user in. For a badge, only the state machine knows the user.
func (a *applier) serves(device, user uint64) (bool, error) {
	token, ok, err := found(a.Token(device))
	return ok && (len(token.Groups) == 0 || a.TakesPart(user, token.Groups)), err
}
