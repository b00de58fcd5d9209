package people

import (
	"time"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/input"
)

// firstPasswordWindow is how long a sign-in proves that its user knows the temporary password. It is short, because the
// browser may be left unattended.
const firstPasswordWindow = 10 * time.Minute

// HasJustTypedTemporaryPassword reports whether the caller may replace a temporary password without typing it again.
// After a sign-in at 07:00, that holds until 07:10. Setting a password ends all sessions, so the sign-in was made with
// the current password.
func HasJustTypedTemporaryPassword(c *access.Caller, now time.Time) bool {
	return c.HasTemporaryPassword && now.Sub(c.Claims().Issued.Time()).Abs() < firstPasswordWindow
}

// ReadFirstPassword reads the caller's new password from a form without the current password. Check
// HasJustTypedTemporaryPassword first.
func ReadFirstPassword(in *input.Body, c *access.Caller) (PasswordChange, error) {
	text, ok := password.ReadNew(in)
	in.Require("password", ok)
	return PasswordChange{User: c.User.ID, Password: text}, in.Done()
}
