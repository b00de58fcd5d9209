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
	"github.com/hadir-school/hadir/tests/http/world"
)

// visitorAt returns the header of a tunnel for the nth visitor, who has sent a forged address of the school.
func visitorAt(n int) []string {
	return []string{"X-Forwarded-For", fmt.Sprintf("192.168.1.9, 203.0.113.%d", n)}
}

func TestHeadersEarnNoTrustOutside(t *testing.T) {
	t.Parallel()
	everywhere := []netip.Prefix{netip.MustParsePrefix("0.0.0.0/0")}
	w := world.New(t, func(c *httpapi.Config) { c.MetricsAllow, c.TrustedProxies = everywhere, everywhere })
	w.TokenOf(world.AniID)
	out := w.Outside(world.ForMembers)

	for _, header := range [][]string{nil, {"X-Forwarded-For", "127.0.0.1"}} {
		out.Want(out.Do(0, "GET", "/metrics", "", header...), http.StatusForbidden, "school_only")
		out.Want(out.Do(0, "GET", "/health", "", header...), http.StatusForbidden, "school_only")
	}
	_, r := out.Dial(world.AniID, "", "Origin", "https://evil.test", "X-Forwarded-Host", "evil.test")
	out.Want(r, http.StatusForbidden, "cross_origin")
}

func TestCookiesOutsideAreSecureUnderAPublicHTTPSAddress(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for _, tc := range []struct {
		address, proto string
		want           bool
	}{{world.PublicOrigin, "", true}, {"", "https", true}, {"", "", false}} {
		out := w.Outside(home.Settings{IsOpen: true, AdmitsMembers: true, Address: tc.address})
		cookies := out.SignIn(world.Emails[world.AniID], world.TestPassword, "X-Forwarded-Proto", tc.proto).Cookies()
		if len(cookies) != 2 || cookies[0].Secure != tc.want || cookies[1].Secure != tc.want {
			t.Errorf("%+v: %v", tc, cookies)
		}
	}
}

// Tailscale, cloudflared and Caddy keep the header Host. nginx replaces it by default, as the test's client does.
func TestOriginIsCheckedWhetherOrNotTheTunnelKeepsTheHost(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	cookie := "hadir_session=" + w.TokenOf(world.AniID)
	out := w.Outside(world.ForMembers)

	for origin, isOwn := range map[string]bool{
		world.PublicOrigin: true, out.URL: true,
		"https://evil.test": false, world.PublicOrigin + ".evil.test": false, "null": false,
	} {
		header := []string{"Cookie", cookie, "Origin", origin}
		if r := out.Do(0, "POST", "/api/v1/checkins", world.CheckInBody,
			header...); (r.Code() != "cross_origin") != isOwn {
			t.Errorf("check-in from %s: %s", origin, r.Bytes)
		}
		if isOwn {
			out.Subscribe(0, "", header...).Next("hello")
			continue
		}
		_, r := out.Dial(0, "", header...)
		out.Want(r, http.StatusForbidden, "cross_origin")
	}
	w.Want(w.Do(0, "POST", "/api/v1/checkins", world.CheckInBody, "Origin", world.PublicOrigin), 403, "cross_origin")
}

func TestOutsideCannotTestAnAdministratorsOrAFirstPassword(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	const first = "dari sekolah"
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/users/4/password", `{"password":"`+first+`"}`),
		http.StatusNoContent, "")
	atSchool := fmt.Sprint(w.SignIn(world.Emails[world.BudiID], first).At("token"))
	out := w.Outside(world.ForMembers)

	wrong := out.SignIn(world.Emails[world.AniID], "salah")
	for login, password := range map[string]string{
		world.Emails[world.AdminID]: world.TestPassword, world.Emails[world.BudiID]: first,
	} {
		r := out.SignIn(login, password)
		if r.StatusCode != wrong.StatusCode || r.At("detail") != wrong.At("detail") || len(r.Cookies()) > 0 {
			t.Errorf("%s: %s", login, r.Bytes)
		}
		if checked := out.Guesses(20, login); checked != 9 { // The right password has counted as a wrong one.
			t.Errorf("%s: %d more passwords were checked", login, checked)
		}
		w.Want(w.SignIn(login, password), http.StatusOK, "")
	}

	out.Want(out.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+atSchool), 401, "unauthenticated")
	out.Want(out.SignIn(world.Emails[world.TeacherID], world.TestPassword), http.StatusOK, "")
	_, page := world.GetPage(out, out.Browser(), "/?lang=en")
	world.WantParts(t, page, "Admins can sign in only")
	world.WantNone(t, page, world.TestPassword)
}

func TestWrongPasswordsFromOutsideCountForEachVisitor(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	own := knownBrowser(w, world.AniID)
	out := w.Outside(world.ForMembers)

	if checked := out.Guesses(15, world.Emails[world.AniID], visitorAt(1)...); checked != 10 {
		t.Errorf("one visitor had %d tries", checked)
	}
	out.Want(out.SignIn(world.Emails[world.AniID], world.TestPassword, visitorAt(2)...), http.StatusOK, "")
	out.Want(out.SignIn(world.Emails[world.BudiID], world.TestPassword, visitorAt(1)...), http.StatusOK, "")

	checked := 0
	for n := range 12 { // One household has all these addresses.
		checked += out.Guesses(1, world.Emails[world.AniID], "X-Forwarded-For", fmt.Sprintf("2001:db8::%x", n+1))
	}
	if checked != 10 {
		t.Errorf("one network had %d tries", checked)
	}

	for n := 3; n < 10; n++ {
		checked += out.Guesses(10, world.Emails[world.AniID], visitorAt(n)...)
	}
	if checked != 40 {
		t.Errorf("the other visitors together had %d tries", checked)
	}
	out.Want(out.SignIn(world.Emails[world.AniID], world.TestPassword, append(own, visitorAt(1)...)...),
		http.StatusOK, "")
	w.Want(w.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusOK, "")
}

// tryLink sends digits for Ani's link, and checks the status.
func tryLink(w *world.World, digits string, status int, header ...string) {
	w.T.Helper()
	header = append(header, "Content-Type", world.FormMedia)
	w.Want(w.Do(0, "POST", "/family", "k="+world.AnisLink.Code()+"&digits="+digits, header...), status, "")
}

func TestWrongDigitsFromOutsideLockOnlyTheVisitor(t *testing.T) {
	t.Parallel()
	s, _ := world.NewFamily(t)
	out := s.Outside(world.ForGuardians)
	exhaust := func(visitor int) {
		for range attendance.MaxWrongTries {
			tryLink(out, "0000", http.StatusForbidden, visitorAt(visitor)...)
		}
		tryLink(out, "7890", http.StatusTooManyRequests, visitorAt(visitor)...)
	}

	exhaust(1)
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /users/3/guardian-link", "").Bytes),
		`"wrong_tries":5,"locked":true`)
	tryLink(out, "7890", http.StatusSeeOther, visitorAt(2)...)

	for visitor := 3; visitor < 7; visitor++ {
		exhaust(visitor)
	}
	tryLink(out, "7890", http.StatusTooManyRequests, visitorAt(7)...)
	tryLink(s.World, "7890", http.StatusSeeOther)

	exhaust(8)
	s.Must(world.TeacherID, "DELETE /users/3/guardian-link/lock", "")
	tryLink(out, "7890", http.StatusSeeOther, visitorAt(8)...)
}

func TestCheckInFromOutsideHasThatEvidence(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "06:50")
	out := world.School{World: s.Outside(world.ForMembers)}

	world.WantParts(t, string(out.Must(world.AniID, "POST /checkins", `{"type":"in"}`).Bytes), `"from_outside":true`)
	world.WantNone(t, string(s.Must(world.BudiID, "POST /checkins", `{"type":"in"}`, visitorAt(1)...).Bytes),
		"from_outside")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /logs", "").Bytes), `"from_outside":true`)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /attendances?format=csv", "").Bytes), ",true\r\n",
		",false\r\n")
	doubts := string(s.Get(world.TeacherID, "/doubts").Bytes)
	world.WantParts(t, doubts, `id="remote-3"`)
	world.WantNone(t, doubts, `id="remote-4"`)

	s.SetClock(world.Monday, "07:40")
	claim := fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, world.Local(world.Monday, "06:55"))
	out.Must(world.CitraID, "POST /checkins", claim)
	world.WantParts(t, string(s.Get(world.AdminID, "/reviews?lang=en").Bytes), "over the internet")
}

func TestFloodFromOneVisitorLeavesTheOthersTheirShare(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	out := w.Outside(world.ForGuardians)
	served := func(n int, header ...string) (count int) {
		for range n {
			if out.Do(0, "GET", "/manifest.webmanifest", "", header...).StatusCode == http.StatusOK {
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
	page := out.Do(0, "GET", "/family?lang=en", "", "Accept", "text/html")
	if page.StatusCode != http.StatusServiceUnavailable ||
		!strings.HasPrefix(string(page.Bytes), "The server is busy") {
		t.Errorf("page beyond the share: %d %s", page.StatusCode, page.Bytes)
	}
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")

	w.Clock.Advance(time.Second)
	if again := served(30, visitorAt(1)...); again != 20 {
		t.Errorf("served %d requests a second later", again)
	}
}

func TestRefusedRequestHoldsNoConnectionForItsBody(t *testing.T) {
	t.Parallel()
	w := world.New(t, func(c *httpapi.Config) { c.BodyTimeout = time.Hour })
	w.Clock.Freeze()
	out := w.Outside(world.ForGuardians)
	for range 150 {
		out.Do(0, "GET", "/manifest.webmanifest", "", visitorAt(1)...)
	}

	conn, err := net.Dial("tcp", strings.TrimPrefix(out.URL, "http://"))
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
	w, journal, _ := world.WithJournal(t)
	out := w.Outside(world.ForGuardians)
	for range 30 {
		out.Do(0, "GET", "/metrics", "", visitorAt(1)...)
	}
	out.Do(0, "GET", "/metrics", "", visitorAt(2)...)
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
	w := world.New(t, func(c *httpapi.Config) { c.StreamLimits = stream.Limits{PerPerson: 5, PerNode: 10} })
	out := w.Outside(world.ForMembers)
	remote := out.Subscribe(world.AniID, "")
	remote.Next("hello")
	_, r := out.Dial(world.BudiID, "")
	out.Want(r, http.StatusServiceUnavailable, "overloaded")
	w.Subscribe(world.BudiID, "").Next("hello")

	w.SetHome(world.ForGuardians)
	if code := remote.CloseCode(); code != 4003 {
		t.Errorf("close code %d", code)
	}
	awaitClients(t, w, 1)
	w.SetHome(world.ForMembers)
	out.Subscribe(world.BudiID, "").Next("hello")
}
