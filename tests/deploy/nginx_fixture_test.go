package deploy_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// fakeNode is a node behind nginx whose responses the test chooses.
type fakeNode struct {
	id     string
	server *httptest.Server

	mu       sync.Mutex
	received []receivedRequest
	handler  func(w http.ResponseWriter, r *http.Request) // nil for status 200
	probes   []receivedRequest
	onProbe  func(w http.ResponseWriter, r *http.Request) // nil for status 200
}

type receivedRequest struct {
	method, path, body string
	header             http.Header
	host               string
}

func (n *fakeNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	handler := n.record(receivedRequest{r.Method, r.URL.RequestURI(), string(body), r.Header.Clone(), r.Host})
	w.Header().Set("X-Hadir-Node", n.id)
	if handler != nil {
		handler(w, r)
	}
}

// record stores a request, and returns its handler. Only the probes of nginx have the method HEAD.
func (n *fakeNode) record(r receivedRequest) http.HandlerFunc {
	n.mu.Lock()
	defer n.mu.Unlock()
	if r.method == http.MethodHead {
		n.probes = append(n.probes, r)
		return n.onProbe
	}
	n.received = append(n.received, r)
	return n.handler
}

func (n *fakeNode) handleProbes(handler http.HandlerFunc) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.onProbe = handler
}

func (n *fakeNode) handle(handler func(http.ResponseWriter, *http.Request)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.handler = handler
}

// breakConnection closes the connection instead of responding. The node may have executed the
// request.
func breakConnection(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func respondWith(status int) func(http.ResponseWriter, *http.Request) {
	return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }
}

// loadBalancer is nginx with the configuration of deploy/nginx and three fake nodes.
type loadBalancer struct {
	*harness.Nginx
	nodes  []*fakeNode
	client *http.Client
	url    string // receives the requests of send
	tls    *tls.Config
}

func startNginx(t *testing.T) *loadBalancer {
	t.Helper()
	return startNginxWith(t, harness.NginxOptions{})
}

// startNginxWith starts nginx with a new certificate and fake nodes, which it adds to the options.
func startNginxWith(t *testing.T, o harness.NginxOptions) *loadBalancer {
	t.Helper()
	needs.Programs(t, "nginx", "nginx")
	o.Dir = t.TempDir()
	lb := &loadBalancer{}
	for i := range o.Nodes {
		n := &fakeNode{id: fmt.Sprintf("node-%d", i+1)}
		n.server = httptest.NewServer(n)
		t.Cleanup(n.server.Close)
		lb.nodes = append(lb.nodes, n)
		o.Nodes[i] = n.server.Listener.Addr().String()
	}
	hadir(t, "dev-cert", "--dir", o.Dir, "absen.lan")

	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	var err error
	lb.Nginx, err = harness.StartNginx(ctx, o)
	must(t, err)
	t.Cleanup(func() {
		lb.Close()
		if t.Failed() {
			t.Log(lb.Log())
		}
	})
	lb.url = lb.URL

	ca, err := os.ReadFile(filepath.Join(o.Dir, "ca.crt"))
	must(t, err)
	lb.tls = &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "absen.lan"}
	lb.tls.RootCAs.AppendCertsFromPEM(ca)
	lb.client = &http.Client{
		Transport:     &http.Transport{TLSClientConfig: lb.tls.Clone(), ForceAttemptHTTP2: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	t.Cleanup(lb.client.CloseIdleConnections)
	return lb
}

type response struct {
	status int
	header http.Header
	body   string
	proto  string
}

func (lb *loadBalancer) send(t *testing.T, method, path, body string, header ...string) response {
	t.Helper()
	out, err := lb.do(t.Context(), method, path, body, header...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func (lb *loadBalancer) do(ctx context.Context, method, path, body string, header ...string) (response, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, lb.url+path, strings.NewReader(body))
	if err != nil {
		return response{}, err
	}
	for i := 0; i < len(header); i += 2 {
		if header[i] == "Host" {
			req.Host = header[i+1]
		}
		req.Header.Set(header[i], header[i+1])
	}
	resp, err := lb.client.Do(req)
	if err != nil {
		return response{}, err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	return response{resp.StatusCode, resp.Header, string(b), resp.Proto}, err
}

// takeRequests returns the requests that the nodes have received since the last call.
func (lb *loadBalancer) takeRequests() (out []receivedRequest) {
	for _, n := range lb.nodes {
		n.mu.Lock()
		out = append(out, n.received...)
		n.received = nil
		n.mu.Unlock()
	}
	return out
}

func (lb *loadBalancer) handleAll(handler func(http.ResponseWriter, *http.Request)) {
	for _, n := range lb.nodes {
		n.handle(handler)
	}
}
