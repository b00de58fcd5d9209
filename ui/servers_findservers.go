package ui

// FindServers is the page that takes the new address of another server.
type FindServers struct {
	Servers Servers
	Found   string // name of the server that was just found; empty for none
	Typed   string // the address that led to none
	Miss    string // selects the text findmiss.KEY; empty for none
}
