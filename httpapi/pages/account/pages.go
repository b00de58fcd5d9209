// Package account serves the sign-in page, and the page on which users change their own password.
package account

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/home"
)

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS

// Pages contains the dependencies of this package's handlers.
type Pages struct {
	*page.Site
	Accounts []admin.Account // the sample accounts that a demo's sign-in page offers

	uses home.Uses
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.signInRoutes(),
		s.accountRoutes(),
	)
}
