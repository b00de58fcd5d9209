package access

import (
	"encoding/binary"
	"io"

	"github.com/hadir-school/hadir/attendance"
)

// Marks are the properties of a session that are known only at sign-in. They are part of the session's id, so the
// token's signature covers them, they need no quorum, and nodes of release 0.4.0 accept such a session.
//
// From the left, an id consists of a 22-bit tag, two marks and 40 random bits. An id from release 0.4.0 is entirely
// random, so one in four million has the tag by chance.
type Marks struct {
	IsChecked   bool // the sign-in has set the other marks
	IsGuessable bool // the password; see password.Names
	FromOutside bool // the sign-in has come through a tunnel
}

const (
	randomBits   = 40
	guessableBit = 1 << randomBits
	outsideBit   = guessableBit << 1
	tagShift     = randomBits + 2
	marksTag     = 0x1a_b1d5
)

// NewSessionID returns the id of a session with a checked password.
func NewSessionID(rand io.Reader, m Marks) (attendance.SessionID, error) {
	random, err := RandomBytes(rand, 8)
	if err != nil {
		return 0, err
	}

	id := marksTag<<tagShift | binary.BigEndian.Uint64(random)>>(64-randomBits)
	if m.IsGuessable {
		id |= guessableBit
	}
	if m.FromOutside {
		id |= outsideBit
	}
	return attendance.SessionID(id), nil
}

// MarksOf returns the marks of a session. They are zero for one of an earlier release.
func MarksOf(id attendance.SessionID) Marks {
	if id>>tagShift != marksTag {
		return Marks{}
	}
	return Marks{IsChecked: true, IsGuessable: id&guessableBit != 0, FromOutside: id&outsideBit != 0}
}

// MayBeGuessed reports whether the caller has a session whose password is guessable, or was never checked.
func (c *Caller) MayBeGuessed() bool {
	m := MarksOf(c.claims.ID)
	return c.HasSession() && (m.IsGuessable || !m.IsChecked)
}
