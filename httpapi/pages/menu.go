package pages

import (
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the administrator's two menu pages, Data and Settings. Each links the pages that belong to its
// tab.

func (s *Site) menuRoutes() (routes []auth.Route) {
	for _, menu := range []ui.NavItem{dataTab, settingsTab} {
		read := func(r *request, d *ui.AdminMenu) error { return s.readMenu(r, menu, d) }
		routes = append(routes, get(menu.Href, access.Admins, newPage(s, menu.Key, read).show))
	}
	return routes
}

// readMenu links the pages of a tab. It works even if the state is unreadable.
func (s *Site) readMenu(r *request, menu ui.NavItem, d *ui.AdminMenu) error {
	if err := r.query.Done(); err != nil {
		return err
	}
	d.Key, d.Groups = menu.Key, menuOf(menu, s.isSinglePC(s.Node.Status()))
	// Remove the pages that this installation does not have, and the groups that become empty.
	for i, g := range d.Groups {
		d.Groups[i].Items = slices.DeleteFunc(g.Items, func(x ui.HubItem) bool { return s.lacks(x.Href) })
	}
	d.Groups = slices.DeleteFunc(d.Groups, func(g ui.MenuGroup) bool { return len(g.Items) == 0 })
	s.addConditions(r, d.Groups)
	return nil
}
