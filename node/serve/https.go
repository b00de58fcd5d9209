package serve

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/node/certs/https"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/setup"
	"github.com/hadir-school/hadir/school/site/domain"
)

// A node gets HTTPS in one of three ways: from the files of --tls-cert, from a proxy in front of it, or by making its
// own certificates. Only a node on the loopback address does without. This file selects the way, and connects the node
// to package https, which makes those certificates.

// speaksHTTPS reports whether the node has a certificate: from a file, or its own.
func (o *Options) speaksHTTPS() bool { return o.TLSCert != "" || o.makesCertificates() }

// makesCertificates reports whether the node issues its own certificates. A school's own PC (see isPC) does so unless
// it has a file. A node that runs by flags does so if passwords would otherwise cross a network in plain HTTP: other
// machines can reach it, and it has neither a file nor a trusted proxy.
func (o *Options) makesCertificates() bool {
	isUnprotected := len(o.TrustedProxies) == 0 && !isLoopback(o.HTTPAddr)
	return o.TLSCert == "" && (o.isPC() || isUnprotected)
}

// sharesPort reports whether the node serves HTTPS and plain HTTP on one port. Other nodes serve only one of them.
func (o *Options) sharesPort() bool { return o.isPC() || o.makesCertificates() }

// choices returns the stored choices, which are empty for a node that runs by flags alone.
func (o *Options) choices() *choices.Choices { return cmp.Or(o.Chosen, &choices.Choices{}) }

// isOwnPort reports whether a URL names the port of --http-addr, and so leads to this node without a proxy.
func (o *Options) isOwnPort(u *url.URL) bool {
	port, err := net.LookupPort("tcp", cmp.Or(u.Port(), u.Scheme))
	return err == nil && strings.HasSuffix(o.HTTPAddr, ":"+strconv.Itoa(port))
}

// publicURL returns the URL at which people reach this node, whose machine announces itself as host.
func (n *running) publicURL(host string) string {
	given, bound := n.HTTPAdvertise, n.listener.Addr().String()
	if !n.makesCertificates() {
		return httpURL(given, bound, host, n.speaksHTTPS())
	}

	// The node would only redirect a URL with plain HTTP.
	if u, err := url.Parse(given); err == nil && u.Scheme == "http" && n.isOwnPort(u) {
		u.Scheme, u.Host = "https", net.JoinHostPort(u.Hostname(), strconv.Itoa(n.boundAddr().Port))
		given = u.String()
	}
	// The school's CA cannot sign a bare host name, so the URL names an address.
	if addr, err := n.choices().Advertise(bound); err == nil {
		bound = addr
	} else {
		n.log.Debug("cannot read the address of this machine", "error", err)
	}
	return httpURL(given, bound, host, true)
}

// setupProxies describes the proxies in front of the node. A school that hadir host runs always has a proxy. Otherwise,
// setupProxies sets Origin to the advertised URL if a proxy terminates TLS for the school. That is assumed if trusted
// proxies are configured, and the URL uses HTTPS on a port other than the node's. It is not assumed for a node that
// joins by flags alone, whose URL names that node and not the school.
func (p *settings) setupProxies() setup.Proxies {
	f := setup.Proxies{Trusted: p.proxies}
	if p.Hosted != "" {
		f.Origin, f.Hosting = p.Hosted, p.hosting()
		return f
	}

	u, err := url.Parse(p.HTTPAdvertise)
	if err != nil || u.Scheme != "https" || strings.Trim(u.Path, "/") != "" {
		return f
	}

	isOneOfMany := p.Chosen == nil && len(p.Join) > 0
	if len(p.proxies) > 0 && !p.isOwnPort(u) && !isOneOfMany {
		f.Origin = "https://" + u.Host
	}
	return f
}

// open listens on the address from a flag. It tolerates another process that has bound the port on some of the
// machine's addresses, but not on the address that this node advertises; see [https.Open].
func (n *running) open(addr string) (net.Listener, error) {
	if n.Hosted != "" {
		return setup.OpenPort(addr)
	}

	// The port in ":0" is a placeholder. Only the IP address of the result is used.
	ownAddr, err := n.choices().Advertise(":0")
	if err != nil {
		n.log.Debug("cannot read the address of this machine", "error", err)
		return net.Listen("tcp", addr)
	}
	return https.Open(addr, []string{hostOf("//" + ownAddr)}, n.log)
}

// newAddress returns the service through which the pages show and manage the school's address and certificates. For a
// node that makes its own certificates, it also creates n.certs.
func (n *running) newAddress() (s domain.Service, err error) {
	s.Keys = n.items.Keys
	proxy := n.setupProxies().Origin
	s.Report = func() domain.Served { return domain.Served{Proxy: proxy} }
	if n.TLSCert != "" {
		s.Report = func() domain.Served {
			leaf := n.cert.Load().Leaf
			return domain.Served{File: domain.Validity{From: leaf.NotBefore, Until: leaf.NotAfter}, Proxy: proxy}
		}
	} else if n.makesCertificates() {
		n.certs, err = https.New(https.Config{
			Items: n.items, Log: n.log, Dir: n.DataDir, Addr: n.boundAddr(), Ports: cmp.Or(n.webPorts, https.Standard),
			Hosts: n.ownHosts, Members: n.memberHosts, Serve: n.serveAlso, Proxy: proxy,
			Guard: n.proc.Guard, Lookup: n.proc.Guard.Lookup, ChecksHost: !n.isPC(),
		})
		if err != nil {
			return s, fmt.Errorf("cannot create a certificate: %w", err)
		}
		s.Report, s.Changed = n.certs.Served, n.certs.Changed
		s.Replace = n.certs.ReplaceAuthority
	}
	return s, nil
}

func (n *running) boundAddr() *net.TCPAddr {
	addr, _ := n.listener.Addr().(*net.TCPAddr)
	return addr
}

// redirect sends plain HTTP to HTTPS, on a node that serves both. A node that runs by flags stays plain for the
// programs on its own machine, which have no stored choices from which to learn its CA.
func (n *running) redirect(next http.Handler) http.Handler {
	if !n.sharesPort() {
		return next
	}
	return https.Redirect{
		Next: next, Port: n.boundAddr().Port, Proxies: n.proxies, Proxy: n.setupProxies().Origin, Manager: n.certs,
		ServesLoopback: !n.isPC(), Bound: n.boundAddr().AddrPort().Addr().Unmap(),
	}
}

// keepCertificates runs the certificate manager, if the node has one, until stopCerts is called.
func (n *running) keepCertificates() {
	if n.certs == nil {
		return
	}

	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		n.certs.Run(ctx)
	}()
	n.stopCerts = func() {
		cancel()
		<-done
	}
}

// serveAlso implements https.Config.Serve. It serves the node's handler on port 80 or 443.
func (n *running) serveAlso(l net.Listener) {
	n.log.Info("serving a port of the domain", "addr", l.Addr().String())
	n.log.Debug("closed a port of the domain", "addr", l.Addr().String(), "reason", n.server.Serve(l))
}

// ownHosts returns the names and addresses of this machine, the preferred one first. It implements https.Config.Hosts.
func (n *running) ownHosts() ([]string, error) {
	addr, err := n.choices().Advertise(n.HTTPAddr)
	if err != nil {
		return nil, err
	}
	hostname, err := os.Hostname()
	if err != nil {
		return nil, err
	}
	others, err := choices.Hosts()
	if err != nil {
		return nil, err
	}
	name, _, _ := strings.Cut(hostname, ".")
	all := []string{hostOf(n.HTTPAdvertise), hostOf("//" + addr), name + ".local", n.choices().Host}
	return slices.DeleteFunc(append(all, others...), func(host string) bool { return host == "" }), nil
}

// memberHosts returns the hosts of the reachable nodes, and reports whether this node is the leader. It implements
// https.Config.Members.
func (n *running) memberHosts() (hosts []string, leads bool) {
	status := n.node.Status()
	for _, member := range status.Nodes {
		if member.Reachable {
			hosts = append(hosts, hostOf(member.HTTP))
		}
	}
	return hosts, status.Leader == status.Node
}

// hostOf returns the host of a URL without its port, or "".
func hostOf(s string) string {
	u, err := url.Parse(s)
	if err != nil {
		return ""
	}
	return u.Hostname()
}
