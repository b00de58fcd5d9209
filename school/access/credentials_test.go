package access_test

import (
	"context"
	"crypto/rand"
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// identify returns the caller with a token on a route for administrators.
func identify(s *schooltest.School, token string) (*access.Caller, error) {
	callers := access.Callers{Cluster: s.Cluster}
	return callers.ByToken(s.T.Context(), token, access.Purpose{Access: access.Admins}, s.Now())
}

// signIn adds an administrator, and returns the caller with that user's sign-in.
func signIn(s *schooltest.School) *access.Caller {
	id := s.AddUser("Kepala", attendance.Admin)
	var secret attendance.Secret
	s.Must(s.State.View(func(tx *store.ReadTx) (err error) {
		secret, err = access.SignInSecret(tx)
		return err
	}))
	claims := access.Claims{User: id, ID: 1, Issued: s.Now(), Expires: s.Now() + 60_000}
	s.DoAs(attendance.Principal{Kind: attendance.UserPrincipal, ID: id}, attendance.ListSignIn(claims.SignIn()))

	c, err := identify(s, claims.Sign(secret.Value))
	s.Must(err)
	return c
}

// withAPIToken returns the caller with a new API token of a new administrator.
func withAPIToken(s *schooltest.School) *access.Caller {
	secret, hash, err := access.NewDeviceSecret(rand.Reader)
	s.Must(err)
	s.DoAs(signIn(s).Principal(), attendance.PutToken{Name: "Export", Hash: hash[:], Scope: attendance.APIScope})
	c, err := identify(s, secret)
	s.Must(err)
	return c
}

// A damaged row may be the one that records a sign-out, a deactivation or a revocation.
func TestCallerWithADamagedRowIsRefused(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		caller func(*schooltest.School) *access.Caller
		bucket string
	}{
		"session":               {signIn, "sessions"},
		"user":                  {signIn, "users"},
		"secret":                {signIn, "secrets"},
		"API token":             {withAPIToken, "tokens"},
		"owner of an API token": {withAPIToken, "users"},
	} {
		t.Run(name, func(t *testing.T) {
			s := schooltest.New(t)
			c := tt.caller(s)
			s.Damage(tt.bucket)

			if _, err := identify(s, c.Token()); !errors.Is(err, store.ErrCorrupt) {
				t.Errorf("new request: got %v, want ErrCorrupt", err)
			}
			if err := c.ConfirmIfLed(t.Context()); !errors.Is(err, store.ErrCorrupt) {
				t.Errorf("running request: got %v, want ErrCorrupt", err)
			}
			if err := c.Recheck(t.Context(), func(*Scope) error { return nil }); !errors.Is(err, store.ErrCorrupt) {
				t.Errorf("open stream: got %v, want ErrCorrupt", err)
			}
		})
	}
}

func TestCallerLosesPermissionsDuringARequestOrJob(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		caller func(*schooltest.School) *access.Caller
		change attendance.Body
	}{
		"deactivated": {signIn, attendance.PutUser{UserID: 1, Active: new(false)}},
		"demoted":     {signIn, attendance.PutUser{UserID: 1, Role: attendance.Teacher}},
		"revoked":     {withAPIToken, attendance.RevokeToken{TokenID: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			s, ctx := schooltest.New(t), t.Context()
			c := tt.caller(s)
			s.AddUser("Wakil", attendance.Admin) // The last administrator cannot be removed.
			s.Do(tt.change)

			read := func(*Scope) error { return nil }
			if _, err := c.Read(ctx, cluster.Read{}, read); !errors.Is(err, access.ErrNoPermission) {
				t.Errorf("running request: got %v, want ErrNoRights", err)
			}
			if err := c.Recheck(ctx, read); !errors.Is(err, access.ErrNoSignIn) {
				t.Errorf("open stream: got %v, want ErrNoSession", err)
			}
			if _, err := s.Cluster.Owner(ctx, c.User.ID, c.APIToken, c.Sender()); !errors.Is(err, access.ErrNotAdmin) {
				t.Errorf("job: got %v, want ErrNotAdmin", err)
			}
		})
	}
}

func TestConfirmedSignOutEndsTheSignInUnderEachFault(t *testing.T) {
	t.Parallel()
	for name, signOut := range map[string]func(*access.Caller, context.Context, string) error{
		"this session": (*access.Caller).SignOut,
		"everywhere":   (*access.Caller).SignOutEverywhere,
		"all users":    (*access.Caller).SignOutAll,
	} {
		t.Run(name, func(t *testing.T) {
			schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
				c := signIn(s)
				var err error
				inject(func() { err = signOut(c, s.T.Context(), "sign-out") })
				if err != nil {
					s.Must(signOut(c, s.T.Context(), "sign-out"))
				}
				if _, err := identify(s, c.Token()); !errors.Is(err, access.ErrNoSignIn) {
					s.T.Errorf("got %v, want ErrNoSession", err)
				}
			})
		})
	}
}

func TestEndedSignInChangesNothingUnderEachFault(t *testing.T) {
	t.Parallel()
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		c, ctx := signIn(s), s.T.Context()
		s.Must(c.SignOut(ctx, "sign-out"))
		before := s.Meta().NextUser
		inject(func() {
			_, err := c.Change(ctx, "add", attendance.PutUser{Name: "Wakil", Role: attendance.Admin})
			if err == nil || s.Meta().NextUser != before {
				s.T.Errorf("the session added a user: %v", err)
			}
			if token, err := c.Extend(ctx, "Firefox"); err == nil || token != "" {
				s.T.Errorf("the session was extended: %q, %v", token, err)
			}
		})
	})
}

func TestPairingCodePairsAtMostOneDeviceUnderEachFault(t *testing.T) {
	t.Parallel()
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		code, hash, err := access.NewPairingCode(rand.Reader)
		s.Must(err)
		s.Do(attendance.PutToken{Name: "Kiosk", Hash: hash[:], Scope: attendance.KioskScope})

		var secret string
		inject(func() { _, secret, err = s.Cluster.Redeem(s.T.Context(), code) })
		if err != nil && secret == "" {
			return
		}
		s.Must(err)
		_, err = identify(s, secret)
		s.Must(err)
		if _, _, err := s.Cluster.Redeem(s.T.Context(), code); !errors.Is(err, access.ErrWrongCode) {
			s.T.Errorf("second device: got %v, want ErrWrongCode", err)
		}
	})
}

// The state forgets a sign-out at the stored expiry, so no token may outlive that time.
func TestExtendedSignInIsStoredUnderEachFault(t *testing.T) {
	t.Parallel()
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		c := signIn(s)
		before := s.Entries()
		inject(func() {
			token, err := c.Extend(s.T.Context(), "Firefox")
			if (err == nil) != (token != "") || token != "" && s.Entries() == before {
				s.T.Errorf("got %q, %v after %d new log entries", token, err, s.Entries()-before)
			}
		})
	})
}
