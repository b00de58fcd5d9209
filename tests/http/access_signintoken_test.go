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
)

func TestSignIn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	r := w.signIn("ANI@sekolah.test", testPassword)
	w.want(r, http.StatusOK, "")
	if r.at("user.role") != "student" || r.at("user.email") != "ani@sekolah.test" || r.at("user.active") != true {
		t.Errorf("user: %s", r.body)
	}
	cookie := r.Cookies()[0]
	if cookie.Name != "hadir_session" || !cookie.HttpOnly || cookie.SameSite != http.SameSiteLaxMode || cookie.Secure || cookie.Path != "/" {
		t.Errorf("cookie: %v", cookie)
	}
	if left := time.Duration(cookie.MaxAge) * time.Second; left != 30*24*time.Hour {
		t.Errorf("the cookie lasts %s", left)
	}
	token, _ := r.doc["token"].(string)
	for _, header := range [][]string{
		{"Authorization", "Bearer " + token}, {"Authorization", "bearer " + token}, {"Cookie", "hadir_session=" + token},
	} {
		got := w.do(0, "GET", "/api/v1/session", "", header...)
		w.want(got, http.StatusOK, "")
		if got.at("user.id").(fmt.Stringer).String() != "3" || got.doc["token"] != nil || got.doc["expires_at"] != r.doc["expires_at"] {
			t.Errorf("session: %s", got.body)
		}
	}
	// A bearer token takes precedence over the cookie.
	w.want(w.do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer x", "Cookie", "hadir_session="+token), http.StatusUnauthorized, "unauthenticated")
	out := w.do(0, "DELETE", "/api/v1/session", "", "Cookie", "hadir_session="+token)
	if out.StatusCode != http.StatusNoContent || out.Cookies()[0].MaxAge >= 0 {
		t.Errorf("sign-out: %d %v", out.StatusCode, out.Cookies())
	}
	w.want(w.do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+token), http.StatusUnauthorized, "unauthenticated")
	// A sign-out everywhere also ends other tokens.
	token, _ = w.signIn(emails[aniID], testPassword).doc["token"].(string)
	w.want(w.do(aniID, "DELETE", "/api/v1/session?everywhere=true", ""), http.StatusNoContent, "")
	w.want(w.do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+token), http.StatusUnauthorized, "unauthenticated")
}

func TestWrongCredentials(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var responses []string
	for _, c := range [][2]string{
		{emails[aniID], "wrong"}, {"nobody@sekolah.test", testPassword}, {emails[goneID], testPassword}, {"", ""}, {emails[aniID], ""}, {"\x00", testPassword},
	} {
		r := w.signIn(c[0], c[1])
		w.want(r, http.StatusUnauthorized, "unauthenticated")
		delete(r.doc, "instance")
		if r.Header.Get("WWW-Authenticate") == "" {
			t.Error("401 without WWW-Authenticate")
		}
		responses = append(responses, fmt.Sprint(r.doc, r.Header.Get("WWW-Authenticate"), r.Cookies()))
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
	w := newWorld(t)
	secret := bytes.Repeat([]byte{7}, 32)
	token := w.tokenOf(aniID)
	later := w.clock.Now().Add(time.Hour)
	try := func(name, token string, status int) {
		t.Helper()
		r := w.do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+token)
		if r.StatusCode != status {
			t.Errorf("%s: %d %s", name, r.StatusCode, r.body)
		}
	}
	try("good", token, 200)
	try("signed here", signToken(secret, aniID, 0, 0, later), 200)
	try("of a newer epoch than this node knows", signToken(secret, aniID, 5, 5, later), 200)
	try("other secret", signToken(bytes.Repeat([]byte{8}, 32), aniID, 0, 0, later), 401)
	try("no secret", signToken(nil, aniID, 0, 0, later), 401)
	try("expired", signToken(secret, aniID, 0, 0, w.clock.Now().Add(-time.Second)), 401)
	try("deactivated user", signToken(secret, goneID, 9, 0, later), 401)
	try("user that is unknown to this node", signToken(secret, 999, 0, 0, later), 503)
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
	w.node.setUp(t, attendance.RotateSecret{Name: "session", Value: bytes.Repeat([]byte{9}, 32)})
	try("after a rotation", token, 200)
	w.node.setUp(t, attendance.RotateSecret{Name: "session", Value: bytes.Repeat([]byte{10}, 32)})
	try("after two rotations", token, 401)

	for name, end := range map[string]attendance.Body{
		"password":     attendance.SetPassword{UserID: aniID, PasswordHash: "x"},
		"own sessions": attendance.BumpSignInEpoch{UserID: aniID},
		"all sessions": attendance.BumpSignInEpoch{}, "rights": attendance.DeactivateUser{UserID: aniID},
	} {
		var user attendance.User
		var global uint64
		if err := w.node.machine.State().View(func(tx *store.ReadTx) (err error) {
			global = tx.Meta().SignInEpoch
			user, err = tx.User(aniID)
			return err
		}); err != nil {
			t.Fatal(err)
		}
		token := signToken(bytes.Repeat([]byte{10}, 32), aniID, user.SignInEpoch, global, later)
		if user.Active {
			try("before the end of "+name, token, 200)
		}
		w.node.setUp(t, end)
		try("after the end of "+name, token, 401)
	}
	token = signToken(bytes.Repeat([]byte{10}, 32), adminID, 0, 9, later)
	try("before its time", token, 200)
	w.clock.Advance(31 * 24 * time.Hour)
	try("after its time", token, 401)
}

// Only failures count, so that a school behind one address can sign in.
func TestSignInLimit(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.Freeze()
	for range 10 {
		w.want(w.signIn(emails[aniID], "wrong"), http.StatusUnauthorized, "unauthenticated")
	}
	r := w.signIn(emails[aniID], testPassword)
	w.want(r, http.StatusTooManyRequests, "rate_limited")
	if r.Header.Get("Retry-After") == "" {
		t.Error("no Retry-After")
	}
	for range 12 { // other users are not limited, and successful sign-ins do not count
		w.want(w.signIn(emails[budiID], testPassword), http.StatusOK, "")
	}
	w.clock.Advance(13 * time.Second)
	w.want(w.signIn(emails[aniID], testPassword), http.StatusOK, "")
}

func TestSignInWithoutASecret(t *testing.T) {
	t.Parallel()
	clock := clocktest.Running()
	w := newWorld(t, func(c *httpapi.Config) { c.Node = newNode(t, clock) })
	w.want(w.signIn(emails[aniID], testPassword), http.StatusServiceUnavailable, "not_ready")
	w.want(w.do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer x"), http.StatusServiceUnavailable, "not_ready")
}

// The X-Forwarded headers count only if a trusted proxy has sent them.
func TestProxies(t *testing.T) {
	t.Parallel()
	trusting := newWorld(t, func(c *httpapi.Config) { c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")} })
	wary := newWorld(t)
	for _, w := range []*world{trusting, wary} {
		r := w.do(0, "POST", "/api/v1/session", fmt.Sprintf(`{"email":%q,"password":%q}`, emails[aniID], testPassword), "X-Forwarded-Proto", "https")
		if got, want := r.Cookies()[0].Secure, w == trusting; got != want {
			t.Errorf("Secure is %v", got)
		}
		for i := range 11 {
			body := fmt.Sprintf(`{"email":%q,"password":"wrong"}`, emails[aniID])
			// The client may have set the first address itself.
			r = w.do(0, "POST", "/api/v1/session", body, "X-Forwarded-For", fmt.Sprintf("10.0.0.%d, 203.0.113.%d, 127.0.0.2", i, i%2))
		}
		want := map[*world]int{trusting: http.StatusUnauthorized, wary: http.StatusTooManyRequests}[w]
		if r.StatusCode != want {
			t.Errorf("after failures from many addresses: %d, want %d", r.StatusCode, want)
		}
	}
}

func TestStorageErrors(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	token := w.tokenOf(aniID)
	for err, code := range map[error]string{
		store.ErrCorrupt: "storage_unavailable", store.ErrClosed: "closing", cluster.ErrBehind: "behind", cluster.ErrNotMember: "not_ready",
	} {
		w.node.set(func(n *fakeNode) { n.readErr = err })
		r := w.do(0, "GET", "/api/v1/attendances", "", "Authorization", "Bearer "+token)
		w.want(r, http.StatusServiceUnavailable, code)
		if strings.Contains(string(r.body), err.Error()) && code == "storage_unavailable" {
			t.Errorf("the response has internal details: %s", r.body)
		}
	}
	w.want(w.get(0, "/healthz"), http.StatusOK, "")
	w.want(w.get(0, "/api/v1/cluster/health"), http.StatusOK, "")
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
		"a pupil after 16 days":   {user: aniID, after: 16 * day, isLonger: true},
		"a teacher after 29 days": {user: teacherID, after: 29 * day, isLonger: true},
		"after 14 days":           {user: aniID, after: 14 * day},
		"after 31 days":           {user: aniID, after: 31 * day},
		"an administrator":        {user: adminID, after: 11 * time.Hour},
		"a program":               {user: aniID, after: 16 * day, header: "Authorization"},
		"an ended session":        {user: aniID, after: 16 * day, isEnded: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			start, old := w.clock.Now(), w.tokenOf(tc.user)
			if tc.isEnded {
				w.want(w.do(tc.user, "DELETE", "/api/v1/session", ""), http.StatusNoContent, "")
			}
			header := []string{"Cookie", "hadir_session=" + old}
			if tc.header != "" {
				header = []string{tc.header, "Bearer " + old}
			}

			w.clock.Set(start.Add(tc.after))
			token := old
			for _, cookie := range w.do(0, "GET", "/", "", header...).Cookies() {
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

			w.clock.Set(start.Add(40 * day))
			if w.isValid(old) || w.isValid(token) != tc.isLonger {
				t.Errorf("after 40 days, the old one is valid: %t; the last: %t", w.isValid(old), w.isValid(token))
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
			w := newWorld(t)
			w.node.set(func(n *fakeNode) { n.listSignIns = true })
			start, old := w.clock.Now(), w.tokenOf(aniID)
			w.awaitSignIns(t, 1)
			w.clock.Set(start.Add(16 * day))
			delete(w.token, adminID)
			cookies := w.do(0, "GET", "/", "", "Cookie", "hadir_session="+old).Cookies()
			if len(cookies) != 1 || cookies[0].Value == old || !w.isValid(cookies[0].Value) {
				t.Fatalf("the session is not extended: %v", cookies)
			}
			extended := cookies[0].Value
			listed, _ := w.awaitSignIns(t, 1)[0].(map[string]any)

			path := fmt.Sprint("/api/v1/users/3/sessions/", listed["id"])
			token := map[string]string{
				"the old token": old, "the new token": extended, "an administrator": w.tokenOf(adminID),
			}[by]
			w.want(w.do(0, "DELETE", path, "", "Authorization", "Bearer "+token), http.StatusNoContent, "")
			if w.isValid(old) || w.isValid(extended) {
				t.Errorf("the old token is valid: %t; the new one: %t", w.isValid(old), w.isValid(extended))
			}

			// A sign-in deletes the rows that have expired.
			w.clock.Set(start.Add(40 * day))
			delete(w.token, adminID)
			w.signIn(emails[aniID], testPassword)
			w.awaitSignIns(t, 1)
			if w.isValid(extended) {
				t.Error("the new token is valid again")
			}
		})
	}
}
