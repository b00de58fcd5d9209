package authority

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
)

// Hosts are the names and addresses at which browsers open the server.
type Hosts struct {
	Names []string // lower case
	Addrs []netip.Addr
}

const (
	// DNS limits the length of a name, and of each label between its dots.
	maxName  = 253
	maxLabel = 63
)

// ParseHosts parses names and IP addresses that a user typed.
func ParseHosts(hosts []string) (Hosts, error) {
	var h Hosts
	for _, host := range hosts {
		if ip, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil {
			if ip.Zone() != "" {
				return h, fmt.Errorf("%q has a zone, which a certificate cannot contain: remove everything from %% on", host)
			}
			h.Addrs = append(h.Addrs, ip.Unmap())
			continue
		}
		name := strings.ToLower(strings.TrimSuffix(host, "."))
		if err := checkName(name); err != nil {
			return h, fmt.Errorf("%q is neither a name nor an address: %w", host, err)
		}
		h.Names = append(h.Names, name)
	}
	if len(h.Names)+len(h.Addrs) == 0 {
		return h, fmt.Errorf("give at least one name or address at which phones open the site")
	}
	h.Names, h.Addrs = unique(h.Names), unique(h.Addrs)
	return h, nil
}

// unique removes duplicates and keeps the order.
func unique[T comparable](list []T) (out []T) {
	for _, v := range list {
		if !slices.Contains(out, v) {
			out = append(out, v)
		}
	}
	return out
}

var errName = errors.New("write only the host, such as absen.lan, without https:// and without a port")

// checkName returns an error unless name is a DNS name: labels of a-z, 0-9, "-" and "_", with no "-" at either end.
func checkName(name string) error {
	if len(name) > maxName {
		return fmt.Errorf("it is longer than %d characters", maxName)
	}
	for label := range strings.SplitSeq(name, ".") {
		if label == "" || len(label) > maxLabel || label[0] == '-' || label[len(label)-1] == '-' {
			return errName
		}
		for _, r := range label {
			if (r < 'a' || r > 'z') && (r < '0' || r > '9') && r != '-' && r != '_' {
				return errName
			}
		}
	}
	return nil
}

// Strings returns the names and addresses as text.
func (h Hosts) Strings() []string {
	out := slices.Clone(h.Names)
	for _, a := range h.Addrs {
		out = append(out, a.String())
	}
	return out
}

// withThisMachine adds the loopback names, for browsers on the machine itself.
func (h Hosts) withThisMachine() Hosts {
	return Hosts{
		Names: unique(append(slices.Clone(h.Names), "localhost")),
		Addrs: unique(append(slices.Clone(h.Addrs), netip.MustParseAddr("127.0.0.1"), netip.IPv6Loopback())),
	}
}

func (h Hosts) ips() []net.IP {
	out := make([]net.IP, len(h.Addrs))
	for i, a := range h.Addrs {
		out[i] = a.AsSlice()
	}
	return out
}

// networks returns the networks for which a CA for these hosts may sign: each public address individually, and all
// private networks, because routers assign new addresses.
func (h Hosts) networks() []*net.IPNet {
	var out []*net.IPNet
	add := func(p netip.Prefix) {
		out = append(out, &net.IPNet{IP: p.Addr().AsSlice(), Mask: net.CIDRMask(p.Bits(), p.Addr().BitLen())})
	}
	// These are the private, link-local and loopback networks of IPv4 and IPv6.
	for _, s := range []string{"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "169.254.0.0/16", "127.0.0.0/8", "fc00::/7", "fe80::/10", "::1/128"} {
		add(netip.MustParsePrefix(s))
	}
	for _, a := range h.Addrs {
		if !a.IsPrivate() && !a.IsLoopback() && !a.IsLinkLocalUnicast() {
			add(netip.PrefixFrom(a, a.BitLen()))
		}
	}
	return out
}
