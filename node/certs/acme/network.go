package acme

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"testing"
)

// ErrConfined means that a test has tried to reach another machine.
var ErrConfined = errors.New("a test may reach only loopback")

// permit returns ErrConfined in a test binary for every host but loopback. It resolves no name.
func permit(host string) error {
	if testing.Testing() && !isLoopback(host) {
		return fmt.Errorf("%w, not %s", ErrConfined, host)
	}
	return nil
}

func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}

// proxyIfPermitted is the Proxy of every http.Transport here: it sees each request, also after a redirect, before a
// name is resolved.
func proxyIfPermitted(r *http.Request) (*url.URL, error) {
	if err := permit(r.URL.Hostname()); err != nil {
		return nil, err
	}
	return http.ProxyFromEnvironment(r)
}

// Lookup returns the addresses of a domain, as the resolver of this machine knows them.
func Lookup(ctx context.Context, domain string) ([]string, error) {
	if err := permit(domain); err != nil {
		return nil, err
	}
	return net.DefaultResolver.LookupHost(ctx, domain+".")
}
