package servers

import "github.com/hadir-school/hadir/ui"

// Authority is the page that replaces the school's own certificate authority (CA).
type Authority struct {
	ui.Inputs
	// Name is the name of the present CA. It is "" if the node has no such CA.
	Name string
	// Version identifies the present CA. The form sends it back.
	Version uint64
	// HasRootKey reports whether the CA signs with its root key, which Android trusts for any site.
	HasRootKey bool
	// PageURL is the URL of the [Certificate] page, over plain HTTP.
	PageURL string
}
