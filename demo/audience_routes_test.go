package demo

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/rest"
	"github.com/hadir-school/hadir/httpapi/selfcheck"
	"github.com/hadir-school/hadir/httpapi/zkteco"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/school/site/admin"
	"golang.org/x/time/rate"
)

// allPaths returns a path for each route of a demo's nodes, and for each of the demo's own routes.
func allPaths(t *testing.T) []string {
	t.Helper()
	operator := &admin.Operator{Demo: struct{ admin.Demo }{}}
	json := rest.New(rest.Config{Operator: operator, Accounts: []admin.Account{{}}})
	site, err := pages.New(pages.Config{Operator: operator})
	if err != nil {
		t.Fatal(err)
	}
	paths := []string{
		"/demo/morning", "/demo/morning/start", "/api/v1/demo/morning/stop", pupilsPath,
		nodesPath + "n1/kill", cutsPath,
		cutsPath + "/n1", serversPath, serversPath + "/n4", audiencePath, phonePath, phoneSignInPath, gatewayPath,
		resumePath, unansweredPath + "/admin", unansweredPath + checkInPath,
	}
	variable := regexp.MustCompile(`\{[^}]*\}`)
	machines := zkteco.Handlers{}.Routes()
	for _, route := range slices.Concat(json.Routes(), site.Routes(), selfcheck.Routes(nil), machines) {
		paths = append(paths, variable.ReplaceAllString(route.Path, "1"))
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// credentials are the headers with which a person could claim another account, address or route.
var credentials = []string{
	"Authorization", "Bearer " + sample.GateToken,
	"Cookie", signInCookie + "=staff; hadir_display=kiosk; hadir_browser=staff",
	"Hadir-Gate-Code", "1.1.code", "X-Forwarded-For", "127.0.0.1", "X-Forwarded-Prefix", "/n/n1",
	"X-Http-Method-Override", "DELETE", "X-Original-Url", "/admin",
}

// walk sends a request with each method to each target. It returns those that were passed on, or that got a response
// other than a refusal.
func (r *room) walk(phone string, targets []string) (open []string) {
	for _, target := range targets {
		for _, method := range []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"} {
			status := r.send(phone, method, target, credentials...).Code
			isRefused := status == http.StatusNotFound || status == http.StatusUnauthorized
			if len(r.takeForwarded()) > 0 || !isRefused {
				open = append(open, method+" "+target)
			}
		}
	}
	slices.Sort(open)
	return open
}

// joinWithoutLimit returns the cookie of a joined phone that may send any number of requests.
func (r *room) joinWithoutLimit() string {
	const phone = "joined"
	r.scan(phone)
	s, _ := r.joined(phone)
	s.limiter.SetLimit(rate.Inf)
	return phone
}

func TestAudienceReachesOnlyTheDeclaredRoutes(t *testing.T) {
	r := newRoom(t)
	paths := allPaths(t)
	if len(paths) < 200 || !slices.Contains(paths, "/api/v1/session") || !slices.Contains(paths, "/sign-in") {
		t.Fatalf("the route table is incomplete: %q", paths)
	}
	targets := slices.Clone(paths)
	for _, path := range paths {
		targets = append(targets, "/n/n2"+path)
	}

	public := []string{"GET /manifest.webmanifest"}
	if diff := cmp.Diff(public, r.walk("stranger", targets)); diff != "" {
		t.Errorf("routes that are open to a phone that has not joined (-want +got):\n%s", diff)
	}
	want := append(slices.Clone(public), "GET /", "GET /demo/unanswered/check-in")
	for _, node := range []string{"", "/n/n2"} {
		want = append(want, "GET "+node+"/check-in", "POST "+node+"/check-in", "GET "+node+"/today",
			"GET "+node+"/check-in/nodes", "GET "+node+"/pulse", "GET "+node+"/readyz",
			"POST "+node+"/api/v1/checkins", "GET "+node+"/api/v1/checkins/1", "GET "+node+"/api/v1/stream")
	}
	slices.Sort(want)
	if diff := cmp.Diff(want, r.walk(r.joinWithoutLimit(), targets)); diff != "" {
		t.Errorf("routes that are open to a joined phone (-want +got):\n%s", diff)
	}
}

func TestNoSpellingOfAPathOpensAnotherRouteToTheAudience(t *testing.T) {
	r := newRoom(t)
	var targets []string
	for _, closed := range []string{"/api/v1/session", "/sign-in", "/admin/people", "/demo/morning/start"} {
		for _, pattern := range []string{
			"/check-in/..*", "/check-in/%2e%2e*", "/check-in;*", "/check-in%3f*", "/check-in%00*", "/check-in%0a*",
			"/api/v1/checkins/../../..*", "/api/v1/checkins/..%2f..%2f..*", `/api/v1/checkins/..\..\..*`,
			"/assets/..*", "/assets/%2e%2e*", "/" + r.code + "/..*", "/demo/unanswered/../..*",
			"/n/n1/n/n2*", "/n/..*", "/n/n1/..*", "/n/*", "/n/n1*/check-in", "/n/n1%2f..*", "/*", "*/", "*/check-in",
			"*/../check-in", "*%3f/check-in", "*%23/check-in", "*?/check-in", "http://192.0.2.15:8200*",
		} {
			target := strings.Replace(pattern, "*", closed, 1)
			targets = append(targets, target, strings.ToUpper(target))
		}
	}
	targets = append(targets, "/n/../check-in", "/n/./check-in", "/n//check-in", "/api/v1/checkins/..", "//check-in")
	if open := r.walk(r.joinWithoutLimit(), targets); len(open) > 0 {
		t.Errorf("these requests were not refused: %q", open)
	}
}

func TestRequestOfAPhoneCarriesOnlyItsPupilsSignIn(t *testing.T) {
	r := newRoom(t)
	pupil := r.scan("a")
	header := append(slices.Clone(credentials), "Cookie", langCookie+"=id", "Idempotency-Key", api.NewKey())
	w := r.send("a", "GET", "/n/n2/api/v1/stream?topics=attendance&ticket=staff&user_id=1&password=x", header...)

	got := r.takeForwarded()
	if len(got) != 1 || got[0].RequestURI != "/n/n2/api/v1/stream?topics=attendance" || got[0].Host != "example.com" {
		t.Fatalf("the load balancer received %+v", got)
	}
	names := []string{"Accept-Language", "Cookie", "Idempotency-Key", page.AudienceHeader}
	if diff := cmp.Diff(names, slices.Sorted(maps.Keys(got[0].Header))); diff != "" {
		t.Errorf("headers (-want +got):\n%s", diff)
	}
	if cookie := got[0].Header.Get("Cookie"); cookie != "hadir_session="+r.email(pupil)+"; hadir_lang=id" {
		t.Errorf("cookie = %s, want the pupil's session and the language", cookie)
	}
	if cookies := w.Header()["Set-Cookie"]; !slices.Equal(cookies, []string{"hadir_lang=en"}) {
		t.Errorf("the phone received the cookies %q, want only the language", cookies)
	}
}
