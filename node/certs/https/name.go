package https

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"time"

	"github.com/hadir-school/hadir/export/outbound"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// A domain can have a valid certificate and still resolve to the wrong address, because a DNS-01 order never connects
// to the server. For example, the router moves the server from 192.168.1.10 to 192.168.1.23, and the DNS record keeps
// the old address. This file detects that, and reports it as a domain.Astray. For a DuckDNS domain, the leader also
// corrects the record, unless a person has pointed it elsewhere on purpose.

// nameInterval is the pause between DNS lookups of the domain, and nameTimeout bounds one lookup.
const (
	nameInterval = 2 * time.Minute
	nameTimeout  = 5 * time.Second
)

// nameCheck is the result of checkName.
type nameCheck struct {
	settings uint64 // version of the settings that were checked
	isCopy   bool   // the state was a restored backup that no administrator had confirmed
	at       time.Time
	found    []string       // the addresses of the domain
	astray   *domain.Astray // nil unless the domain resolves to no running node
}

// pointing records the addresses of running nodes to which the domain last resolved. If the domain later resolves to no
// running node, this record shows why. If the domain still has one of these addresses, the server has moved. If it has
// only other addresses, a person has changed it.
type pointing struct {
	Domain    string   `json:"domain"`
	Cluster   string   `json:"cluster"`
	Addresses []string `json:"addresses"` // sorted
}

var pointingItem = items.Plain[pointing]("https/pointing")

// nameHistory is the replicated state that isDeliberate needs.
type nameHistory struct {
	last    pointing
	cluster string        // this cluster's id, which differs from last.Cluster after a restore on a new server
	home    home.Settings // remote access, which may use the domain for its public address
}

func (m *Manager) readNameHistory(ctx context.Context) (h nameHistory, err error) {
	err = m.Items.ViewLocal(ctx, func(tx *store.ReadTx) (err error) {
		h.cluster = tx.Meta().Cluster.String()
		if h.last, _, err = pointingItem.Get(tx); err != nil {
			return err
		}
		h.home, err = home.Stored(tx)
		return err
	})
	return h, err
}

// isDeliberate reports whether a person has pointed the domain at the found addresses on purpose. The caller has
// checked that none of them belongs to a running node.
func (h nameHistory) isDeliberate(s domain.Settings, found []string) bool {
	// isKnown means that the domain has resolved to a running node before.
	isKnown := h.last.Domain == s.Domain
	switch {
	// The domain has no address, or still has a former address of the server.
	case len(found) == 0, isKnown && len(common(found, h.last.Addresses)) > 0:
		return false
	case !slices.ContainsFunc(found, isPublic):
		// The addresses are private. A record from another cluster came with a backup, which may be older than the
		// server's last move, so it does not show that a person has changed the domain.
		return isKnown && h.last.Cluster == h.cluster
	}

	// DuckDNS points a new name at the public address of the browser that created it. That address is not deliberate,
	// unless the school uses the domain for remote access.
	public, err := url.Parse(h.home.Address)
	return isKnown || s.Method != domain.DuckDNS || err == nil && public.Hostname() == s.Domain
}

func isPublic(address string) bool {
	ip, err := netip.ParseAddr(address)
	return err == nil && outbound.Public(ip.Unmap())
}

// common returns the sorted addresses that are in both lists.
func common(a, b []string) []string {
	both := slices.DeleteFunc(slices.Clone(a), func(address string) bool { return !slices.Contains(b, address) })
	slices.Sort(both)
	return both
}

// checkName checks whether the domain resolves to a running node, and stores the result in m.lastCheck. The leader also
// records or corrects the domain's addresses, unless the state is a restored backup that awaits confirmation.
func (m *Manager) checkName(ctx context.Context) error {
	d, err := m.readDomain(ctx, m.Items.ViewLocal)
	if err != nil {
		return err
	}
	// Check once per nameInterval, and at once after a change of the settings or a confirmed restore.
	last, now := m.lastCheck.Load(), m.Items.Clock.Now()
	isSame := last != nil && last.settings == d.settingsVersion && last.isCopy == d.isCopy
	if isSame && now.Sub(last.at) < nameInterval {
		return nil
	}
	f := &nameCheck{settings: d.settingsVersion, isCopy: d.isCopy, at: now}
	defer m.lastCheck.Store(f)
	// A reserved name, such as sekolah.test, does not exist in the public DNS.
	if s := d.settings; s.Domain == "" || s.IsReserved() {
		return nil
	}

	own, errOwn := m.Hosts()
	found, errLookup := m.lookUp(ctx, d.settings.Domain)
	history, err := m.readNameHistory(ctx)
	if err := errors.Join(errOwn, errLookup, err); err != nil {
		return err
	}
	f.found = found
	if d.settings.Method == domain.HTTP { // An HTTP-01 order itself fails if the address is wrong.
		return nil
	}

	// Compare the domain's addresses with the addresses of the running nodes.
	members, leads := m.Members()
	running := common(found, slices.Concat(own, members))
	if len(running) == 0 {
		f.astray = &domain.Astray{Found: found, Want: own[0], IsDeliberate: history.isDeliberate(d.settings, found)}
	}
	switch {
	case !leads, d.isCopy:
		return nil
	case len(running) > 0:
		return m.recordPointing(ctx, history, d.settings.Domain, running)
	// hadir corrects only an accidental mismatch, only at DuckDNS, and only to an IP address.
	case f.astray.IsDeliberate, d.settings.Method != domain.DuckDNS, net.ParseIP(own[0]) == nil:
		return nil
	}

	if err := m.point(ctx, d.settings, own[0]); err != nil {
		return err
	}
	return m.recordPointing(ctx, history, d.settings.Domain, own[:1])
}

// lookUp returns the addresses of a name. An unknown name has none.
func (m *Manager) lookUp(ctx context.Context, name string) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, nameTimeout)
	defer cancel()

	found, err := m.Lookup(ctx, name)
	if failed, ok := errors.AsType[*net.DNSError](err); ok && failed.IsNotFound {
		return nil, nil
	}
	return found, err
}

// recordPointing stores the addresses of running nodes to which the domain resolves, if they have changed.
func (m *Manager) recordPointing(ctx context.Context, h nameHistory, name string, addresses []string) error {
	if h.last.Domain == name && h.last.Cluster == h.cluster && slices.Equal(h.last.Addresses, addresses) {
		return nil
	}

	put, err := pointingItem.Put(pointing{Domain: name, Cluster: h.cluster, Addresses: addresses})
	if err != nil {
		return err
	}
	_, err = m.Items.Write(ctx, put)
	return err
}
