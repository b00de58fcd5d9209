package access

import (
	"context"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// SignOut ends the caller's sign-in on all nodes. It needs a quorum.
func (c *Caller) SignOut(ctx context.Context, key string) error {
	_, err := c.Change(ctx, key, attendance.EndSignIn(c.claims.SignIn()))
	return err
}

// SignOutOnce ends the caller's sign-in under a new key, for a request that is never repeated.
func (c *Caller) SignOutOnce(ctx context.Context) error {
	_, err := c.Step(ctx, attendance.EndSignIn(c.claims.SignIn()))
	return err
}

// SignOutEverywhere ends all sign-ins of the caller.
func (c *Caller) SignOutEverywhere(ctx context.Context, key string) error {
	_, err := c.Change(ctx, key, attendance.BumpSignInEpoch{UserID: c.User.ID})
	return err
}

// EndSignIn ends a sign-in that Sessions has returned, and reports whether it is the caller's own. id is the text of an
// attendance.SignInID.
func (c *Caller) EndSignIn(ctx context.Context, key string, user uint64, id string) (own bool, err error) {
	if err := c.Need(ctx, user); err != nil {
		return false, err
	}
	number, err := strconv.ParseUint(id, 16, 64)
	if err != nil {
		return false, store.ErrNotFound
	}
	if c.IsCurrent(user, attendance.SignInID(number)) {
		return true, c.SignOut(ctx, key)
	}

	var stored store.SignIn
	err = c.Find(ctx, func(s *Scope) (err error) {
		stored, err = s.tx.SignIn(user, attendance.SignInID(number))
		return err
	})
	if err != nil {
		return false, err
	}
	_, err = c.Change(ctx, key, attendance.EndSignIn(stored.SignIn))
	return false, err
}

// SignOutAll ends the sign-ins of all users. It first replaces the secret that signs the tokens of sign-ins. Raising
// the sign-in epoch, the counter that invalidates older tokens, would not be enough, because an attacker who has stolen
// the secret can sign a token with any epoch.
func (c *Caller) SignOutAll(ctx context.Context, key string) error {
	secret, err := NewSecret(c.cluster.Rand)
	if err != nil {
		return err
	}
	result, err := c.Change(ctx, key, secret)
	if err != nil || result.Outcome.Replayed {
		return err
	}

	// A new epoch removes the ended sign-ins from the users' lists. This command has no Sender, because the new secret
	// has ended the caller's sign-in, too.
	if key, err = NewKey(c.cluster.Rand); err != nil {
		return err
	}
	bump, err := c.Command(key, attendance.BumpSignInEpoch{})
	if err != nil {
		return err
	}
	_, err = c.decide(ctx, bump)
	return err
}
