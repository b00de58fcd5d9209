package http_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/school/site/home"
)

// visitorAt returns the header of a tunnel for the nth visitor, who has sent a forged address of the school.
func visitorAt(n int) []string {
	return []string{"X-Forwarded-For", fmt.Sprintf("192.168.1.9, 203.0.113.%d", n)}
}

func TestHeadersEarnNoTrustOutside(t *testing.T) {
	t.Parallel()
	everywhere := []netip.Prefix{netip.MustParsePrefix("0.0.0.0/0")}
	w := newWorld(t, func(c *httpapi.Config) { c.MetricsAllow, c.TrustedProxies = everywhere, everywhere })
	w.tokenOf(aniID)
	out := w.outside(forMembers)

	for _, header := range [][]string{nil, {"X-Forwarded-For", "127.0.0.1"}} {
		out.want(out.do(0, "GET", "/metrics", "", header...), http.StatusForbidden, "school_only")
		out.want(out.do(0, "GET", "/health", "", header...), http.StatusForbidden, "school_only")
	}
	_, r := out.dial(aniID, "", "Origin", "https://evil.test", "X-Forwarded-Host", "evil.test")
	out.want(r, http.StatusForbidden, "cross_origin")
}

func TestCookiesOutsideAreSecureUnderAPublicHTTPSAddress(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, tc := range []struct {
		address, proto string
		want           bool
	}{{publicOrigin, "", true}, {"", "https", true}, {"", "", false}} {
		out := w.outside(home.Settings{IsOpen: true, AdmitsMembers: true, Address: tc.address})
		cookies := out.signIn(emails[aniID], testPassword, "X-Forwarded-Proto", tc.proto).Cookies()
		if len(cookies) != 2 || cookies[0].Secure != tc.want || cookies[1].Secure != tc.want {
			t.Errorf("%+v: %v", tc, cookies)
		}
	}
}

// Tailscale, cloudflared and Caddy keep the header Host. nginx replaces it by default, as the test's client does.
func TestOriginIsCheckedWhetherOrNotTheTunnelKeepsTheHost(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	cookie := "hadir_session=" + w.tokenOf(aniID)
	out := w.outside(forMembers)

	for origin, isOwn := range map[string]bool{
		publicOrigin: true, out.url: true,
		"https://evil.test": false, publicOrigin + ".evil.test": false, "null": false,
	} {
		header := []string{"Cookie", cookie, "Origin", origin}
		if r := out.do(0, "POST", "/api/v1/checkins", checkInBody, header...); (r.code() != "cross_origin") != isOwn {
			t.Errorf("check-in from %s: %s", origin, r.body)
		}
		if isOwn {
			out.subscribe(0, "", header...).next("hello")
			continue
		}
		_, r := out.dial(0, "", header...)
		out.want(r, http.StatusForbidden, "cross_origin")
	}
	w.want(w.do(0, "POST", "/api/v1/checkins", checkInBody, "Origin", publicOrigin), 403, "cross_origin")
}

func TestOutsideCannotTestAnAdministratorsOrAFirstPassword(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const first = "dari sekolah"
	w.want(w.do(adminID, "POST", "/api/v1/users/4/password", `{"password":"`+first+`"}`), http.StatusNoContent, "")
	atSchool := fmt.Sprint(w.signIn(emails[budiID], first).at("token"))
	out := w.outside(forMembers)

	wrong := out.signIn(emails[aniID], "salah")
	for login, password := range map[string]string{emails[adminID]: testPassword, emails[budiID]: first} {
		r := out.signIn(login, password)
		if r.StatusCode != wrong.StatusCode || r.at("detail") != wrong.at("detail") || len(r.Cookies()) > 0 {
			t.Errorf("%s: %s", login, r.body)
		}
		if checked := out.guesses(20, login); checked != 9 { // The right password has counted as a wrong one.
			t.Errorf("%s: %d more passwords were checked", login, checked)
		}
		w.want(w.signIn(login, password), http.StatusOK, "")
	}

	out.want(out.do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+atSchool), 401, "unauthenticated")
	out.want(out.signIn(emails[teacherID], testPassword), http.StatusOK, "")
	_, page := getPage(out, out.browser(), "/?lang=en")
	wantParts(t, page, "Admins can sign in only")
	wantNone(t, page, testPassword)
}

func TestWrongPasswordsFromOutsideCountForEachVisitor(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.Freeze()
	own := w.knownBrowser(aniID)
	out := w.outside(forMembers)

	if checked := out.guesses(15, emails[aniID], visitorAt(1)...); checked != 10 {
		t.Errorf("one visitor had %d tries", checked)
	}
	out.want(out.signIn(emails[aniID], testPassword, visitorAt(2)...), http.StatusOK, "")
	out.want(out.signIn(emails[budiID], testPassword, visitorAt(1)...), http.StatusOK, "")

	checked := 0
	for n := range 12 { // One household has all these addresses.
		checked += out.guesses(1, emails[aniID], "X-Forwarded-For", fmt.Sprintf("2001:db8::%x", n+1))
	}
	if checked != 10 {
		t.Errorf("one network had %d tries", checked)
	}

	for n := 3; n < 10; n++ {
		checked += out.guesses(10, emails[aniID], visitorAt(n)...)
	}
	if checked != 40 {
		t.Errorf("the other visitors together had %d tries", checked)
	}
	out.want(out.signIn(emails[aniID], testPassword, append(own, visitorAt(1)...)...), http.StatusOK, "")
	w.want(w.signIn(emails[aniID], testPassword), http.StatusOK, "")
}

// tryLink sends digits for Ani's link, and checks the status.
func (w *world) tryLink(digits string, status int, header ...string) {
	w.t.Helper()
	header = append(header, "Content-Type", formMedia)
	w.want(w.do(0, "POST", "/family", "k="+anisLink.Code()+"&digits="+digits, header...), status, "")
}

func TestWrongDigitsFromOutsideLockOnlyTheVisitor(t *testing.T) {
	t.Parallel()
	s, _ := newFamily(t)
	out := s.outside(forGuardians)
	exhaust := func(visitor int) {
		for range attendance.MaxWrongTries {
			out.tryLink("0000", http.StatusForbidden, visitorAt(visitor)...)
		}
		out.tryLink("7890", http.StatusTooManyRequests, visitorAt(visitor)...)
	}

	exhaust(1)
	wantParts(t, string(s.must(teacherID, "GET /users/3/guardian-link", "").body), `"wrong_tries":5,"locked":true`)
	out.tryLink("7890", http.StatusSeeOther, visitorAt(2)...)

	for visitor := 3; visitor < 7; visitor++ {
		exhaust(visitor)
	}
	out.tryLink("7890", http.StatusTooManyRequests, visitorAt(7)...)
	s.tryLink("7890", http.StatusSeeOther)

	exhaust(8)
	s.must(teacherID, "DELETE /users/3/guardian-link/lock", "")
	out.tryLink("7890", http.StatusSeeOther, visitorAt(8)...)
}

func TestCheckInFromOutsideHasThatEvidence(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "06:50")
	out := school{s.outside(forMembers)}

	wantParts(t, string(out.must(aniID, "POST /checkins", `{"type":"in"}`).body), `"from_outside":true`)
	wantNone(t, string(s.must(budiID, "POST /checkins", `{"type":"in"}`, visitorAt(1)...).body), "from_outside")
	wantParts(t, string(s.must(adminID, "GET /logs", "").body), `"from_outside":true`)
	wantParts(t, string(s.must(adminID, "GET /attendances?format=csv", "").body), ",true\r\n", ",false\r\n")
	doubts := string(s.get(teacherID, "/doubts").body)
	wantParts(t, doubts, `id="remote-3"`)
	wantNone(t, doubts, `id="remote-4"`)

	s.setClock(monday, "07:40")
	claim := fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, local(monday, "06:55"))
	out.must(citraID, "POST /checkins", claim)
	wantParts(t, string(s.get(adminID, "/reviews?lang=en").body), "over the internet")
}

func TestFloodFromOneVisitorLeavesTheOthersTheirShare(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.Freeze()
	out := w.outside(forGuardians)
	served := func(n int, header ...string) (count int) {
		for range n {
			if out.do(0, "GET", "/manifest.webmanifest", "", header...).StatusCode == http.StatusOK {
				count++
			}
		}
		return count
	}

	if one, other := served(300, visitorAt(1)...), served(1, visitorAt(2)...); one != 60 || other != 1 {
		t.Errorf("served %d requests of the flood and %d of another visitor", one, other)
	}
	if rest := served(260); rest != 120-61 {
		t.Errorf("served %d requests without an address", rest)
	}
	page := out.do(0, "GET", "/family?lang=en", "", "Accept", "text/html")
	if page.StatusCode != http.StatusServiceUnavailable || !strings.HasPrefix(string(page.body), "The server is busy") {
		t.Errorf("page beyond the share: %d %s", page.StatusCode, page.body)
	}
	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "")

	w.clock.Advance(time.Second)
	if again := served(30, visitorAt(1)...); again != 20 {
		t.Errorf("served %d requests a second later", again)
	}
}

func TestRefusedRequestHoldsNoConnectionForItsBody(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *httpapi.Config) { c.BodyTimeout = time.Hour })
	w.clock.Freeze()
	out := w.outside(forGuardians)
	for range 150 {
		out.do(0, "GET", "/manifest.webmanifest", "", visitorAt(1)...)
	}

	conn, err := net.Dial("tcp", strings.TrimPrefix(out.url, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}

	const head = "POST /family HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 203.0.113.1\r\nContent-Length: 9\r\n\r\n"
	if _, err := fmt.Fprint(conn, head); err != nil {
		t.Fatal(err)
	}
	if status, err := bufio.NewReader(conn).ReadString('\n'); !strings.Contains(status, "503") {
		t.Errorf("status %q: %v", status, err)
	}
}

func TestOneVisitorGetsFewRowsOfTheJournal(t *testing.T) {
	t.Parallel()
	w, journal, _ := withJournal(t)
	out := w.outside(forGuardians)
	for range 30 {
		out.do(0, "GET", "/metrics", "", visitorAt(1)...)
	}
	out.do(0, "GET", "/metrics", "", visitorAt(2)...)
	if err := journal.Close(); err != nil {
		t.Fatal(err)
	}

	rows, _, err := journal.Page(0, 100)
	if err != nil || len(rows) != 12 || rows[0].Count != 20 || rows[1].From != "203.0.113.2" {
		t.Errorf("rows %+v: %v", rows, err)
	}
}

func TestStreamsFromOutsideHaveAShareAndEndWithTheWayIn(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(c *httpapi.Config) { c.StreamLimits = stream.Limits{PerPerson: 5, PerNode: 10} })
	out := w.outside(forMembers)
	remote := out.subscribe(aniID, "")
	remote.next("hello")
	_, r := out.dial(budiID, "")
	out.want(r, http.StatusServiceUnavailable, "overloaded")
	w.subscribe(budiID, "").next("hello")

	w.setHome(forGuardians)
	if code := remote.closeCode(); code != 4003 {
		t.Errorf("close code %d", code)
	}
	awaitClients(t, w, 1)
	w.setHome(forMembers)
	out.subscribe(budiID, "").next("hello")
}
