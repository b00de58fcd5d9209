package ui

// Authority is the page that replaces the school's own certificate authority (CA).
type Authority struct {
	Inputs
	Name       string // "" if the node has no such CA
	Version    uint64
	HasRootKey bool
	PageURL    string // of the page Certificate, over plain HTTP
}
