package auth

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/cluster"
	"hadir/httpapi/password"
	"hadir/httpapi/web"
	"hadir/store"
)

// Config is what an Authenticator needs.
type Config struct {
	Cluster
	Log *slog.Logger
	// SignedIn receives the result of each attempt to sign in: ok, failed, limited or
	// overloaded.
	SignedIn func(result string)
	// Hashers is the number of passwords that are hashed at a time.
	Hashers int
	Cost    password.Cost
}

// waitingPerHasher bounds the sign-ins that wait.
const waitingPerHasher = 128

// Authenticator recognises callers and signs users in. Its methods may be called
// concurrently.
type Authenticator struct {
	Config
	gate       *password.Gate
	failures   *failures
	rates      *rateLimiter[attendance.Principal]
	pairings   *rateLimiter[string] // by network; "" for all together
	tickets    *tickets
	identities identities
	noUser     string // hash that is checked for an unknown user, to take as long
}

// New returns an Authenticator.
func New(c Config) (*Authenticator, error) {
	noUser, err := c.Cost.Hash(c.Rand, "no user has this password")
	if err != nil {
		return nil, err
	}
	return &Authenticator{
		Config: c, gate: password.NewGate(c.Hashers, waitingPerHasher*c.Hashers), failures: newFailures(),
		rates: newRateLimiter[attendance.Principal](), pairings: newRateLimiter[string](),
		tickets: &tickets{byName: make(map[string]ticket)}, noUser: noUser,
	}, nil
}

// MaxLogin bounds the length of a login at sign-in. It is higher than that of an
// identifier, because a longer one is simply wrong.
const MaxLogin = 512

// ErrWrongPassword is the problem of a failed sign-in. It does not reveal what is wrong.
var ErrWrongPassword = web.NewProblem(web.CodeUnauthenticated, "The login or the password is wrong.")

// gated runs f when it is its turn.
func (a *Authenticator) gated(ctx context.Context, f func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, 2*a.Budget)
	defer cancel()
	err := a.gate.Do(ctx, func() error { return f(ctx) })
	if errors.Is(err, password.ErrBusy) {
		return web.NewProblem(web.CodeOverloaded, "Too many people are signing in. Try again in a moment.").Because(err)
	}
	return err
}

// SignIn checks a password and starts a session. login is any identifier that signs in. Neither
// the response nor its time reveals whether it exists.
func (a *Authenticator) SignIn(r *web.Request, login, password string) (s Session, err error) {
	from := r.Address()
	r.SignInAs = journalName(login, false)
	limited := func() error {
		wait := a.failures.wait(a.Clock.Now(), from, login)
		if wait == 0 {
			return nil
		}
		a.SignedIn("limited")
		return tooManyAttempts(wait)
	}
	if err := limited(); err != nil {
		return s, err
	}
	err = a.gated(r.Context(), func(ctx context.Context) error {
		// Other attempts may have failed while this one waited.
		if err := limited(); err != nil {
			return err
		}
		s, err = a.check(ctx, r, login, password)
		return err
	})
	switch {
	case errors.Is(err, ErrWrongPassword):
		a.failures.add(a.Clock.Now(), from, login)
		a.SignedIn("failed")
		a.Log.Info("sign-in failed", "request", r.ID, "from", from)
	case web.IsCode(err, web.CodeOverloaded):
		a.SignedIn("overloaded")
	case err == nil:
		a.SignedIn("ok")
	}
	return s, err
}

// check is the part of SignIn that few do at a time.
func (a *Authenticator) check(ctx context.Context, r *web.Request, login, text string) (Session, error) {
	var user attendance.User
	var by signer
	hash := ""
	_, err := a.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		if by, err = readSigner(tx); err != nil {
			return err
		}
		user, err = tx.Holder(attendance.ParseLogin(login))
		if errors.Is(err, store.ErrNotFound) {
			return nil
		}
		r.SignInAs = journalName(login, true)
		if user.Active {
			hash = tx.PasswordHash(user.ID)
		}
		return err
	})
	if err != nil {
		return Session{}, err
	}
	known := hash != ""
	if !known {
		hash = a.noUser
	}
	right, err := password.Verify(hash, text)
	if err != nil {
		return Session{}, fmt.Errorf("user %d: %w", user.ID, err)
	}
	if !known || !right {
		return Session{}, ErrWrongPassword
	}
	return a.newSession(user, by)
}

// maxJournalName bounds what the journal keeps of a login.
const maxJournalName = 64

// journalName returns the login of a sign-in attempt for the journal. People type their password
// into the wrong field, so a text is kept only if it has an @ or belongs to a user.
func journalName(login string, known bool) string {
	if !known && !strings.Contains(login, "@") {
		return "(not shown)"
	}
	return web.Shorten(attendance.Fold(strings.ToValidUTF8(login, "?")), maxJournalName)
}

// minPassword is the minimum length of a new password in bytes.
const minPassword = 8

// CheckPassword returns an invalid.Field unless a text can be a new password.
func CheckPassword(text string) error {
	switch {
	case len(text) < minPassword:
		return invalid.New("password", invalid.TooShort, minPassword)
	case len(text) > password.MaxLen:
		return invalid.New("password", invalid.TooLong, password.MaxLen)
	}
	return nil
}

// NewPassword reads the field password, which can be a new password.
func NewPassword(in *web.Body) (text string, ok bool) {
	text, ok = in.Text("password", password.MaxLen)
	if ok {
		in.Check(CheckPassword(text))
	}
	return text, ok
}

// Hash returns the hash of a new password, or "" for "". It waits for its turn.
func (a *Authenticator) Hash(ctx context.Context, text string) (hash string, err error) {
	if text == "" {
		return "", nil
	}
	err = a.gated(ctx, func(context.Context) error {
		hash, err = a.Cost.Hash(a.Rand, text)
		return err
	})
	return hash, err
}

// errWrongCurrent is not 401, because the session is valid.
var errWrongCurrent = web.NewProblem(web.CodeWrongPassword, "Nothing was changed.")

// PasswordChange sets a user's password.
type PasswordChange struct {
	User     uint64
	Password string
	Current  *string // is checked if it is set
}

// ReadPasswordChange reads the password fields of a form or a body. Callers must know
// their own current password.
func ReadPasswordChange(in *web.Body, c *Caller, user uint64) (PasswordChange, error) {
	text, ok := NewPassword(in)
	in.Require("password", ok)
	change := PasswordChange{User: user, Password: text}
	current, hasCurrent := in.Text("current_password", password.MaxLen)
	if hasCurrent {
		change.Current = &current
	}
	if user == c.User.ID {
		in.Require("current_password", hasCurrent)
	}
	return change, in.Done()
}

// SetPassword changes a password and ends all sessions of the user. For the caller's own
// password it returns a new session, or a zero one if this node cannot create it yet.
func (a *Authenticator) SetPassword(r *Request, key string, change PasswordChange) (Session, error) {
	if change.Current != nil {
		if err := a.confirm(r, change.User, *change.Current); err != nil {
			return Session{}, err
		}
	}
	hash, err := a.Hash(r.Context(), change.Password)
	if err != nil {
		return Session{}, err
	}
	result, err := r.Change(r.Context(), key, attendance.SetPassword{UserID: change.User, PasswordHash: hash})
	if err != nil || change.User != r.User.ID {
		return Session{}, err
	}
	s, err := a.renew(r, result)
	if err != nil {
		a.Log.Warn("password was set without a new session", "request", r.ID, "error", err)
		DropCookie(r.Request)
		return Session{}, nil
	}
	SetCookie(r.Request, s)
	return s, nil
}

// confirm checks the present password of a user. Attempts are limited as at sign-in.
func (a *Authenticator) confirm(r *Request, id uint64, text string) error {
	var user attendance.User
	_, err := r.Read(cluster.Read{}, func(s *Scope) (err error) {
		user, err = s.User(id)
		return err
	})
	if err != nil {
		return err
	}
	_, err = a.SignIn(r.Request, user.SignInName(), text)
	if errors.Is(err, ErrWrongPassword) {
		return errWrongCurrent
	}
	return err
}

// renew starts a session of the epoch that a change of password began. A later change that
// ends the sessions ends this one too.
func (a *Authenticator) renew(r *Request, result cluster.Result) (Session, error) {
	var user attendance.User
	var by signer
	ctx, cancel := context.WithTimeout(r.Context(), a.Budget)
	defer cancel()
	_, err := a.Node.Read(ctx, cluster.Read{MinIndex: result.Index}, func(tx *store.ReadTx) (err error) {
		if by, err = readSigner(tx); err != nil {
			return err
		}
		if user, err = tx.User(r.User.ID); err != nil {
			return err
		}
		e, err := tx.Event(result.Outcome.Seq)
		if err != nil {
			return err
		}
		change, ok := e.Detail.(attendance.SessionsChange)
		if !ok || change.UserID != user.ID {
			return fmt.Errorf("event %d sets no password", e.Seq)
		}
		user.SessionEpoch = change.Epoch
		return nil
	})
	if err != nil {
		return Session{}, err
	}
	return a.newSession(user, by)
}
