package deploy_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/client/api"
)

const (
	checkIns    = "/api/v1/checkins"
	checkInBody = `{"type":"in"}`
)

// TestOnlySafeRequestsAreRetried checks that nginx retries a request on another node only
// if a second execution changes nothing.
func TestOnlySafeRequestsAreRetried(t *testing.T) {
	key := []string{"Idempotency-Key", "0193b3a0-0000-7000-8000-000000000001"}
	for name, tc := range map[string]struct {
		method, path string
		header       []string
		handler      func(http.ResponseWriter, *http.Request)
		want         int // nodes that receive the request when all of them fail
		status       int
	}{
		"a read":                             {"GET", "/api/v1/attendances", nil, breakConnection, 3, 502},
		"a keyed check-in":                   {"POST", checkIns, key, breakConnection, 3, 502},
		"a card of a kiosk":                  {"POST", "/kiosk/cards", key, breakConnection, 3, 502},
		"a keyed check-in that all refuse":   {"POST", checkIns, key, respondWith(503), 3, 503},
		"a keyed check-in with an empty key": {"POST", checkIns, []string{"Idempotency-Key", ""}, breakConnection, 1, 502},
		"a check-in without a key":           {"POST", checkIns, nil, breakConnection, 1, 502},
		"a check-in without a key, refused":  {"POST", checkIns, nil, respondWith(503), 1, 503},
		"a keyed duplicate":                  {"POST", checkIns, key, respondWith(409), 1, 409},
		"a keyed check-in at the limit":      {"POST", checkIns, key, respondWith(429), 1, 429},
		"another keyed POST":                 {"POST", "/api/v1/users", key, breakConnection, 3, 502},
		"another keyed POST, refused":        {"POST", "/api/v1/users", key, respondWith(503), 1, 503},
		"another POST without a key":         {"POST", "/api/v1/users", nil, breakConnection, 1, 502},
		"a keyed POST below check-ins":       {"POST", checkIns + "/x", key, breakConnection, 1, 502},
		"a sign-in":                          {"POST", "/api/v1/session", nil, breakConnection, 3, 502},
		"a sign-in at a busy node":           {"POST", "/sign-in", nil, respondWith(503), 1, 503},
		"a check-in of a page":               {"POST", "/check-in", key, breakConnection, 1, 502},
		"a change":                           {"PATCH", "/api/v1/users/1", key, breakConnection, 3, 502},
		"a restore":                          {"POST", "/api/v1/restore", key, breakConnection, 1, 502},
		"a backup":                           {"GET", "/api/v1/backup", nil, breakConnection, 1, 502},
		"a node that is not ready":           {"GET", "/readyz", nil, respondWith(503), 1, 503},
		"a read that no node can serve":      {"GET", "/api/v1/attendances", nil, respondWith(503), 1, 503},
	} {
		t.Run(name, func(t *testing.T) {
			lb := startNginx(t) // not shared, because nginx remembers failed nodes
			lb.handleAll(tc.handler)
			out := lb.send(t, tc.method, tc.path, checkInBody, tc.header...)
			received := lb.takeRequests()
			if len(received) != tc.want || out.status != tc.status {
				t.Errorf("%d nodes have received it and the status is %d, want %d and %d", len(received), out.status, tc.want, tc.status)
			}
			for _, s := range received {
				if tc.method == "POST" && s.body != checkInBody || len(tc.header) > 0 && s.header.Get(tc.header[0]) != tc.header[1] {
					t.Errorf("a node has received another request: %+v", s)
				}
			}
			if out.status == 502 && (!strings.Contains(out.body, `"code":"no_node"`) || out.header.Get("Retry-After") != "1") {
				t.Errorf("response of nginx itself: %v %s", out.header, out.body)
			}
		})
	}
}

// TestDeadNodeIsSkipped checks that nginx sends any request to another node if it cannot connect.
func TestDeadNodeIsSkipped(t *testing.T) {
	lb := startNginx(t)
	lb.nodes[1].server.Close()
	for i := range 30 {
		method, path := "GET", "/today"
		if i%2 == 1 {
			method, path = "POST", "/api/v1/users"
		}
		if out := lb.send(t, method, path, ""); out.status != 200 {
			t.Errorf("request %d: %d %s", i, out.status, out.body)
		}
	}
	if n := len(lb.takeRequests()); n != 30 {
		t.Errorf("nodes have received %d requests, want 30", n)
	}
}

// TestRequestsAreSpreadOverNodes checks that every node gets its share, also of check-ins.
func TestRequestsAreSpreadOverNodes(t *testing.T) {
	lb := startNginx(t)
	for _, path := range []string{"/", checkIns} {
		for range 30 {
			lb.send(t, "POST", path, checkInBody, "Idempotency-Key", "k")
		}
		for _, n := range lb.nodes {
			n.mu.Lock()
			if len(n.received) < 5 { // each worker of nginx starts with the first node
				t.Errorf("%s: %s has received %d of 30", path, n.id, len(n.received))
			}
			n.mu.Unlock()
		}
		lb.takeRequests()
	}
}

// TestRequestIsRetriedIfItsNodeFreezes has a node that answers its probes, but no request.
func TestRequestIsRetriedIfItsNodeFreezes(t *testing.T) {
	lb := startNginx(t)
	done := make(chan struct{})
	lb.nodes[2].handle(func(http.ResponseWriter, *http.Request) { <-done })
	t.Cleanup(func() { close(done) })
	for range 3 { // one of them reaches the frozen node
		if out := lb.send(t, "GET", "/today", ""); out.status != 200 {
			t.Errorf("read: %d %s", out.status, out.body)
		}
		if out := lb.send(t, "POST", checkIns, checkInBody, "Idempotency-Key", "k"); out.status != 200 {
			t.Errorf("keyed check-in: %d %s", out.status, out.body)
		}
	}
	if n := len(lb.takeRequests()); n != 8 {
		t.Errorf("nodes have received %d requests, want 3 reads, 3 check-ins, and a retry of each", n)
	}
}

func TestForwardedHeadersCannotBeForged(t *testing.T) {
	lb := startNginx(t)
	out := lb.send(t, "GET", "/history?from=2026-11-01", "", "Host", "absen.lan:8443",
		"X-Forwarded-For", "203.0.113.9", "X-Forwarded-Proto", "http", "X-Request-Id", "forged")
	received := lb.takeRequests()
	if len(received) != 1 || out.proto != "HTTP/2.0" {
		t.Fatalf("%d nodes have received it, over %s", len(received), out.proto)
	}
	h := received[0].header
	for name, want := range map[string]string{"X-Forwarded-For": "127.0.0.1", "X-Forwarded-Proto": "https", "Connection": ""} {
		if got := h.Get(name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
	if received[0].host != "absen.lan:8443" || received[0].path != "/history?from=2026-11-01" {
		t.Errorf("request for %s at %s", received[0].path, received[0].host)
	}
	if id := h.Get("X-Request-Id"); len(id) != 32 {
		t.Errorf("request id %q", id)
	}
}

func TestHSTSIsOnlyForAListedNameOnPort443(t *testing.T) {
	lb := startNginx(t)
	for host, want := range map[string]string{
		"absen.sekolah.example": "max-age=86400", "absen.sekolah.example:8443": "", "absen.lan": "",
	} {
		if got := lb.send(t, "GET", "/", "", "Host", host).header.Get("Strict-Transport-Security"); got != want {
			t.Errorf("%s: %q, want %q", host, got, want)
		}
	}
}

// TestSecurityHeadersAreSentOnce checks that no security header is repeated when nodes send it,
// too.
func TestSecurityHeadersAreSentOnce(t *testing.T) {
	lb := startNginx(t)
	lb.handleAll(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Security-Policy", "default-src 'none'")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
	})
	for _, path := range []string{"/", "/n/node-1/healthz", "/metrics", "/debug/pprof/"} {
		out := lb.send(t, "GET", path, "")
		for name, want := range map[string]int{"Strict-Transport-Security": 0, "Permissions-Policy": 1} {
			if n := len(out.header.Values(name)); n != want {
				t.Errorf("%s: %s %d times", path, name, n)
			}
		}
		for _, name := range []string{"Content-Security-Policy", "X-Content-Type-Options", "Cache-Control"} {
			if n := len(out.header.Values(name)); n > 1 {
				t.Errorf("%s: %s %d times", path, name, n)
			}
		}
		if s := out.header.Get("Server"); s != "nginx" {
			t.Errorf("%s: server %q, want no version", path, s)
		}
	}
}

// TestOnlyStatusOfSingleNodesIsForwarded checks the routes with which the cluster page asks single
// nodes, and that metrics and all other routes of single nodes are closed.
func TestOnlyStatusOfSingleNodesIsForwarded(t *testing.T) {
	lb := startNginx(t)
	for _, probe := range []string{"/healthz", "/readyz", "/api/v1/cluster", "/api/v1/cluster/health"} {
		for _, n := range lb.nodes {
			out := lb.send(t, "GET", "/n/"+n.id+probe+"?x=1", "")
			if out.status != 200 || out.header.Get("X-Hadir-Node") != n.id {
				t.Errorf("%s of %s: %d from %q", probe, n.id, out.status, out.header.Get("X-Hadir-Node"))
			}
			if s := lb.takeRequests(); len(s) != 1 || s[0].path != probe {
				t.Errorf("%s of %s: received %+v", probe, n.id, s)
			}
		}
	}
	for path, want := range map[string]int{
		"/n/node-4/healthz": 404, "/n/node-1/": 404, "/n/node-1/metrics": 404, "/n/node-1/api/v1/users": 404, "/n/node-1/healthz/x": 404,
		"/n/node-1/api/v1/cluster/transfer": 404, "/n/node-1/../../metrics": 404, "/metrics": 404, "/api/v1/metrics": 404, "/debug/pprof/": 404,
		"//metrics": 404, "/%6detrics": 404,
	} {
		if out := lb.send(t, "GET", path, ""); out.status != want {
			t.Errorf("%s: %d, want %d", path, out.status, want)
		}
	}
	if out := lb.send(t, "POST", "/n/node-1/api/v1/cluster", "{}"); out.status != 403 {
		t.Errorf("POST to a single node: %d", out.status)
	}
	if s := lb.takeRequests(); len(s) > 0 {
		t.Errorf("a node has received %+v", s)
	}
	lb.nodes[0].server.Close()
	if out := lb.send(t, "GET", "/n/node-1/healthz", ""); out.status != 502 || len(lb.takeRequests()) > 0 {
		t.Errorf("status of a dead node: %d %s", out.status, out.body)
	}
}

func TestLargeBodiesAreRefused(t *testing.T) {
	lb := startNginx(t)
	for path, tc := range map[string]struct{ size, want int }{
		"/api/v1/users":           {97 << 10, 413},
		checkIns:                  {97 << 10, 413},
		"/check-in":               {70 << 10, 200}, // the page of the node explains the error
		"/api/v1/imports":         {8 << 20, 200},
		"/admin/people/import":    {8<<20 + 1000, 200},
		"/admin/calendar/import":  {9 << 20, 413},
		"/admin/calendar/preview": {1 << 20, 200},
		"/api/v1/restore":         {9 << 20, 200},
		"/api/v1/export/verify":   {97 << 10, 413},
		"/api/v1/notes/1/photo":   {2 << 20, 200},
		"/family/3/notes/1/photo": {9 << 20, 200}, // the node says that the note has arrived
		"/notes/1/photo/remove":   {97 << 10, 413},
	} {
		body := strings.Repeat("x", tc.size)
		out := lb.send(t, "POST", path, body, "Idempotency-Key", "k")
		if out.status != tc.want {
			t.Errorf("%d KiB to %s: %d, want %d", tc.size>>10, path, out.status, tc.want)
		}
		if tc.want == 413 && !strings.Contains(out.body, `"code":"too_large"`) {
			t.Errorf("%s: %s", path, out.body)
		}
		if s := lb.takeRequests(); tc.want == 200 && (len(s) != 1 || s[0].body != body) || tc.want != 200 && len(s) > 0 {
			t.Errorf("%s: %d nodes have received it, or a part of it", path, len(s))
		}
	}
}

// TestSignInLimitAdmitsAWholeSchool checks the limit for one address, which all users of a school
// share. All of them may sign in at once, but many more sign-ins are refused.
func TestSignInLimitAdmitsAWholeSchool(t *testing.T) {
	lb := startNginx(t)
	const users = 1500
	// Much faster than the limit, with few enough connections for a busy machine.
	signIn := func(n int, header ...string) (responses []response) {
		t.Helper()
		left := make(chan struct{}, n)
		for range n {
			left <- struct{}{}
		}
		close(left)
		var mu sync.Mutex
		var wg sync.WaitGroup
		var failed error
		for range 32 {
			wg.Go(func() {
				for range left {
					out, err := lb.do(t.Context(), "POST", "/api/v1/session", "{}", header...)
					mu.Lock()
					responses, failed = append(responses, out), errors.Join(failed, err)
					mu.Unlock()
				}
			})
		}
		wg.Wait()
		if failed != nil {
			t.Fatal(failed)
		}
		return responses
	}
	for _, out := range signIn(users) {
		if out.status != 200 {
			t.Fatalf("sign-in: %d %s", out.status, out.body)
		}
	}
	refused := 0
	for _, out := range signIn(2 * users) {
		if out.status == http.StatusTooManyRequests {
			refused++
			if !strings.Contains(out.body, `"code":"rate_limited"`) || out.header.Get("Retry-After") != "1" {
				t.Fatalf("%v %s", out.header, out.body)
			}
		}
	}
	if refused == 0 {
		t.Error("no sign-in was refused")
	}
	pages := signIn(users, "Accept", browserAccept)
	i := slices.IndexFunc(pages, func(out response) bool { return out.status == http.StatusTooManyRequests })
	if i < 0 {
		t.Fatal("no sign-in of a browser was refused")
	}
	wantErrorPage(t, pages[i], http.StatusTooManyRequests, "Too many requests", "Nothing was saved")

	for _, out := range signIn(100, "Cookie", "hadir_browser=known") {
		if out.status != 200 {
			t.Fatalf("a known browser during the flood: %d %s", out.status, out.body)
		}
	}
}

func TestStreamTicketsAreNotLogged(t *testing.T) {
	lb := startNginx(t)
	lb.handleAll(func(w http.ResponseWriter, r *http.Request) {
		up := websocket.Upgrader{CheckOrigin: func(*http.Request) bool { return true }}
		c, err := up.Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer c.Close()
		if kind, b, err := c.ReadMessage(); err == nil {
			c.WriteMessage(kind, append(b, '!')) //nolint:errcheck // the client reports it
		}
	})
	dialer := websocket.Dialer{TLSClientConfig: lb.tls, HandshakeTimeout: 10 * time.Second}
	c, resp, err := dialer.DialContext(t.Context(), strings.Replace(lb.url, "https", "wss", 1)+"/api/v1/stream?ticket=OPENSESAME", nil)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close() //nolint:errcheck // a handshake has none
	defer c.Close()
	if err := c.WriteMessage(websocket.TextMessage, []byte("hello")); err != nil {
		t.Fatal(err)
	}
	if _, b, err := c.ReadMessage(); err != nil || string(b) != "hello!" {
		t.Errorf("%q, %v", b, err)
	}
	if s := lb.takeRequests(); len(s) != 1 || s[0].path != "/api/v1/stream?ticket=OPENSESAME" {
		t.Errorf("seen %+v", s)
	}
	// nginx writes the line when the connection has ended.
	c.Close() //nolint:errcheck // it is no longer needed
	lb.lines(t, 1)
	// Neither the ticket nor a guardian's link must be logged when a node fails.
	lb.handleAll(breakConnection)
	lb.send(t, "GET", "/api/v1/stream?ticket=OPENSESAME", "")
	lb.send(t, "GET", "/family?k=OPENSESAME", "")
	lb.send(t, "GET", "/family/key?k=OPENSESAME", "")
	lb.send(t, "GET", "/", "") // this failure is in the error log
	lines := lb.lines(t, 5)
	if l := lines[0]; l["path"] != "/api/v1/stream" || l["status"] != 101.0 || strings.Contains(fmt.Sprint(lines), "OPENSESAME") {
		t.Errorf("access log: %v", lines)
	}
	b, err := os.ReadFile(lb.ErrorLog)
	if err != nil || len(b) == 0 || bytes.Contains(b, []byte("OPENSESAME")) {
		t.Errorf("error log: %v\n%s", err, b)
	}
}

// lines waits until the access log has n lines, each a JSON object, and returns them.
func (lb *loadBalancer) lines(t *testing.T, n int) (out []map[string]any) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	err := api.Await(ctx, func() error {
		b, err := os.ReadFile(lb.AccessLog)
		if err != nil {
			return err
		}
		out = nil
		for line := range bytes.Lines(b) {
			var m map[string]any
			if err := json.Unmarshal(line, &m); err != nil {
				return fmt.Errorf("%s: %w", line, err)
			}
			out = append(out, m)
		}
		if len(out) < n {
			return fmt.Errorf("%d lines", len(out))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestAccessLogOmitsQueries(t *testing.T) {
	lb := startNginx(t)
	lb.nodes[0].handle(breakConnection)
	lb.nodes[1].handle(breakConnection)
	lb.send(t, "POST", checkIns+"?token=OPENSESAME", checkInBody, "Idempotency-Key", "k", "User-Agent", `a"b\c`)
	lb.send(t, "GET", "/a%22b?ticket=OPENSESAME", "")
	lb.send(t, "GET", "/metrics", "")
	lines := lb.lines(t, 3)
	if strings.Contains(fmt.Sprint(lines), "OPENSESAME") {
		t.Errorf("the access log has a query: %v", lines)
	}
	first := lines[0]
	id, _ := first["request_id"].(string)
	if first["path"] != checkIns || first["status"] != 200.0 || first["node"] != "node-3" || len(id) != 32 || first["client"] != "127.0.0.1" {
		t.Errorf("%v", first)
	}
	upstream, _ := first["upstream"].(string)
	if !strings.Contains(upstream, lb.nodes[2].server.Listener.Addr().String()) {
		t.Errorf("the node that responded is missing: %v", first)
	}
	if lines[2]["status"] != 404.0 || lines[2]["upstream"] != "" {
		t.Errorf("%v", lines[2])
	}
}

func TestPlainHTTPIsRedirected(t *testing.T) {
	lb := startNginx(t)
	for host, want := range map[string]string{
		"absen.lan":         "https://absen.lan/today?x=1",
		"absen.lan:8080":    "https://absen.lan:8443/today?x=1",
		"192.168.1.10:8080": "https://192.168.1.10:8443/today?x=1",
	} {
		req, err := http.NewRequestWithContext(t.Context(), "POST", lb.PlainURL+"/today?x=1", http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		req.Host = host
		resp, err := lb.client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close() //nolint:errcheck // nothing in it is of interest
		if resp.StatusCode != http.StatusPermanentRedirect || resp.Header.Get("Location") != want {
			t.Errorf("%s: %d to %q", host, resp.StatusCode, resp.Header.Get("Location"))
		}
	}
	if len(lb.takeRequests()) > 0 {
		t.Error("a node has received a request without TLS")
	}
}

// TestErrorPageWithoutNodes checks that browsers get a page and API clients get JSON when no node
// is up.
func TestErrorPageWithoutNodes(t *testing.T) {
	lb := startNginx(t)
	for _, n := range lb.nodes {
		n.server.Close()
	}
	out := lb.send(t, "GET", "/", "", "Accept", "text/html,*/*")
	if out.status != 502 || !strings.HasPrefix(out.header.Get("Content-Type"), "text/html") || !strings.Contains(out.body, "Belum ada server") {
		t.Errorf("%d %v %s", out.status, out.header, out.body)
	}
	out = lb.send(t, "GET", "/api/v1/cluster/health", "", "Accept", "application/json")
	if out.status != 502 || out.header.Get("Content-Type") != "application/problem+json" || !json.Valid([]byte(out.body)) {
		t.Errorf("%d %v %s", out.status, out.header, out.body)
	}
	// nginx uses nodes again after they have recovered.
	lb = startNginx(t)
	lb.handleAll(breakConnection)
	lb.send(t, "POST", checkIns, checkInBody, "Idempotency-Key", "k")
	lb.handleAll(nil)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	if err := api.Await(ctx, func() error {
		if out := lb.send(t, "POST", checkIns, checkInBody, "Idempotency-Key", "k"); out.status != 200 {
			return fmt.Errorf("%d", out.status)
		}
		return nil
	}); err != nil {
		t.Error(err)
	}
}

func TestUploadOfAMachineIsRetriedAndItsPortServesNothingElse(t *testing.T) {
	t.Parallel()
	lb := startNginx(t)
	lb.url = lb.MachineURL
	lb.nodes[0].handle(breakConnection)
	lb.nodes[1].handle(respondWith(http.StatusServiceUnavailable))
	lines := strings.Repeat("17\t2026-11-23 06:58:14\t0\t1\n", 30_000)
	if out := lb.send(t, "POST", "/iclock/cdata?SN=CKJF1&table=ATTLOG", lines); out.header.Get("X-Hadir-Node") != "node-3" {
		t.Errorf("upload: %+v", out)
	}
	if out := lb.send(t, "GET", "/api/v1/users", ""); out.status != http.StatusNotFound {
		t.Errorf("API: %+v", out)
	}
	for _, path := range []string{lb.AccessLog, lb.ErrorLog} {
		if b, err := os.ReadFile(path); err != nil || bytes.Contains(b, []byte("CKJF1")) {
			t.Errorf("%s has the serial number: %s: %v", path, b, err)
		}
	}
}
