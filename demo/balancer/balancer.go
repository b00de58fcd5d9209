package balancer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Config is what New needs. Fields without "optional" are required.
type Config struct {
	Nodes []Node // optional: Add adds more
	Log   *slog.Logger
	// RetryTimeout bounds the wait for a response before the request is retried on another node. It
	// must be longer than a node takes to report that there is no leader. Optional: 4 s.
	RetryTimeout time.Duration
	// ProbeEvery is the time between two probes of a node that is down. Optional: 250 ms.
	ProbeEvery time.Duration
	// Fallback may respond to a request that no node has responded to, and reports whether it has. Otherwise the
	// response is a problem in JSON. Optional.
	Fallback func(http.ResponseWriter, *http.Request) bool
}

const (
	checkInsPath = "/api/v1/checkins"
	checkInPage  = "/check-in"

	// maxBody is the size up to which a body is kept for a retry.
	maxBody = 64 << 10

	dialTimeout = time.Second
	// slowTimeout applies to requests without retry: sign-ins may queue, reports may take long.
	slowTimeout = time.Minute
)

var errNoNode = errors.New("no node responds")

// Balancer is the demo's load balancer. It implements http.Handler, and Close stops its probes.
type Balancer struct {
	cfg Config
	// These count the requests in the two round-robin rotations; see turn.
	browserTurns, otherTurns atomic.Uint64

	proxy       *httputil.ReverseProxy
	quick, slow *http.Transport // wait for a response for RetryTimeout and slowTimeout

	life context.Context // ends with Close
	end  context.CancelFunc
	wg   sync.WaitGroup

	mu    sync.Mutex // also ensures that no probe starts after life has ended
	nodes []*node    // replaced as a whole, so a request can keep using its copy
}

// New returns a Balancer for the nodes, which are serving and up at first.
func New(cfg Config) *Balancer {
	cfg.RetryTimeout = cmp.Or(cfg.RetryTimeout, 4*time.Second)
	cfg.ProbeEvery = cmp.Or(cfg.ProbeEvery, 250*time.Millisecond)
	f := &Balancer{cfg: cfg, quick: transport(cfg.RetryTimeout), slow: transport(slowTimeout)}
	f.life, f.end = context.WithCancel(context.Background())
	for _, n := range cfg.Nodes {
		f.Add(n)
		f.SetServing(n.ID, true)
	}
	f.proxy = &httputil.ReverseProxy{
		Rewrite:       rewrite,
		Transport:     f,
		ErrorHandler:  f.handleError,
		FlushInterval: -1, // forward streams at once
		ErrorLog:      slog.NewLogLogger(cfg.Log.Handler(), slog.LevelDebug),
	}
	return f
}

// Close stops the probes and closes idle connections. Current requests continue.
func (f *Balancer) Close() {
	f.mu.Lock()
	f.end()
	f.mu.Unlock()
	f.wg.Wait()
	f.quick.CloseIdleConnections()
	f.slow.CloseIdleConnections()
}

// ServeHTTP implements http.Handler.
func (f *Balancer) ServeHTTP(w http.ResponseWriter, r *http.Request) { f.proxy.ServeHTTP(w, r) }

func transport(timeout time.Duration) *http.Transport {
	return &http.Transport{
		DialContext:           (&net.Dialer{Timeout: dialTimeout, KeepAlive: 15 * time.Second}).DialContext,
		MaxIdleConnsPerHost:   256,
		IdleConnTimeout:       30 * time.Second,
		ResponseHeaderTimeout: timeout,
		DisableCompression:    true, // forward the response unchanged
	}
}

func rewrite(p *httputil.ProxyRequest) {
	p.SetXForwarded()
	// Keep the Host of the browser: the nodes compare it with Origin.
	p.Out.Host = p.In.Host
}

// handleError responds to a request that no node has responded to.
func (f *Balancer) handleError(w http.ResponseWriter, r *http.Request, err error) {
	if r.Context().Err() != nil {
		return // the client is gone
	}
	status, code, detail := http.StatusBadGateway, "no_node", "No node responded. Reads and check-ins with a key were tried on every node; other requests may have been carried out."
	if errors.Is(err, errUnknownNode) {
		// A phone that has chosen a removed node can still check in. The requests of an open page move by themselves.
		if _, path, _ := SplitNode(r.URL); path == checkInPage {
			anyNode := url.URL{Path: path, RawQuery: r.URL.RawQuery}
			http.Redirect(w, r, anyNode.String(), http.StatusTemporaryRedirect) // It keeps the method and the body.
			return
		}
		status, code, detail = http.StatusNotFound, "not_found", "There is no node with this name."
	}
	f.cfg.Log.Debug("request failed", "method", r.Method, "path", r.URL.Path, "error", err)
	if status == http.StatusBadGateway && f.cfg.Fallback != nil && f.cfg.Fallback(w, r) {
		return
	}
	w.Header().Set("Content-Type", "application/problem+json")
	w.Header().Set("Cache-Control", "no-store")
	if status == http.StatusBadGateway {
		w.Header().Set("Retry-After", "1")
	}
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(map[string]any{ //nolint:errcheck // the client is gone
		"type": "about:blank", "title": http.StatusText(status), "status": status,
		"code": code, "detail": detail, "instance": r.URL.Path,
	})
}

var errUnknownNode = errors.New("unknown node")

// RoundTrip implements http.RoundTripper. It selects the node, and retries where that is allowed.
// req is a copy that only this method uses.
func (f *Balancer) RoundTrip(req *http.Request) (*http.Response, error) {
	if id, path, ok := SplitNode(req.URL); ok {
		return f.sendTo(req, id, path)
	}
	if !retryable(req) {
		order, _ := f.order(f.turn(req))
		if len(order) == 0 {
			return nil, errNoNode
		}
		resp, err := f.slow.RoundTrip(withHost(req, order[0].URL))
		if err != nil && req.Context().Err() == nil {
			f.markDown(order[0], err)
		}
		return resp, err
	}
	return f.retry(req)
}

// retry sends a request to one node after another until one responds.
func (f *Balancer) retry(req *http.Request) (*http.Response, error) {
	rewind, complete, err := bufferBody(req)
	if err != nil {
		return nil, err
	}
	last := errNoNode
	order, up := f.order(f.turn(req))
	// The body is too large to keep, so only one node can be tried.
	if !complete && len(order) > 0 {
		order, up = order[:1], 1
	}
	for i, n := range order {
		resp, err := f.try(rewind(), n)
		switch {
		case err != nil && req.Context().Err() != nil:
			return nil, err
		case err != nil:
			f.markDown(n, err)
			last = err
		// The node responds but cannot serve the request, and an equally healthy node is still untried.
		case i < up-1 && (resp.StatusCode == http.StatusBadGateway || resp.StatusCode == http.StatusServiceUnavailable):
			// Read to the end, so that the connection can be used again.
			io.CopyN(io.Discard, resp.Body, 4<<10) //nolint:errcheck // best effort
			resp.Body.Close()                      //nolint:errcheck // only the status counts
		default:
			return resp, nil
		}
	}
	return nil, last
}

// turn returns the position of a request in its round-robin rotation. There are two rotations: one for the check-ins
// that a person sends, from a browser or without an idempotency key, and one for all other requests.
//
// With a single rotation, polls and the simulated morning would use up turns in between. A page's 30 check-ins would
// then not reach three nodes ten times each, and two check-ins from curl might reach the same node.
func (f *Balancer) turn(req *http.Request) uint64 {
	// A cookie indicates a browser. A missing key indicates a client such as curl.
	isByHand := req.Header.Get("Cookie") != "" || req.Header.Get("Idempotency-Key") == ""
	if req.URL.Path == checkInsPath && isByHand {
		return f.browserTurns.Add(1)
	}
	return f.otherTurns.Add(1)
}

// order returns the nodes to try: first the connected nodes, then those that are cut off, then those that are down.
// "Cut off" means separated from the rest of the cluster. Within each of these three sets, turn selects the first node.
// Nodes that are frozen (suspended) or not serving (still joining, or leaving) are omitted.
//
// up is the size of the first set that is not empty. A 502 or 503 is retried only within that set. The later nodes are
// tried only after an error, such as a refused connection or a timeout.
func (f *Balancer) order(turn uint64) (order []*node, up int) {
	var connected, cutOff, down []*node
	for _, n := range f.list() {
		if !n.serving.Load() || n.untilFrozen().Err() != nil {
			continue
		}
		switch {
		case n.down.Load():
			down = append(down, n)
		case n.cutOff.Load():
			cutOff = append(cutOff, n)
		default:
			connected = append(connected, n)
		}
	}
	order = slices.Concat(rotate(connected, turn), rotate(cutOff, turn), rotate(down, turn))
	return order, cmp.Or(len(connected), len(cutOff), len(down))
}

// rotate returns the nodes, starting with the node whose turn it is.
func rotate(nodes []*node, turn uint64) []*node {
	if len(nodes) == 0 {
		return nil
	}
	first := turn % uint64(len(nodes))
	return slices.Concat(nodes[first:], nodes[:first])
}

// sendTo sends a request for /n/{id}/… to that node only. path is the escaped rest of the URL.
func (f *Balancer) sendTo(req *http.Request, id, path string) (*http.Response, error) {
	n := f.node(id)
	if n == nil {
		return nil, errUnknownNode
	}
	out := withHost(req, n.URL)
	var err error
	if out.URL.Path, err = url.PathUnescape(path); err != nil {
		return nil, err
	}
	out.URL.RawPath = path
	out.Header.Set("X-Forwarded-Prefix", "/n/"+id)
	if req.Method == http.MethodGet || req.Method == http.MethodHead {
		return f.quick.RoundTrip(out)
	}
	return f.slow.RoundTrip(out)
}

// SplitNode splits the path /n/{id}/rest. path is escaped.
func SplitNode(u *url.URL) (id, path string, ok bool) {
	rest, ok := strings.CutPrefix(u.EscapedPath(), "/n/")
	if !ok {
		return "", "", false
	}
	id, path, _ = strings.Cut(rest, "/")
	return id, "/" + path, id != ""
}

// retryable reports whether a request may be sent to a second node although the first one may have
// carried it out.
func retryable(r *http.Request) bool {
	switch r.Method {
	case http.MethodGet, http.MethodHead:
		return true
	case http.MethodPost:
		isCheckIn := r.URL.Path == checkInsPath || r.URL.Path == "/kiosk/cards"
		return isCheckIn && r.Header.Get("Idempotency-Key") != ""
	}
	return false
}

// bufferBody reads the body for retries. rewind returns the request with its complete body.
// complete is false if the body exceeds maxBody; then rewind may be called only once.
func bufferBody(req *http.Request) (rewind func() *http.Request, complete bool, err error) {
	if req.Body == nil || req.Body == http.NoBody {
		return func() *http.Request { return req }, true, nil
	}
	head, err := io.ReadAll(io.LimitReader(req.Body, maxBody+1))
	if err != nil {
		return nil, false, err
	}
	if len(head) > maxBody {
		rest := req.Body
		return func() *http.Request {
			req.Body = struct {
				io.Reader
				io.Closer
			}{io.MultiReader(bytes.NewReader(head), rest), rest}
			return req
		}, false, nil
	}
	req.Body.Close() //nolint:errcheck // read to the end
	return func() *http.Request {
		again := *req
		again.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(head)), nil }
		again.Body, _ = again.GetBody()
		again.ContentLength = int64(len(head))
		again.TransferEncoding = nil
		return &again
	}, true, nil
}

// withHost returns a copy of the request for a node.
func withHost(req *http.Request, node *url.URL) *http.Request {
	out := *req
	u := *req.URL
	u.Scheme, u.Host = node.Scheme, node.Host
	out.URL = &u
	return &out
}
