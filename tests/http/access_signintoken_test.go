package http_test

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestSignIn(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	r := w.SignIn("ANI@sekolah.test", world.TestPassword)
	w.Want(r, http.StatusOK, "")
	if r.At("user.role") != "student" || r.At("user.email") != "ani@sekolah.test" || r.At("user.active") != true {
		t.Errorf("user: %s", r.Bytes)
	}
	cookie := r.Cookies()[0]
	if cookie.Name != "hadir_session" || !cookie.HttpOnly || cookie.SameSite != http.SameSiteLaxMode || cookie.Secure || cookie.Path != "/" {
		t.Errorf("cookie: %v", cookie)
	}
	if left := time.Duration(cookie.MaxAge) * time.Second; left != 30*24*time.Hour {
		t.Errorf("the cookie lasts %s", left)
	}
	token, _ := r.Doc["token"].(string)
	for _, header := range [][]string{
		{"Authorization", "Bearer " + token}, {"Authorization", "bearer " + token}, {"Cookie", "hadir_session=" + token},
	} {
		got := w.Do(0, "GET", "/api/v1/session", "", header...)
		w.Want(got, http.StatusOK, "")
		if got.At("user.id").(fmt.Stringer).String() != "3" || got.Doc["token"] != nil || got.Doc["expires_at"] != r.Doc["expires_at"] {
			t.Errorf("session: %s", got.Bytes)
		}
	}
	// A bearer token takes precedence over the cookie.
	w.Want(w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer x", "Cookie", "hadir_session="+token), http.StatusUnauthorized, "unauthenticated")
	out := w.Do(0, "DELETE", "/api/v1/session", "", "Cookie", "hadir_session="+token)
	if out.StatusCode != http.StatusNoContent || out.Cookies()[0].MaxAge >= 0 {
		t.Errorf("sign-out: %d %v", out.StatusCode, out.Cookies())
	}
	w.Want(w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+token), http.StatusUnauthorized, "unauthenticated")
	// A sign-out everywhere also ends other tokens.
	token, _ = w.SignIn(world.Emails[world.AniID], world.TestPassword).Doc["token"].(string)
	w.Want(w.Do(world.AniID, "DELETE", "/api/v1/session?everywhere=true", ""), http.StatusNoContent, "")
	w.Want(w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+token), http.StatusUnauthorized, "unauthenticated")
}

func TestWrongCredentials(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	var responses []string
	for _, c := range [][2]string{
		{world.Emails[world.AniID], "wrong"}, {"nobody@sekolah.test", world.TestPassword}, {world.Emails[world.GoneID], world.TestPassword}, {"", ""}, {world.Emails[world.AniID], ""}, {"\x00", world.TestPassword},
	} {
		r := w.SignIn(c[0], c[1])
		w.Want(r, http.StatusUnauthorized, "unauthenticated")
		delete(r.Doc, "instance")
		if r.Header.Get("WWW-Authenticate") == "" {
			t.Error("401 without WWW-Authenticate")
		}
		responses = append(responses, fmt.Sprint(r.Doc, r.Header.Get("WWW-Authenticate"), r.Cookies()))
	}
	for _, a := range responses {
		if a != responses[0] {
			t.Errorf("the responses differ: %s and %s", a, responses[0])
		}
	}
}

// All ways in which a token ends, and all forgeries.
func TestInvalidTokensAreRejected(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	secret := bytes.Repeat([]byte{7}, 32)
	token := w.TokenOf(world.AniID)
	later := w.Clock.Now().Add(time.Hour)
	try := func(name, token string, status int) {
		t.Helper()
		r := w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+token)
		if r.StatusCode != status {
			t.Errorf("%s: %d %s", name, r.StatusCode, r.Bytes)
		}
	}
	try("good", token, 200)
	try("signed here", world.SignToken(secret, world.AniID, 0, 0, later), 200)
	try("of a newer epoch than this node knows", world.SignToken(secret, world.AniID, 5, 5, later), 200)
	try("other secret", world.SignToken(bytes.Repeat([]byte{8}, 32), world.AniID, 0, 0, later), 401)
	try("no secret", world.SignToken(nil, world.AniID, 0, 0, later), 401)
	try("expired", world.SignToken(secret, world.AniID, 0, 0, w.Clock.Now().Add(-time.Second)), 401)
	try("deactivated user", world.SignToken(secret, world.GoneID, 9, 0, later), 401)
	try("user that is unknown to this node", world.SignToken(secret, 999, 0, 0, later), 503)
	try("empty", "", 401)
	try("shorter", token[:len(token)-1], 401)
	try("longer", token+"A", 401)
	try("other prefix", "hs2."+token[4:], 401)
	try("padded", token+"=", 401)
	raw, err := base64.RawURLEncoding.DecodeString(token[4:])
	if err != nil {
		t.Fatal(err)
	}
	for i := range raw {
		raw[i] ^= 1
		try(fmt.Sprint("byte ", i, " changed"), "hs1."+base64.RawURLEncoding.EncodeToString(raw), 401)
		raw[i] ^= 1
	}

	// The previous secret is valid until it is dropped.
	w.Node.SetUp(t, attendance.RotateSecret{Name: "session", Value: bytes.Repeat([]byte{9}, 32)})
	try("after a rotation", token, 200)
	w.Node.SetUp(t, attendance.RotateSecret{Name: "session", Value: bytes.Repeat([]byte{10}, 32)})
	try("after two rotations", token, 401)

	for name, end := range map[string]attendance.Body{
		"password":     attendance.SetPassword{UserID: world.AniID, PasswordHash: "x"},
		"own sessions": attendance.BumpSignInEpoch{UserID: world.AniID},
		"all sessions": attendance.BumpSignInEpoch{}, "rights": attendance.DeactivateUser{UserID: world.AniID},
	} {
		var user attendance.User
		var global uint64
		if err := w.Node.Machine.State().View(func(tx *store.ReadTx) (err error) {
			global = tx.Meta().SignInEpoch
			user, err = tx.User(world.AniID)
			return err
		}); err != nil {
			t.Fatal(err)
		}
		token := world.SignToken(bytes.Repeat([]byte{10}, 32), world.AniID, user.SignInEpoch, global, later)
		if user.Active {
			try("before the end of "+name, token, 200)
		}
		w.Node.SetUp(t, end)
		try("after the end of "+name, token, 401)
	}
	token = world.SignToken(bytes.Repeat([]byte{10}, 32), world.AdminID, 0, 9, later)
	try("before its time", token, 200)
	w.Clock.Advance(31 * 24 * time.Hour)
	try("after its time", token, 401)
}

// Only failures count, so that a school behind one address can sign in.
func TestSignInLimit(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	for range 10 {
		w.Want(w.SignIn(world.Emails[world.AniID], "wrong"), http.StatusUnauthorized, "unauthenticated")
	}
	r := w.SignIn(world.Emails[world.AniID], world.TestPassword)
	w.Want(r, http.StatusTooManyRequests, "rate_limited")
	if r.Header.Get("Retry-After") == "" {
		t.Error("no Retry-After")
	}
	for range 12 { // other users are not limited, and successful sign-ins do not count
		w.Want(w.SignIn(world.Emails[world.BudiID], world.TestPassword), http.StatusOK, "")
	}
	w.Clock.Advance(13 * time.Second)
	w.Want(w.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusOK, "")
}

func TestSignInWithoutASecret(t *testing.T) {
	t.Parallel()
	clock := clocktest.Running()
	w := world.New(t, func(c *httpapi.Config) { c.Node = world.NewNode(t, clock) })
	w.Want(w.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusServiceUnavailable, "not_ready")
	w.Want(w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer x"), http.StatusServiceUnavailable, "not_ready")
}

// The X-Forwarded headers count only if a trusted proxy has sent them.
func TestProxies(t *testing.T) {
	t.Parallel()
	trusting := world.New(t, func(c *httpapi.Config) {
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	wary := world.New(t)
	for _, w := range []*world.World{trusting, wary} {
		r := w.Do(0, "POST", "/api/v1/session", fmt.Sprintf(`{"email":%q,"password":%q}`, world.Emails[world.AniID], world.TestPassword), "X-Forwarded-Proto", "https")
		if got, want := r.Cookies()[0].Secure, w == trusting; got != want {
			t.Errorf("Secure is %v", got)
		}
		for i := range 11 {
			body := fmt.Sprintf(`{"email":%q,"password":"wrong"}`, world.Emails[world.AniID])
			// The client may have set the first address itself.
			r = w.Do(0, "POST", "/api/v1/session", body, "X-Forwarded-For", fmt.Sprintf("10.0.0.%d, 203.0.113.%d, 127.0.0.2", i, i%2))
		}
		want := map[*world.World]int{trusting: http.StatusUnauthorized, wary: http.StatusTooManyRequests}[w]
		if r.StatusCode != want {
			t.Errorf("after failures from many addresses: %d, want %d", r.StatusCode, want)
		}
	}
}

func TestStorageErrors(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	token := w.TokenOf(world.AniID)
	for err, code := range map[error]string{
		store.ErrCorrupt: "storage_unavailable", store.ErrClosed: "closing", cluster.ErrBehind: "behind", cluster.ErrNotMember: "not_ready",
	} {
		w.Node.Set(func(n *world.FakeNode) { n.ReadErr = err })
		r := w.Do(0, "GET", "/api/v1/attendances", "", "Authorization", "Bearer "+token)
		w.Want(r, http.StatusServiceUnavailable, code)
		if strings.Contains(string(r.Bytes), err.Error()) && code == "storage_unavailable" {
			t.Errorf("the response has internal details: %s", r.Bytes)
		}
	}
	w.Want(w.Get(0, "/healthz"), http.StatusOK, "")
	w.Want(w.Get(0, "/api/v1/cluster/health"), http.StatusOK, "")
}

func TestDailyUserStaysSignedIn(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	for name, tc := range map[string]struct {
		user     int
		after    time.Duration
		header   string
		isEnded  bool
		isLonger bool
	}{
		"a pupil after 16 days":   {user: world.AniID, after: 16 * day, isLonger: true},
		"a teacher after 29 days": {user: world.TeacherID, after: 29 * day, isLonger: true},
		"after 14 days":           {user: world.AniID, after: 14 * day},
		"after 31 days":           {user: world.AniID, after: 31 * day},
		"an administrator":        {user: world.AdminID, after: 11 * time.Hour},
		"a program":               {user: world.AniID, after: 16 * day, header: "Authorization"},
		"an ended session":        {user: world.AniID, after: 16 * day, isEnded: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := world.New(t)
			start, old := w.Clock.Now(), w.TokenOf(tc.user)
			if tc.isEnded {
				w.Want(w.Do(tc.user, "DELETE", "/api/v1/session", ""), http.StatusNoContent, "")
			}
			header := []string{"Cookie", "hadir_session=" + old}
			if tc.header != "" {
				header = []string{tc.header, "Bearer " + old}
			}

			w.Clock.Set(start.Add(tc.after))
			token := old
			for _, cookie := range w.Do(0, "GET", "/", "", header...).Cookies() {
				if cookie.Name == "hadir_session" {
					token = cookie.Value
				}
				if cookie.Name == "hadir_browser" {
					t.Error("the browser counts as the account's own without a password")
				}
			}
			if (token != old) != tc.isLonger {
				t.Fatalf("the browser has a new session: %t", token != old)
			}

			w.Clock.Set(start.Add(40 * day))
			if w.IsValid(old) || w.IsValid(token) != tc.isLonger {
				t.Errorf("after 40 days, the old one is valid: %t; the last: %t", w.IsValid(old), w.IsValid(token))
			}
		})
	}
}

func TestEndingASignInEndsAllItsTokens(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	for _, by := range []string{"the old token", "the new token", "an administrator"} {
		t.Run(by, func(t *testing.T) {
			t.Parallel()
			w := world.New(t)
			w.Node.Set(func(n *world.FakeNode) { n.ListSignIns = true })
			start, old := w.Clock.Now(), w.TokenOf(world.AniID)
			w.AwaitSignIns(t, 1)
			w.Clock.Set(start.Add(16 * day))
			delete(w.Token, world.AdminID)
			cookies := w.Do(0, "GET", "/", "", "Cookie", "hadir_session="+old).Cookies()
			if len(cookies) != 1 || cookies[0].Value == old || !w.IsValid(cookies[0].Value) {
				t.Fatalf("the session is not extended: %v", cookies)
			}
			extended := cookies[0].Value
			listed, _ := w.AwaitSignIns(t, 1)[0].(map[string]any)

			path := fmt.Sprint("/api/v1/users/3/sessions/", listed["id"])
			token := map[string]string{
				"the old token": old, "the new token": extended, "an administrator": w.TokenOf(world.AdminID),
			}[by]
			w.Want(w.Do(0, "DELETE", path, "", "Authorization", "Bearer "+token), http.StatusNoContent, "")
			if w.IsValid(old) || w.IsValid(extended) {
				t.Errorf("the old token is valid: %t; the new one: %t", w.IsValid(old), w.IsValid(extended))
			}

			// A sign-in deletes the rows that have expired.
			w.Clock.Set(start.Add(40 * day))
			delete(w.Token, world.AdminID)
			w.SignIn(world.Emails[world.AniID], world.TestPassword)
			w.AwaitSignIns(t, 1)
			if w.IsValid(extended) {
				t.Error("the new token is valid again")
			}
		})
	}
}
