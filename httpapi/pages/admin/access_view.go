package admin

import (
	"strings"

	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/ui"
)

// Access is the page with the school's address, and with its settings for access from the internet.
type Access struct {
	Address servers.Address
	Home    servers.FromHome
}

// Condition returns the page's status line for a menu: the address in use, and whether guardians reach the school from
// home.
func (a Access) Condition(lang ui.Lang) ui.Condition {
	_, host, _ := strings.Cut(a.Address.InUse(), "://")
	switch {
	case a.Address.HasAlert(): // The domain or its certificate needs attention.
		return ui.Trouble(host, lang.Text("stand.domain_alert"))
	case a.Home.Origin != "":
		return Fine(host, lang.Text("stand.from_home"))
	case a.Home.Way != "closed": // Remote access is on, but no public address has passed its check.
		return ui.Trouble(host, lang.Text("stand.home_unchecked"))
	}
	return Idle(host, lang.Text("stand.not_from_home"))
}
