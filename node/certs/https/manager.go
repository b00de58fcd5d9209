package https

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/node/certs/acme"
	"github.com/hadir-school/hadir/node/certs/authority"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/items"
)

// A node serves up to two certificates. Its own certificate comes from the school's private certificate authority (CA),
// and covers local addresses such as 192.168.1.10. If the school has a public domain, a second certificate is ordered
// from a public CA. The Manager keeps both current, and selects one for each TLS handshake.

// Ports contains the ports on which a node serves the school's domain.
type Ports struct{ HTTP, HTTPS int }

// Standard contains the default ports that browsers and CAs use.
var Standard = Ports{HTTP: 80, HTTPS: 443}

// Config configures a Manager. All fields except Proxy and ChecksHost are required.
type Config struct {
	Items *items.System // named values in the replicated state, which store the CA and the domain's certificate
	Log   *slog.Logger
	Dir   string       // the data directory
	Addr  *net.TCPAddr // the node's main HTTP address
	Ports Ports
	Proxy string // the URL of a reverse proxy in front of the node; see [domain.Served]
	// Hosts returns the current names and addresses of this machine. The first is the one shown to users.
	Hosts func() ([]string, error)
	// ChecksHost enables an error if no domain is set and the school's CA cannot sign the first of Hosts.
	ChecksHost bool
	// Members returns the hosts of the running nodes, and reports whether this node is the leader.
	Members func() (hosts []string, leads bool)
	// Guard restricts which CAs and DNS providers may be contacted.
	Guard acme.Guard
	// Lookup resolves a DNS name, like [acme.Guard.Lookup].
	Lookup func(ctx context.Context, name string) ([]string, error)
	// Serve serves the node's HTTP handler on an additional listener, until the listener is closed.
	Serve func(net.Listener)
}

const (
	// interval is how often the manager reads the replicated state and the machine's addresses.
	interval = 2 * time.Second
	// startWait bounds how long a handshake waits for the first certificate of a new node.
	startWait = 3 * time.Second
)

const refreshFailure = "cannot update the certificate of this node"

// Manager obtains, renews and serves a node's certificates. Its methods may be called concurrently.
type Manager struct {
	Config
	current   atomic.Pointer[state]
	lastCheck atomic.Pointer[nameCheck] // the last DNS lookup of the domain; nil before the first
	ready     chan struct{}             // closed when the node has a certificate from the school's CA
	markReady func()
	wake      [2]chan struct{} // one for each loop of Run

	// These are orderByACME, pointDuckDNS and machineAddresses, except in tests.
	order func(context.Context, domain.Settings) ([]byte, error)
	point func(ctx context.Context, s domain.Settings, ip string) error
	local func() ([]netip.Addr, error)

	// mu lets one call of publish run at a time, and guards the fields below.
	mu           sync.Mutex
	school       cached[*authority.School]
	certificate  cached[*tls.Certificate]
	extra        map[int]*listener // listeners on ports 80 and 443, by port
	hasSavedNode bool              // the node's current certificate is saved in the data directory
}

// state is what the node serves. It never changes once it is published.
type state struct {
	domain.Served
	own     *tls.Certificate // from the school's CA
	ordered *tls.Certificate // from a public CA, for the domain; may be nil
	port    int              // for HTTPS: 443 if the node listens there, and otherwise its main port
	hosts   []string         // the last result of Hosts
}

// cached holds the parsed value of a replicated item, so that an unchanged item is not parsed again.
type cached[T any] struct {
	raw   string
	value T
}

// New returns a manager with an initial certificate: the one in the data directory, or else a temporary one that no
// phone trusts.
func New(c Config) (*Manager, error) {
	m := &Manager{Config: c, ready: make(chan struct{}), extra: make(map[int]*listener)}
	m.markReady = sync.OnceFunc(func() { close(m.ready) })
	m.wake = [2]chan struct{}{make(chan struct{}, 1), make(chan struct{}, 1)}
	m.order, m.point = m.orderByACME, m.pointDuckDNS
	m.local = machineAddresses
	own, err := m.firstCertificate()
	if err != nil {
		return nil, err
	}
	m.current.Store(&state{Served: domain.Served{Managed: true, Proxy: c.Proxy}, own: own, port: c.Addr.Port})
	return m, nil
}

// GetCertificate implements tls.Config.GetCertificate.
func (m *Manager) GetCertificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	select {
	case <-m.ready:
	default:
		if err := clock.Sleep(hello.Context(), m.Items.Clock, startWait, m.ready); err != nil {
			return nil, err
		}
	}
	s := m.current.Load()
	if s.ordered != nil && strings.EqualFold(hello.ServerName, s.Domain) {
		return s.ordered, nil
	}
	return s.own, nil
}

// Served returns what this node serves, and whether the domain resolves to a wrong address (Astray). It implements
// domain.Service.Report.
func (m *Manager) Served() domain.Served {
	served := m.current.Load().Served
	if f := m.lastCheck.Load(); f != nil {
		served.Astray = f.astray
	}
	return served
}

// Changed makes Run read the replicated state at once. It implements domain.Service.Changed.
func (m *Manager) Changed() {
	for _, wake := range m.wake {
		select {
		case wake <- struct{}{}:
		default:
		}
	}
}

// Run maintains the certificates until ctx ends. It runs two loops, because an order takes minutes and must not delay
// the refresh of the certificates that the node serves.
func (m *Manager) Run(ctx context.Context) {
	var wg sync.WaitGroup
	wg.Go(func() { m.repeat(ctx, m.wake[0], refreshFailure, m.refresh) })
	wg.Go(func() { m.repeat(ctx, m.wake[1], "cannot update the shared certificates", m.maintain) })
	wg.Wait()
	m.setPorts(false, nil)
}

// repeat calls step at each interval and after each wake-up, until ctx ends. It logs an error unless the previous call
// returned the same error.
func (m *Manager) repeat(ctx context.Context, wake <-chan struct{}, failure string, step func(context.Context) error) {
	for last := ""; ; {
		if err := step(ctx); err == nil {
			last = ""
		} else if err.Error() != last && ctx.Err() == nil {
			last = err.Error()
			m.Log.Warn(failure, "error", err)
		}
		if clock.Sleep(ctx, m.Items.Clock, interval, wake) != nil {
			return
		}
	}
}

// maintain runs the tasks that need the cluster or the internet. They are independent, so each runs even if another
// fails.
func (m *Manager) maintain(ctx context.Context) error {
	return errors.Join(m.createAuthority(ctx), m.checkName(ctx), m.orderIfDue(ctx))
}

// refresh loads the certificates to serve from this node's copy of the replicated state, so it needs no leader. If
// loading one certificate fails, the previous one stays in use.
func (m *Manager) refresh(ctx context.Context) error {
	return m.publish(ctx, m.refreshOwn, m.refreshDomain, m.checkHost)
}

// publish applies changes to a copy of the served state, and then makes that copy current.
func (m *Manager) publish(ctx context.Context, changes ...func(context.Context, *state) error) (err error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	next := *m.current.Load()
	for _, change := range changes {
		err = errors.Join(err, change(ctx, &next))
	}
	m.current.Store(&next)
	if next.Authority != nil {
		m.markReady()
	}
	return err
}

func validityOf(c *tls.Certificate) domain.Validity {
	return domain.Validity{From: c.Leaf.NotBefore, Until: c.Leaf.NotAfter}
}
