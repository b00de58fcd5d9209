// Package servers serves the pages about the cluster, backups, clocks, certificates and exports.
package servers

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/servers"
)

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS

// Pages contains the dependencies of this package's handlers.
type Pages struct {
	*page.Site
	Accounts   []admin.Account // the sample accounts that a demo's sign-in page offers
	Address    domain.Service
	Backups    *backups.Backups
	Devices    *activity.Devices
	Finder     servers.Finder
	Home       *home.Checker
	Outside    home.ListenerFunc
	Servers    *servers.Tokens
	Timekeeper admin.Timekeeper

	previewer admin.Previewer
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.backupsRoutes(),
		s.restoredRoutes(),
		s.queueRoutes(),

		// A school that an operator hosts does not have these.
		auth.AboutMachine(
			s.clusterRoutes(),
			s.replicaRoutes(),
			s.serverRoutes(),
			s.findServersRoutes(),
			s.addressRoutes(),
			s.fromHomeRoutes(),
			s.authorityRoutes(),
			s.certificateRoutes(),
			s.clockRoutes(),
			s.exportRoutes(),
		),
	)
}
