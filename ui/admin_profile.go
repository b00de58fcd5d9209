package ui

import "strings"

// Profile is the page with the settings that apply to the whole school. It shows the letterhead in its [Frame].
type Profile struct {
	Params Params
	Places []Place
	// Limits contains the limits at which a pupil counts as at risk, named by their form fields. A limit of 0 is off.
	Limits []Tally

	Counting Counting // as in [FirstDay]
}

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
