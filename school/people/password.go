package people

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/site/letterhead"
	"github.com/hadir-school/hadir/school/structure"
)

// PasswordChange sets a user's password.
type PasswordChange struct {
	User     uint64
	Password string
	Current  *string // the current password, which the caller must verify; nil if the request has none
}

// ReadPasswordChange reads the password fields of a form or a body. Callers must know
// their own current password.
func ReadPasswordChange(in *input.Body, c *access.Caller, user uint64) (PasswordChange, error) {
	text, ok := password.ReadNew(in)
	in.Require("password", ok)
	change := PasswordChange{User: user, Password: text}
	current, hasCurrent := in.Text("current_password", password.MaxLen)
	if hasCurrent {
		change.Current = &current
	}
	if user == c.User.ID {
		in.Require("current_password", hasCurrent)
	}
	// A temporary password, which another person has set, must be replaced by a different one.
	if ok && c.HasTemporaryPassword && text == current {
		in.Wrong("password", invalid.NoChange)
	}
	return change, in.Done()
}

// SetPassword stores the hash of a user's password, and so ends all their sessions. Check PasswordChange.Current first.
func SetPassword(ctx context.Context, c *access.Caller, key string, user uint64, hash string) (cluster.Result, error) {
	return c.Change(ctx, key, attendance.SetPassword{UserID: user, PasswordHash: hash})
}

// npsnPattern matches the national number of a school (NPSN). It has no field of its own, so it is searched for in the
// letterhead.
var npsnPattern = regexp.MustCompile(`[0-9]{7,}`)

// OwnNames returns the names and numbers of a user and of the school, of which no password may be made.
func OwnNames(tx structure.Reader, u attendance.User) (password.Names, error) {
	l, err := letterhead.Get(tx)
	if err != nil {
		return nil, err
	}

	// NIS and NISN are a pupil's school and national numbers, and NIP is a civil servant's number.
	own := password.Names{u.Name, u.Email, u.Login, u.NIS, u.NISN, u.NIP, u.Card, tx.Params().School, l.Phone, l.NIP}
	lines := strings.Join(slices.Concat(l.Above, l.Address), " ")
	return append(own, npsnPattern.FindAllString(lines, -1)...), nil
}
