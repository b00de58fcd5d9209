// Package leave serves the sheet on which leave is entered, leave for many people at once, requests for leave, and
// their photos.
package leave

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/photos"
	"github.com/hadir-school/hadir/school/register"
)

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS

// Pages contains the dependencies of this package's handlers.
type Pages struct {
	*page.Site
	Photos   *photos.Uploads
	Requests *facts.Requests
	Rolls    *register.Rolls
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.batchRoutes(),
		s.photoRoutes(),
	)
}
