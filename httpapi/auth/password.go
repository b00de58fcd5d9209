package auth

import (
	"context"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file changes and confirms the password of a user who is signed in. A change ends all of the user's sign-ins, so
// users who change their own password get a new sign-in.

// Hash returns the hash of a new password, or "" for "". Only a few passwords are hashed at a time, so it may wait.
func (a *Authenticator) Hash(ctx context.Context, text string) (hash string, err error) {
	if text == "" {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*a.Budget)
	defer cancel()
	err = a.hashers.all.Do(ctx, func() error {
		hash, err = a.Cost.Hash(a.Rand, text)
		return err
	})
	return hash, orOverloaded(err)
}

// errWrongCurrent means that the caller's current password was wrong. Its status is not 401, because the sign-in is
// still valid.
var errWrongCurrent = problem.New(problem.CodeWrongPassword, "Nothing was changed.")

// SetPassword changes a password and ends all sign-ins of the user. key is the idempotency key. For the caller's own
// password it returns a new sign-in, or the zero SignIn if this node cannot create that sign-in yet.
func (a *Authenticator) SetPassword(r *Request, key string, change people.PasswordChange) (SignIn, error) {
	if change.Current != nil {
		if err := a.confirm(r, change.User, *change.Current); err != nil {
			return SignIn{}, err
		}
	}
	if err := a.checkOwnChange(r, change); err != nil {
		return SignIn{}, err
	}
	hash, err := a.Hash(r.Context(), change.Password)
	if err != nil {
		return SignIn{}, err
	}
	result, err := people.SetPassword(r.Context(), r.Caller, key, change.User, hash)
	if err != nil || change.User != r.User.ID {
		return SignIn{}, err
	}
	s, err := a.renew(r, change.Password, result)
	if err != nil {
		a.Log.Warn("password was set without a new session", "request", r.ID, "error", err)
		DropCookie(r.Request)
		return SignIn{}, nil
	}
	return s, nil
}

// checkOwnChange validates a change of the caller's own password. It refuses a guessable password where sign-in would
// refuse it too, because that would lock the caller out. If the request omits the current password, it also refuses a
// new password that equals the stored password.
func (a *Authenticator) checkOwnChange(r *Request, change people.PasswordChange) error {
	if change.User != r.User.ID {
		return nil
	}
	acc, err := a.accountOf(r, change.User, change.Password)
	if err != nil {
		return err
	}
	if acc.refused {
		return problem.InvalidField("password", invalid.Common)
	}
	if change.Current != nil || acc.hash == "" {
		return nil
	}

	// Without the current password in the request, only the stored hash shows whether the new password is the same.
	ctx, cancel := context.WithTimeout(r.Context(), 2*a.Budget)
	defer cancel()
	var isSame bool
	err = a.hashers.all.Do(ctx, func() (err error) {
		isSame, err = password.Verify(acc.hash, change.Password)
		return err
	})
	if err != nil {
		return orOverloaded(err)
	}
	if isSame {
		return problem.InvalidField("password", invalid.NoChange)
	}
	return nil
}

// accountOf reads the account of the user with an id.
func (a *Authenticator) accountOf(r *Request, id uint64, text string) (account, error) {
	find := func(tx *store.ReadTx) (attendance.User, error) { return tx.User(id) }
	return a.readAccount(r.Context(), r.Request, text, cluster.Read{}, find)
}

// ConfirmPassword checks the password of the caller again, before an action that a stolen sign-in must not allow.
func (a *Authenticator) ConfirmPassword(r *Request, text string) error {
	if !r.HasSignIn() {
		return access.ErrNeedsSignIn
	}
	return a.confirm(r, r.User.ID, text)
}

// confirm checks the present password of a user. Attempts are limited as at sign-in.
func (a *Authenticator) confirm(r *Request, id uint64, text string) error {
	_, err := a.verify(r.Request, text, func() (account, attempt, error) {
		acc, err := a.accountOf(r, id, text)
		if err != nil {
			return acc, attempt{}, err
		}
		r.SignInAs = journalName(acc.user.SignInName(), true)
		return acc, acc.attemptBy(r.Request, r.Claims()), nil
	})
	if errors.Is(err, ErrWrongPassword) {
		return errWrongCurrent
	}
	return err
}

// renew starts a new sign-in after a change of the caller's password has ended all their sign-ins. Ending all sign-ins
// of a user advances the user's sign-in epoch. The new sign-in gets the epoch from the event of this change, not the
// latest epoch, so a later change ends this sign-in too.
func (a *Authenticator) renew(r *Request, text string, result cluster.Result) (SignIn, error) {
	ctx, cancel := context.WithTimeout(r.Context(), a.Budget)
	defer cancel()
	how := cluster.Read{MinIndex: result.Index}
	acc, err := a.readAccount(ctx, r.Request, text, how, func(tx *store.ReadTx) (attendance.User, error) {
		e, err := tx.Event(result.Outcome.Seq)
		if err != nil {
			return attendance.User{}, err
		}
		change, ok := e.Detail.(attendance.SignInsChange)
		if !ok || change.UserID != r.User.ID {
			return attendance.User{}, fmt.Errorf("event %d sets no password", e.Seq)
		}
		user, err := tx.User(r.User.ID)
		if err != nil {
			return attendance.User{}, err
		}
		user.SignInEpoch = change.Epoch
		return user, nil
	})
	if err != nil {
		return SignIn{}, err
	}
	return a.startSignIn(r.Request, acc)
}
