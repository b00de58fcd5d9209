package http_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestPublicServerHasTheLimitsOfATunnel(t *testing.T) {
	t.Parallel()
	proxy := []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	w := world.New(t, func(c *httpapi.Config) { c.TrustedProxies = proxy })
	w.Clock.Freeze()
	w.SetHome(world.PublicServer)
	own := knownBrowser(w, world.AdminID)
	attack := func() {
		t.Helper()
		checked := 0
		for n := range 8 {
			checked += w.Guesses(12, world.Emails[world.AdminID], visitorAt(n)...)
		}
		if checked != 50 {
			t.Errorf("%d wrong passwords were checked, want 50", checked)
		}
	}

	const first = "dari sekolah"
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/users/4/password", `{"password":"`+first+`"}`),
		http.StatusNoContent, "")
	w.Want(w.SignIn(world.Emails[world.BudiID], first), http.StatusOK, "")

	attack()
	w.Want(w.SignIn(world.Emails[world.AdminID], world.TestPassword, visitorAt(9)...), http.StatusTooManyRequests,
		"rate_limited")
	w.Want(w.SignIn(world.Emails[world.AdminID], world.TestPassword, append(own, visitorAt(1)...)...),
		http.StatusOK, "")

	// After a reset the browser is no longer the account's own. Untrusted clients still cannot use up its tries.
	w.StorePassword(world.AdminID, world.SoundPhrase)
	attack()
	w.Want(w.SignIn(world.Emails[world.AdminID], world.SoundPhrase, append(own, visitorAt(1)...)...), http.StatusOK, "")
}

func TestWrongDigitsAtAPublicServerLockOnlyTheVisitor(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	s.SetHome(world.PublicServer)
	try := func(visitor int, digits string) int {
		body := strings.NewReader("k=" + world.AnisLink.Code() + "&digits=" + digits)
		r, response := httptest.NewRequest(http.MethodPost, "/family", body), httptest.NewRecorder()
		r.RemoteAddr = fmt.Sprintf("203.0.113.%d:4000", visitor)
		r.Header.Set("Content-Type", world.FormMedia)
		s.API.ServeHTTP(response, r)
		return response.Code
	}

	for range attendance.MaxWrongTries {
		try(1, "0000")
	}
	if same, other := try(1, "7890"), try(2, "7890"); same != 429 || other != 303 {
		t.Errorf("the visitor gets %d, and another one %d", same, other)
	}
}

func TestOnlyTheOutsideListenerRedirectsPlainHTTP(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	out := w.Outside(world.ForMembers)
	const proto, visitor = "X-Forwarded-Proto", "CF-Visitor"
	const strict = "Strict-Transport-Security"
	form := "login=" + world.Emails[world.AniID] + "&password=" + world.TestPassword

	for _, header := range [][]string{
		{proto, "http"}, {proto, "HTTP, https"}, {visitor, `{"scheme":"http"}`, proto, "https"},
	} {
		header = append(header, "Content-Type", world.FormMedia, "X-Forwarded-Host", "evil.test")
		for path, want := range map[string]string{
			"/sign-in": "/sign-in", "/family?k=a%2Fb": "/family?k=a%2Fb", "//evil.test/a": "/evil.test/a",
		} {
			r := out.Do(0, "POST", path, form, header...)
			if r.StatusCode != http.StatusPermanentRedirect || r.Header.Get("Location") != world.PublicOrigin+want ||
				len(r.Cookies()) > 0 || r.Header.Get(strict) != "" {
				t.Errorf("%s with %q: %d %v", path, header, r.StatusCode, r.Header)
			}
		}
	}

	for _, header := range [][]string{nil, {proto, "https"}, {visitor, `{"scheme":"https"}`, proto, "http"}} {
		r := out.Do(0, "GET", "/", "", header...)
		if r.StatusCode != http.StatusOK || r.Header.Get(strict) != "max-age=31536000" {
			t.Errorf("with %q: %d %v", header, r.StatusCode, r.Header)
		}
	}

	w.SetHome(home.Settings{IsDirect: true, Address: world.PublicOrigin})
	for _, scheme := range []string{"http", "https"} {
		if r := w.Do(0, "GET", "/", "", proto, scheme); r.StatusCode != http.StatusOK || r.Header.Get(strict) != "" {
			t.Errorf("the ordinary listener with %s: %d %v", scheme, r.StatusCode, r.Header)
		}
	}
}

func TestOutsideListenerWithoutAnAddressRefusesPlainHTTP(t *testing.T) {
	t.Parallel()
	out := world.New(t).Outside(home.Settings{IsOpen: true, AdmitsMembers: true})
	const proto = "X-Forwarded-Proto"

	out.Want(out.SignIn(world.Emails[world.AniID], world.TestPassword, proto, "http"), http.StatusForbidden,
		"school_only")
	out.WantPage(out.Do(0, "GET", "/", "", proto, "http"), http.StatusForbidden)
	out.Want(out.SignIn(world.Emails[world.AniID], world.TestPassword, proto, "https"), http.StatusOK, "")
}

func TestStreamHidesTheServersOutside(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	out := w.Outside(world.ForMembers)
	remote := out.Subscribe(world.TeacherID, "topics=cluster,attendance")
	atSchool := w.Subscribe(world.TeacherID, "topics=cluster")
	atSchool.Next("cluster")
	atSchool.Next("cluster") // The remote client would have had one by now.

	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	for topic := ""; topic != "event"; {
		var frame struct{ T string }
		if err := remote.Conn.ReadJSON(&frame); err != nil || frame.T == "cluster" {
			t.Fatalf("frame %q: %v", frame.T, err)
		}
		topic = frame.T
	}
}

func TestPersonAndAdministratorSeeTheUseFromHome(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.TokenOf(world.AniID)
	s.Node.Set(func(n *world.FakeNode) { n.ListSignIns = true })
	out := s.Outside(world.ForMembers)
	out.Want(out.SignIn(world.Emails[world.TeacherID], world.TestPassword, "User-Agent", world.PhoneAgent),
		http.StatusOK, "")
	world.Await(t, "the listed session", func() bool {
		return strings.Contains(string(s.Get(world.AdminID, "/api/v1/users/2/sessions").Bytes), `"from_outside":true`)
	})

	files := []string{"/api/v1/attendances?format=csv", "/api/v1/recap?format=xlsx&month=2026-11&group_id=1"}
	for _, path := range files {
		out.Want(out.Get(world.TeacherID, path), http.StatusOK, "")
		s.Want(s.Get(world.TeacherID, path), http.StatusOK, "")
	}

	own := s.WantPage(s.Get(world.TeacherID, "/account?lang=en"), http.StatusOK, " · from home", "Chrome, Android")
	all := s.WantPage(s.Get(world.AdminID, "/admin/audit?lang=en&from_home=true&who=Guru"), http.StatusOK)
	for _, page := range []string{own, all} {
		world.WantParts(t, page, "attendances.csv", "recap-")
		signIns, downloads := strings.Count(page, "igned in from home"), strings.Count(page, "ownloaded from home")
		if signIns != 1 || downloads != 2 {
			t.Errorf("%d sign-ins and %d downloads, want 1 and 2", signIns, downloads)
		}
	}
	if rows := strings.Count(all, `<details class="act"`); rows != 3 {
		t.Errorf("the filter leaves %d events", rows)
	}
	world.WantAbsent(t, s.Page(world.AniID, "/account"), `id="uses"`)

	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	for _, path := range files {
		out.Want(out.Get(world.TeacherID, path), http.StatusServiceUnavailable, "no_leader")
		s.Want(s.Get(world.TeacherID, path), http.StatusOK, "")
	}
	out.Want(out.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusOK, "")
}
