package demo

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/demo/balancer"
	"github.com/hadir-school/hadir/demo/proc"
)

// deadDemo is the address of a demo with a dead and a frozen node. It remembers the sign-in "admin".
type deadDemo struct {
	http.Handler
	set     *fakeProcesses
	control *control
	outage  *outagePage
}

func newDeadDemo(t *testing.T) deadDemo {
	t.Helper()
	site, err := newSite(quiet())
	if err != nil {
		t.Fatal(err)
	}
	set := &fakeProcesses{state: map[string]proc.State{"n1": proc.Dead, "n2": proc.Frozen}, done: make(chan string, 2)}
	refused := roundTrip(func(*http.Request) (*http.Response, error) { return nil, errors.New("connection refused") })
	outage := &outagePage{
		site: site, control: newControl(set, nil, nil, "", quiet()), log: quiet(),
		admins: newAdmins("http://front", &http.Client{Transport: refused}),
	}
	admin := httptest.NewRequest(http.MethodGet, "/", nil)
	admin.Header.Set("Cookie", "hadir_session=admin")
	outage.admins.note(hashCredentials(admin), adminRole)

	nodes := balancer.New(balancer.Config{Nodes: []balancer.Node{{ID: "n2"}}, Log: quiet(), Fallback: outage.fallback})
	nodes.SetFrozen("n2", true)
	morning := NewMorning(MorningConfig{Nodes: fixedNodes()})
	t.Cleanup(func() {
		nodes.Close()
		morning.Close()
		outage.control.close()
	})
	handler := routes(nodes, morning, &cuts{}, fixedSize{}, audienceReporter{}, outage)
	return deadDemo{handler, set, outage.control, outage}
}

// send sends a request, such as "GET /", with headers such as "Accept: text/html".
func (d deadDemo) send(request string, headers ...string) *httptest.ResponseRecorder {
	method, address, _ := strings.Cut(request, " ")
	r, w := httptest.NewRequest(method, address, nil), httptest.NewRecorder()
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		r.Header.Set(name, value)
	}
	d.ServeHTTP(w, r)
	return w
}

const (
	asBrowser = "Accept: text/html,*/*;q=0.8"
	asAdmin   = "Cookie: hadir_session=admin"
)

func TestBrowserGetsAPageThatRetriesWithoutAnyNode(t *testing.T) {
	d := newDeadDemo(t)
	for lang, heading := range map[string]string{"en": "No server is responding", "id": "Server tidak menjawab"} {
		w := d.send("GET /cluster", asBrowser, "Accept-Language: "+lang)
		page := w.Body.String()
		if w.Code != 502 || w.Header().Get("Refresh") != retrySeconds || w.Header().Get("X-Hadir-Node") != "" {
			t.Errorf("%d %v", w.Code, w.Header())
		}
		if !strings.Contains(page, heading) || strings.Contains(page, "<form") {
			t.Error(page)
		}
		assets := regexp.MustCompile(`/assets/[^"]+`).FindAllString(page, -1)
		if len(assets) == 0 {
			t.Error("the page has no style sheet")
		}
		for _, asset := range assets {
			if w := d.send("GET " + asset); w.Code != 200 {
				t.Errorf("%s: %d", asset, w.Code)
			}
		}
	}
	for _, request := range []string{"GET /api/v1/cluster", "POST /api/v1/checkins", "GET /assets/none.css"} {
		if w := d.send(request); w.Code != 502 || !strings.Contains(w.Body.String(), `"code":"no_node"`) {
			t.Errorf("%s of a program: %d %s", request, w.Code, w.Body)
		}
	}
	if w := d.send("GET /demo/morning", asAdmin); w.Code != 200 || !strings.Contains(w.Body.String(), `"faults":[]`) {
		t.Errorf("the report: %d %s", w.Code, w.Body)
	}
}

func TestUnansweredFormLeadsBackToItsPage(t *testing.T) {
	d := newDeadDemo(t)
	posted := d.send("POST /admin/people/7", asBrowser, "Referer: http://example.com/admin/people?q=a")
	if posted.Code != http.StatusSeeOther {
		t.Fatalf("status %d", posted.Code)
	}
	for _, refresh := range []string{retrySeconds, noticeSeconds + "; url=/admin/people?q=a"} {
		w := d.send("GET "+posted.Header().Get("Location"), asBrowser, "Accept-Language: en")
		if w.Header().Get("Refresh") != refresh || !strings.Contains(w.Body.String(), "is not sent again") {
			t.Errorf("%v %s", w.Header(), w.Body)
		}
		d.set.state["n1"] = proc.Running
	}
}

func TestOnlyARememberedAdministratorResumesTheNodes(t *testing.T) {
	d := newDeadDemo(t)
	const action = "/demo/resume?back=%2fcluster"
	if page := d.send("GET /cluster", asBrowser, asAdmin).Body.String(); !strings.Contains(page, action) {
		t.Fatal(page)
	}
	d.send("POST "+action, asBrowser, "Cookie: hadir_session=other")
	d.send("POST "+action, asBrowser, asAdmin, "Sec-Fetch-Site: cross-site")
	if len(d.set.done) != 0 {
		t.Fatal(<-d.set.done)
	}
	w := d.send("POST "+action, asBrowser, asAdmin)
	resumed := d.set.state["n1"] == proc.Running && d.set.state["n2"] == proc.Running
	if w.Header().Get("Location") != "/cluster" || !resumed {
		t.Errorf("%v %v", w.Header(), d.set.state)
	}
}

func TestBackLinkStaysOnTheSite(t *testing.T) {
	for address, want := range map[string]string{
		"": "/", "%": "/", "https://other.example/a?b=c": "/a?b=c", "//other.example": "/",
		"/.//other.example": "/other.example", `/\other.example`: "/%5Cother.example", "javascript:x": "/",
	} {
		if got := localAddress(address); got != want {
			t.Errorf("%q: %q, want %q", address, got, want)
		}
	}
}

func TestOutagePageShowsCommandsIfTheDemoCannotAct(t *testing.T) {
	d := newDeadDemo(t)
	d.control.canAct = func() error { return errNoButtons }
	d.outage.repairs = func() []string { return []string{"docker compose start n1", "docker compose unpause n2"} }
	page := d.send("GET /cluster", "Accept: text/html", "Cookie: hadir_session=admin").Body.String()
	for text, want := range map[string]bool{"compose start n1<": true, "compose unpause n2<": true, resumePath: false} {
		if strings.Contains(page, text) != want {
			t.Errorf("the page contains %q: %t, want %t", text, !want, want)
		}
	}
}
