// Package person serves a person's page, with her day, its corrections, her late slip and her account.
package person

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/admin"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/people"
)

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS

// Pages contains the dependencies of this package's handlers.
type Pages struct {
	*page.Site
	People *people.People

	AdminPages *admin.Pages
	DeskPages  *frontdesk.Pages
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.daySlipRoutes(),
		s.personRoutes(),
	)
}
