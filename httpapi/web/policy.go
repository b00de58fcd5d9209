package web

import (
	"cmp"
	"net/url"
	"regexp"
	"strings"
)

// contentPolicy allows JavaScript, styles and images of this site only. child-src replaces worker-src before iOS
// 15.5. connect-src comes last, because AllowConnections adds to it.
const contentPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; manifest-src 'self'; " +
	"worker-src 'self'; child-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'; " +
	"connect-src 'self'"

// policyHost matches a host that a policy can name. That excludes wildcards, separators, and addresses of IPv6.
var policyHost = regexp.MustCompile(`^[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)*(:[0-9]{1,5})?$`)

var defaultPorts = map[string]string{"http": ":80", "https": ":443"}

// OriginOf returns the origin of a URL, as a browser writes it. It reports false unless the scheme is http or https,
// and a Content-Security-Policy can name the host.
func OriginOf(address string) (string, bool) {
	u, err := url.Parse(strings.ToLower(address))
	if err != nil {
		return "", false
	}
	port, isWeb := defaultPorts[u.Scheme]
	if !isWeb || !policyHost.MatchString(u.Host) {
		return "", false
	}
	return u.Scheme + "://" + strings.TrimSuffix(u.Host, port), true
}

// AllowConnections lets the page or the worker in the response send requests and open WebSockets to its own site, and
// to origins, which must come from OriginOf.
func (r *Request) AllowConnections(origins []string) {
	sources := append([]string{contentPolicy}, r.ownSockets()...)
	for _, origin := range origins {
		sources = append(sources, origin, "ws"+strings.TrimPrefix(origin, "http"))
	}
	r.Header().Set("Content-Security-Policy", strings.Join(sources, " "))
}

// ownSockets returns the addresses of the page's WebSocket, which 'self' does not cover in Safari 15. A request that
// looks plain gets both schemes, because an unknown proxy may have received it over HTTPS.
func (r *Request) ownSockets() []string {
	_, pageHost, _ := strings.Cut(r.Failover.Origin, "://")
	host := cmp.Or(pageHost, r.publicHost(), r.HTTP.Host)
	if !policyHost.MatchString(host) {
		return nil
	}
	if r.Secure() {
		return []string{"wss://" + host}
	}
	return []string{"wss://" + host, "ws://" + host}
}
