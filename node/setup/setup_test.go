package setup

import (
	"crypto/tls"
	"errors"
	"log/slog"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/school/access/password"
)

const (
	anyPort       = "127.0.0.1:0"
	adminPassword = "kopi tubruk pagi"
)

func loopbackConfig(t *testing.T) Config {
	given := choices.Choices{HTTPAddr: anyPort, PeerAddr: anyPort, GossipAddr: anyPort}
	return Config{Dir: t.TempDir(), Given: given, Log: slog.New(slog.DiscardHandler)}
}

func listening(t *testing.T, c Config) *Server {
	t.Helper()
	s, err := Listen(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.listener.Close() }) //nolint:errcheck // a test may have closed it
	return s
}

func schoolForm() url.Values {
	return url.Values{
		"school": {" SMP Contoh "}, "zone": {"Asia/Makassar"}, "name": {"Bu Sri"}, "email": {"sri@sekolah.example"},
		"password": {adminPassword}, "again": {adminPassword},
	}
}

// exchange sends a GET, or a POST if there is a form, from a browser in English. Headers are pairs.
func exchange(h http.Handler, target string, form url.Values, headers ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodGet, target, strings.NewReader(form.Encode()))
	if form != nil {
		r.Method = http.MethodPost
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	r.Header.Set("Accept-Language", "en")
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

// cookieOf returns the name and value of the cookie that a response sets.
func cookieOf(w *httptest.ResponseRecorder) string {
	cookie, _, _ := strings.Cut(w.Header().Get("Set-Cookie"), ";")
	return cookie
}

func linkCookie(s *Server) string { return cookieOf(exchange(s, "/setup?key="+s.pass.Secret, nil)) }

// expect checks the status of a response, and that its page or its location contains a text.
func expect(t *testing.T, w *httptest.ResponseRecorder, status int, text string) {
	t.Helper()
	if got := w.Header().Get("Location") + w.Body.String(); w.Code != status || !strings.Contains(got, text) {
		t.Errorf("got %d, want %d with %q:\n%s", w.Code, status, text, got)
	}
}

func expectNoChoices(t *testing.T, s *Server) {
	t.Helper()
	if _, err := choices.Load(s.Dir); !errors.Is(err, choices.ErrNone) {
		t.Errorf("the setup has stored choices: %v", err)
	}
}

func TestOnlyTheHolderOfTheLinkIsAdmitted(t *testing.T) {
	s := listening(t, loopbackConfig(t))
	opened := exchange(s, "/setup?key="+strings.ToLower(s.pass.Secret), nil)
	set := opened.Header().Get("Set-Cookie")
	if opened.Header().Get("Location") != "/setup" || !strings.HasSuffix(set, "Path=/setup; HttpOnly; SameSite=Lax") {
		t.Fatalf("the secret has not moved into a cookie: %v", opened.Header())
	}
	cookie := cookieOf(opened)
	first := exchange(s, "/setup", nil, "Cookie", cookie)
	expect(t, first, http.StatusOK, `href="/setup/new"`)
	if !strings.HasPrefix(first.Header().Get("Content-Security-Policy"), "default-src 'none'") {
		t.Errorf("headers: %v", first.Header())
	}

	expect(t, exchange(s, "/setup", nil), http.StatusForbidden, "hadir setup-link")
	expect(t, exchange(s, "/setup?key=", nil), http.StatusForbidden, "does not match")
	expect(t, exchange(s, "/setup?key="+s.pass.Secret[1:], nil), http.StatusForbidden, "does not match")
	for _, w := range modes {
		path := "/setup/" + w.name
		expect(t, exchange(s, path, nil), http.StatusForbidden, "not set up yet")
		expect(t, exchange(s, path, schoolForm()), http.StatusForbidden, "not set up yet")
		expect(t, exchange(s, path, schoolForm(), "Cookie", cookie+"X"), http.StatusForbidden, "not set up yet")
		foreign := exchange(s, path, schoolForm(), "Cookie", cookie, "Origin", "http://example.com:81")
		expect(t, foreign, http.StatusForbidden, "cross_origin")
	}
	expectNoChoices(t, s)
}

func TestOtherPathsSayThatTheSetupWaits(t *testing.T) {
	s := listening(t, loopbackConfig(t))
	expect(t, exchange(s, "/healthz", nil), http.StatusOK, "ok")
	expect(t, exchange(s, "/readyz", nil), http.StatusServiceUnavailable, "hadir setup-link")
	expect(t, exchange(s, "/api/v1/me", nil), http.StatusServiceUnavailable, `"code":"not_ready"`)
	for _, path := range []string{"/kiosk", "/kiosk/state", "/gate/state"} {
		expect(t, exchange(s, path, nil), http.StatusServiceUnavailable, `"code":"not_ready"`)
	}
	expect(t, exchange(s, "/admin", nil), http.StatusSeeOther, "/setup")
	expect(t, exchange(s, "/assets/icon.0.svg", nil), http.StatusOK, "<svg")
}

func TestLinkOutlivesARestart(t *testing.T) {
	c := loopbackConfig(t)
	first := listening(t, c)
	c.Given.HTTPAddr = ""
	if _, err := Listen(c); err == nil || !strings.Contains(err.Error(), "--http-addr "+first.pass.Addr) {
		t.Errorf("a second process on the directory: %v", err)
	}
	c.Given.HTTPAddr = anyPort
	if again := listening(t, c); again.pass.Secret != first.pass.Secret {
		t.Error("the secret has changed")
	}
}

func TestOnlyTheAnswerNoTurnsASwitchOff(t *testing.T) {
	for _, c := range []struct{ gate, staff string }{{"", ""}, {"yes", "no"}, {"no", "yes"}} {
		form := schoolForm()
		form["gate"], form["staff_attendance"] = strings.Fields(c.gate), strings.Fields(c.staff)
		f, wrong := readSchool(form)
		if len(wrong) > 0 || f.NoGate != (c.gate == "no") || f.NoStaff != (c.staff == "no") {
			t.Errorf("%+v: %+v, and marked are %q", c, f, wrong)
		}
	}
}

func TestInvalidFieldsAreMarked(t *testing.T) {
	for _, tc := range []struct{ field, value string }{
		{"school", " "}, {"school", "two\nlines"}, {"zone", "Local"}, {"zone", "other"}, {"zone", "../x"},
		{"name", ""}, {"name", strings.Repeat("x", 201)}, {"email", ""}, {"email", "sri"}, {"again", "kopi"},
		{"gate", "perhaps"}, {"staff_attendance", "perhaps"},
	} {
		form := schoolForm()
		form.Set(tc.field, tc.value)
		if _, wrong := readSchool(form); !slices.Equal(wrong, []string{tc.field}) {
			t.Errorf("%s %q: marked are %q", tc.field, tc.value, wrong)
		}
	}

	s, form := listening(t, loopbackConfig(t)), schoolForm()
	form["password"], form["again"] = []string{"password1"}, []string{"password1"}
	form["zone"], form["other_zone"] = []string{"other"}, []string{"Asia/Dili"}
	w := exchange(s, "/setup/new", form, "Cookie", linkCookie(s))
	expect(t, w, http.StatusUnprocessableEntity, `id="wrong-password"`)
	expect(t, w, http.StatusUnprocessableEntity, `value="Bu Sri"`)
	if page := w.Body.String(); strings.Contains(page, "password1") || strings.Contains(page, "wrong-zone") {
		t.Errorf("the page repeats the password, or refuses the zone:\n%s", page)
	}
	expectNoChoices(t, s)
}

func TestObstaclesSayWhatToDo(t *testing.T) {
	taken, err := net.Listen("tcp", anyPort)
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	s := listening(t, loopbackConfig(t))
	s.Given.PeerAddr = taken.Addr().String()
	w := exchange(s, "/setup/new", schoolForm(), "Cookie", linkCookie(s))
	expect(t, w, http.StatusConflict, s.Given.PeerAddr+". Stop that program")

	s.Given.PeerAddr, s.MinFree = anyPort, math.MaxUint64
	w = exchange(s, "/setup/new", schoolForm(), "Cookie", linkCookie(s))
	expect(t, w, http.StatusInsufficientStorage, "Free at least")
	expectNoChoices(t, s)
}

func TestOneOfTwoBrowsersFoundsTheSchool(t *testing.T) {
	s := listening(t, loopbackConfig(t))
	cookie := linkCookie(s)
	emails := []string{"a@sekolah.example", "b@sekolah.example"}
	responses := make([]*httptest.ResponseRecorder, len(emails))
	var both sync.WaitGroup
	for i, email := range emails {
		form := schoolForm()
		form.Set("email", email)
		both.Go(func() { responses[i] = exchange(s, "/setup/new", form, "Cookie", cookie) })
	}
	both.Wait()

	stored, err := choices.Load(s.Dir)
	if err != nil {
		t.Fatal(err)
	}
	for i, w := range responses {
		won := emails[i] == stored.Founding.AdminEmail
		if (w.Header().Get("Location") == donePath) != won || (cookieOf(w) != "") != won {
			t.Errorf("%s, with %s stored: %v", emails[i], stored.Founding.AdminEmail, w.Header())
		}
	}
	if same, err := password.Verify(stored.Founding.AdminHash, adminPassword); !same {
		t.Errorf("the hash is not that of the password: %v", err)
	}
	raw, err := os.ReadFile(filepath.Join(s.Dir, "choices.json"))
	if err != nil || strings.Contains(string(raw), adminPassword) || stored.Founding.School != "SMP Contoh" {
		t.Errorf("stored: %s, %v", raw, err)
	}
}

func TestFirstSignInWorksOnceAndOverHTTPS(t *testing.T) {
	first := newFirstSignIn("sri@sekolah.example", adminPassword)
	var signIns []string
	node := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		signIns = append(signIns, r.URL.Path+" "+r.PostFormValue("password"))
	})
	plain, err := Welcome{Node: node, Secure: true, First: first, Log: slog.New(slog.DiscardHandler)}.Handler()
	if err != nil {
		t.Fatal(err)
	}
	secure := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.TLS = &tls.ConnectionState{}
		plain.ServeHTTP(w, r)
	})
	cookie := cookieName(first.ticket) + "=" + first.ticket

	last := exchange(plain, donePath, nil)
	expect(t, last, http.StatusOK, `href="https://example.com/setup/enter"`)
	expect(t, last, http.StatusOK, "Your browser will warn")
	exchange(plain, enterPath, nil, "Cookie", cookie)
	exchange(secure, enterPath, nil)
	exchange(secure, enterPath, nil, "Cookie", cookie+"X")
	if len(signIns) > 0 {
		t.Fatalf("signed in without the ticket or without HTTPS: %q", signIns)
	}
	exchange(secure, enterPath, nil, "Cookie", cookie)
	expect(t, exchange(secure, enterPath, nil, "Cookie", cookie), http.StatusSeeOther, "/")
	if want := []string{"/sign-in " + adminPassword}; !slices.Equal(signIns, want) {
		t.Errorf("got %q, want %q", signIns, want)
	}
}

func TestFirstPasswordIsNotMadeOfOwnNames(t *testing.T) {
	for _, text := range []string{"SMP Contoh 2026", "busri123", "sri@sekolah.example"} {
		form := schoolForm()
		form["password"], form["again"] = []string{text}, []string{text}
		if _, wrong := readSchool(form); !slices.Equal(wrong, []string{"password"}) {
			t.Errorf("%q: marked are %q", text, wrong)
		}
	}
}
