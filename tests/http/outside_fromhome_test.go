package http_test

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/export/outbound"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/tests/http/world"
)

// proxiedSchool is a school whose public address belongs to a proxy of the test.
type proxiedSchool struct {
	world.School
	origin  string
	handler atomic.Pointer[http.HandlerFunc]
}

func newProxiedSchool(t *testing.T) *proxiedSchool {
	s := new(proxiedSchool)
	proxy := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		(*s.handler.Load())(w, r)
	}))
	t.Cleanup(proxy.Close)

	client := outbound.NewClient(outbound.Nearby, time.Minute)
	trusting, _ := proxy.Client().Transport.(*http.Transport)
	transport, _ := client.Transport.(*http.Transport)
	transport.TLSClientConfig = &tls.Config{RootCAs: trusting.TLSClientConfig.RootCAs}
	s.origin, s.School = proxy.URL, world.School{World: world.New(t, func(c *httpapi.Config) { c.SelfCheck = client })}
	return s
}

// tunnel is the handler of a proxy that follows the manual.
func (s *proxiedSchool) tunnel(w http.ResponseWriter, r *http.Request) {
	r.Header.Add("X-Forwarded-For", "203.0.113.2")
	s.API.ServeOutside(w, r)
}

// check presses "Check and use" while the proxy has a handler.
func (s *proxiedSchool) check(handler http.HandlerFunc, status int) string {
	s.T.Helper()
	s.handler.Store(&handler)
	return s.enter(s.origin, status)
}

func (s *proxiedSchool) enter(address string, status int) string {
	s.T.Helper()
	return string(s.Form(world.AdminID, world.FromHomePath+"/address?lang=en", "public_address="+address, status).Bytes)
}

func respondWith(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(status)
	}
}

func TestPublicAddressIsUsedOnlyAfterItsCheck(t *testing.T) {
	t.Parallel()
	s := newProxiedSchool(t)
	s.check(s.tunnel, http.StatusConflict)
	s.Form(world.AdminID, world.FromHomePath, "way=other", http.StatusBadRequest)
	s.Form(world.AdminID, world.FromHomePath, "way=tunnel&members=on", http.StatusSeeOther)

	for _, tt := range []struct {
		handler  http.HandlerFunc
		sentence string
	}{
		{s.API.ServeHTTP, "Dangerous: the address leads to hadir's ordinary port"},
		{s.API.ServeOutside, "does not pass on each visitor's address"},
		{respondWith(http.StatusOK), "Another site or another school"},
		{respondWith(http.StatusNotFound), "Another site or another school"},
		{respondWith(http.StatusFound), "forwards to another page"},
		{respondWith(http.StatusBadGateway), "answers, but does not reach hadir"},
	} {
		page := s.check(tt.handler, http.StatusBadRequest)
		world.WantParts(t, world.WordsOf(page), tt.sentence, "Only on the school's Wi-Fi")
		world.WantParts(t, page, fmt.Sprintf("value=%q", s.origin))
	}

	s.check(s.tunnel, http.StatusSeeOther)
	for typed, sentence := range map[string]string{
		"http://a.example": "is not encrypted", "a.example/family": "Enter only the name",
	} {
		page := s.enter(typed, http.StatusBadRequest)
		world.WantParts(t, page, sentence, fmt.Sprintf("value=%q", typed), s.origin, "It leads to this school")
	}

	s.Form(world.AdminID, world.FromHomePath, "way=tunnel", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, world.FromHomePath), "It leads to this school")
	s.Form(world.AdminID, world.FromHomePath, "way=closed", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, world.FromHomePath),
		"Slips that were printed with "+s.origin+" do not open")
	s.Form(world.AdminID, world.FromHomePath, "way=direct", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, world.FromHomePath), "Check "+s.origin+" again")
	s.check(s.API.ServeHTTP, http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, world.FromHomePath), "It leads to this school")
}

func TestHealthStatusReportsABrokenAddressOnSlips(t *testing.T) {
	t.Parallel()
	s := newProxiedSchool(t)
	s.SetHome(home.Settings{IsOpen: true, Address: s.origin})

	s.check(respondWith(http.StatusBadGateway), http.StatusBadRequest)
	world.WantParts(t, s.Page(world.AdminID, "/admin"), `data-warning="home_down"`, s.origin)
	s.check(s.API.ServeHTTP, http.StatusBadRequest)
	world.WantParts(t, s.Page(world.AdminID, "/admin"), `data-warning="home_exposed"`)
	s.check(s.tunnel, http.StatusSeeOther)
	world.WantNone(t, s.Page(world.AdminID, "/admin"), `data-warning="home_`)
}
