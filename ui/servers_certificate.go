package ui

// Certificate is the page that installs the school's own certificate authority (CA) on a phone.
type Certificate struct {
	Fingerprint  string // "" if the node has no such CA
	Name         string // under which phones list it
	HasRootKey   bool   // Android lets its key sign any site
	URL, PageURL string
	SignInURL    string // URL with the user name of a password slip; "" unless a slip has led here
	DomainURL    string // needs no installation; "" without a domain
	Code         QR     // of PageURL
	System       string // of the browser: android, iphone or windows; "" if it is unknown
}

// IsOnPhone reports whether the page is open on a phone or a tablet. On a PC it is also the sheet that a school prints.
func (c Certificate) IsOnPhone() bool { return c.System == "android" || c.System == "iphone" }
