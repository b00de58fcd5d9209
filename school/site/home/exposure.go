package home

import (
	"context"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// This file protects accounts with guessable passwords once the school is reachable from the internet. With the setting
// GuardPasswords, such a password still works on the school's network, but counts as wrong for requests from the
// internet.

// MayBeStranger reports whether a request may come from an untrusted client on the internet. That holds for every
// request to a server that is itself public. It also holds if isOutside is set: a tunnel has forwarded the request to
// the outside listener, the restricted port for the internet.
//
// The rate limits on wrong passwords, and on wrong digits at a guardian's link, depend on this result. Which routes are
// closed depends only on the listener.
func MayBeStranger(tx *store.ReadTx, h hosting.Hosting, isOutside bool) (bool, error) {
	if isOutside {
		return true, nil
	}
	s, err := Read(tx, h)
	if err != nil {
		return false, err
	}
	return s.IsDirect, nil
}

// RefusesGuessable reports whether a guessable password counts as wrong for a request. A hosted school, which an
// operator runs on a public server, cannot turn this off.
func RefusesGuessable(tx *store.ReadTx, h hosting.Hosting, isOutside bool) (bool, error) {
	if !h.IsOn() && !settings.GuardPasswords.IsOn(tx) {
		return false, nil
	}
	return MayBeStranger(tx, h, isOutside)
}

// CheckSession returns access.ErrNoSession if guessable passwords are refused for this request, and the caller's
// session may have been opened with one.
func CheckSession(tx *store.ReadTx, c *access.Caller) error {
	isRefused, err := RefusesGuessable(tx, c.Hosting(), c.ThroughTunnel())
	if err != nil {
		return err
	}
	if isRefused && c.MayBeGuessed() {
		return access.ErrNoSession
	}
	return nil
}

// ErrOwnPassword is the problem of a change that might lock its own administrator out of a public server.
var ErrOwnPassword = problem.New(problem.CodeNotNow,
	"This could lock you out. Sign out and in again, and change your password if you are asked to.")

// CheckGuard returns ErrOwnPassword if the caller may not turn settings.GuardPasswords on yet.
func CheckGuard(ctx context.Context, c *access.Caller) error {
	return items.For(c).View(ctx, func(tx *store.ReadTx) error {
		s, err := Stored(tx)
		if err != nil {
			return err
		}
		if s.IsDirect && c.MayBeGuessed() {
			return ErrOwnPassword
		}
		return nil
	})
}

// guardPasswords runs before a choice of remote access is saved. It turns settings.GuardPasswords on if the choice
// opens a closed school, or newly allows sign-ins from the internet. It returns ErrOwnPassword if that could lock the
// caller out.
func guardPasswords(ctx context.Context, c *access.Caller, way Way, admitsMembers bool) error {
	var before Settings
	var isOn bool
	err := items.For(c).View(ctx, func(tx *store.ReadTx) (err error) {
		isOn = settings.GuardPasswords.IsOn(tx)
		before, err = Stored(tx)
		return err
	})
	if err != nil || way == Closed {
		return err
	}

	next := Settings{IsOpen: way == Tunnel, IsDirect: way == Direct, AdmitsMembers: admitsMembers}
	// opens is whether remote access was closed until now, or newly accepts passwords.
	opens := before.Way() == Closed || next.takesPasswords() && !before.takesPasswords()
	// At a public server, every request counts as from the internet, including those of the caller.
	if next.IsDirect && (isOn || opens) && c.MayBeGuessed() {
		return ErrOwnPassword
	}
	if opens && !isOn {
		_, err = c.Step(ctx, settings.GuardPasswords.Put(true))
	}
	return err
}

// takesPasswords reports whether people may sign in from the internet.
func (s Settings) takesPasswords() bool { return s.IsDirect || s.IsOpenToMembers() }
