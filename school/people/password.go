package people

import (
	"context"
	"errors"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/cluster"
	"hadir/school/access"
	"hadir/school/input"
	"hadir/school/password"
	"hadir/store"
)

// PasswordChange sets a user's password.
type PasswordChange struct {
	User     uint64
	Password string
	Current  *string // is checked if it is set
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
	if ok && c.MustChangePassword && text == current {
		in.Wrong("password", invalid.NoChange)
	}
	return change, in.Done()
}

// CheckPassword returns an invalid.Field unless a text can be the new password of a user, who has id 0 if they are new.
func CheckPassword(ctx context.Context, c *access.Caller, u attendance.User, text string) error {
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		// A user that this node lacks is for the cluster to judge.
		if stored, err := s.User(u.ID); err == nil {
			u = stored
		} else if !errors.Is(err, store.ErrNotFound) {
			return err
		}
		return password.Check(text, password.NamesOf(u, s.Params().School)...)
	})
	return err
}

// SetPassword stores the hash of a user's password, and so ends all their sessions. Check PasswordChange.Current first.
func SetPassword(ctx context.Context, c *access.Caller, key string, user uint64, hash string) (cluster.Result, error) {
	return c.Change(ctx, key, attendance.SetPassword{UserID: user, PasswordHash: hash})
}
