package https

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
)

func TestPlainHTTPCarriesNoCredentialOverANetwork(t *testing.T) {
	const (
		remote, local = "192.168.1.50:4000", "127.0.0.1:4000"
		bound         = "192.168.1.5:4000"
		token, proto  = "Authorization: Bearer hd1.secret", "X-Forwarded-Proto: https"
		served        = http.StatusNotFound
		advice        = "use https://pc.local:8080"
	)
	for _, tt := range []struct {
		peer, request, header string
		want                  int
		text                  string
	}{
		{remote, "POST /api/v1/session", "", http.StatusBadRequest, advice},
		{remote, "GET /api/v1/users", token, http.StatusBadRequest, advice},
		{remote, "GET /metrics", token, http.StatusBadRequest, advice},
		{remote, "GET /metrics", "", served, ""},
		{remote, "GET /api/v1/readyz", "", served, ""},
		{remote, "GET /", "X-Forwarded-For: 127.0.0.1", http.StatusTemporaryRedirect, ""},
		{remote, "GET /", proto, http.StatusBadGateway, "add 192.168.1.50 to --trusted-proxies"},
		{remote, "GET /readyz", proto, served, ""},
		// A page discards a check-in that is refused, and keeps one that is redirected.
		{remote, "POST /api/v1/checkins", "Cookie: a=b", http.StatusTemporaryRedirect, ""},
		{local, "POST /api/v1/session", "", served, ""},
		{"[::1]:4000", "GET /api/v1/users", token, served, ""},
		{bound, "GET /api/v1/users", token, served, ""},
		{bound, "GET /", proto, http.StatusBadGateway, "add 192.168.1.5 to --trusted-proxies"},
		{bound, "POST /api/v1/session", "X-Forwarded-For: 192.168.1.50", http.StatusBadRequest, advice},
	} {
		method, path, _ := strings.Cut(tt.request, " ")
		r, w := httptest.NewRequest(method, "http://pc.local:8080"+path, nil), httptest.NewRecorder()
		r.RemoteAddr = tt.peer
		if name, value, ok := strings.Cut(tt.header, ": "); ok {
			r.Header.Set(name, value)
		}

		own := netip.MustParseAddrPort(bound).Addr()
		Redirect{Next: http.NotFoundHandler(), Port: 8080, ServesLoopback: true, Bound: own}.ServeHTTP(w, r)
		if w.Code != tt.want || !strings.Contains(w.Body.String(), tt.text) {
			t.Errorf("%+v: %d %s", tt, w.Code, w.Body)
		}
	}
}
