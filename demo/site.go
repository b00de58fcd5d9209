package demo

import (
	"crypto/rand"
	"log/slog"
	"net/http"

	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/site/hosting"
)

// nodeHeader names the node that has made a response.
const nodeHeader = "X-Hadir-Node"

// site renders the pages that the demo process serves itself, such as the page that appears while every node is down.
// The demo and its nodes are the same binary, so they have the same assets.
type site struct {
	web   web.Config
	pages pages.Plain
}

func newSite(log *slog.Logger) (*site, error) {
	// The zero Hosting means that no hosting provider runs this installation.
	plain, err := pages.NewPlain(hosting.Hosting{})
	config := web.Config{Node: "demo", Clock: clock.System{}, Rand: rand.Reader, Log: log, BodyTimeout: headerLimit}
	return &site{web: config, pages: plain}, err
}

// request prepares a response. It removes nodeHeader, because clients use that header to distinguish the response of a
// node from the response of the load balancer.
func (s *site) request(w http.ResponseWriter, r *http.Request) *web.Request {
	req := s.web.NewRequest(w, r, func(int) error { return nil })
	w.Header().Del(nodeHeader)
	return req
}

func (s *site) show(w http.ResponseWriter, r *http.Request, status int, page any) {
	if err := s.pages.Send(s.request(w, r), status, page); err != nil {
		s.web.Log.Error("cannot render a page of the demo", "error", err)
	}
}

func (s *site) sendManifest(w http.ResponseWriter, r *http.Request) {
	if err := s.pages.SendManifest(s.request(w, r)); err != nil {
		s.web.Log.Error("cannot send the manifest of the demo", "error", err)
	}
}

// sendAsset sends a file of the pages, and reports whether it exists.
func (s *site) sendAsset(w http.ResponseWriter, r *http.Request, name string) bool {
	return s.pages.SendAsset(s.request(w, r), name) == nil
}
