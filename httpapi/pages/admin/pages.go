// Package admin serves the administrator's menus, and the pages about the school's people, groups, schedules and
// settings.
package admin

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/overview"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/items"
)

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS

// Pages contains the dependencies of this package's handlers.
type Pages struct {
	*page.Site
	Address  domain.Service
	Importer *roster.Importer
	ItemKeys items.Keys
	People   *people.People
	Requests *facts.Requests
	Rolls    *register.Rolls

	DevicePages   *devices.Pages
	FamilyPages   *family.Pages
	DeskPages     *frontdesk.Pages
	OverviewPages *overview.Pages
	RollCallPages *rollcall.Pages
	ServerPages   *servers.Pages
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.menuRoutes(),
		s.adminHomeRoutes(),
		s.importRoutes(),
		s.peopleRoutes(),
		s.groupRoutes(),
		s.dutiesRoutes(),
		s.promotionRoutes(),
		s.timeRoutes(),
		s.scheduleRoutes(),
		s.hoursRoutes(),
		s.bellRoutes(),
		s.calendarRoutes(),
		s.accessRoutes(),
		s.placesRoutes(),
		s.letterheadRoutes(),
		s.paramsRoutes(),
		s.firstDayRoutes(),
		s.checklistRoutes(),
	)
}
