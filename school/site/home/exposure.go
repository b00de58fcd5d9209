package home

import (
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// This file protects accounts with guessable passwords once the school is reachable from the internet. Such a password
// still works on the school's network, but counts as wrong for requests from the internet.

// MayBeStranger reports whether a request may come from an untrusted client on the internet. That holds for every
// request to a server that is itself public. It also holds if isOutside is set: a tunnel has forwarded the request to
// the outside listener, the restricted port for the internet.
//
// Such a request has stricter limits on wrong passwords and on wrong digits at a guardian's link, cannot use a
// guessable password, and does not show that its sender is at school. Which routes are closed depends only on the
// listener.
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

// CheckSignIn returns access.ErrNoSignIn if the request may come from the internet, and the caller's sign-in may have
// been opened with a guessable password.
func CheckSignIn(tx structure.Reader, c *access.Caller) error {
	isExposed, err := MayBeStranger(unchecked.Tx(tx), c.Hosting(), c.ThroughTunnel())
	if err != nil {
		return err
	}
	if isExposed && c.MayBeGuessed() {
		return access.ErrNoSignIn
	}
	return nil
}

// ErrOwnPassword is the problem of a change that might lock its own administrator out of a public server.
var ErrOwnPassword = problem.New(problem.CodeNotNow,
	"This could lock you out. Sign out and in again, and change your password if you are asked to.")
