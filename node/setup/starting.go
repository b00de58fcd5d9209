package setup

import (
	"log/slog"
	"net/http"
	"strings"
	"sync"

	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/site/hosting"
)

// Starting is a node's HTTP handler during startup. Until End is called, it responds to browsers and /readyz that the
// node is starting. All other requests wait, so that only the running node acknowledges a check-in.
type Starting struct {
	site  func() (*site, error) // created on first use, because most starts show no page
	log   *slog.Logger
	ended chan struct{}
	node  http.Handler
}

// NewStarting returns the handler of a node that does not run yet.
func NewStarting(log *slog.Logger, hosted hosting.Hosting) *Starting {
	site := sync.OnceValues(func() (*site, error) { return newSite(log, Proxies{Hosting: hosted}) })
	return &Starting{site: site, log: log, ended: make(chan struct{})}
}

// End passes the waiting requests, and all later ones, to the node's handler. A nil handler means that the start has
// failed, and requests then get status 503. End must be called only once.
func (s *Starting) End(node http.Handler) {
	s.node = node
	close(s.ended)
}

// Ended returns a channel that End closes.
func (s *Starting) Ended() <-chan struct{} { return s.ended }

// ServeHTTP implements http.Handler.
func (s *Starting) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case <-s.ended:
	default:
		if s.answer(w, r) {
			return
		}
		select {
		case <-s.ended:
		case <-r.Context().Done():
			panic(http.ErrAbortHandler) // a return would send 200
		}
	}

	if s.node == nil {
		http.Error(w, "this node has failed to start", http.StatusServiceUnavailable)
		return
	}
	s.node.ServeHTTP(w, r)
}

// answer serves a request that needs no node, and reports whether r is one.
func (s *Starting) answer(w http.ResponseWriter, r *http.Request) bool {
	handler := startingRoute(r)
	if handler == nil {
		return false
	}
	site, err := s.site()
	if err != nil {
		s.log.Error("cannot show that the node is starting", "error", err)
		return false
	}
	site.serve(w, r, func(r *web.Request) error { return handler(site, r) })
	return true
}

// startingRoute returns the handler of a request that needs no node, or nil.
func startingRoute(r *http.Request) func(*site, *web.Request) error {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		return nil
	}
	path := r.URL.Path
	if path == "/readyz" || path == web.Prefix+"/readyz" {
		return (*site).sendNotReady
	}
	if name, isAsset := strings.CutPrefix(path, "/assets/"); isAsset {
		return func(s *site, r *web.Request) error { return s.pages.SendAsset(r, name) }
	}
	// API requests wait for the node. So do the setup's paths, so that its final page appears only when the node is up.
	mustWait := strings.HasPrefix(path, web.Prefix+"/") || strings.HasPrefix(path, firstPath)
	if !mustWait && strings.Contains(r.Header.Get("Accept"), "text/html") {
		return (*site).sendStarting
	}
	return nil
}

func (*site) sendNotReady(r *web.Request) error {
	r.Header().Set("Retry-After", "1")
	return r.SendText(http.StatusServiceUnavailable, "[-]node is starting\n")
}

func (s *site) sendStarting(r *web.Request) error {
	const seconds = "3"
	r.Header().Set("Retry-After", seconds)
	r.Header().Set("Refresh", seconds)
	return s.pages.Send(r, http.StatusServiceUnavailable, pages.Starting{})
}
