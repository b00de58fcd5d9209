//go:build !race

package http_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/http/world"
)

// pressedSite is a school as a presstest.Site.
//
// No form reaches another host. The domain, the backups, the exports and the search for servers end in the fakes of
// the harness, and the check of the public address in RoundTrip. Only the gateway gets a real request, so each fork
// aims it at the stand-in, whatever a form has stored.
type pressedSite struct {
	api  *httpapi.API
	node *world.FakeNode

	dir     string // for the states of forks
	gateway gateway.Endpoint
	query   string // is added to each request for a page
	trace   func(world.TracedRequest)
}

// ServeHTTP implements http.Handler. The host selects the listener.
func (s *pressedSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if s.query != "" && !strings.HasPrefix(r.URL.Path, web.Prefix+"/") {
		r.URL.RawQuery += "&" + s.query
	}
	if "https://"+r.Host == world.PublicOrigin {
		s.node.Clock.Advance(outsidePace)
		s.api.ServeOutside(w, r)
		return
	}
	s.api.ServeHTTP(w, r)
}

// HasRoute implements presstest.Router.
func (*pressedSite) HasRoute(method, path string) bool {
	return world.FullTable().HasRoute(method, path)
}

// Refusals implements presstest.Refuser. Without a leader, a strong read already fails. During an upgrade, a form gets
// as far as its command.
func (*pressedSite) Refusals() []error { return []error{cluster.ErrNoLeader, cluster.ErrUpgrading} }

// Refuse implements presstest.Refuser.
func (s *pressedSite) Refuse(why error) {
	s.node.Set(func(n *world.FakeNode) { n.ProposeErr = why })
}

// MayReset implements presstest.Refuser.
func (*pressedSite) MayReset(path, field string, sent url.Values) bool {
	name, id, _ := strings.Cut(field, ".")
	switch name {
	case "why": // The row of a present pupil hides its reasons.
		return sent.Has("pick." + id)
	case "others": // The question about a second class is not asked of a teacher.
		return sent.Get("as") == "teacher"
	case "anyway", "confirmed", "closed": // Each attempt is confirmed separately.
		return true
	case "digits", "code": // These are secrets, like a password.
		return slices.Contains([]string{"/family", "/gate", "/kiosk", "/wall"}, path)
	case "card": // A card reader would append the next card.
		return strings.HasPrefix(path, "/admin/cards/") || path == "/kiosk/reader"
	case "text": // A late slip hides this field while a usual reason is chosen.
		return sent.Get("reason") != "" && (strings.HasSuffix(path, "/slip") || strings.HasSuffix(path, "/arrival"))
	case "who": // A name that matches one person comes back with that person's number.
		return sent.Get(field) == "Ani"
	}
	return false
}

// outsidePace keeps a visitor from outside within the rate.
const outsidePace = 50 * time.Millisecond

// RoundTrip implements http.RoundTripper as a tunnel from every public address.
func (s *pressedSite) RoundTrip(r *http.Request) (*http.Response, error) {
	response, in := httptest.NewRecorder(), httptest.NewRequestWithContext(r.Context(), r.Method, r.URL.String(), nil)
	in.Header = r.Header.Clone()
	in.Header.Add("X-Forwarded-For", "203.0.113.2")
	s.api.ServeOutside(response, in)
	return response.Result(), nil
}

// Fork implements presstest.Site. The copy has an API of its own, so it also starts with full rates and empty indexes.
func (s *pressedSite) Fork(f func(presstest.Site) error) error {
	return s.node.Fork(s.dir, func(node *world.FakeNode) error {
		fork := *s
		fork.node = node
		if err := fork.aimGateway(); err != nil {
			return err
		}

		c := s.api.Config
		c.SelfCheck = &http.Client{Transport: &fork}
		c.Trace = world.TraceTo(s.trace)
		api, err := world.NewQuietAPI(c, node)
		if err != nil {
			return err
		}
		defer api.Close(context.Background())
		fork.api = api.API
		return f(&fork)
	})
}

// aimGateway replaces a stored gateway with the stand-in. Each POST goes to a new fork, so this precedes each trial.
func (s *pressedSite) aimGateway() error {
	var settings notices.Settings
	err := s.node.Machine.State().View(func(tx *store.ReadTx) (err error) {
		settings, err = notices.StoredSettings(tx, world.ItemKeys)
		return err
	})
	if err != nil || settings.Gateway.URL == "" || settings.Gateway == s.gateway {
		return err
	}

	settings.Gateway = s.gateway
	put, err := notices.SettingsItem(world.ItemKeys).Put(settings)
	if err != nil {
		return err
	}
	result, err := s.node.Apply(cluster.Request{Command: attendance.SystemCommand("n1", "", put)})
	if err != nil {
		return err
	}
	if result.Outcome.Status != attendance.DoneStatus {
		return errors.New("cannot aim the gateway at the stand-in")
	}
	return nil
}
