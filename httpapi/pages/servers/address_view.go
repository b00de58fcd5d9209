package servers

import (
	"cmp"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Address is the page that configures the school's domain and its certificate.
type Address struct {
	ui.Inputs
	Managed bool // the node gets its certificates itself
	Secure  bool // the page has come over HTTPS
	URL     string
	// IsProxied reports whether URL is the address of a proxy. The page then shows a domain only if one was stored
	// earlier.
	IsProxied bool

	// Domain is the domain in the school's settings.
	Domain string
	// DomainURL is the school's URL under Domain. It is "" until a certificate has been issued.
	DomainURL string
	// Until is when the certificate expires, whether it was ordered or read from a file.
	Until   time.Time
	Expired bool
	// Ordering reports whether a certificate is being ordered.
	Ordering bool
	Sealed   bool // the settings are encrypted with another cluster key
	// IsCopy reports whether the school is a restored copy, which does not manage the domain.
	IsCopy  bool
	Failure *OrderFailure
	Astray  *Astray
	Ports   []PortFault
}

// OrderFailure is a failed order of a certificate. Its key selects the text orderfault.KEY.
type OrderFailure struct {
	Key, Detail, Node string
	// Next is the time of the next attempt.
	Next time.Time
}

// Astray describes a domain that resolves to none of the school's servers.
type Astray struct {
	// Found lists the addresses to which the domain resolves.
	Found []string
	// Want is the address to which it should resolve.
	Want string

	IsDeliberate bool // the domain was pointed elsewhere, and hadir leaves it unchanged
}

// PortFault is a port that the node cannot open.
type PortFault struct {
	Port int
	// Denied reports whether the process lacks the permission. Otherwise another process uses the port.
	Denied bool
	// Grave reports whether the school's address cannot work without this port.
	Grave bool
}

// InUse returns the address that phones open.
func (a Address) InUse() string {
	if a.IsProxied {
		return cmp.Or(a.URL, a.DomainURL)
	}
	return cmp.Or(a.DomainURL, a.URL)
}

// HasAlert reports whether the domain's page shows an error. An expired certificate is always an error. If the node
// gets its certificates itself, so are unreadable settings and a port that it cannot open. A failed order and a domain
// that points elsewhere by accident count too, except in a restored copy, which leaves the domain alone.
func (a Address) HasAlert() bool {
	isAstray := a.Astray != nil && !a.Astray.IsDeliberate
	return a.Expired || a.Managed && (a.Sealed || len(a.Ports) > 0 || !a.IsCopy && (a.Failure != nil || isAstray))
}
