package serve

import (
	"log/slog"
	"net"
	"testing"

	"github.com/hadir-school/hadir/node/choices"
)

func TestOnlyLoopbackAndProxiesDoWithoutACertificate(t *testing.T) {
	t.Parallel()
	proxy := []string{"10.0.0.9"}
	for name, tc := range map[string]struct {
		options     Options
		makes, uses bool
	}{
		"all interfaces":  {Options{HTTPAddr: ":8080"}, true, true},
		"one address":     {Options{HTTPAddr: "192.168.1.11:8080"}, true, true},
		"loopback":        {Options{HTTPAddr: "127.0.0.1:8080"}, false, false},
		"proxy":           {Options{HTTPAddr: ":8080", TrustedProxies: proxy}, false, false},
		"file":            {Options{HTTPAddr: ":8080", TLSCert: "server.crt"}, false, true},
		"PC with a proxy": {Options{HTTPAddr: ":8080", TrustedProxies: proxy, Chosen: &choices.Choices{}}, true, true},
	} {
		makes, uses := tc.options.makesCertificates(), tc.options.speaksHTTPS()
		if makes != tc.makes || uses != tc.uses {
			t.Errorf("%s: makes a certificate: %t, speaks HTTPS: %t", name, makes, uses)
		}
	}
}

// boundTo is a listener of which only the address is used.
type boundTo struct {
	net.Listener
	addr net.Addr
}

func (l boundTo) Addr() net.Addr { return l.addr }

func TestNodeWithItsOwnCertificateAnnouncesHTTPS(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ bound, given, want string }{
		{"192.168.1.11:8080", "", "https://192.168.1.11:8080"},
		{"192.168.1.11:8080", "http://absen.lan:8080/", "https://absen.lan:8080"},
		{"192.168.1.11:80", "http://absen.lan", "https://absen.lan:80"},
		{"192.168.1.11:8080", "http://absen.lan", "http://absen.lan"}, // a proxy on this machine
	} {
		n := &running{
			settings: &settings{Options: Options{HTTPAddr: tc.bound, HTTPAdvertise: tc.given}},
			listener: boundTo{addr: must(net.ResolveTCPAddr("tcp", tc.bound))}, log: slog.New(slog.DiscardHandler),
		}
		if got := n.publicURL("lab-pc"); got != tc.want {
			t.Errorf("%s with %q announces %s, want %s", tc.bound, tc.given, got, tc.want)
		}
	}
}
