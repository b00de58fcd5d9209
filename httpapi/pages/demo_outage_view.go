package pages

// DemoOutage is the page that a demo shows when no server responds.
type DemoOutage struct {
	// Address is the URL of this page.
	Address string
	Form    string // the address of the page whose form got no response, or ""
	// Dead and Frozen are the servers that the user may start or thaw.
	Dead, Frozen []string
	// Commands replace the button if the servers are containers that the demo cannot act on.
	Commands []string

	// Node is set if the requested URL names a single server. Path is the requested page, and Others lists the running
	// servers, which serve that page too.
	Node, Path string
	Others     []string
}
