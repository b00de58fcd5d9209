package attendance

import (
	"errors"
	"fmt"
)

// Limits of the stored login sessions of one user. In this file, "session" never means a block of school hours.
const (
	// MaxListedSignIns limits the sessions that are listed for a user. Older sessions stay valid.
	MaxListedSignIns = 50
	// MaxEndedSignIns limits the sessions that were ended but have not expired yet. Exceeding it ends all of the
	// user's sessions.
	MaxEndedSignIns = 1_000
)

// MaxSignInLife is the maximum lifetime of a session token.
const MaxSignInLife = 30 * DayMillis

// SignInID identifies one of a user's login sessions. It is random, but not secret.
type SignInID uint64

// String returns the id in hexadecimal, as in the API.
func (id SignInID) String() string { return fmt.Sprintf("%016x", uint64(id)) }

// SignIn is a user's login session. Its signed token is enough to make it valid, so signing in requires no command.
type SignIn struct {
	UserID  uint64
	ID      SignInID
	Epoch   uint64 // epoch of the user's sessions
	Global  uint64 // epoch of all sessions
	Issued  Millis // the time of the sign-in, also after an extension
	Expires Millis
	Device  string // browser and operating system; "" if they are unknown
}

// Outdated reports whether a later epoch, of the user or of all sessions, has ended the session. An epoch is a counter
// that [BumpSignInEpoch] raises in order to end all sessions that were issued before.
func (s SignIn) Outdated(u User, global uint64) bool {
	return s.Epoch < u.SignInEpoch || s.Global < global
}

func (s SignIn) check() error {
	if !inRange(s.Issued) || !inRange(s.Expires) {
		return errors.New("a time is out of range")
	}
	return errors.Join(need("user id", s.UserID), CheckText("device", s.Device, MaxName))
}

// ListSignIn is the command that adds a login session to its user's list, unless the session has ended. From
// ExtensionLevel on, a later expiry extends a stored session. An ended session then remains revoked until the new
// expiry.
type ListSignIn SignIn

// EndSignIn ends one session, listed or not.
type EndSignIn SignIn

func (b ListSignIn) check() error { return SignIn(b).check() }
func (b EndSignIn) check() error  { return SignIn(b).check() }
