package https

import (
	"context"
	"crypto/tls"
	"errors"
	"slices"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/node/certs/acme"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// This file orders and serves the certificate for the school's public domain. Any node may order it, but only one at a
// time. A node takes the lock by writing a running domain.Order to the replicated state with a compare-and-set. It then
// contacts the CA, stores the certificate for all nodes, and records the result in the order, which releases the lock.

const (
	// orderTimeout bounds an order. The lock lasts longer, because the clocks of the nodes may differ.
	orderTimeout = 5 * time.Minute
	lockTime     = 2 * orderTimeout
	// The pause after a failed order starts at minPause, and doubles up to maxPause. Let's Encrypt allows five failures
	// in an hour.
	minPause = 5 * time.Minute
	maxPause = 6 * time.Hour
)

// ordered is a certificate that a public CA has issued for the domain.
type ordered struct {
	domain.Validity
	Domain    string
	Directory string // URL of the CA's ACME directory; "" for Let's Encrypt
	PEM       []byte // chain and key
}

// domainState is what the replicated state stores about the domain.
type domainState struct {
	settings                      domain.Settings
	certificate                   ordered
	order                         domain.Order
	settingsVersion, orderVersion uint64
	isCopy                        bool // the state is a restored backup that no administrator has confirmed
}

func (m *Manager) certificateItem() items.Of[ordered] {
	return items.Secret[ordered]("https/certificate", m.Items.Keys)
}

// readDomain reads the domain's state through view. An item (a named value in the replicated state) that is encrypted
// with another cluster key counts as missing.
func (m *Manager) readDomain(
	ctx context.Context, view func(context.Context, func(*store.ReadTx) error) error,
) (d domainState, err error) {
	err = view(ctx, func(tx *store.ReadTx) error {
		var errs [4]error
		d.settings, d.settingsVersion, errs[0] = domain.SettingsItem(m.Items.Keys).Get(tx)
		d.certificate, _, errs[1] = m.certificateItem().Get(tx)
		d.order, d.orderVersion, errs[2] = domain.OrderItem.Get(tx)
		d.isCopy, errs[3] = backups.IsCopy(tx)
		return errors.Join(slices.DeleteFunc(errs[:], func(e error) bool { return errors.Is(e, items.ErrSealed) })...)
	})
	return d, err
}

// isDue reports whether the given node should order a certificate now. The domain must lack a current certificate, and
// the last order's lock or pause must have ended. A change of the settings ends a pause, but not a lock.
func (d domainState) isDue(node string, now time.Time) bool {
	c, last := d.certificate, d.order
	// If Next is further ahead than the longest pause, a node with a wrong clock has written it, and it is ignored.
	mustWait := now.Before(last.Next) && last.Next.Sub(now) <= maxPause
	switch {
	case d.settings.Domain == "", d.isCopy:
		return false
	// The stored certificate is for this domain, from this CA, and still fresh.
	case c.Domain == d.settings.Domain && c.Directory == d.settings.Directory && !c.NeedsRenewal(now):
		return false
	case last.Running: // a node that finds its own lock was restarted
		return last.Node == node || !mustWait
	}
	return last.Settings != d.settingsVersion || !mustWait
}

func (m *Manager) client(s domain.Settings) *acme.Client {
	return &acme.Client{Settings: s, Items: m.Items, Guard: m.Guard, HTTP: m.Addr}
}

func (m *Manager) orderByACME(ctx context.Context, s domain.Settings) ([]byte, error) {
	// The CA may contact any node, and a node opens port 80 only when it next reads the settings. Each node does that
	// once per interval, so three intervals are enough.
	if s.Method == domain.HTTP {
		if err := clock.Sleep(ctx, m.Items.Clock, 3*interval, nil); err != nil {
			return nil, err
		}
	}
	return m.client(s).Order(ctx)
}

func (m *Manager) pointDuckDNS(ctx context.Context, s domain.Settings, ip string) error {
	return m.client(s).PointDuckDNS(ctx, ip)
}

// orderIfDue orders a certificate for the domain if one is due and this node gets the lock.
func (m *Manager) orderIfDue(ctx context.Context) error {
	node, now := m.Items.Node.Name(), m.Items.Clock.Now
	d, err := m.readDomain(ctx, m.Items.ViewLocal)
	if err != nil || !d.isDue(node, now()) {
		return err
	}
	// This node's state may be stale, so check again with the leader's.
	if d, err = m.readDomain(ctx, m.Items.View); err != nil || !d.isDue(node, now()) {
		return err
	}
	// Take the lock. New settings start with no recorded failures.
	order := d.order
	if order.Settings != d.settingsVersion {
		order = domain.Order{Settings: d.settingsVersion}
	}
	order.Node, order.Running = node, true
	order.At, order.Next = now(), now().Add(lockTime)
	lock, err := m.putOrder(ctx, order, d.orderVersion)
	if errors.Is(err, items.ErrChanged) {
		return nil
	} else if err != nil {
		return err
	}

	// Order the certificate. Recording the result releases the lock.
	valid, err := m.obtain(ctx, d.settings)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err == nil {
		m.Log.Info("got a certificate for the domain", "domain", d.settings.Domain, "valid_until", valid.Until)
	} else {
		m.Log.Warn("cannot get a certificate for the domain: see the page /admin/address", "error", err)
	}
	_, err = m.putOrder(ctx, finished(order, valid, err, now()), lock)
	return err
}

// finished returns o updated with its result, and with the earliest time of the next order.
func finished(o domain.Order, valid domain.Validity, err error, now time.Time) domain.Order {
	if err == nil {
		// A success also starts a pause. With a wrong clock, the new certificate may seem due for renewal at once. The
		// pause is a tenth of the certificate's lifetime, up to maxPause.
		return domain.Order{Settings: o.Settings, Node: o.Node, At: now, Next: now.Add(min(valid.Life()/10, maxPause))}
	}
	o.Fault, o.Detail = domain.OtherFault, err.Error()
	if known, ok := errors.AsType[*acme.Error](err); ok {
		o.Fault = known.Fault
	}
	const maxDoublings = 10 // keeps the shift below from overflowing
	o.At, o.Next = now, now.Add(min(minPause<<min(o.Failures, maxDoublings), maxPause))
	o.Running = false
	o.Failures++
	return o
}

// putOrder replaces the stored order if it still has the given version, and returns the new version.
func (m *Manager) putOrder(ctx context.Context, o domain.Order, version uint64) (uint64, error) {
	put, err := domain.OrderItem.Put(o)
	if err != nil {
		return 0, err
	}
	return m.Items.Write(ctx, put.IfVersion(version))
}

// obtain orders a certificate and shares it with the other nodes.
func (m *Manager) obtain(ctx context.Context, s domain.Settings) (valid domain.Validity, err error) {
	bounded, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	bundle, err := m.order(bounded, s)
	if err != nil {
		return valid, err
	}
	pair, err := parsePair(bundle)
	if err != nil {
		return valid, err
	}
	valid = validityOf(pair)
	put, err := m.certificateItem().Put(ordered{Validity: valid, Domain: s.Domain, Directory: s.Directory, PEM: bundle})
	if err != nil {
		return valid, err
	}
	defer m.Changed()
	_, err = m.Items.Write(ctx, put)
	return valid, err
}

func parsePair(bundle []byte) (*tls.Certificate, error) {
	pair, err := tls.X509KeyPair(bundle, bundle)
	return &pair, err
}

// refreshDomain serves the shared certificate. A previous domain's certificate stays in use until the new certificate
// is issued.
func (m *Manager) refreshDomain(ctx context.Context, s *state) error {
	d, err := m.readDomain(ctx, m.Items.ViewLocal)
	if err != nil {
		return err
	}
	m.refreshPorts(d.settings, s)
	if d.settings.Domain == "" || d.certificate.PEM == nil {
		s.ordered, s.Ordered = nil, domain.Validity{}
		s.Domain, s.DomainURL = "", ""
		return nil
	}

	pair, err := m.certificate.parse(d.certificate.PEM, parsePair)
	if err != nil {
		return err
	}
	s.ordered, s.Ordered = pair, d.certificate.Validity
	s.Domain, s.DomainURL = d.certificate.Domain, "https://"+withPort(d.certificate.Domain, s.port)
	return nil
}

// TLS returns the configuration of the node's listeners.
func (m *Manager) TLS() *tls.Config {
	return &tls.Config{GetCertificate: m.GetCertificate, MinVersion: tls.VersionTLS12}
}
