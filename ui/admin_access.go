package ui

import "strings"

// Access is the page with the school's address, and with its settings for access from the internet.
type Access struct {
	Address Address
	Home    FromHome
}

// Condition returns the page's status line for a menu: the address in use, and whether guardians reach the school from
// home.
func (a Access) Condition(lang Lang) Condition {
	_, host, _ := strings.Cut(a.Address.InUse(), "://")
	switch {
	case a.Address.HasAlert(): // The domain or its certificate needs attention.
		return Trouble(host, lang.Text("stand.domain_alert"))
	case a.Home.Origin != "":
		return Fine(host, lang.Text("stand.from_home"))
	case a.Home.Way != "closed": // Remote access is on, but no public address has passed its check.
		return Trouble(host, lang.Text("stand.home_unchecked"))
	}
	return Idle(host, lang.Text("stand.not_from_home"))
}
