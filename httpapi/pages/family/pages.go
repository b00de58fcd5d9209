// Package family serves the guardians' pages, and the pages about their links and the messaging gateway.
package family

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/parents/notices"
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
	ItemKeys items.Keys
	Notices  *notices.Sender

	DeskPages *frontdesk.Pages
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.familyRoutes(),
		s.guardianRoutes(),
		s.linkRoutes(),
		s.replaceAllRoutes(),
		s.gatewayRoutes(),
	)
}
