package balancer

import (
	"bufio"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// backend is a node that records the requests.
type backend struct {
	*httptest.Server
	mu      sync.Mutex
	bodies  []string
	paths   []string
	respond func(w http.ResponseWriter, r *http.Request)
}

func newBackend(t *testing.T, name string) *backend {
	t.Helper()
	b := &backend{}
	b.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if r.URL.Path != "/healthz" {
			b.mu.Lock()
			b.bodies, b.paths = append(b.bodies, string(body)), append(b.paths, r.URL.EscapedPath())
			b.mu.Unlock()
		}
		w.Header().Set("X-Hadir-Node", name)
		b.mu.Lock()
		respond := b.respond
		b.mu.Unlock()
		if respond != nil {
			respond(w, r)
		}
	}))
	t.Cleanup(b.Close)
	return b
}

func (b *backend) set(respond func(w http.ResponseWriter, r *http.Request)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.respond = respond
}

func (b *backend) got() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return append([]string(nil), b.bodies...)
}

func status(code int) func(http.ResponseWriter, *http.Request) {
	return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }
}

// hangUp closes the connection instead of responding.
func hangUp(w http.ResponseWriter, _ *http.Request) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err == nil {
		conn.Close() //nolint:errcheck // test
	}
}

func newBalancer(t *testing.T, cfg Config, backends ...*backend) *httptest.Server {
	t.Helper()
	for i, b := range backends {
		u, err := url.Parse(b.URL)
		if err != nil {
			t.Fatal(err)
		}
		cfg.Nodes = append(cfg.Nodes, Node{ID: fmt.Sprintf("n%d", i+1), URL: u})
	}
	cfg.Log = slog.New(slog.DiscardHandler)
	if cfg.ProbeEvery == 0 {
		cfg.ProbeEvery = time.Hour // only the first probe, which is immediate
	}
	f := New(cfg)
	s := httptest.NewServer(f)
	t.Cleanup(func() {
		s.Close()
		f.Close()
		http.DefaultClient.CloseIdleConnections()
	})
	return s
}

// reply is a response that was read to its end.
type reply struct {
	StatusCode int
	Header     http.Header
	Text       string
}

func send(t *testing.T, method, url, key, body string) reply {
	t.Helper()
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return reply{resp.StatusCode, resp.Header, string(text)}
}

func TestOnlyReadsAndKeyedCheckInsAreRetried(t *testing.T) {
	const checkIns = "/api/v1/checkins"
	for _, tc := range []struct {
		name, method, path, key string
		retried                 bool
	}{
		{"read", "GET", "/api/v1/attendances?limit=3", "", true},
		{"head", "HEAD", "/", "", true},
		{"keyed check-in", "POST", checkIns, "k1", true},
		{"card of a kiosk", "POST", "/kiosk/cards", "k1", true},
		{"check-in without a key", "POST", checkIns, "", false},
		{"keyed, but no check-in", "POST", "/api/v1/users", "k1", false},
		{"sign-in", "POST", "/api/v1/session", "", false},
		{"put", "PUT", "/api/v1/x", "k1", false},
		{"delete", "DELETE", "/api/v1/session", "", false},
	} {
		for failure, fail := range map[string]func(http.ResponseWriter, *http.Request){
			"503": status(503), "502": status(502), "hang-up": hangUp,
		} {
			t.Run(tc.name+"/"+failure, func(t *testing.T) {
				a, b := newBackend(t, "a"), newBackend(t, "b")
				server := newBalancer(t, Config{}, a, b)
				// The node that receives the request first fails it.
				var first atomic.Bool
				respond := func(w http.ResponseWriter, r *http.Request) {
					if r.URL.Path != "/healthz" && first.CompareAndSwap(false, true) {
						fail(w, r)
						return
					}
					w.WriteHeader(http.StatusTeapot)
				}
				a.set(respond)
				b.set(respond)
				body := ""
				if tc.method == "POST" {
					body = `{"type":"in","latitude":-6.2}`
				}
				resp := send(t, tc.method, server.URL+tc.path, tc.key, body)
				tries := append(a.got(), b.got()...)
				if !tc.retried {
					want := map[string]int{"503": 503, "502": 502, "hang-up": 502}[failure]
					if len(tries) != 1 || resp.StatusCode != want {
						t.Fatalf("%d tries, status %d; want one try and %d", len(tries), resp.StatusCode, want)
					}
					return
				}
				if resp.StatusCode != http.StatusTeapot || len(a.got()) != 1 || len(b.got()) != 1 {
					t.Fatalf("status %d, tries %q and %q; want one on each node", resp.StatusCode, a.got(), b.got())
				}
				for _, got := range tries {
					if got != body {
						t.Fatalf("body %q, want %q", got, body)
					}
				}
			})
		}
	}
}

func TestTheLastResponseIsReturnedWhenAllNodesFail(t *testing.T) {
	a, b := newBackend(t, "a"), newBackend(t, "b")
	busy := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "2")
		w.WriteHeader(503)
		fmt.Fprint(w, "no leader")
	}
	a.set(busy)
	b.set(busy)
	server := newBalancer(t, Config{}, a, b)
	resp := send(t, "POST", server.URL+"/api/v1/checkins", "k", "{}")
	if resp.StatusCode != 503 || resp.Header.Get("Retry-After") != "2" || resp.Text != "no leader" {
		t.Fatalf("got %d %q %q", resp.StatusCode, resp.Header.Get("Retry-After"), resp.Text)
	}
}

func TestLargeBodyIsSentToOneNodeOnly(t *testing.T) {
	a, b := newBackend(t, "a"), newBackend(t, "b")
	a.set(status(503))
	b.set(status(503))
	server := newBalancer(t, Config{}, a, b)
	body := strings.Repeat("x", maxBody+1000)
	if resp := send(t, "POST", server.URL+"/api/v1/checkins", "k", body); resp.StatusCode != 503 {
		t.Fatalf("status %d", resp.StatusCode)
	}
	if got := append(a.got(), b.got()...); len(got) != 1 || got[0] != body {
		t.Fatalf("tries: %q", got)
	}
}

func TestRequestsAreDistributedInTurn(t *testing.T) {
	a, b, c := newBackend(t, "a"), newBackend(t, "b"), newBackend(t, "c")
	server := newBalancer(t, Config{}, a, b, c)
	for range 9 {
		send(t, "GET", server.URL+"/", "", "")
	}
	for _, n := range []*backend{a, b, c} {
		if len(n.got()) != 3 {
			t.Fatalf("a node got %d of 9 requests", len(n.got()))
		}
	}
}

func TestDeadNodeIsSkippedAndComesBack(t *testing.T) {
	a, b := newBackend(t, "a"), newBackend(t, "b")
	server := newBalancer(t, Config{ProbeEvery: time.Millisecond}, a, b)
	var down atomic.Bool
	down.Store(true)
	a.set(func(w http.ResponseWriter, r *http.Request) {
		if down.Load() {
			hangUp(w, r)
		}
	})
	for range 10 {
		if resp := send(t, "GET", server.URL+"/", "", ""); resp.Header.Get("X-Hadir-Node") != "b" {
			t.Fatalf("response from %q", resp.Header.Get("X-Hadir-Node"))
		}
	}
	if n := len(a.got()); n != 1 {
		t.Fatalf("the dead node was tried %d times by requests, want once", n)
	}
	// A node that is down receives no requests without retry either.
	for range 4 {
		if resp := send(t, "POST", server.URL+"/api/v1/session", "", "{}"); resp.StatusCode != 200 {
			t.Fatalf("status %d", resp.StatusCode)
		}
	}
	down.Store(false)
	eventually(t, func() bool { return send(t, "GET", server.URL+"/", "", "").Header.Get("X-Hadir-Node") == "a" })
}

func TestAFrozenNodeDelaysOneRequestOnly(t *testing.T) {
	a, b := newBackend(t, "a"), newBackend(t, "b")
	thaw := make(chan struct{})
	t.Cleanup(func() { close(thaw) })
	a.set(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case <-thaw:
		case <-r.Context().Done():
		}
	})
	server := newBalancer(t, Config{RetryTimeout: 50 * time.Millisecond}, a, b)
	for range 4 {
		if resp := send(t, "POST", server.URL+"/api/v1/checkins", "k", "{}"); resp.Header.Get("X-Hadir-Node") != "b" {
			t.Fatalf("response from %q", resp.Header.Get("X-Hadir-Node"))
		}
	}
	if n := len(a.got()); n != 1 {
		t.Fatalf("the frozen node got %d requests, want 1", n)
	}
}

func TestAllNodesDownIsABadGateway(t *testing.T) {
	a, b := newBackend(t, "a"), newBackend(t, "b")
	server := newBalancer(t, Config{}, a, b)
	a.Close()
	b.Close()
	for range 2 {
		resp := send(t, "GET", server.URL+"/", "", "")
		if resp.StatusCode != 502 || resp.Header.Get("Content-Type") != "application/problem+json" || !strings.Contains(resp.Text, `"code":"no_node"`) {
			t.Fatalf("got %d %s", resp.StatusCode, resp.Text)
		}
	}
}

func TestANodeIsReachedByName(t *testing.T) {
	a, b := newBackend(t, "a"), newBackend(t, "b")
	b.set(status(503))
	server := newBalancer(t, Config{}, a, b)
	resp := send(t, "GET", server.URL+"/n/n2/api/v1/x%2Fy?z=1", "", "")
	if resp.StatusCode != 503 || resp.Header.Get("X-Hadir-Node") != "b" || len(a.got()) != 0 {
		t.Fatalf("got %d from %q", resp.StatusCode, resp.Header.Get("X-Hadir-Node"))
	}
	if b.paths[0] != "/api/v1/x%2Fy" {
		t.Fatalf("path %q", b.paths[0])
	}
	if resp := send(t, "GET", server.URL+"/n/n9/healthz", "", ""); resp.StatusCode != 404 {
		t.Fatalf("unknown node: %d", resp.StatusCode)
	}
}

func TestForwardedHeadersAreReplaced(t *testing.T) {
	a := newBackend(t, "a")
	var got http.Header
	var host string
	a.set(func(_ http.ResponseWriter, r *http.Request) { got, host = r.Header.Clone(), r.Host })
	server := newBalancer(t, Config{}, a)
	req, _ := http.NewRequest("GET", server.URL+"/", nil)
	req.Header.Set("X-Forwarded-For", "203.0.113.9") // forged
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close() //nolint:errcheck // test
	if x := got.Get("X-Forwarded-For"); x != "127.0.0.1" {
		t.Errorf("X-Forwarded-For %q", x)
	}
	if want := strings.TrimPrefix(server.URL, "http://"); host != want {
		t.Errorf("host %q, want %q", host, want)
	}
}

func TestConnectionUpgradesAreForwarded(t *testing.T) {
	a := newBackend(t, "a")
	a.set(func(w http.ResponseWriter, _ *http.Request) {
		conn, rw, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		defer conn.Close()
		fmt.Fprint(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
		line, _ := rw.ReadString('\n')
		fmt.Fprint(conn, "got "+line)
	})
	server := newBalancer(t, Config{}, a)
	conn, err := net.Dial("tcp", strings.TrimPrefix(server.URL, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprint(conn, "GET /api/v1/stream HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
	in := bufio.NewReader(conn)
	resp, err := http.ReadResponse(in, nil) //nolint:bodyclose // the connection is closed
	if err != nil || resp.StatusCode != 101 {
		t.Fatalf("%v %v", resp, err)
	}
	fmt.Fprint(conn, "hello\n")
	if line, err := in.ReadString('\n'); line != "got hello\n" {
		t.Fatalf("%q %v", line, err)
	}
}

// eventually calls ok, which sends a request, until it returns true.
func eventually(t *testing.T, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(10 * time.Second); time.Now().Before(end); {
		if ok() {
			return
		}
	}
	t.Fatal("condition not met after ten seconds")
}

func TestFrozenNodeIsLeftOutAtOnce(t *testing.T) {
	a, b := newBackend(t, "n1"), newBackend(t, "n2")
	s := newBalancer(t, Config{RetryTimeout: time.Hour}, a, b)
	f, ok := s.Config.Handler.(*Balancer)
	if !ok {
		t.Fatal("no front")
	}
	served := func(method, path string) string {
		return send(t, method, s.URL+path, "", "").Header.Get("X-Hadir-Node")
	}

	// The node is frozen while a request waits for it.
	b.set(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/healthz" {
			f.SetFrozen("n2", true)
			<-r.Context().Done()
		}
	})
	for _, method := range []string{http.MethodGet, http.MethodGet, http.MethodPost, http.MethodPost} {
		if node := served(method, "/"); node != "n1" {
			t.Fatalf("%s went to %q", method, node)
		}
	}
	b.set(nil)
	if len(b.got()) != 1 || served(http.MethodGet, "/n/n2/") != "n2" {
		t.Errorf("n2 got %d requests: one must reach it before the freeze, and one by name", len(b.got()))
	}

	f.SetFrozen("n1", true)
	for _, method := range []string{http.MethodGet, http.MethodPost} {
		if r := send(t, method, s.URL, "", ""); r.StatusCode != http.StatusBadGateway {
			t.Errorf("%s while all are frozen: %+v", method, r)
		}
	}
	f.SetFrozen("n2", false)
	if node := served(http.MethodPost, "/"); node != "n2" {
		t.Errorf("after the thaw: %q", node)
	}
}

func TestRepeatedCheckInWithoutAKeyReachesAnotherNode(t *testing.T) {
	s := newBalancer(t, Config{}, newBackend(t, "n1"), newBackend(t, "n2"))
	checkIn := func() string {
		send(t, "POST", s.URL+checkInsPath, "morning", "{}")
		w := httptest.NewRecorder()
		s.Config.Handler.ServeHTTP(w, httptest.NewRequest("POST", checkInsPath, nil))
		return w.Header().Get("X-Hadir-Node")
	}
	if first, second := checkIn(), checkIn(); first == second {
		t.Errorf("both check-ins reached %q", first)
	}
}

func TestCheckInsOfBrowsersAreSpreadEvenlyBesideOtherRequests(t *testing.T) {
	withoutSecond := map[string]int{"n1": 15, "n3": 15}
	for name, c := range map[string]struct {
		fault func(*Balancer)
		want  map[string]int
	}{
		"all up":  {func(*Balancer) {}, map[string]int{"n1": 10, "n2": 10, "n3": 10}},
		"down":    {func(f *Balancer) { f.nodes[1].down.Store(true) }, withoutSecond},
		"frozen":  {func(f *Balancer) { f.SetFrozen("n2", true) }, withoutSecond},
		"cut off": {func(f *Balancer) { f.SetCutOff("n2", true) }, withoutSecond},
	} {
		s := newBalancer(t, Config{}, newBackend(t, "n1"), newBackend(t, "n2"), newBackend(t, "n3"))
		c.fault(s.Config.Handler.(*Balancer))
		got := map[string]int{}
		for range 30 {
			// With a shared rotation, these would give every check-in to the same node.
			for range len(c.want) - 1 {
				send(t, "POST", s.URL+checkInsPath, "morning", "{}")
			}
			r, w := httptest.NewRequest("POST", checkInsPath, nil), httptest.NewRecorder()
			r.Header.Set("Cookie", "hadir_session=admin")
			s.Config.Handler.ServeHTTP(w, r)
			got[w.Header().Get("X-Hadir-Node")]++
		}
		if !maps.Equal(got, c.want) {
			t.Errorf("%s: the nodes received %v, want %v", name, got, c.want)
		}
	}
}

func TestAddedNodeTakesTurnsOnlyWhileItIsServing(t *testing.T) {
	s := newBalancer(t, Config{}, newBackend(t, "n1"))
	f := s.Config.Handler.(*Balancer)
	added, err := url.Parse(newBackend(t, "n2").URL)
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		name   string
		change func()
		turns  int // of the added node, in four requests
		byName int
	}{
		{"added", func() { f.Add(Node{ID: "n2", URL: added}) }, 0, http.StatusOK},
		{"serving", func() { f.SetServing("n2", true) }, 2, http.StatusOK},
		{"excluded", func() { f.SetServing("n2", false) }, 0, http.StatusOK},
		{"removed", func() { f.Remove("n2") }, 0, http.StatusNotFound},
	} {
		step.change()
		turns := 0
		for range 4 {
			if send(t, http.MethodGet, s.URL, "", "").Header.Get("X-Hadir-Node") == "n2" {
				turns++
			}
		}
		byName := send(t, http.MethodGet, s.URL+"/n/n2/", "", "").StatusCode
		if turns != step.turns || byName != step.byName {
			t.Errorf("%s: %d turns, status %d by name", step.name, turns, byName)
		}
	}
}

func TestCheckInPageOfARemovedNodeLeadsToAnyNode(t *testing.T) {
	f := newBalancer(t, Config{}, newBackend(t, "n1")).Config.Handler
	for _, method := range []string{http.MethodGet, http.MethodPost} {
		w := httptest.NewRecorder()
		f.ServeHTTP(w, httptest.NewRequest(method, "/n/removed/check-in?lang=en", nil))
		if to := w.Header().Get("Location"); w.Code != http.StatusTemporaryRedirect || to != "/check-in?lang=en" {
			t.Errorf("%s: status %d with the location %q, want 307 to any node", method, w.Code, to)
		}
	}
}
