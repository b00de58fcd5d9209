package pages

import (
	"errors"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/ui"
)

// accessRoutes returns the page that shows how the school is reached over the network. It links to the forms that
// change that.
func (s *Site) accessRoutes() []auth.Route {
	return []auth.Route{get(accessPath, access.Admins, newPage(s, "admin", s.readAccess).show).AboutMachine()}
}

// readAccess reads the school's domain and certificate, and how people reach the school from home.
func (s *Site) readAccess(r *request, d *ui.Access) error {
	return errors.Join(s.readAddress(r, &d.Address), s.readFromHome(r, &d.Home))
}
