package servers

import "github.com/hadir-school/hadir/ui"

// Certificate is the page that installs the school's own certificate authority (CA) on a phone.
type Certificate struct {
	Fingerprint string // "" if the node has no such CA
	// Name is the name under which phones list the CA.
	Name string
	// HasRootKey reports whether the CA signs with its root key, which Android trusts for any site.
	HasRootKey bool
	// URL is the school's HTTPS address. PageURL is the address of this page, over plain HTTP.
	URL, PageURL string
	// SignInURL is URL with a user name filled in. It is "" unless the user has come from the slip of paper with their
	// user name and password.
	SignInURL string
	// DomainURL is the school's address under its own domain, which works without installing the CA. It is "" without a
	// domain.
	DomainURL string
	// Code is the QR code of PageURL.
	Code ui.QR
	// System is the browser's operating system: "android", "iphone" or "windows". It is "" if that is unknown.
	System string
}

// IsOnPhone reports whether the page is open on a phone or a tablet. On a PC it is also the sheet that a school prints.
func (c Certificate) IsOnPhone() bool { return c.System == "android" || c.System == "iphone" }
