package promises_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/hadir-school/hadir/tests/system/harness"
)

// openTunnel opens the outside listeners, also to teachers and pupils, and to their check-ins.
func (s *school) openTunnel() {
	if since(s.release, "0.4.0") {
		form := url.Values{"way": {"tunnel"}, "members": {"on"}, "check_ins": {"anywhere"}}
		s.submit(fromHomePath, s.browsers["admin"], form)
	}
}

// comeFromHome lets a pupil check in through the tunnel. The pupil has replaced the first password.
func (s *school) comeFromHome() {
	if !since(s.release, "0.4.0") {
		return
	}
	settings := s.settings()
	s.expect("the way from home", fmt.Sprint(settings["way"], " ", settings["members"]), "tunnel on")
	s.expect("visitors from outside", s.visit(s.site), "guardian true, pupil 200, administrator 401")

	home := atNode(s.outside[0])
	signedIn := s.do("sign in from outside", "POST /session", ownPassword, as(guest), home)
	r := s.do("check in from outside", "POST /checkins", object{"type": "in"}, as(text(signedIn.body, "token")), home)
	s.expect("evidence from outside", fmt.Sprint(field(r.body, "attendance", "evidence", "from_outside")), "true")
}

// ownPassword signs in the pupil who has chosen a password.
var ownPassword = object{"email": harness.StudentEmail(8), "password": password + "-2"}

// visit waits for the outside listeners of a site, and describes what each kind of visitor gets there.
func (s *school) visit(at *site) string {
	for _, listener := range at.outside {
		at.call(newRequest("GET /pulse", nil, atPage(""), atNode(listener)))
	}

	home := *at
	home.Cluster = &harness.Cluster{Nodes: at.outside, Admin: at.Admin}
	return fmt.Sprintf("guardian %t, pupil %d, administrator %d",
		home.showsChild(s.link, cookiesOf(home.enterDigits(s.link, lastDigits(told)))),
		home.call(newRequest("POST /session", ownPassword, as(guest))).status,
		home.call(newRequest("GET /session", nil)).status)
}

// The states of a route at the outside listener.
const (
	open   = "open"
	closed = "closed"
)

// probeOutside returns the state of each route and page of the release at the outside listener of a site. It sends no
// credentials, so an open route changes nothing.
func (s *school) probeOutside(at *site) object {
	requests := map[string]request{}
	for route := range s.api.operations {
		requests[route] = newRequest(strings.ReplaceAll(route, "{}", "1"), nil, as(guest))
	}
	for _, p := range s.stored.pages {
		path, _, _ := strings.Cut(p.path, "?")
		requests["page "+digits.ReplaceAllString(path, "N")] = newRequest("GET "+path, nil, atPage(""))
	}

	states := object{}
	for name, q := range requests {
		// Each request is another visitor's, who has a whole share of requests.
		q.header = map[string]string{"X-Forwarded-For": fmt.Sprint("192.0.2.", len(states)%256)}
		q.node = at.outside[len(states)%len(at.outside)]
		r := at.call(q)
		isRefused := r.status == http.StatusForbidden && bytes.Contains(r.raw, []byte("school_only"))
		states[name] = open
		if isRefused || r.status == http.StatusNotFound || r.status == http.StatusMethodNotAllowed {
			states[name] = closed
		}
	}
	return states
}

// storeOutside keeps what the outside listener of the release serves.
func (s *school) storeOutside() {
	s.stored.outside = s.probeOutside(s.site)
	for name, want := range map[string]string{
		"POST /checkins": open, "GET /recap": open, "page /recap": open,
		"GET /users": closed, "GET /backup": closed, "page /admin/people": closed,
	} {
		if got := s.stored.outside[name]; got != want {
			s.t.Errorf("%s is %v outside, and the story intends it to be %s", name, got, want)
		}
	}
}

// compareOutside checks that the outside listeners of a site admit the same visitors to the same routes.
func (g *guard) compareOutside(when string, at *site) {
	s := g.school
	if !since(g.release, "0.4.0") {
		return
	}
	was, is := text(s.responses["visitors from outside"].body, "value"), s.visit(at)
	if is != was {
		g.add(storage, "%s: visitors from outside were %s, are %s", when, was, is)
	}
	if isPrevious(g.release) {
		g.addAll(programs, when+": outside", changed(s.stored.outside, s.probeOutside(at), "", everything))
	}
}
