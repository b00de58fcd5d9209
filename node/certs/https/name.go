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

// nameInterval is the pause between checks of where the domain leads, and nameTimeout bounds one.
const (
	nameInterval = 2 * time.Minute
	nameTimeout  = 5 * time.Second
)

// finding is the result of checkName.
type finding struct {
	settings uint64 // their version
	isCopy   bool
	at       time.Time
	found    []string // the addresses of the domain
	astray   *domain.Astray
}

// pointing records the addresses at which a domain last led to the school. A name that still has one of them is
// outdated, and a name with other addresses was changed by a person.
type pointing struct {
	Domain    string   `json:"domain"`
	Cluster   string   `json:"cluster"`
	Addresses []string `json:"addresses"` // sorted
}

var pointingItem = items.Plain[pointing]("https/pointing")

// nameHistory is what the state knows about where a domain should lead.
type nameHistory struct {
	last    pointing
	cluster string
	home    home.Settings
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

// isDeliberate reports whether a person has pointed a domain at the found addresses, of which none is a running node.
func (h nameHistory) isDeliberate(s domain.Settings, found []string) bool {
	isKnown := h.last.Domain == s.Domain
	switch {
	case len(found) == 0, isKnown && len(common(found, h.last.Addresses)) > 0:
		return false
	case !slices.ContainsFunc(found, isPublic):
		// A backup may be older than the last move of the server, so its record proves nothing here.
		return isKnown && h.last.Cluster == h.cluster
	}

	// DuckDNS points a new name at the public address of the browser that has created it.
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

// checkName determines whether the domain leads to a running node. With DNS-01 an order succeeds wherever it leads.
// The leader corrects a domain of DuckDNS, except in a restored copy, and unless a person has pointed it elsewhere.
func (m *Manager) checkName(ctx context.Context) error {
	d, err := m.readDomain(ctx, m.Items.ViewLocal)
	if err != nil {
		return err
	}
	last, now := m.astray.Load(), m.Items.Clock.Now()
	isSame := last != nil && last.settings == d.settingsVersion && last.isCopy == d.isCopy
	if isSame && now.Sub(last.at) < nameInterval {
		return nil
	}
	f := &finding{settings: d.settingsVersion, isCopy: d.isCopy, at: now}
	defer m.astray.Store(f)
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
	if d.settings.Method == domain.HTTP { // The CA connects to the address to which the name resolves.
		return nil
	}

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

// recordPointing stores the addresses at which a domain leads to the school, if they have changed.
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
