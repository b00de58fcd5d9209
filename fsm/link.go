package fsm

import (
	"cmp"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Guardians have no accounts. Each pupil instead has a link, a secret URL at which the guardians view attendance and
// request leave. To open it on a new device, a guardian enters digits of their phone number, which is called a try.
// This file stores links, and limits what a guardian's device may change. Links, guardians and leave requests are all
// stored as facts, the general form of entered data.

// putLink applies a change to a pupil's link, such as a new secret or a try. Tries are counted in the replicated state,
// so a guesser gains nothing by using several nodes.
func (a *applier) putLink(command attendance.Link) (attendance.Outcome, error) {
	if _, reason, err := a.changeableUser(command.UserID); err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, 0, err)
	}
	old, id, err := a.Link(command.UserID)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return attendance.Outcome{}, err
	}
	link, reason := old.With(command, a.today())
	if reason != attendance.NoReason {
		return a.refuse(reason, id)
	}
	if a.level >= attendance.SlipLevel {
		link = link.Renewed(a.today())
	}

	typ := attendance.FactUpdated
	if id == 0 {
		typ = attendance.FactCreated
	}
	return a.saveFact(typ, attendance.Fact{ID: id, Content: link})
}

// noteOlderSlips stores [attendance.OlderSlipsItem] if level raises a state with links to SlipLevel or beyond. Their
// slips have no date, and get their time from the upgrade.
func (a *applier) noteOlderSlips(level uint32) error {
	m := a.Meta()
	if m.Level >= attendance.SlipLevel || level < attendance.SlipLevel {
		return nil
	}
	if !a.HasLinks() {
		return nil
	}
	return a.PutItem(attendance.Item{Name: attendance.OlderSlipsItem, Value: []byte("true"), Version: m.Seq})
}

// admitGuardian returns the reason to refuse a guardian's command, or NoReason. Command.Check has already limited it to
// a try, a choice of messages, a request for leave, the withdrawal of a request, or a photo of a letter.
func (a *applier) admitGuardian() (attendance.Reason, error) {
	put, _ := a.Body.(attendance.PutFact)
	// A try has no session yet. It carries the link's secret instead.
	if _, isTry := put.Content.(attendance.Link); isTry {
		return attendance.NoReason, nil
	}
	reason, err := CheckGuardian(a.ReadTx, a.Principal.ID, a.Sender)
	// With a valid session, only the update of an existing fact needs further checks.
	if err != nil || reason != attendance.NoReason || put.ID == 0 {
		return reason, err
	}

	old, _, err := found(a.Fact(put.Kind(), put.ID))
	if err != nil {
		return attendance.NoReason, err
	}
	if g, ok := put.Content.(attendance.Guardian); ok {
		return a.admitChoice(old, g)
	}

	before, _ := old.Content.(attendance.Note)
	note, _ := put.Content.(attendance.Note)
	if !a.isWithdrawal(before, note) {
		return attendance.FactChanged, nil
	}
	return attendance.NoReason, nil
}

// admitChoice returns the reason to refuse a guardian's update of a guardian fact, or NoReason. The update may change
// only the Choice of messages, and only for the phone number with which the guardian opened the link.
func (a *applier) admitChoice(old attendance.Fact, g attendance.Guardian) (attendance.Reason, error) {
	link, err := OpenLink(a.ReadTx, g.UserID)
	if err != nil {
		return attendance.NoReason, err
	}

	stored, _ := old.Content.(attendance.Guardian)
	stored.Choice = g.Choice
	if stored != g || link.SignIn(g.Phone) != a.Sender.SignIn {
		return attendance.FactChanged, nil
	}
	return attendance.NoReason, nil
}

// storedGuardian returns g as it is to be stored in place of old. Only a guardian can set the Choice of messages. An
// update by the school keeps the old Choice, or resets it if the phone number changes.
func (a *applier) storedGuardian(old attendance.Fact, g attendance.Guardian) attendance.Guardian {
	if a.Principal.Kind == attendance.GuardianPrincipal {
		return g
	}

	g.Choice = attendance.Choice{}
	if before, _ := old.Content.(attendance.Guardian); before.Phone == g.Phone {
		g.Choice = before.Choice
	}
	return g
}

// CheckGuardian returns the reason to refuse a command from a device of a pupil's guardian, or NoReason. The guardian's
// sign-in ends when the link, the guardian's phone number or the sign-in secret changes. It is suspended while the
// pupil is deactivated.
func CheckGuardian(tx *store.ReadTx, pupil uint64, s attendance.Sender) (attendance.Reason, error) {
	link, ok, errLink := found(OpenLink(tx, pupil))
	secret, _, errSecret := found(tx.Secret(attendance.SignInSecret))
	guardians, err := tx.Guardians(pupil)
	if err := cmp.Or(errLink, errSecret, err); err != nil {
		return attendance.NoReason, err
	}

	for _, f := range guardians {
		g, _ := f.Content.(attendance.Guardian)
		// The session must derive from the current link and from one of the guardians' current numbers, and must be
		// signed with the current secret.
		if ok && g.Phone != "" && link.SignIn(g.Phone) == s.SignIn && s.Secret == secret.ID {
			return attendance.NoReason, nil
		}
	}
	return attendance.SignInEnded, nil
}

// OpenLink returns the link of an active pupil, or store.ErrNotFound. A link is the secret URL at which guardians view
// the pupil's attendance.
func OpenLink(tx *store.ReadTx, pupil uint64) (attendance.Link, error) {
	u, err := tx.User(pupil)
	if err != nil || !u.Active || u.Role != attendance.Student {
		return attendance.Link{}, cmp.Or(err, store.ErrNotFound)
	}
	link, _, err := tx.Link(pupil)
	return link, err
}
