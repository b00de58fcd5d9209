package admin

import "github.com/hadir-school/hadir/ui"

// AdminMenu is one of the administrator's navigation tabs. It lists pages.
type AdminMenu struct {
	// Key is the key of the tab's [ui.NavItem].
	Key    string
	Groups []ui.MenuGroup
}
