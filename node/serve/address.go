package serve

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"strings"
)

// This file validates the address flags, and derives the addresses that a node announces. For example, a node that
// binds :7400 on the machine lab-pc announces lab-pc:7400, because other machines cannot dial ":7400".

// isLoopback reports whether only this machine can reach the address.
func isLoopback(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		host = addr
	}
	if host == "localhost" {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.Unmap().WithZone("").IsLoopback()
}

// anyHost reports whether the address has no host, which means all interfaces.
func anyHost(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false
	}
	if host == "" {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.IsUnspecified()
}

// advertised returns the address to announce to other nodes. That is the given address, if there is one. Otherwise, if
// bound means all interfaces, it is hostname with the port of bound. Otherwise it is "", which means to announce bound.
func advertised(given, bound, hostname string) string {
	if given != "" || !anyHost(bound) {
		return given
	}
	_, port, _ := net.SplitHostPort(bound) //nolint:errcheck // anyHost has split it
	return net.JoinHostPort(hostname, port)
}

// httpURL returns the URL at which people reach this node: the given URL, or else a URL made from the bound address.
func httpURL(given, bound, hostname string, tls bool) string {
	if given != "" {
		return strings.TrimRight(given, "/")
	}
	scheme := "http"
	if tls {
		scheme = "https"
	}
	return scheme + "://" + cmp.Or(advertised("", bound, hostname), bound)
}

func checkURL(flag, s string) error {
	u, err := url.Parse(s)
	if err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
		return &UsageError{fmt.Sprintf("%s %q is not a URL: give it as http://host:port", flag, s)}
	}
	return nil
}

func checkAddr(flag, addr string) error {
	if _, _, err := net.SplitHostPort(addr); err != nil {
		return &UsageError{fmt.Sprintf("%s %q is not an address: give it as host:port, or :port for all interfaces", flag, addr)}
	}
	return nil
}
