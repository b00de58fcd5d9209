package https

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/internal/errno"
)

// Open listens on a TCP address. If the address means all interfaces, and another process has bound the port on some of
// them, Open listens on the remaining interfaces. It returns an error if one of the required IP addresses is taken.
func Open(address string, required []string, log *slog.Logger) (net.Listener, error) {
	addr, err := net.ResolveTCPAddr("tcp", address)
	if err != nil {
		return nil, err
	}
	l, err := openPort(addr, machineAddresses, log)
	if err != nil {
		return nil, err
	}
	if err := bindErrorAt(l, required); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// openPort listens on addr. If addr means all interfaces and the port is taken on some addresses, it returns a
// sharedPort for the others. local returns the addresses of the machine.
func openPort(addr *net.TCPAddr, local func() ([]netip.Addr, error), log *slog.Logger) (net.Listener, error) {
	whole, err := net.ListenTCP("tcp", addr)
	if err == nil {
		return whole, nil
	}
	// Only Linux needs a sharedPort. Other systems refuse a wildcard bind only if another process also has a wildcard
	// bind. Binding single addresses would then take that process's clients away.
	isAll := addr.IP == nil || addr.IP.IsUnspecified()
	if !isAll || !errors.Is(err, errno.AddrInUse) || runtime.GOOS != "linux" {
		return nil, err
	}

	p := &sharedPort{backlog: newBacklog(), addr: addr, local: local, bound: make(map[netip.Addr]net.Listener)}
	// A process that has bound all IPv4 addresses owns the port, and may bind IPv6 next.
	if errBind := p.bind(); errBind != nil || !p.hasIPv4() {
		return nil, errors.Join(err, errBind, p.Close())
	}
	log.Info("another program has this port on some addresses, serving the others", "port", addr.Port)
	go p.follow(log)
	return p, nil
}

// bindErrorAt returns the error with which l, a result of openPort, has failed to bind one of the hosts, or nil. It
// ignores host names, and the addresses of other machines.
func bindErrorAt(l net.Listener, hosts []string) error {
	p, isShared := l.(*sharedPort)
	if !isShared {
		return nil
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	for ip, err := range p.refused {
		if slices.Contains(hosts, ip.String()) {
			return err
		}
	}
	return nil
}

// sharedPort listens on each free address of the machine. Linux refuses a wildcard bind while another process has bound
// the port on one address, as tailscaled does with port 443.
type sharedPort struct {
	*backlog
	addr  *net.TCPAddr
	local func() ([]netip.Addr, error)

	mu      sync.Mutex
	bound   map[netip.Addr]net.Listener // nil after Close
	refused map[netip.Addr]error        // why the last call of bind could not listen on an address
}

// follow binds addresses as they appear or become free, until the port is closed.
func (p *sharedPort) follow(log *slog.Logger) {
	poll := time.NewTicker(interval)
	defer poll.Stop()

	for hasFailed := false; ; {
		select {
		case <-p.closed:
			return
		case <-poll.C:
		}

		err := p.bind()
		if err != nil && !hasFailed {
			log.Warn("cannot follow the addresses of this machine, retrying", "port", p.addr.Port, "error", err)
		}
		hasFailed = err != nil
	}
}

// bind listens on the machine's current addresses, and closes the listeners of addresses that are gone.
func (p *sharedPort) bind() error {
	current, err := p.local()
	if err != nil {
		return err
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bound == nil {
		return nil
	}
	p.refused = make(map[netip.Addr]error)
	for _, ip := range current {
		if p.bound[ip] != nil {
			continue
		}
		l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: ip.AsSlice(), Port: p.addr.Port})
		if err != nil {
			p.refused[ip] = err
			continue
		}
		p.bound[ip] = l
		go p.acceptFrom(l)
	}
	return p.keepOnly(current)
}

// keepOnly closes the listeners of all addresses that are not in current. The caller holds mu.
func (p *sharedPort) keepOnly(current []netip.Addr) (err error) {
	for ip, l := range p.bound {
		if !slices.Contains(current, ip) {
			err = cmp.Or(err, l.Close())
			delete(p.bound, ip)
		}
	}
	return err
}

func (p *sharedPort) hasIPv4() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(slices.Collect(maps.Keys(p.bound)), netip.Addr.Is4)
}

func (p *sharedPort) acceptFrom(l net.Listener) {
	for {
		conn, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if !p.deliver(accepted{conn, err}) && err == nil {
			conn.Close() //nolint:errcheck // nothing was written
		}
	}
}

// Addr implements net.Listener.
func (p *sharedPort) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv6unspecified, Port: p.addr.Port} }

// Close implements net.Listener.
func (p *sharedPort) Close() error {
	p.end()
	p.mu.Lock()
	defer p.mu.Unlock()
	err := p.keepOnly(nil)
	p.bound = nil
	return err
}

// machineAddresses returns the addresses of all interfaces, except IPv6 addresses that need a zone.
func machineAddresses() (all []netip.Addr, err error) {
	found, err := net.InterfaceAddrs()
	if err != nil {
		return nil, fmt.Errorf("cannot list the addresses of this machine: %w", err)
	}
	for _, addr := range found {
		network, err := netip.ParsePrefix(addr.String())
		if err == nil && (network.Addr().Is4() || !network.Addr().IsLinkLocalUnicast()) {
			all = append(all, network.Addr())
		}
	}
	return all, nil
}
