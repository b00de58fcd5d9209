package attendance

import (
	"errors"
	"fmt"
)

// Limits of the stored sign-ins of one user.
const (
	// MaxListedSignIns limits the sign-ins that are listed for a user. Older sign-ins stay valid.
	MaxListedSignIns = 50
	// MaxEndedSignIns limits the sign-ins that were ended but have not expired yet. Exceeding it ends all of the user's
	// sign-ins.
	MaxEndedSignIns = 1_000
)

// MaxSignInLife is the maximum lifetime of a sign-in token.
const MaxSignInLife = 30 * DayMillis

// SignInID identifies one of a user's sign-ins. It is random, but not secret.
type SignInID uint64

// String returns the id in hexadecimal, as in the API.
func (id SignInID) String() string { return fmt.Sprintf("%016x", uint64(id)) }

// SignIn is a user's sign-in. Its signed token is enough to make it valid, so signing in requires no command.
type SignIn struct {
	UserID  uint64
	ID      SignInID
	Epoch   uint64 // epoch of the user's sign-ins
	Global  uint64 // epoch of all sign-ins
	Issued  Millis // the time of the sign-in, also after an extension
	Expires Millis
	Device  string // browser and operating system; "" if they are unknown
}

// Outdated reports whether a later epoch, of the user or of all sign-ins, has ended the sign-in. An epoch is a counter
// that [BumpSignInEpoch] raises in order to end all sign-ins that were issued before.
func (s SignIn) Outdated(u User, global uint64) bool {
	return s.Epoch < u.SignInEpoch || s.Global < global
}

func (s SignIn) check() error {
	if !inRange(s.Issued) || !inRange(s.Expires) {
		return errors.New("a time is out of range")
	}
	return errors.Join(need("user id", s.UserID), CheckText("device", s.Device, MaxName))
}

// ListSignIn is the command that adds a sign-in to its user's list, unless the sign-in has ended. From ExtensionLevel
// on, a later expiry extends a stored sign-in. An ended sign-in then remains revoked until the new expiry.
type ListSignIn SignIn

// EndSignIn ends one sign-in, listed or not.
type EndSignIn SignIn

func (b ListSignIn) check() error { return SignIn(b).check() }
func (b EndSignIn) check() error  { return SignIn(b).check() }
