package ui

import (
	"cmp"
	"strings"
)

// Access is the page with the school's address, and with its settings for access from the internet.
type Access struct {
	Address Address
	Home    FromHome
}

// Condition returns the address in use, and whether guardians reach the school from home.
func (a Access) Condition(lang Lang) Condition {
	_, host, _ := strings.Cut(a.Address.InUse(), "://")
	switch {
	case a.Address.HasAlert():
		return Trouble(host, lang.Text("stand.domain_alert"))
	case a.Home.Origin != "":
		return Fine(host, lang.Text("stand.from_home"))
	case a.Home.Way != "closed":
		return Trouble(host, lang.Text("stand.home_unchecked"))
	}
	return Idle(host, lang.Text("stand.not_from_home"))
}

// InUse returns the address that phones open.
func (a Address) InUse() string {
	if a.IsProxied {
		return cmp.Or(a.URL, a.DomainURL)
	}
	return cmp.Or(a.DomainURL, a.URL)
}

// HasAlert reports whether the domain's page shows an error.
func (a Address) HasAlert() bool {
	isAstray := a.Astray != nil && !a.Astray.IsDeliberate
	return a.Expired || a.Managed && (a.Sealed || len(a.Ports) > 0 || !a.IsCopy && (a.Failure != nil || isAstray))
}
