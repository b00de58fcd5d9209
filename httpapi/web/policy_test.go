package web_test

import (
	"crypto/rand"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
)

func TestPolicyOfAPageNamesOnlyItsOwnWebSocket(t *testing.T) {
	const proxy, stranger = "10.0.0.1:1", "10.0.0.2:1"
	config := web.Config{
		Clock: clocktest.New(), Rand: rand.Reader,
		Proxies: web.Proxies{netip.MustParsePrefix("10.0.0.1/32")},
	}
	for _, tc := range []struct{ name, url, host, peer, forwarded, public, want string }{
		{name: "plain", host: "10.1.1.1:8080", want: " wss://10.1.1.1:8080 ws://10.1.1.1:8080"},
		{name: "TLS", url: "https://x", host: "smp.example", want: " wss://smp.example"},
		{name: "proxy", host: "node:80", peer: proxy, forwarded: "a, b.example:8443", want: " wss://b.example:8443"},
		{name: "no proxy", host: "smp", peer: stranger, forwarded: "other.example", want: " wss://smp ws://smp"},
		{name: "outside", host: "127.0.0.1:8480", public: "https://smp.example", want: " wss://smp.example"},
		{name: "forwarded directive", host: "node", peer: proxy, forwarded: "a; script-src *"},
		{name: "directive", host: "a;sandbox"},
		{name: "second policy", host: "a,b"},
		{name: "wildcard", host: "*.example"},
		{name: "any port", host: "smp.example:*"},
		{name: "IPv6", host: "[::1]:8080"},
		{name: "no host"},
	} {
		w, req := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, tc.url+"/", nil)
		req.Host, req.RemoteAddr = tc.host, tc.peer
		if tc.forwarded != "" {
			req.Header.Set("X-Forwarded-Host", tc.forwarded)
			req.Header.Set("X-Forwarded-Proto", "https")
		}
		r := config.NewRequest(w, req, func(int) error { return nil })
		r.IsOutside, r.Home.Address = tc.public != "", tc.public
		if err := r.SendPage(http.StatusOK, nil); err != nil {
			t.Fatal(err)
		}

		policy := w.Header().Get("Content-Security-Policy")
		if !strings.HasSuffix(policy, "; connect-src 'self'"+tc.want) {
			t.Errorf("%s: the policy is %q, want the sockets %q", tc.name, policy, tc.want)
		}
	}
}
