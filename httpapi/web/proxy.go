package web

import (
	"encoding/json"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// This file determines a client's real address, scheme and host when a proxy stands in between. There are two cases:
//
//   - A trusted proxy, such as a load balancer, connects to the ordinary listener from a configured network.
//   - A tunnel, such as Cloudflare's, brings visitors from the internet to a separate port, the outside listener.
//     Request.IsOutside is then set, and Request.Home.Address is the school's public URL.

// Proxies lists the networks of the proxies whose X-Forwarded headers are trusted.
type Proxies []netip.Prefix

func (p Proxies) trusts(at netip.Addr) bool {
	return slices.ContainsFunc(p, func(network netip.Prefix) bool { return network.Contains(at) })
}

// ForwardsTLS reports whether one of the proxies has received a request over HTTPS.
func (p Proxies) ForwardsTLS(r *http.Request) bool {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	return err == nil && r.Header.Get("X-Forwarded-Proto") == "https" && p.trusts(peer.Addr().Unmap().WithZone(""))
}

// peer returns the remote address of the connection, or an invalid address if there is none. A tunnel's address is
// treated as invalid, so that its visitors get neither the trust of a proxy nor the permissions of this machine.
func (r *Request) peer() netip.Addr {
	if r.IsOutside {
		return netip.Addr{}
	}
	peer, _ := netip.ParseAddrPort(r.HTTP.RemoteAddr)
	return peer.Addr().Unmap().WithZone("")
}

// Address returns the address of the client: the nearest one that is not a trusted proxy. On the outside listener, it
// is the address that the tunnel has appended to X-Forwarded-For, and is invalid if there is none. That address is used
// only for rate limits and logs.
func (r *Request) Address() netip.Addr {
	if r.IsOutside {
		hops := hopsOf(r.HTTP)
		return visitorAddress(hops[len(hops)-1])
	}
	return r.config.Client(r.HTTP)
}

// hopsOf returns the entries of X-Forwarded-For, with the nearest hop last. Without that header, it returns one empty
// entry.
func hopsOf(r *http.Request) []string {
	return strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")
}

// Client returns the client's address. It starts at the connection's peer, and follows X-Forwarded-For backwards while
// the address belongs to a trusted proxy. The result is invalid if the connection has no IP address.
func (p Proxies) Client(r *http.Request) netip.Addr {
	peer, _ := netip.ParseAddrPort(r.RemoteAddr)
	at, hops := peer.Addr().Unmap().WithZone(""), hopsOf(r)
	for i := len(hops) - 1; i >= 0 && p.trusts(at); i-- {
		hop, err := netip.ParseAddr(strings.TrimSpace(hops[i]))
		if err != nil {
			break
		}
		at = hop.Unmap().WithZone("")
	}
	return at
}

// visitorAddress parses the last entry of a tunnel's X-Forwarded-For. It returns an invalid address for a loopback
// address, which belongs to another proxy and not to the visitor.
func visitorAddress(hop string) netip.Addr {
	at, err := netip.ParseAddr(strings.TrimSpace(hop))
	if err != nil || at.IsLoopback() {
		return netip.Addr{}
	}
	return at.Unmap().WithZone("")
}

// DirectlyFrom reports whether the client itself has connected from one of the networks. It returns false for every
// forwarded request. Otherwise all clients of a proxy in such a network would pass.
func (r *Request) DirectlyFrom(networks []netip.Prefix) bool {
	return len(networks) > 0 && Proxies(networks).trusts(r.peer()) && !r.hasProxyHeader()
}

// IsProxied reports whether the request came through a tunnel or a trusted proxy, such as a load balancer.
func (r *Request) IsProxied() bool {
	return r.IsOutside || (r.config.trusts(r.peer()) && r.hasProxyHeader())
}

func (r *Request) hasProxyHeader() bool {
	return slices.ContainsFunc(proxyHeaders, func(name string) bool { return r.HTTP.Header.Values(name) != nil })
}

// proxyHeaders mark a request as forwarded.
var proxyHeaders = []string{"Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-Ip"}

// Secure reports whether the client's connection is encrypted. On the outside listener it believes the forwarded
// headers. That is safe, because a forged header only marks the forger's own cookies as Secure.
func (r *Request) Secure() bool {
	if r.IsOutside {
		return r.visitorScheme() == "https" || strings.HasPrefix(r.Home.Address, "https://")
	}
	return r.HTTP.TLS != nil || r.config.ForwardsTLS(r.HTTP)
}

// IsForwardedPlain reports whether a tunnel declares that its visitor has used plain HTTP.
func (r *Request) IsForwardedPlain() bool {
	scheme := r.visitorScheme()
	return scheme == "http" || scheme == "ws"
}

// visitorScheme returns the scheme between the visitor and the first proxy, or "". Cloudflare's header comes first,
// because a second proxy behind it replaces X-Forwarded-Proto.
func (r *Request) visitorScheme() string {
	var visitor struct{ Scheme string }
	if json.Unmarshal([]byte(r.HTTP.Header.Get("Cf-Visitor")), &visitor) == nil && visitor.Scheme != "" {
		return strings.ToLower(visitor.Scheme)
	}
	first, _, _ := strings.Cut(r.HTTP.Header.Get("X-Forwarded-Proto"), ",")
	return strings.ToLower(strings.TrimSpace(first))
}

// ServesHost reports whether host is the request's Host header, or the public host by which the client reached a proxy
// or tunnel.
func (r *Request) ServesHost(host string) bool {
	return strings.EqualFold(host, r.HTTP.Host) || (host != "" && strings.EqualFold(host, r.publicHost()))
}

// publicHost returns the host name that the client used. On the outside listener, that is the host of the school's
// public URL. Behind a trusted proxy, it comes from X-Forwarded-Host. Otherwise it is "".
func (r *Request) publicHost() string {
	if _, public, ok := strings.Cut(r.Home.Address, "://"); ok {
		return public
	}
	if !r.config.trusts(r.peer()) {
		return ""
	}
	hosts := strings.Split(strings.Join(r.HTTP.Header.Values("X-Forwarded-Host"), ","), ",")
	return strings.TrimSpace(hosts[len(hosts)-1])
}
