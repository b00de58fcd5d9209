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
)

func TestPublicServerHasTheLimitsOfATunnel(t *testing.T) {
	t.Parallel()
	proxy := []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	w := newWorld(t, func(c *httpapi.Config) { c.TrustedProxies = proxy })
	w.clock.Freeze()
	w.setHome(publicServer)
	own := w.knownBrowser(adminID)
	attack := func() {
		t.Helper()
		checked := 0
		for n := range 8 {
			checked += w.guesses(12, emails[adminID], visitorAt(n)...)
		}
		if checked != 50 {
			t.Errorf("%d wrong passwords were checked, want 50", checked)
		}
	}

	const first = "dari sekolah"
	w.want(w.do(adminID, "POST", "/api/v1/users/4/password", `{"password":"`+first+`"}`), http.StatusNoContent, "")
	w.want(w.signIn(emails[budiID], first), http.StatusOK, "")

	attack()
	w.want(w.signIn(emails[adminID], testPassword, visitorAt(9)...), http.StatusTooManyRequests, "rate_limited")
	w.want(w.signIn(emails[adminID], testPassword, append(own, visitorAt(1)...)...), http.StatusOK, "")

	// After a reset the browser is no longer the account's own. Untrusted clients still cannot use up its tries.
	w.storePassword(adminID, soundPhrase)
	attack()
	w.want(w.signIn(emails[adminID], soundPhrase, append(own, visitorAt(1)...)...), http.StatusOK, "")
}

func TestWrongDigitsAtAPublicServerLockOnlyTheVisitor(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	s.setHome(publicServer)
	try := func(visitor int, digits string) int {
		body := strings.NewReader("k=" + anisLink.Code() + "&digits=" + digits)
		r, response := httptest.NewRequest(http.MethodPost, "/family", body), httptest.NewRecorder()
		r.RemoteAddr = fmt.Sprintf("203.0.113.%d:4000", visitor)
		r.Header.Set("Content-Type", formMedia)
		s.api.ServeHTTP(response, r)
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
	w := newWorld(t)
	out := w.outside(forMembers)
	const proto, visitor = "X-Forwarded-Proto", "CF-Visitor"
	const strict = "Strict-Transport-Security"
	form := "login=" + emails[aniID] + "&password=" + testPassword

	for _, header := range [][]string{
		{proto, "http"}, {proto, "HTTP, https"}, {visitor, `{"scheme":"http"}`, proto, "https"},
	} {
		header = append(header, "Content-Type", formMedia, "X-Forwarded-Host", "evil.test")
		for path, want := range map[string]string{
			"/sign-in": "/sign-in", "/family?k=a%2Fb": "/family?k=a%2Fb", "//evil.test/a": "/evil.test/a",
		} {
			r := out.do(0, "POST", path, form, header...)
			if r.StatusCode != http.StatusPermanentRedirect || r.Header.Get("Location") != publicOrigin+want ||
				len(r.Cookies()) > 0 || r.Header.Get(strict) != "" {
				t.Errorf("%s with %q: %d %v", path, header, r.StatusCode, r.Header)
			}
		}
	}

	for _, header := range [][]string{nil, {proto, "https"}, {visitor, `{"scheme":"https"}`, proto, "http"}} {
		r := out.do(0, "GET", "/", "", header...)
		if r.StatusCode != http.StatusOK || r.Header.Get(strict) != "max-age=31536000" {
			t.Errorf("with %q: %d %v", header, r.StatusCode, r.Header)
		}
	}

	w.setHome(home.Settings{IsDirect: true, Address: publicOrigin})
	for _, scheme := range []string{"http", "https"} {
		if r := w.do(0, "GET", "/", "", proto, scheme); r.StatusCode != http.StatusOK || r.Header.Get(strict) != "" {
			t.Errorf("the ordinary listener with %s: %d %v", scheme, r.StatusCode, r.Header)
		}
	}
}

func TestOutsideListenerWithoutAnAddressRefusesPlainHTTP(t *testing.T) {
	t.Parallel()
	out := newWorld(t).outside(home.Settings{IsOpen: true, AdmitsMembers: true})
	const proto = "X-Forwarded-Proto"

	out.want(out.signIn(emails[aniID], testPassword, proto, "http"), http.StatusForbidden, "school_only")
	out.wantPage(out.do(0, "GET", "/", "", proto, "http"), http.StatusForbidden)
	out.want(out.signIn(emails[aniID], testPassword, proto, "https"), http.StatusOK, "")
}

func TestStreamHidesTheServersOutside(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	out := w.outside(forMembers)
	remote := out.subscribe(teacherID, "topics=cluster,attendance")
	atSchool := w.subscribe(teacherID, "topics=cluster")
	atSchool.next("cluster")
	atSchool.next("cluster") // The remote client would have had one by now.

	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "")
	for topic := ""; topic != "event"; {
		var frame struct{ T string }
		if err := remote.conn.ReadJSON(&frame); err != nil || frame.T == "cluster" {
			t.Fatalf("frame %q: %v", frame.T, err)
		}
		topic = frame.T
	}
}

func TestPersonAndAdministratorSeeTheUseFromHome(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.tokenOf(aniID)
	s.node.set(func(n *fakeNode) { n.listSignIns = true })
	out := s.outside(forMembers)
	out.want(out.signIn(emails[teacherID], testPassword, "User-Agent", phoneAgent), http.StatusOK, "")
	await(t, "the listed session", func() bool {
		return strings.Contains(string(s.get(adminID, "/api/v1/users/2/sessions").body), `"from_outside":true`)
	})

	files := []string{"/api/v1/attendances?format=csv", "/api/v1/recap?format=xlsx&month=2026-11&group_id=1"}
	for _, path := range files {
		out.want(out.get(teacherID, path), http.StatusOK, "")
		s.want(s.get(teacherID, path), http.StatusOK, "")
	}

	own := s.wantPage(s.get(teacherID, "/account?lang=en"), http.StatusOK, " · from home", "Chrome, Android")
	all := s.wantPage(s.get(adminID, "/admin/audit?lang=en&from_home=true&who=Guru"), http.StatusOK)
	for _, page := range []string{own, all} {
		wantParts(t, page, "attendances.csv", "recap-")
		signIns, downloads := strings.Count(page, "igned in from home"), strings.Count(page, "ownloaded from home")
		if signIns != 1 || downloads != 2 {
			t.Errorf("%d sign-ins and %d downloads, want 1 and 2", signIns, downloads)
		}
	}
	if rows := strings.Count(all, `<details class="act"`); rows != 3 {
		t.Errorf("the filter leaves %d events", rows)
	}
	wantAbsent(t, s.page(aniID, "/account"), `id="uses"`)

	s.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	for _, path := range files {
		out.want(out.get(teacherID, path), http.StatusServiceUnavailable, "no_leader")
		s.want(s.get(teacherID, path), http.StatusOK, "")
	}
	out.want(out.signIn(emails[aniID], testPassword), http.StatusOK, "")
}
