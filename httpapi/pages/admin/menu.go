package admin

import (
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the administrator's two menu pages, Data and Settings. Each links the pages that belong to its
// tab.

func (s *Pages) menuRoutes() (routes []auth.Route) {
	for _, menu := range []ui.NavItem{page.DataTab, page.SettingsTab} {
		read := func(r *page.Request, d *AdminMenu) error { return s.readMenu(r, menu, d) }
		routes = append(routes, page.Get(menu.Href, access.Admins, page.New(s.Site, menu.Key, read).Show))
	}
	return routes
}

// readMenu links the pages of a tab. It works even if the state is unreadable.
func (s *Pages) readMenu(r *page.Request, menu ui.NavItem, d *AdminMenu) error {
	if err := r.Params.Done(); err != nil {
		return err
	}
	d.Key, d.Groups = menu.Key, page.MenuOf(menu, s.IsSinglePC(s.Node.Status()))
	// Remove the pages that this installation does not have, and the groups that become empty.
	for i, g := range d.Groups {
		d.Groups[i].Items = slices.DeleteFunc(g.Items, func(x ui.HubItem) bool { return s.Lacks(x.Href) })
	}
	d.Groups = slices.DeleteFunc(d.Groups, func(g ui.MenuGroup) bool { return len(g.Items) == 0 })
	s.addConditions(r, d.Groups)
	return nil
}
