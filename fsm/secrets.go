package fsm

import "github.com/hadir-school/hadir/attendance"

// A guardian's link to a child's page and the code on a printed card are both secrets. This file replaces them for many
// people at once, for example after the printouts of a class were lost.

// replaceSecrets stores a new guardian link or printed card for each of b.Users, which invalidates the old one. The
// only reason for a refusal is an unknown group, so the command is never applied in part.
func (a *applier) replaceSecrets(b attendance.ReplaceSecrets) (attendance.Outcome, error) {
	_, ok, err := found(a.Group(b.GroupID))
	if err != nil {
		return attendance.Outcome{}, err
	}
	if !ok {
		return a.refuse(attendance.UnknownGroup, b.GroupID)
	}

	replace := a.withoutKey().replaceLink
	if b.Kind == attendance.PrintedCards {
		replace = a.withoutKey().replaceCard
	}
	for _, user := range b.Users {
		if err := replace(b, user); err != nil {
			return attendance.Outcome{}, err
		}
	}

	subject := attendance.Holders{Group: b.GroupID}.String()
	return a.decide(attendance.AuditNoted, attendance.AuditNote{Action: b.Kind.ReplacedAction(), Subject: subject})
}

// replaceLink replaces a user's guardian link. It skips a user without a link, such as a user who was just erased.
func (a *applier) replaceLink(b attendance.ReplaceSecrets, user uint64) error {
	old, _, err := a.Link(user)
	if _, _, err := found(old, err); err != nil || !old.IsIssued() {
		return err
	}

	_, err = a.putLink(b.LinkFor(user))
	return err
}

// replaceCard replaces the code of a user's printed card. It skips a user without such a card.
func (a *applier) replaceCard(b attendance.ReplaceSecrets, user uint64) error {
	old, _, err := a.user(user)
	if err != nil || old.PrintedCard == "" {
		return err
	}

	u := old
	u.PrintedCard, u.UpdatedAt = b.CardFor(user), a.Meta().Clock
	if err := a.saveUser(u, old); err != nil {
		return err
	}
	_, err = a.decide(attendance.UserUpdated, attendance.UserChange{User: u})
	return err
}
