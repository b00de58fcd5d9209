package ui

// FindServers is the page that takes the new address of another server.
type FindServers struct {
	Servers Servers
	Found   string // name of the server that was just found; empty for none
	Typed   string // the entered address, if no server was found there
	Miss    string // selects the text findmiss.KEY; empty for none
}
