package auth_test

import (
	"crypto/rand"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

const (
	login             = "siti@sekolah.example"
	goodPassword      = "kopi tubruk pagi"
	guessablePassword = "SitiAminah123"
)

// school is a public server with one user, who has the id 1. It refuses guessable passwords.
type school struct {
	*schooltest.School
	auth *auth.Authenticator
}

func newSchool(s *schooltest.School, text string) school {
	cost := password.Cost{MemoryKiB: 8, Passes: 1}
	hash, err := cost.Hash(rand.Reader, text)
	s.Must(err)
	public, err := home.Item.Put(home.Settings{IsDirect: true})
	s.Must(err)
	s.Do(public, attendance.PutUser{
		Name: "Siti Aminah", Email: login, Role: attendance.Teacher, Active: new(true), PasswordHash: hash,
	})

	a, err := auth.New(auth.Config{
		Cluster: s.Cluster, Peers: s, Log: slog.New(slog.DiscardHandler), SignedIn: func(string) {},
		Hashers: 1, Cost: cost,
	})
	s.Must(err)
	s.T.Cleanup(a.Close)
	return school{s, a}
}

func (s school) request() *web.Request {
	config := web.Config{Clock: s.Clock, Rand: rand.Reader, Log: s.auth.Log}
	r := httptest.NewRequest(http.MethodGet, "/", nil)
	return config.NewRequest(httptest.NewRecorder(), r, func(int) error { return nil })
}

// wantRefused checks that an attempt starts no sign-in, and fails with one of the errors.
func (s school) wantRefused(text string, want ...error) {
	s.T.Helper()
	r := s.request()
	signIn, err := s.auth.SignIn(r, login, text)
	if !slices.ContainsFunc(want, func(target error) bool { return errors.Is(err, target) }) {
		s.T.Errorf("got %v, want one of %q", err, want)
	}
	if cookie := r.Header().Get("Set-Cookie"); signIn.Token != "" || cookie != "" {
		s.T.Errorf("got token %q and cookie %q, want no session", signIn.Token, cookie)
	}
}

func TestBadPasswordIsRefusedUnderEachFault(t *testing.T) {
	t.Parallel()
	for name, stored := range map[string]string{"wrong": goodPassword, "guessable": guessablePassword} {
		t.Run(name, func(t *testing.T) {
			schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
				s := newSchool(base, stored)
				inject(func() { s.wantRefused(guessablePassword, auth.ErrWrongPassword, store.ErrCorrupt) })
			})
		})
	}
}

func TestSignInFailsWithDamagedRows(t *testing.T) {
	t.Parallel()
	for bucket, want := range map[string]error{
		"passwords": password.ErrMalformed, "users": store.ErrCorrupt, "secrets": store.ErrCorrupt,
		"items": store.ErrCorrupt,
	} {
		t.Run(bucket, func(t *testing.T) {
			s := newSchool(schooltest.New(t), goodPassword)
			s.Damage(bucket)
			s.wantRefused(goodPassword, want)
		})
	}
}

// A sign-in id without marks is from release 0.4.0, which did not check whether a password is guessable.
func TestUncheckedSignInIsRefusedUnderEachFault(t *testing.T) {
	t.Parallel()
	schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
		s := newSchool(base, guessablePassword)
		r := s.request()
		r.HTTP.Header.Set("Authorization", "Bearer "+s.TokenWithID(1, 1))
		inject(func() {
			if _, err := s.auth.Admit(r, &auth.Route{Access: access.SignedIn}); err == nil {
				s.T.Error("the session was admitted")
			}
		})
	})
}
