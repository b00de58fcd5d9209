package pages

import (
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

const (
	adminPath    = "/admin"
	dataPath     = "/admin/data"
	settingsPath = "/admin/settings"
)

func (s *Site) menuRoutes() (routes []auth.Route) {
	for _, menu := range []ui.NavItem{dataTab, settingsTab} {
		read := func(r *request, d *ui.AdminMenu) error { return s.readMenu(r, menu, d) }
		routes = append(routes, get(menu.Href, access.Admins, newPage(s, menu.Key, read).show))
	}
	return routes
}

// pageSwitches has the pages that the menus and tabs of the staff offer only while a switch is on.
var pageSwitches = map[string]settings.Switch{
	doubtsPath: settings.Gate, checkInPath: settings.StaffAttendance, timesheetsPath: settings.StaffAttendance,
}

// isOffered reports whether the school's switches leave a link in the menus. Its address opens in any case.
func isOffered(tx *store.ReadTx, href string) bool {
	path, _, _ := strings.Cut(href, "?")
	s, depends := pageSwitches[path]
	return !depends || s.IsOn(tx)
}

// dropUnoffered removes from some menus the links that are not offered.
func dropUnoffered(tx *store.ReadTx, groups []ui.MenuGroup) {
	for i := range groups {
		groups[i].Items = slices.DeleteFunc(groups[i].Items, func(x ui.HubItem) bool { return !isOffered(tx, x.Href) })
	}
}

// unoffered returns the addresses that the school's switches take out of the menus and tabs.
func unoffered(tx *store.ReadTx) []string {
	paths := slices.Collect(maps.Keys(pageSwitches))
	return slices.DeleteFunc(paths, func(path string) bool { return isOffered(tx, path) })
}

// readMenu links the pages of a tab. It needs no readable state.
func (s *Site) readMenu(r *request, menu ui.NavItem, d *ui.AdminMenu) error {
	if err := r.query.Done(); err != nil {
		return err
	}
	d.Key, d.Groups = menu.Key, menuOf(menu, s.isSinglePC(s.Node.Status()))
	for i, g := range d.Groups {
		d.Groups[i].Items = slices.DeleteFunc(g.Items, func(x ui.HubItem) bool { return s.lacks(x.Href) })
	}
	d.Groups = slices.DeleteFunc(d.Groups, func(g ui.MenuGroup) bool { return len(g.Items) == 0 })
	s.addConditions(r, d.Groups)
	return nil
}
