package setup

import (
	"crypto/rand"
	"log/slog"
	"net/http"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/ui"
)

const (
	bodyTimeout = 10 * time.Second
	maxForm     = 16 << 10 // bytes
)

// Proxies describes the load balancers or other proxies in front of a node. The zero value means that there are none.
type Proxies struct {
	Trusted web.Proxies     // the networks of proxies whose forwarding headers are trusted
	Origin  string          // the school's public origin, if a proxy terminates its TLS
	Hosting hosting.Hosting // set if the school is one of many that hadir host runs behind a shared proxy
}

// site renders pages without a running node. Server, Starting and Welcome share it.
type site struct {
	web   web.Config
	pages pages.Plain
}

func newSite(log *slog.Logger, proxies Proxies) (*site, error) {
	plain, err := pages.NewPlain(proxies.Hosting)
	config := web.Config{Node: "setup", Clock: clock.System{}, Rand: rand.Reader, Log: log, BodyTimeout: bodyTimeout}
	config.Proxies, config.Hosting = proxies.Trusted, proxies.Hosting
	return &site{web: config, pages: plain}, err
}

// serve calls a handler, and shows its error as a page.
func (s *site) serve(w http.ResponseWriter, req *http.Request, handler func(*web.Request) error) {
	r := s.web.NewRequest(w, req, func(int) error { return nil })
	err := handler(r)
	if err == nil {
		return
	}
	p := problem.Of(err)
	r.Fail(p, err)
	if r.Status() != 0 { // The response has already begun.
		return
	}
	page := ui.ErrorPage{Status: p.Status(), Code: string(p.Code), Request: r.ID}
	if err := s.pages.Send(r, p.Status(), page); err != nil {
		s.web.Log.Error("cannot render problem", "request", r.ID, "error", err)
	}
}

func isRead(r *web.Request) bool {
	return r.HTTP.Method == http.MethodGet || r.HTTP.Method == http.MethodHead
}
