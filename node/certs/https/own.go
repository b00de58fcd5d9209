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

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/node/certs/authority"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// Each node issues its own TLS certificate from the school's private certificate authority (CA). The CA is stored as an
// item, a named value in the replicated state, and is encrypted with the cluster key. This file creates and replaces
// the CA, and renews the node's certificate, for example when the router gives the machine a new address.

// authorityPrefix is the name prefix of the items that store CAs. A number follows it.
const authorityPrefix = "https/authority/"

// storedAuthority is the item that stores a CA. Its version and value are zero if the item does not exist.
type storedAuthority struct {
	items.Of[[]byte]
	version uint64
	bundle  []byte // key and chain in PEM
}

func (m *Manager) authorityItem(number int) items.Of[[]byte] {
	return items.Secret[[]byte](authorityPrefix+strconv.Itoa(number), m.Items.Keys)
}

// findAuthority returns the CA item that this node's keys can decrypt, or else the first unused item. A backup that is
// restored without its cluster key therefore gets a new CA, and the old CA returns when that key is added.
func (m *Manager) findAuthority(tx *store.ReadTx) (found storedAuthority, err error) {
	for n := 1; ; n++ {
		found.Of = m.authorityItem(n)
		found.bundle, found.version, err = found.Get(tx)
		if !errors.Is(err, items.ErrSealed) {
			return found, err
		}
	}
}

// createAuthority creates the school's CA if the cluster has none.
func (m *Manager) createAuthority(ctx context.Context) error {
	var found storedAuthority
	read := func(tx *store.ReadTx) (err error) {
		found, err = m.findAuthority(tx)
		return err
	}
	if err := m.Items.ViewLocal(ctx, read); err != nil || found.bundle != nil {
		return err
	}

	put, err := putNewAuthority(found.Of)
	if err != nil {
		return err
	}
	defer m.Changed()
	// Version 0 means that the item must not exist yet. It is no failure if another node was faster, or if this node
	// has not joined the cluster yet.
	_, err = m.Items.Write(ctx, put.IfVersion(0))
	if err == nil {
		m.Log.Info("created the school's certificate authority")
	} else if !errors.Is(err, items.ErrChanged) && !errors.Is(err, cluster.ErrNotMember) {
		return fmt.Errorf("cannot create the school's certificate authority: %w", err)
	}
	return nil
}

func putNewAuthority(item items.Of[[]byte]) (attendance.PutItem, error) {
	bundle, err := authority.NewSchool()
	if err != nil {
		return attendance.PutItem{}, err
	}
	return item.Put(bundle)
}

// ReplaceAuthority implements domain.Service.Replace. It returns items.ErrChanged unless the current CA has the given
// version. It stores the new CA in the first item and deletes the other items, so adding a cluster key cannot bring an
// older CA back. This node uses the new CA immediately.
func (m *Manager) ReplaceAuthority(ctx context.Context, w items.Writer, version uint64) error {
	put, err := putNewAuthority(m.authorityItem(1))
	if err != nil {
		return err
	}

	var deletions []attendance.PutItem
	err = w.View(ctx, func(tx *store.ReadTx) error {
		found, err := m.findAuthority(tx)
		if err != nil {
			return err
		}
		if found.version != version {
			return items.ErrChanged
		}

		put = put.IfVersion(tx.ItemVersion(put.Name))
		for _, name := range tx.ItemNames(attendance.SecretPrefix + authorityPrefix) {
			if name != put.Name {
				deletions = append(deletions, attendance.PutItem{Name: name}) // no value deletes the item
			}
		}
		return nil
	})
	if err != nil {
		return err
	}

	for _, change := range append([]attendance.PutItem{put}, deletions...) {
		if _, err := w.Write(ctx, change); err != nil {
			return err
		}
	}
	m.Log.Info("replaced the school's certificate authority: phones get the new one from the page /certificate")

	// The CA is already replaced, so an error below is only logged. The next refresh tries again.
	err = m.Items.View(ctx, func(*store.ReadTx) error { return nil }) // waits until this node has applied it
	if err := errors.Join(err, m.publish(ctx, m.refreshOwn)); err != nil {
		m.Log.Warn(refreshFailure, "error", err)
	}
	return nil
}

// firstCertificate returns the certificate in the data directory. If that is missing, it signs a certificate with a
// throwaway CA, so that users can bypass the browser's warning and open a node that has no cluster yet.
func (m *Manager) firstCertificate() (*tls.Certificate, error) {
	cert, key := filepath.Join(m.Dir, authority.ServerCert), filepath.Join(m.Dir, authority.ServerKey)
	stored, err := tls.LoadX509KeyPair(cert, key)
	if err == nil {
		return &stored, nil
	} else if !errors.Is(err, fs.ErrNotExist) {
		m.Log.Warn("cannot read the certificate of this node, it gets a new one", "error", err)
	}
	bundle, err := authority.NewSchool()
	if err != nil {
		return nil, err
	}
	school, err := authority.ParseSchool(bundle)
	if err != nil {
		return nil, err
	}
	return school.Issue(authority.LocalHosts(nil), m.Items.Clock.Now())
}

// refreshOwn replaces the node's certificate if the CA or the machine's addresses have changed, or if renewal is due.
func (m *Manager) refreshOwn(ctx context.Context, s *state) error {
	all, err := m.Hosts()
	if err != nil {
		return err
	}
	s.hosts = all
	s.URL = "https://" + net.JoinHostPort(all[0], strconv.Itoa(m.Addr.Port))
	school, version, err := m.readAuthority(ctx)
	if err != nil || school == nil {
		return err
	}

	hosts, now := authority.LocalHosts(all), m.Items.Clock.Now()
	valid := validityOf(s.own)
	// A certificate that is not valid yet was issued while the clock was ahead.
	if !school.Covers(s.own.Leaf, hosts) || valid.NeedsRenewal(now) || now.Before(valid.From) {
		own, err := school.Issue(hosts, now)
		if err != nil {
			return err
		}
		s.own, m.hasSavedNode = own, false
		m.Log.Info("issued the certificate of this node", "hosts", hosts.Strings(), "valid_until", own.Leaf.NotAfter)
	}
	s.Authority, s.Fingerprint = school.PEM(), school.Fingerprint()
	s.Name, s.Version = school.Name(), version
	s.HasRootKey = school.HasRootKey()
	if !m.hasSavedNode {
		err = school.Save(m.Dir, s.own)
		m.hasSavedNode = err == nil
	}
	return err
}

// checkHost reports the node's host if no device can trust the node there. The school's CA cannot sign a public name, a
// public address or a bare host name, so installing the CA would not help.
func (m *Manager) checkHost(_ context.Context, s *state) error {
	var uncovered string
	if m.ChecksHost && s.Origin() == "" && len(s.hosts) > 0 && !authority.IsLocal(s.hosts[0]) {
		uncovered = s.hosts[0]
	}
	if uncovered != "" && uncovered != s.Uncovered {
		m.Log.Error("the school's certificate authority cannot sign this host, so browsers refuse it: "+
			"enter a domain on the page /admin/address, or set --tls-cert or --trusted-proxies", "host", uncovered)
	}
	s.Uncovered = uncovered
	return nil
}

// readAuthority returns the school's CA and its version, or nil if this node's state has none yet.
func (m *Manager) readAuthority(ctx context.Context) (*authority.School, uint64, error) {
	var found storedAuthority
	err := m.Items.ViewLocal(ctx, func(tx *store.ReadTx) (err error) {
		found, err = m.findAuthority(tx)
		return err
	})
	if err != nil || found.bundle == nil {
		return nil, 0, err
	}
	school, err := m.school.parse(found.bundle, authority.ParseSchool)
	return school, found.version, err
}

// parse returns the result of f for raw. It calls f only if raw has changed.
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
