package servers

// FindServers is the page on which an administrator types the new address of another server. The servers need it if
// they have lost each other, as when a new router has changed their addresses.
type FindServers struct {
	Servers Servers
	Found   string // name of the server that was just found; empty for none
	Typed   string // the entered address, if no server was found there
	// Miss is why no server was found at Typed, such as "mistyped" or "silent". It selects the text findmiss.KEY, and
	// is "" unless a search has failed.
	Miss string
}
