package admin

import (
	"errors"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
)

// accessRoutes returns the page that shows how the school is reached over the network. It links to the forms that
// change that.
func (s *Pages) accessRoutes() []auth.Route {
	return []auth.Route{
		page.Get(paths.Access, access.Admins, page.New(s.Site, "admin", s.readAccess).Show).AboutMachine(),
	}
}

// readAccess reads the school's domain and certificate, and how people reach the school from home.
func (s *Pages) readAccess(r *page.Request, d *Access) error {
	return errors.Join(s.ServerPages.ReadAddress(r, &d.Address), s.ServerPages.ReadFromHome(r, &d.Home))
}
