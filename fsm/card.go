package fsm

import "hadir/attendance"

// maxPerCard bounds the check-ins that one command accepts for a card. Further ones wait for a person.
const maxPerCard = 16

// acceptCard accepts today's check-ins of a user's new card.
func (a *applier) acceptCard(u attendance.User) error {
	if u.Card == "" || !u.Active || a.sentBy(u.ID) {
		return nil
	}
	var reviews []uint64 // collected first, because each decision deletes its row
	for _, seq := range a.UnknownCards(a.today(), u.Card) {
		if reviews = append(reviews, seq); len(reviews) == maxPerCard {
			break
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

// acceptIfServed accepts the review of an unknown card, if the device that has read it serves the user.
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

// serves reports whether a device may check a user in. For a card, only the state machine knows the user.
func (a *applier) serves(device, user uint64) (bool, error) {
	token, ok, err := found(a.Token(device))
	return ok && (len(token.Groups) == 0 || a.TakesPart(user, token.Groups)), err
}
