package ui

import "time"

// Address is the page that configures the school's domain and its certificate.
type Address struct {
	Inputs
	Managed bool // the node gets its certificates itself
	Secure  bool // the page has come over HTTPS
	URL     string
	// IsProxied means that URL is that of a proxy. The page then has only a domain that was stored earlier.
	IsProxied bool

	Domain    string    // of the settings
	DomainURL string    // "" until a certificate has come
	Until     time.Time // end of that certificate, or of the one from a file
	Expired   bool
	Ordering  bool
	Sealed    bool // the settings belong to another cluster key
	IsCopy    bool // a restored copy leaves the domain alone
	Failure   *OrderFailure
	Astray    *Astray
	Ports     []PortFault
}

// OrderFailure is a failed order of a certificate. Its key selects the text orderfault.KEY.
type OrderFailure struct {
	Key, Detail, Node string
	Next              time.Time
}

// Astray describes a domain that resolves to none of the school's servers.
type Astray struct {
	Found []string
	Want  string

	IsDeliberate bool
}

// PortFault is a port that the node cannot open.
type PortFault struct {
	Port   int
	Denied bool
	Grave  bool
}

// Certificate is the page that installs the school's own certificate authority (CA) on a phone.
type Certificate struct {
	Fingerprint  string // "" if the node has no such CA
	Name         string // under which phones list it
	HasRootKey   bool   // Android lets its key sign any site
	URL, PageURL string
	SignInURL    string // URL with the user name of a password slip; "" unless a slip has led here
	DomainURL    string // needs no installation; "" without a domain
	Code         QR     // of PageURL
}

// Authority is the page that replaces the school's own certificate authority (CA).
type Authority struct {
	Inputs
	Name       string // "" if the node has no such CA
	Version    uint64
	HasRootKey bool
	PageURL    string // of the page Certificate, over plain HTTP
}

// QR is a QR code: an SVG path on a square of Size modules.
type QR struct {
	Size int
	Path string
}
