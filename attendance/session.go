package attendance

import (
	"errors"
	"fmt"
)

// Limits of the stored sessions of one user.
const (
	// MaxListedSessions bounds the list. Older sessions stay valid.
	MaxListedSessions = 50
	// MaxEndedSessions bounds those that were ended before they expire. One more ends all sessions of the user.
	MaxEndedSessions = 1_000
)

// MaxSessionLife is how long a token of a session lasts at most.
const MaxSessionLife = 30 * DayMillis

// SessionID distinguishes the sessions of a user. It is random, and no secret.
type SessionID uint64

// String returns the id in hexadecimal, as in the API.
func (id SessionID) String() string { return fmt.Sprintf("%016x", uint64(id)) }

// SignIn is one sign-in of a user, which the API calls a session. Its signed token makes it valid, so it needs no
// command.
type SignIn struct {
	UserID  uint64
	ID      SessionID
	Epoch   uint64 // of the user's sessions
	Global  uint64 // epoch of all sessions
	Issued  Millis // the time of the sign-in, also after an extension
	Expires Millis
	Device  string // browser and operating system; "" if they are unknown
}

// Outdated reports whether a later epoch, of the user or of all sessions, has ended the session.
func (s SignIn) Outdated(u User, global uint64) bool {
	return s.Epoch < u.SessionEpoch || s.Global < global
}

func (s SignIn) check() error {
	if !inRange(s.Issued) || !inRange(s.Expires) {
		return errors.New("a time is out of range")
	}
	return errors.Join(need("user id", s.UserID), CheckText("device", s.Device, MaxName))
}

// ListSession adds a session to the list of its user, unless it has ended. From ExtensionLevel on, a later expiry
// extends a stored session, and an ended one stays ended for that long.
type ListSession SignIn

// EndSession ends one session, listed or not.
type EndSession SignIn

func (b ListSession) check() error { return SignIn(b).check() }
func (b EndSession) check() error  { return SignIn(b).check() }
