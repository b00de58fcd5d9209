package https

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/httpapi/selfcheck"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/node/certs/acme"
	"github.com/hadir-school/hadir/school/site/domain"
)

// Redirect passes HTTPS requests to Next, and redirects plain HTTP requests to HTTPS.
type Redirect struct {
	Next    http.Handler
	Port    int         // the node's main port, which accepts both HTTP and HTTPS
	Proxies web.Proxies // proxies whose X-Forwarded-Proto header is trusted
	Proxy   string      // the URL of a reverse proxy in front of the node; see [domain.Served]
	Manager *Manager    // nil with --tls-cert
	// ServesLoopback passes plain requests from this machine to Next, too. They cross no network.
	ServesLoopback bool
	// Bound is the IP address on which the node listens. If that is a single address, it stands in for the loopback
	// address, at which this machine cannot reach the node.
	Bound netip.Addr
}

// plainPaths are also served without TLS: the pages that a phone needs to install the CA certificate, the probes, and
// the metrics. They neither need nor return secrets. A path that ends with a slash is a prefix.
var plainPaths = []string{
	"/certificate", "/certificate/", "/assets/", "/manifest.webmanifest", selfcheck.Path,
	"/health", "/healthz", "/readyz", "/metrics", web.Prefix + "/healthz", web.Prefix + "/readyz",
	web.Prefix + "/metrics",
}

// isPlain reports whether a request may be served without TLS: it is a GET or HEAD for one of the plainPaths.
func isPlain(r *http.Request) bool {
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead
	return reads && slices.ContainsFunc(plainPaths, func(p string) bool {
		return r.URL.Path == p || strings.HasSuffix(p, "/") && strings.HasPrefix(r.URL.Path, p)
	})
}

// hasCredential reports whether an API client has sent a token or a password.
func hasCredential(r *http.Request) bool {
	signsIn := r.Method == http.MethodPost && r.URL.Path == web.Prefix+"/session"
	return signsIn || r.Header.Get("Authorization") != ""
}

// peerOf returns the address at the other end of a request's connection, or an invalid address if there is none.
func peerOf(r *http.Request) netip.Addr { return web.Proxies(nil).Client(r) }

// isFromThisMachine reports whether a program on this machine has sent a request.
//
// It is not enough that both ends of the connection have the same address. A rootless container engine may forward
// requests from the network in that way, to a node that listens on all addresses.
func (h Redirect) isFromThisMachine(r *http.Request) bool {
	peer := peerOf(r)
	isForwarded := r.Header.Get("X-Forwarded-For") != "" || r.Header.Get("X-Forwarded-Proto") != ""
	return peer.IsLoopback() || peer.IsValid() && peer == h.Bound && !isForwarded
}

// ServeHTTP implements http.Handler.
func (h Redirect) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case h.Manager != nil && strings.HasPrefix(r.URL.Path, acme.ChallengePath):
		h.Manager.answer(w, r)
	case r.TLS != nil, h.Proxies.ForwardsTLS(r), h.ServesLoopback && h.isFromThisMachine(r):
		h.Next.ServeHTTP(w, r)
	case isPlain(r) && !hasCredential(r):
		h.Next.ServeHTTP(w, r)
	case r.Header.Get("X-Forwarded-Proto") == "https": // A redirect would lead through the same proxy again.
		text := fmt.Sprintf("this server does not trust its proxy: add %s to --trusted-proxies", peerOf(r))
		http.Error(w, text, http.StatusBadGateway)
	case r.Host == "":
		http.Error(w, "this server speaks HTTPS", http.StatusBadRequest)
	case hasCredential(r): // A client that follows a redirect would work, and show its secret in each request.
		text := "this server accepts no password or token in plain HTTP: use https://" + h.secureHost(r)
		http.Error(w, text, http.StatusBadRequest)
	default:
		to := url.URL{Scheme: "https", Host: h.secureHost(r), Path: r.URL.Path, RawPath: r.URL.RawPath}
		to.RawQuery = r.URL.RawQuery
		http.Redirect(w, r, to.String(), http.StatusTemporaryRedirect)
	}
}

// secureHost returns the host and port to which to redirect a request. A port that the client has named is kept,
// because each of the node's ports accepts HTTPS.
func (h Redirect) secureHost(r *http.Request) string {
	if _, _, err := net.SplitHostPort(r.Host); err == nil {
		return r.Host
	}
	if h.Proxy != "" {
		return strings.TrimPrefix(h.Proxy, "https://")
	}
	port := h.Port
	if h.Manager != nil {
		port = h.Manager.current.Load().port
	}
	return withPort(r.Host, port)
}

func withPort(host string, port int) string {
	if port == Standard.HTTPS {
		return host
	}
	return host + ":" + strconv.Itoa(port)
}

// answer responds to the CA's request for an HTTP-01 challenge.
func (m *Manager) answer(w http.ResponseWriter, r *http.Request) {
	settings, _, err := domain.SettingsItem(m.Items.Keys).Read(r.Context(), m.Items)
	switch {
	case err != nil:
		http.Error(w, "cannot read the settings of the domain", http.StatusServiceUnavailable)
	case settings.Method != domain.HTTP:
		http.NotFound(w, r)
	default:
		m.client(settings).Answer(w, r)
	}
}
