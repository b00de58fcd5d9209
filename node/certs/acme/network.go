package acme

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"net/url"
)

// A Guard returns an error for a host that must not be contacted. It sees every host before a name is resolved or a
// byte is sent. Production code uses [AnyHost], and tests use a Guard that allows only loopback.
type Guard func(host string) error

// AnyHost is the Guard that allows every host.
func AnyHost(string) error { return nil }

// proxy is the Proxy function of every http.Transport in this package. A transport calls it for each request, including
// redirects, which makes it the place to check the host.
func (g Guard) proxy(r *http.Request) (*url.URL, error) {
	if err := g(r.URL.Hostname()); err != nil {
		return nil, err
	}
	return http.ProxyFromEnvironment(r)
}

// Lookup returns the addresses of a domain, as the resolver of this machine knows them.
func (g Guard) Lookup(ctx context.Context, domain string) ([]string, error) {
	if err := g(domain); err != nil {
		return nil, err
	}
	return net.DefaultResolver.LookupHost(ctx, domain+".")
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}
