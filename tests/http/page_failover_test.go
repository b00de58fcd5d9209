package http_test

import (
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

const (
	secondOrigin = "http://10.0.0.2:8080"
	thirdOrigin  = "https://10.0.0.3"
)

// serverDirectory is what a page learns about the servers.
type serverDirectory struct {
	Servers    []struct{ Name, URL string }
	IsBalanced bool   `json:"is_balanced"`
	IsStale    bool   `json:"is_stale"`
	Tag        string `json:"origin_tag"`
	Token      string
}

func (d serverDirectory) urls() (all []string) {
	for _, s := range d.Servers {
		all = append(all, s.Name+"="+s.URL)
	}
	return all
}

// newThreeServers returns a school whose other servers advertise secondOrigin and thirdOrigin.
func newThreeServers(t *testing.T) *world.World {
	t.Helper()
	w := world.New(t)
	advertise(w, "http://10.0.0.1:8080", secondOrigin, thirdOrigin+":443")
	return w
}

func advertise(w *world.World, urls ...string) {
	w.Node.Set(func(n *world.FakeNode) {
		n.EditStatus = func(s *cluster.Status) {
			s.Nodes = s.Nodes[:len(urls)]
			for i, url := range urls {
				s.Nodes[i].HTTP = url
			}
		}
	})
}

var directoryMeta = regexp.MustCompile(`<meta name="servers" content="([^"]*)">`)

// directoryIn returns the directory in a page, or in the header of a part.
func directoryIn(w *world.World, r world.Reply) (d serverDirectory) {
	w.T.Helper()
	text := r.Header.Get("X-Hadir-Servers")
	if meta := directoryMeta.FindSubmatch(r.Bytes); meta != nil {
		text = html.UnescapeString(string(meta[1]))
	}
	if err := json.Unmarshal([]byte(text), &d); err != nil {
		w.T.Fatalf("%s has no directory: %v", r.Request.URL, err)
	}
	return d
}

func withCookie(w *world.World, user int, path string, header ...string) world.Reply {
	w.T.Helper()
	return w.Do(0, "GET", path, "", append(header, "Cookie", "hadir_session="+w.TokenOf(user))...)
}

// failOver sends a request as a page with a directory does to another server. Further headers replace its own.
func failOver(w *world.World, d serverDirectory, method, path, body string, header ...string) world.Reply {
	w.T.Helper()
	separator := "?"
	if strings.Contains(path, "?") {
		separator = "&"
	}
	own := []string{"Origin", w.URL, "Sec-Fetch-Site", "cross-site", "Authorization", "Bearer " + d.Token}
	return w.Do(0, method, path+separator+"failover="+d.Tag, body, append(own, header...)...)
}

func TestPageLearnsTheServersAndMayConnectOnlyToThem(t *testing.T) {
	t.Parallel()
	w := newThreeServers(t)
	for _, path := range []string{"/check-in", "/offline", "/sw.js"} {
		r := withCookie(w, world.AniID, path)
		if path == "/sw.js" && r.StatusCode == http.StatusNotFound {
			continue // The JavaScript was not built.
		}
		_, sources, _ := strings.Cut(r.Header.Get("Content-Security-Policy"), "connect-src ")
		own := strings.TrimPrefix(w.URL, "http")
		want := fmt.Sprintf("'self' wss%s ws%[1]s %s ws://10.0.0.2:8080 %s wss://10.0.0.3",
			own, secondOrigin, thirdOrigin)
		if sources != want {
			t.Errorf("%s may connect to %q, want %q", path, sources, want)
		}
		if isCached := path != "/check-in"; isCached && directoryMeta.Match(r.Bytes) {
			t.Errorf("the browser caches a token with %s", path)
		}
	}

	all := []string{"n1=", "n2=" + secondOrigin, "n3=" + thirdOrigin}
	d := directoryIn(w, withCookie(w, world.AniID, "/check-in"))
	if !slices.Equal(d.urls(), all) || d.Token == "" || d.IsStale {
		t.Errorf("got %+v, want %v with a token", d, all)
	}
	if d := directoryIn(w, w.Get(0, "/")); d.Token != "" || d.Tag != "" {
		t.Errorf("a guest has credentials: %+v", d)
	}
	advertise(w, "http://10.0.0.1:8080", "http://10.0.0.9")
	d = directoryIn(w, withCookie(w, world.AniID, "/pulse"))
	if !slices.Equal(d.urls(), []string{"n1=", "n2=http://10.0.0.9"}) {
		t.Errorf("after a move and a removal, an open page learns %v", d.urls())
	}
}

func TestAdvertisedURLCannotWidenThePolicy(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	advertise(w, "", "http://*", "http://a;script-src")
	if d := directoryIn(w, withCookie(w, world.AniID, "/check-in")); !slices.Equal(d.urls(), []string{"n1="}) {
		t.Errorf("the page learns %v", d.urls())
	}
}

func TestPageBehindAProxyOrATunnelLearnsNoAddress(t *testing.T) {
	t.Parallel()
	w := newThreeServers(t)
	cookie := "hadir_session=" + w.TokenOf(world.AniID)
	outside := w.Outside(world.ForMembers)
	for _, path := range []string{"/check-in", "/pulse", "/offline", "/sw.js"} {
		for _, r := range []world.Reply{
			withCookie(w, world.AniID, path, "X-Forwarded-For", "10.0.0.50"),
			outside.Do(0, "GET", path, "", "Cookie", cookie), outside.Get(world.AniID, path),
		} {
			told := string(r.Bytes) + r.Header.Get("Content-Security-Policy") + r.Header.Get("X-Hadir-Servers")
			world.WantNone(t, told, "10.0.0.2", "10.0.0.3", "&#34;token&#34;", `"token":`)
		}
	}

	d := directoryIn(w, withCookie(w, world.AniID, "/check-in"))
	w.Want(failOver(outside, d, "GET", "/api/v1/checkins/"+api.NewKey(), ""), http.StatusForbidden, "cross_origin")
}

func TestAnotherServerTakesACheckInWithTheFailoverToken(t *testing.T) {
	t.Parallel()
	w := newThreeServers(t)
	d := directoryIn(w, withCookie(w, world.AniID, "/check-in"))

	preflight := failOver(w, d, "OPTIONS", "/api/v1/checkins", "", "Authorization", "")
	w.Want(preflight, http.StatusNoContent, "")
	r := failOver(w, d, "POST", "/api/v1/checkins", `{"type":"in"}`, "Idempotency-Key", api.NewKey())
	w.Want(r, http.StatusCreated, "")
	if user := r.At("attendance.user_id"); fmt.Sprint(user) != fmt.Sprint(world.AniID) {
		t.Errorf("user %v has checked in, want Ani", user)
	}
	page := failOver(w, d, "GET", "/check-in?lang=en", "")
	w.WantPage(page, http.StatusOK, "Ani")
	for _, r := range []world.Reply{preflight, r, page} {
		hasCookies := r.Header.Get("Access-Control-Allow-Credentials") != "" || len(r.Cookies()) > 0
		if r.Header.Get("Access-Control-Allow-Origin") != w.URL || hasCookies {
			t.Errorf("%s: got %v, want only the page's origin, and no cookie", r.Request.URL, r.Header)
		}
	}

	admin := directoryIn(w, withCookie(w, world.AdminID, "/dashboard"))
	to := failOver(w, admin, "GET", "/dashboard/", "").Header.Get("Location")
	if to != "/dashboard?failover="+d.Tag {
		t.Errorf("the redirect to %q has lost the tag", to)
	}
	conn, hello := w.Dial(0, "topics=attendance&failover="+d.Tag,
		"Origin", w.URL, "Sec-WebSocket-Protocol", "hadir-failover, "+d.Token)
	w.Want(hello, http.StatusSwitchingProtocols, "")
	defer conn.Close()
	if conn.Subprotocol() != "hadir-failover" {
		t.Errorf("the stream has the subprotocol %q", conn.Subprotocol())
	}
}

func TestServersAcceptOnlyEachOthersOrigins(t *testing.T) {
	t.Parallel()
	w := newThreeServers(t)
	d := directoryIn(w, withCookie(w, world.AniID, "/check-in"))
	for _, origin := range []string{"https://other.example", secondOrigin, "null", ""} {
		for _, method := range []string{"OPTIONS", "GET"} {
			r := failOver(w, d, method, "/check-in", "", "Origin", origin)
			allowed := r.Header.Get("Access-Control-Allow-Origin")
			if r.StatusCode != http.StatusForbidden || allowed != "" {
				t.Errorf("%s from %q: status %d, and %q may read it", method, origin, r.StatusCode, allowed)
			}
		}
	}
}

func TestFailoverTokenIsNarrow(t *testing.T) {
	t.Parallel()
	w := newThreeServers(t)
	page := withCookie(w, world.AdminID, "/dashboard")
	d := directoryIn(w, page)
	world.WantNone(t, string(page.Bytes), w.TokenOf(world.AdminID))

	const path = "/api/v1/cluster"
	w.Want(failOver(w, d, "GET", path, ""), http.StatusOK, "")
	w.Want(w.Do(0, "GET", path, "", "Authorization", "Bearer "+d.Token), http.StatusUnauthorized, "")
	w.Want(w.Do(0, "GET", path, "", "Cookie", "hadir_session="+d.Token), http.StatusUnauthorized, "")
	cookie := "hadir_session=" + w.TokenOf(world.AdminID)
	w.Want(failOver(w, d, "GET", path, "", "Authorization", "", "Cookie", cookie), http.StatusUnauthorized, "")

	for _, route := range routeList(`GET /api/v1/users, POST /api/v1/tokens, GET /api/v1/backup, GET /account,
		POST /account/password, GET /admin/tokens, POST /admin/servers/add, POST /sign-in`) {
		method, path, _ := strings.Cut(route, " ")
		if r := failOver(w, d, method, path, ""); r.StatusCode != http.StatusForbidden {
			t.Errorf("%s: status %d, want 403", route, r.StatusCode)
		}
	}
}

// Before you add a route, check that it hands out no credential, and changes neither accounts nor settings.
func TestFailoverTokenChangesOnlyTheSchoolDay(t *testing.T) {
	t.Parallel()
	want := routeList(`POST /api/v1/checkins, POST /check-in, POST /kiosk/cards, POST /sign-out,
		POST /groups/{id}/roll-call, POST /groups/{id}/arrivals, POST /notes/{id},
		POST /lessons/new, POST /lessons/{id}, POST /lessons/{id}/delete,
		POST /meetings/new, POST /meetings/{id}, POST /meetings/{id}/delete,
		POST /people/{id}/check-in, POST /people/{id}/notes, POST /people/{id}/sent-home, POST /people/{id}/messages`)
	var got []string
	for _, route := range world.New(t).API.Routes() {
		if route.Failover && route.Method != http.MethodGet {
			got = append(got, route.Method+" "+world.PlainPath(route.Path))
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFailoverTokenEndsWithTheSignIn(t *testing.T) {
	t.Parallel()
	w := newThreeServers(t)
	ani := directoryIn(w, withCookie(w, world.AniID, "/check-in"))
	budi := directoryIn(w, withCookie(w, world.BudiID, "/check-in"))
	citra := directoryIn(w, withCookie(w, world.CitraID, "/check-in"))

	w.Want(w.Do(world.AniID, "DELETE", "/api/v1/session", ""), http.StatusNoContent, "")
	w.Want(failOver(w, budi, "POST", "/sign-out", ""), http.StatusNoContent, "")
	w.Want(w.Get(world.BudiID, "/api/v1/session"), http.StatusUnauthorized, "")
	w.Node.SetUp(t, attendance.DeactivateUser{UserID: world.CitraID})
	for _, d := range []serverDirectory{ani, budi, citra} {
		for _, path := range []string{"/", "/check-in", "/today"} {
			w.Want(failOver(w, d, "GET", path, ""), http.StatusUnauthorized, "")
		}
	}
}

func TestFailoverTokenEndsWithTheLastDay(t *testing.T) {
	t.Parallel()
	w := newThreeServers(t)
	w.Node.SetUp(t, attendance.PutUser{UserID: world.AniID, LastDay: new(world.MustDay(t, world.Monday))})
	leaver := directoryIn(w, withCookie(w, world.AniID, "/check-in"))
	other := directoryIn(w, withCookie(w, world.BudiID, "/check-in"))

	w.Clock.Advance(20 * time.Hour)
	w.Want(failOver(w, leaver, "GET", "/check-in", ""), http.StatusUnauthorized, "")
	w.Want(failOver(w, other, "GET", "/check-in", ""), http.StatusOK, "")
}
