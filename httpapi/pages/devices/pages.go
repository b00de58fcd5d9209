// Package devices serves kiosks and screens, and the pages about attendance machines, cards and tokens.
package devices

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
)

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS

// Pages contains the dependencies of this package's handlers.
type Pages struct {
	*page.Site
	Certificates *activity.Certificates
	CheckIns     *checkin.Service
	Devices      *activity.Devices
	Machines     *machines.Machines
	People       *people.People
	Rolls        *register.Rolls
	FormerCards  *people.FormerCards

	ServerPages *servers.Pages
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.wallRoutes(),
		s.kioskRoutes(),
		s.gateRoutes(),
		s.tokenRoutes(),
		s.printedRoutes(),
		s.cardRoutes(),
		s.reissueRoutes(),
		s.machineRoutes(),
	)
}
