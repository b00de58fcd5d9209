// Package domain stores the school's domain settings and certificate status as items, which are named values in the
// replicated state. Administrators change the settings through this package, and node/certs/https applies them.
package domain

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
)

// SettingsItem returns the item of the settings.
func SettingsItem(keys items.Keys) items.Of[Settings] {
	return items.Secret[Settings]("https/settings", keys)
}

// OrderItem stores the last order of a certificate. It is also the lock that lets only one node order at a time.
var OrderItem = items.Plain[Order]("https/order")

// Order is an attempt to get a certificate for the domain.
type Order struct {
	Settings uint64    `json:"settings"` // version of the settings that the order used
	Node     string    `json:"node"`
	At       time.Time `json:"at"`
	Running  bool      `json:"running,omitempty"`
	// Next is the earliest time of another attempt. While the order runs, it is the end of the lock.
	Next     time.Time `json:"next"`
	Failures int       `json:"failures,omitempty"` // the number of consecutive failed attempts
	Fault    Fault     `json:"fault,omitempty"`    // why the last finished attempt failed
	Detail   string    `json:"detail,omitempty"`   // that attempt's error text, without secrets
}

// Fault is an error code that identifies why a certificate order failed. Each code has its own remedy.
type Fault string

// These are the error codes of certificate orders.
const (
	AuthorityUnreachable Fault = "authority" // the certificate authority (CA) cannot be reached
	AuthorityUntrusted   Fault = "untrusted" // the CA's own TLS certificate cannot be verified
	ProviderUnreachable  Fault = "provider"  // the DNS provider cannot be reached
	WrongSecret          Fault = "secret"    // the DNS provider refuses the token or key
	UnknownName          Fault = "name"      // the domain's name is not found
	PointsElsewhere      Fault = "elsewhere" // the domain leads to another server
	PortClosed           Fault = "port"      // the CA cannot connect to the domain
	RecordUnseen         Fault = "record"    // the CA does not see the DNS record that proves control
	RateLimited          Fault = "limit"
	OtherFault           Fault = "other"
)

// Validity is a certificate's validity period. It is zero if there is no certificate.
type Validity struct{ From, Until time.Time }

// Life returns the length of the period.
func (v Validity) Life() time.Duration { return v.Until.Sub(v.From) }

// NeedsRenewal reports whether less than a third of the period is left.
func (v Validity) NeedsRenewal(now time.Time) bool { return v.Until.Sub(now) < v.Life()/3 }

// maxNotice is how long before the end of a certificate administrators are warned.
const maxNotice = 30 * 24 * time.Hour

// EndsSoon reports whether the certificate expires so soon that administrators must be warned. Renewal begins earlier,
// so the warning appears only if renewal keeps failing.
func (v Validity) EndsSoon(now time.Time) bool {
	return !v.Until.IsZero() && v.Until.Sub(now) < min(v.Life()/4, maxNotice)
}

// Served describes the certificates and addresses that one node currently serves. The zero value is a node with plain
// HTTP.
type Served struct {
	File Validity // the validity of the certificate in --tls-cert
	// Proxy is the origin of a reverse proxy that terminates the school's TLS, such as https://absen.sman1.sch.id, or
	// "".
	Proxy string

	// Managed means that the node makes and orders its certificates itself. Only then are the other fields set.
	Managed     bool
	URL         string // the address that uses the school's own certificate authority (CA)
	Authority   []byte // the CA's root certificate in PEM; nil until this node has it
	Fingerprint string // the fingerprint of Authority
	Name        string // the CA's name in a phone's list of certificates
	Version     uint64 // the version of the item that stores the CA
	HasRootKey  bool   // the CA signs with its root key, which Android trusts for any site
	// Uncovered is the host at which people reach the node, if it has no certificate for it; otherwise "".
	Uncovered string

	Domain    string // the name in the certificate from a public CA; "" without such a certificate
	DomainURL string
	Ordered   Validity    // the validity of that certificate
	Ports     []PortFault // the failures to open the ports 80 and 443, which a domain needs
	Astray    *Astray     // nil unless the domain leads to no server
}

// Origin returns the school's address if it has a name with a certificate, and else "".
func (s Served) Origin() string { return cmp.Or(s.Proxy, s.DomainURL) }

// OffersAuthority reports whether phones may see a certificate from the school's own certificate authority.
func (s Served) OffersAuthority() bool { return s.Managed && s.Proxy == "" }

// PortFault is an error in opening a port of the school's address on a node.
type PortFault struct {
	Port   int
	Denied bool // the process lacks the permission; otherwise another process uses the port
	Harm   Harm
}

// Harm is the consequence of a port that cannot be opened.
type Harm uint8

// The harms.
const (
	Harmless     Harm = iota
	NoRenewal         // the certificate authority cannot validate the domain
	NoAddress         // the domain does not open the school
	NoPermission      // the process may not open port 443, so the domain's URL needs the node's port
)

// Astray describes a domain whose DNS records point to none of the school's running servers.
type Astray struct {
	Found []string // the domain's addresses; empty if the name is unknown
	Want  string   // the address of this node
	// IsDeliberate means that a person has pointed the name there, such as at the school's public address.
	IsDeliberate bool
}

// Service manages a node's address and certificate settings. The zero value is a node with plain HTTP.
type Service struct {
	Keys items.Keys
	// Report returns what the node serves, without blocking.
	Report func() Served
	// Changed makes the node read the settings now. A managed node needs it.
	Changed func()
	// Replace stores a new certificate authority in place of the given version, or returns items.ErrChanged. A managed
	// node needs it.
	Replace func(ctx context.Context, w items.Writer, version uint64) error
}

// Served returns what this node serves now.
func (s Service) Served() Served {
	if s.Report == nil {
		return Served{}
	}
	return s.Report()
}

// Read returns the settings without their secret, and the last order under them.
func (s Service) Read(state structure.Reader) (Settings, Order, error) {
	tx := unchecked.Tx(state)
	settings, version, err := SettingsItem(s.Keys).Get(tx)
	if err != nil {
		return Settings{}, Order{}, err
	}
	settings.Secret = ""
	order, _, err := OrderItem.Get(tx)
	if err != nil {
		return Settings{}, Order{}, err
	}
	if order.Settings != version {
		order = Order{}
	}
	return settings, order, nil
}

var errNotManaged = problem.NotFound("The flags of this node decide its certificate.")

// Set stores the settings, which also starts another attempt after a failed order. An empty secret keeps the stored
// one, unless it would go to another provider.
func (s Service) Set(ctx context.Context, c *access.Caller, key string, next Settings) error {
	if !s.Served().Managed {
		return errNotManaged
	}
	item := SettingsItem(s.Keys)
	next = next.normalized()
	if next.Secret == "" && next.Method != HTTP {
		old, _, err := item.Read(ctx, items.For(c))
		// Settings that this node cannot decrypt count as absent, so that they can be replaced.
		if err != nil && !errors.Is(err, items.ErrSealed) {
			return err
		}
		if old.Method == next.Method && old.Server == next.Server {
			next.Secret = old.Secret
		}
	}
	if err := next.check(); err != nil {
		return err
	}

	put, err := item.Put(next)
	if err != nil {
		return err
	}
	defer s.Changed()
	_, err = c.Change(ctx, key, put)
	return err
}

// Remove deletes the settings. The nodes then serve only certificates from the school's own certificate authority.
func (s Service) Remove(ctx context.Context, c *access.Caller, key string) error {
	if !s.Served().Managed {
		return errNotManaged
	}
	defer s.Changed()
	_, err := c.Change(ctx, key, SettingsItem(s.Keys).Delete())
	return err
}
