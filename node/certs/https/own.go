package https

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"path/filepath"
	"strconv"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/node/certs/authority"
	"hadir/school/site/items"
	"hadir/store"
)

// authorityItem returns the item of the authority that this node's keys open, or else the first free one. So a backup
// that is restored without its cluster key gets a new authority, and the old one returns when that key is added.
func (m *Manager) authorityItem(tx *store.ReadTx) (item items.Of[[]byte], both []byte, err error) {
	for n := 1; ; n++ {
		item = items.Secret[[]byte]("https/authority/"+strconv.Itoa(n), m.Items.Keys)
		if both, _, err = item.Get(tx); !errors.Is(err, items.ErrSealed) {
			return item, both, err
		}
	}
}

// createAuthority creates the school's authority if the cluster has none.
func (m *Manager) createAuthority(ctx context.Context) error {
	var item items.Of[[]byte]
	var both []byte
	var level uint32
	read := func(tx *store.ReadTx) (err error) {
		level = tx.Meta().Level
		item, both, err = m.authorityItem(tx)
		return err
	}
	if err := m.Items.ViewLocal(ctx, read); err != nil || both != nil || level < attendance.ItemLevel {
		return err
	}

	both, err := authority.NewSchool()
	if err != nil {
		return err
	}
	put, err := item.Put(both)
	if err != nil {
		return err
	}
	defer m.Changed()
	_, err = m.Items.Write(ctx, put.IfVersion(0))
	if err == nil {
		m.Log.Info("created the school's authority: phones get it from the page /certificate")
	} else if !errors.Is(err, items.ErrChanged) && !errors.Is(err, cluster.ErrNotMember) {
		return fmt.Errorf("cannot create the school's authority: %w", err)
	}
	return nil
}

// firstCertificate returns the certificate in the data directory. Without one, an authority that is dropped at once
// signs it, so that the pages of a node without a cluster can be opened past the browser's warning.
func (m *Manager) firstCertificate() (*tls.Certificate, error) {
	cert, key := filepath.Join(m.Dir, authority.ServerCert), filepath.Join(m.Dir, authority.ServerKey)
	stored, err := tls.LoadX509KeyPair(cert, key)
	if err == nil {
		return &stored, nil
	} else if !errors.Is(err, fs.ErrNotExist) {
		m.Log.Warn("cannot read the certificate of this node, it gets a new one", "error", err)
	}
	both, err := authority.NewSchool()
	if err != nil {
		return nil, err
	}
	school, err := authority.ParseSchool(both)
	if err != nil {
		return nil, err
	}
	return school.Issue(authority.LocalHosts(nil), m.Items.Clock.Now())
}

// refreshOwn replaces the node's certificate unless it fits the authority, the machine and the time.
func (m *Manager) refreshOwn(ctx context.Context, s *state) error {
	all, err := m.Hosts()
	if err != nil {
		return err
	}
	s.URL = "https://" + net.JoinHostPort(all[0], strconv.Itoa(m.Addr.Port))
	school, err := m.readAuthority(ctx)
	if err != nil || school == nil {
		return err
	}

	hosts, now := authority.LocalHosts(all), m.Items.Clock.Now()
	valid := validityOf(s.own)
	if !school.Covers(s.own.Leaf, hosts) || valid.NeedsRenewal(now) || now.Before(valid.From) {
		own, err := school.Issue(hosts, now)
		if err != nil {
			return err
		}
		s.own, m.hasSavedNode = own, false
		m.Log.Info("issued the certificate of this node", "hosts", hosts.Strings(), "valid_until", own.Leaf.NotAfter)
	}
	s.Authority, s.Fingerprint = school.PEM(), school.Fingerprint()
	if !m.hasSavedNode {
		err = school.Save(m.Dir, s.own)
		m.hasSavedNode = err == nil
	}
	return err
}

// readAuthority returns the school's authority, or nil if this node's state has none yet.
func (m *Manager) readAuthority(ctx context.Context) (*authority.School, error) {
	var both []byte
	err := m.Items.ViewLocal(ctx, func(tx *store.ReadTx) (err error) {
		_, both, err = m.authorityItem(tx)
		return err
	})
	if err != nil || both == nil {
		return nil, err
	}
	return m.school.parse(both, authority.ParseSchool)
}

// parse returns the value of raw. It calls f only if raw has changed.
func (c *cached[T]) parse(raw []byte, f func([]byte) (T, error)) (T, error) {
	if string(raw) != c.raw {
		value, err := f(raw)
		if err != nil {
			return value, err
		}
		c.raw, c.value = string(raw), value
	}
	return c.value, nil
}
