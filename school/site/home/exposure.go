package home

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// MayBeStranger reports whether a request may come from anyone on the internet. That holds at the outside listener,
// and for every request to a server that is itself public. The limits on wrong passwords and digits follow it. The
// closed routes follow the listener alone.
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

// RefusesGuessable reports whether a guessable password counts as wrong for a request. A hosted school has no choice.
func RefusesGuessable(tx *store.ReadTx, h hosting.Hosting, isOutside bool) (bool, error) {
	if !h.IsOn() && !settings.GuardPasswords.IsOn(tx) {
		return false, nil
	}
	return MayBeStranger(tx, h, isOutside)
}

// CheckSession returns access.ErrNoSession if the password that has opened the caller's session may count as wrong for
// the request.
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

// CheckGuard returns ErrOwnPassword or cluster.ErrUpgrading if the caller may not turn settings.GuardPasswords on yet.
func CheckGuard(ctx context.Context, c *access.Caller) error {
	return items.For(c).View(ctx, func(tx *store.ReadTx) error {
		if tx.Meta().Level < attendance.PasswordGuardLevel {
			return cluster.ErrUpgrading
		}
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

// guardPasswords prepares the choice of a way. It turns settings.GuardPasswords on if the choice opens the school, or
// is the first to admit passwords from the internet. A school that opens during an upgrade is asked later.
func guardPasswords(ctx context.Context, c *access.Caller, way Way, admitsMembers bool) error {
	var before Settings
	var isOn, isUpgrading bool
	err := items.For(c).View(ctx, func(tx *store.ReadTx) (err error) {
		isOn = settings.GuardPasswords.IsOn(tx)
		isUpgrading = tx.Meta().Level < attendance.PasswordGuardLevel
		before, err = Stored(tx)
		return err
	})
	if err != nil || way == Closed || isUpgrading {
		return err
	}

	next := Settings{IsOpen: way == Tunnel, IsDirect: way == Direct, AdmitsMembers: admitsMembers}
	opens := before.Way() == Closed || next.takesPasswords() && !before.takesPasswords()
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
