// Package outbound restricts HTTP requests to user-configured URLs, such as webhooks, to prevent server-side request
// forgery.
//
// Requests follow no redirects and use no proxies. The IP address is checked after DNS resolution, because a public
// name may resolve to a private address.
package outbound

import (
	"errors"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"syscall"
	"time"
)

// MaxAnswer is the number of bytes of a response that a caller reads at most.
const MaxAnswer = 64 << 10

const maxHeaders = 16 << 10

// ErrAddress means that a client has not connected, because the address is beyond its Reach.
var ErrAddress = errors.New("address is not public")

// Reach reports whether a client may connect to an address.
type Reach func(netip.Addr) bool

// Public reports whether an address belongs to the internet.
func Public(ip netip.Addr) bool {
	contains := func(p netip.Prefix) bool { return p.Contains(ip) }
	return ip.IsGlobalUnicast() && !ip.IsPrivate() && !slices.ContainsFunc(reserved, contains)
}

// Elsewhere reports whether an address is public and belongs to another machine. A connection to this machine's own
// public address would bypass an external firewall.
func Elsewhere(ip netip.Addr) bool { return Public(ip) && !isOwn(ip) }

// isOwn reports whether an address belongs to this machine, by trying to bind a socket to it. Listing the interfaces
// would need a netlink socket, which a sandboxed service may not open.
func isOwn(ip netip.Addr) bool {
	conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(ip, 0)))
	if err != nil {
		return false
	}
	defer conn.Close()
	return true
}

// Nearby reports whether an address is public, of this machine or of a private network. It excludes the link-local
// addresses, at which a cloud serves the credentials of a machine.
func Nearby(ip netip.Addr) bool { return ip.IsGlobalUnicast() || ip.IsLoopback() }

// Anywhere admits every address.
func Anywhere(netip.Addr) bool { return true }

// reserved are networks that are not public but that netip does not count as private: this network, carrier-grade NAT,
// protocol assignments, benchmarks, future use, and those that contain an IPv4 address, which may be private: NAT64,
// Teredo and 6to4.
var reserved = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"), netip.MustParsePrefix("100.64.0.0/10"), netip.MustParsePrefix("198.18.0.0/15"),
	netip.MustParsePrefix("192.0.0.0/24"), netip.MustParsePrefix("240.0.0.0/4"),
	netip.MustParsePrefix("64:ff9b::/96"), netip.MustParsePrefix("64:ff9b:1::/48"),
	netip.MustParsePrefix("2001::/32"), netip.MustParsePrefix("2002::/16"),
}

// check returns ErrAddress unless the client may connect to an IP address with a port.
func (r Reach) check(address string) error {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return err
	}
	if !r(at.Addr().Unmap()) {
		return ErrAddress
	}
	return nil
}

// NewClient returns a client whose requests take at most timeout.
func NewClient(reach Reach, timeout time.Duration) *http.Client {
	dialer := &net.Dialer{
		Timeout: timeout,
		Control: func(_, address string, _ syscall.RawConn) error { return reach.check(address) },
	}
	return &http.Client{
		Timeout:       timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			DialContext: dialer.DialContext, TLSHandshakeTimeout: timeout, MaxResponseHeaderBytes: maxHeaders,
			MaxIdleConnsPerHost: 1, IdleConnTimeout: time.Minute,
		},
	}
}

// ParseURL parses http://host/… or https://host/…, without a user and a fragment.
func ParseURL(text string) (u *url.URL, ok bool) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" {
		return nil, false
	}
	return u, u.Hostname() != "" && u.User == nil && u.Fragment == ""
}

// WithoutURL returns the error of a request without its URL, which may have a secret.
func WithoutURL(err error) error {
	if where, ok := errors.AsType[*url.Error](err); ok {
		return where.Err
	}
	return err
}
