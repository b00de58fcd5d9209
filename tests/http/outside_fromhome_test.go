package http_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/export/outbound"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/school/site/home"
)

const fromHomePath = "/admin/home"

// withoutInternet keeps an address that a test has made up on this machine.
var withoutInternet = &http.Client{Transport: &http.Transport{
	DialContext: func(context.Context, string, string) (net.Conn, error) { return nil, os.ErrDeadlineExceeded },
}}

func (w *world) setHome(way home.Settings) {
	w.t.Helper()
	put, err := home.Item.Put(way)
	if err != nil {
		w.t.Fatal(err)
	}
	w.node.setUp(w.t, put)
}

// proxiedSchool is a school whose public address belongs to a proxy of the test.
type proxiedSchool struct {
	school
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
	s.origin, s.school = proxy.URL, school{newWorld(t, func(c *httpapi.Config) { c.SelfCheck = client })}
	return s
}

// tunnel is the handler of a proxy that follows the manual.
func (s *proxiedSchool) tunnel(w http.ResponseWriter, r *http.Request) {
	r.Header.Add("X-Forwarded-For", "203.0.113.2")
	s.api.ServeOutside(w, r)
}

// check presses "Check and use" while the proxy has a handler.
func (s *proxiedSchool) check(handler http.HandlerFunc, status int) string {
	s.t.Helper()
	s.handler.Store(&handler)
	return s.enter(s.origin, status)
}

func (s *proxiedSchool) enter(address string, status int) string {
	s.t.Helper()
	return string(s.form(adminID, fromHomePath+"/address?lang=en", "public_address="+address, status).body)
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
	s.form(adminID, fromHomePath, "way=other", http.StatusBadRequest)
	s.form(adminID, fromHomePath, "way=tunnel&members=on", http.StatusSeeOther)

	for _, tt := range []struct {
		handler  http.HandlerFunc
		sentence string
	}{
		{s.api.ServeHTTP, "Dangerous: the address leads to hadir's ordinary port"},
		{s.api.ServeOutside, "does not pass on each visitor's address"},
		{respondWith(http.StatusOK), "Another site or another school"},
		{respondWith(http.StatusNotFound), "Another site or another school"},
		{respondWith(http.StatusFound), "forwards to another page"},
		{respondWith(http.StatusBadGateway), "answers, but does not reach hadir"},
	} {
		page := s.check(tt.handler, http.StatusBadRequest)
		wantParts(t, wordsOf(page), tt.sentence, "Only on the school's Wi-Fi")
		wantParts(t, page, fmt.Sprintf("value=%q", s.origin))
	}

	s.check(s.tunnel, http.StatusSeeOther)
	for typed, sentence := range map[string]string{
		"http://a.example": "is not encrypted", "a.example/family": "Enter only the name",
	} {
		page := s.enter(typed, http.StatusBadRequest)
		wantParts(t, page, sentence, fmt.Sprintf("value=%q", typed), s.origin, "It leads to this school")
	}

	s.form(adminID, fromHomePath, "way=tunnel", http.StatusSeeOther)
	wantParts(t, s.page(adminID, fromHomePath), "It leads to this school")
	s.form(adminID, fromHomePath, "way=closed", http.StatusSeeOther)
	wantParts(t, s.page(adminID, fromHomePath), "Slips that were printed with "+s.origin+" do not open")
	s.form(adminID, fromHomePath, "way=direct", http.StatusSeeOther)
	wantParts(t, s.page(adminID, fromHomePath), "Check "+s.origin+" again")
	s.check(s.api.ServeHTTP, http.StatusSeeOther)
	wantParts(t, s.page(adminID, fromHomePath), "It leads to this school")
}

func TestHealthStatusReportsABrokenAddressOnSlips(t *testing.T) {
	t.Parallel()
	s := newProxiedSchool(t)
	s.setHome(home.Settings{IsOpen: true, Address: s.origin})

	s.check(respondWith(http.StatusBadGateway), http.StatusBadRequest)
	wantParts(t, s.page(adminID, "/admin"), `data-warning="home_down"`, s.origin)
	s.check(s.api.ServeHTTP, http.StatusBadRequest)
	wantParts(t, s.page(adminID, "/admin"), `data-warning="home_exposed"`)
	s.check(s.tunnel, http.StatusSeeOther)
	wantNone(t, s.page(adminID, "/admin"), `data-warning="home_`)
}
