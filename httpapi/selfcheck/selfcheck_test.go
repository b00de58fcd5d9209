package selfcheck

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/hadir-school/hadir/export/outbound"
	"github.com/hadir-school/hadir/internal/errno"
	"github.com/hadir-school/hadir/school/site/home"
)

func TestFailedConnectionsReportTheirCause(t *testing.T) {
	secure, plain := httptest.NewTLSServer(http.NotFoundHandler()), httptest.NewServer(http.NotFoundHandler())
	defer secure.Close()
	defer plain.Close()
	failing := func(err error) *http.Client {
		dial := func(context.Context, string, string) (net.Conn, error) { return nil, err }
		return &http.Client{Transport: &http.Transport{DialContext: dial}}
	}
	dropping := &http.Client{Transport: &http.Transport{
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			near, far := net.Pipe()
			return near, far.Close()
		},
	}}
	nearby := outbound.NewClient(outbound.Nearby, timeout)

	for name, tt := range map[string]struct {
		client *http.Client
		server *httptest.Server
		want   home.Fault
	}{
		"private address":    {NewClient(), secure, home.Private},
		"own certificate":    {nearby, secure, home.Certificate},
		"port without TLS":   {nearby, plain, home.PlainHTTP},
		"unknown name":       {failing(&net.DNSError{IsNotFound: true}), secure, home.UnknownName},
		"silent name server": {failing(&net.DNSError{IsTimeout: true}), secure, home.Unchecked},
		"connection timeout": {failing(os.ErrDeadlineExceeded), secure, home.Unchecked},
		"refused connection": {failing(errno.ConnRefused), secure, home.NoAnswer},
		"dropped connection": {dropping, secure, home.NoAnswer},
	} {
		origin := "https://" + tt.server.Listener.Addr().String()
		if _, got := Probe(tt.client)(t.Context(), origin, "nonce"); got != tt.want {
			t.Errorf("%s: fault %q, want %q", name, got, tt.want)
		}
	}
}
