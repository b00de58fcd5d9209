package access

import (
	"encoding/binary"
	"io"

	"github.com/hadir-school/hadir/attendance"
)

// SignInFlags are flags that are known only when a user signs in, such as whether the password is guessable. They are
// encoded in the sign-in's id. So the token's signature covers them, and they need no quorum.
//
// From the highest bit down, an id consists of the 22 bits of flagsTag, two flags and 40 random bits. A cookie from
// release 0.4.0 or earlier has an entirely random id, so one in four million has the tag by chance.
type SignInFlags struct {
	IsChecked   bool // the id has the tag, so the other fields are known
	IsGuessable bool // the password is made of known names; see password.Names
	FromOutside bool // the sign-in has come from the internet, through a tunnel
}

const (
	randomBits   = 40
	guessableBit = 1 << randomBits
	outsideBit   = guessableBit << 1
	tagShift     = randomBits + 2
	flagsTag     = 0x1a_b1d5 // an arbitrary pattern that identifies an id with flags
)

// NewSignInID returns a random sign-in id that encodes m. [FlagsOf] always reports IsChecked for it.
func NewSignInID(rand io.Reader, m SignInFlags) (attendance.SignInID, error) {
	random, err := RandomBytes(rand, 8)
	if err != nil {
		return 0, err
	}

	id := flagsTag<<tagShift | binary.BigEndian.Uint64(random)>>(64-randomBits)
	if m.IsGuessable {
		id |= guessableBit
	}
	if m.FromOutside {
		id |= outsideBit
	}
	return attendance.SignInID(id), nil
}

// FlagsOf returns the flags in a sign-in id. They are zero for an id from a release without flags.
func FlagsOf(id attendance.SignInID) SignInFlags {
	if id>>tagShift != flagsTag {
		return SignInFlags{}
	}
	return SignInFlags{IsChecked: true, IsGuessable: id&guessableBit != 0, FromOutside: id&outsideBit != 0}
}

// MayBeGuessed reports whether the caller has a sign-in whose password is guessable, or was never checked.
func (c *Caller) MayBeGuessed() bool {
	m := FlagsOf(c.claims.ID)
	return c.HasSignIn() && (m.IsGuessable || !m.IsChecked)
}
