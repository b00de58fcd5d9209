package promises_test

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// school is a site with the client that lives through the story, and with everything that the client has seen.
type school struct {
	*site
	cast
	program string
	release release.Release
	// describe returns api, once own is known.
	describe func(own *document) *document
	api      *document // of the release: the client sends only the requests that it describes
	own      *document // of the binary

	responses map[string]response // by label; equal requests must get equal responses
	views     map[string][]any    // by label; their content depends on the moment
	metrics   map[string][]any    // labels by name
	used      map[string]bool     // routes, types of events and kinds of facts
	checkIns  []sentCheckIn
	reads     []string // paths whose content is stored data
	signed    []string // those of them that show a closed month
	prints    []string // pages that schools print, beside those that links lead to
	stored    stored
}

// sentCheckIn is a decided check-in, which a client may repeat.
type sentCheckIn struct {
	label    string
	request  request
	response response
}

// newSchool returns a school for a binary, whose client was written against a release.
func newSchool(site *site, program string, r release.Release, describe func(own *document) *document) *school {
	return &school{
		site: site, program: program, release: r, describe: describe,
		responses: map[string]response{}, views: map[string][]any{},
		metrics: map[string][]any{}, used: map[string]bool{},
	}
}

func (s *school) isRelease() bool { return s.api == s.own }

// option changes a request.
type option func(*request)

func as(token string) option { return func(q *request) { q.token = token } }

func withKey(key string) option { return func(q *request) { q.key = key } }

func withHeader(header map[string]string) option { return func(q *request) { q.header = header } }

func atNode(n *harness.Node) option { return func(q *request) { q.node = n } }

// atPage marks a path outside the API, which a browser requests with a cookie.
func atPage(cookie string) option {
	return func(q *request) {
		q.page, q.token = true, guest
		q.header = map[string]string{"Cookie": cookie}
	}
}

// newRequest returns the request of a line such as "GET /users".
func newRequest(line string, body any, options ...option) request {
	q := request{body: body}
	q.method, q.path, _ = strings.Cut(line, " ")
	for _, o := range options {
		o(&q)
	}
	return q
}

// exchange sends a request if the release has its route, and reports whether it has.
func (s *school) exchange(q request) (response, bool) {
	s.t.Helper()
	if !q.page {
		route := s.api.route(q.method, q.path)
		if route == "" {
			return response{}, false
		}
		s.used[route] = true
	}

	r := s.call(q)
	if q.method != http.MethodGet {
		s.catchUp()
	}
	return r, true
}

// catchUp waits until the first node shows every change. In some releases that is a moment after the response.
func (s *school) catchUp() {
	s.t.Helper()
	s.catchUpAt(s.Nodes[0])
}

func (s *school) catchUpAt(n *harness.Node) {
	s.t.Helper()
	s.call(newRequest("GET /tokens?limit=1&consistency=strong", nil, atNode(n)))
}

// try sends a request and keeps its response.
func (s *school) try(label, line string, body any, options ...option) response {
	s.t.Helper()
	if _, taken := s.responses[label]; taken {
		s.t.Fatalf("two requests have the label %q", label)
	}
	r, sent := s.exchange(newRequest(line, body, options...))
	if sent {
		s.responses[label] = r
	}
	return r
}

// do sends a request that the release must accept.
func (s *school) do(label, line string, body any, options ...option) response {
	s.t.Helper()
	r := s.try(label, line, body, options...)
	if r.status >= http.StatusBadRequest && s.isRelease() {
		s.t.Fatalf("the release refuses %q, %s: %s", label, line, r)
	}
	return r
}

// look sends a request whose response depends on the moment, and keeps it as a view.
func (s *school) look(line string, body any, options ...option) response {
	s.t.Helper()
	q := newRequest(line, body, options...)
	r, sent := s.exchange(q)
	if sent {
		s.view(s.api.route(q.method, q.path), object{fmt.Sprint(r.status): r.body})
	}
	return r
}

func (s *school) view(label string, v any) { s.views[label] = append(s.views[label], v) }

// keep notes paths whose content is stored data.
func (s *school) keep(paths ...string) {
	for _, path := range paths {
		if route := s.api.route(http.MethodGet, path); route != "" {
			s.used[route] = true
			s.reads = append(s.reads, path)
		}
	}
}

// sign keeps the reports of a closed month, and marks them as signed.
func (s *school) sign(paths ...string) {
	s.keep(paths...)
	s.signed = append(s.signed, paths...)
}

// checkIn sends a check-in, by default an arrival.
func (s *school) checkIn(label, token string, body object, options ...option) response {
	s.t.Helper()
	if body["type"] == nil {
		body["type"] = "in"
	}
	options = append([]option{as(token), withKey(api.NewKey())}, options...)
	r := s.try(label, "POST /checkins", body, options...)
	s.checkIns = append(s.checkIns, sentCheckIn{label, newRequest("POST /checkins", body, options...), r})
	return r
}

// job starts a job, waits for its end, and keeps its result.
func (s *school) job(label, line string, body any) response {
	s.t.Helper()
	for _, n := range s.Nodes { // Any node may run the job. Up to 0.7.0, a dry run does not wait for that node.
		s.catchUpAt(n)
	}
	r, sent := s.exchange(newRequest(line, body))
	if !sent {
		return r
	}
	s.view(label, object{fmt.Sprint(r.status): r.body})
	if !r.ok() {
		return r
	}

	path := strings.TrimPrefix(text(r.body, "status_url"), prefix)
	s.await(label, func() error {
		if r := s.call(newRequest("GET "+path, nil)); text(r.body, "state") != "done" {
			return fmt.Errorf("job: %s", r)
		}
		return nil
	})
	s.look("GET "+path, nil)
	s.catchUp() // another node may have run the job
	return s.do("result of "+label, "GET "+path+"/result", nil)
}

// date returns the local date of some days from now.
func (s *school) date(days int) string { return s.now().AddDate(0, 0, days).Format(time.DateOnly) }

// lastMonth returns a date in the previous month.
func (s *school) lastMonth(day int) string { return monthsBefore(s.now(), 1, day) }

// monthsBefore returns a date in the month that lies some months before a time.
func monthsBefore(at time.Time, months time.Month, day int) string {
	return time.Date(at.Year(), at.Month()-months, day, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
}

func (s *school) ago(d time.Duration) string { return s.now().Add(-d).UTC().Format(time.RFC3339) }

// noteEvents notes the types of events and the kinds of facts that the nodes have now.
func (s *school) noteEvents() {
	for _, e := range s.events() {
		s.used[text(e, "type")] = true
		if strings.HasPrefix(text(e, "type"), "fact.") {
			s.used[text(e, "data", "kind")] = true
		}
	}
}

// beyondTheStory is what a release may describe although the story does not reach it.
var beyondTheStory = []string{
	"GET /demo/accounts", "POST /demo/{}/{}", "POST /demo/failing-job", // only in a demo
	"clock.set",                        // after ten minutes with a wrong clock
	"claim.accepted", "claim.rejected", // only for check-ins of 0.1.0, whose story has them
	"outage", // after a gate has been silent for minutes during arrivals; the golden logs have one
}

// checkComplete fails the test if the story has left out something that the release describes.
func (s *school) checkComplete() {
	described := slices.Concat(s.api.choices("Event", ".type"), s.api.choices("FactChange", ".kind"))
	for route := range s.api.operations {
		described = append(described, route)
	}
	for _, name := range described {
		if !s.used[text(name)] && !slices.Contains(beyondTheStory, text(name)) {
			s.t.Errorf("the story lacks %s: add it", name)
		}
	}
}

// meaning matches the places in a response that must have the same value in two runs of the story. The others are
// times, secrets, positions and wording.
var meaning = regexp.MustCompile(`\.(status|code|state|type|kind|scope|role|name|email|sex|value|active|revoked|look|` +
	`user_id|group_id|members\[\]|teachers\[\]|latitude|longitude|accuracy_m|offline|place|by|gate_code|field|date|` +
	`rows|created|updated|unchanged|errors|dry_run|revision)$|^\.(reason|data\.reason)$`)

// ownHeader matches the headers that hadir's clients depend on.
var ownHeader = regexp.MustCompile(`^(X-Hadir-|Location|Idempotency-|Set-Cookie|Content-Disposition|X-Request-Id)`)

// compareStories compares the responses of two binaries to the same requests.
func (g *guard) compareStories(old, current *school) {
	outcome := func(r response) string {
		return strings.Join(strings.Fields(fmt.Sprint(r.status, " ", r.media, " ", text(r.body, "code"))), " ")
	}
	for label, was := range old.responses {
		is := current.responses[label]
		if outcome(was) != outcome(is) {
			g.add(programs, "%s: was %s, is %s", label, outcome(was), outcome(is))
			continue
		}
		for name := range was.header {
			isOfRetry := name == "Idempotency-Replayed" && was.tries > 1 // The first try was decided after all.
			if ownHeader.MatchString(name) && is.header[name] == nil && !isOfRetry {
				g.add(programs, "%s: the header %s is gone", label, name)
			}
		}
		if lines := list(was.body); was.media == "text/csv" && len(lines) > 0 && len(list(is.body)) > 0 {
			g.addAll(programs, label+": columns", changed(lines[0], list(is.body)[0], "", everything))
		}
		g.addAll(programs, label, changed(was.body, is.body, "", meaning.MatchString))
	}

	for label, was := range old.views {
		if current.views[label] == nil {
			g.add(programs, "%s is gone", label)
		}
		g.addAll(programs, label, reshaped(was, current.views[label], ""))
	}
	for name, labels := range old.metrics {
		if now, ok := current.metrics[name]; !ok {
			g.add(programs, "the metric %s is gone", name)
		} else if lost := missing(labels, now); len(lost) > 0 {
			g.add(programs, "the metric %s lacks the labels %v", name, lost)
		}
	}
}
