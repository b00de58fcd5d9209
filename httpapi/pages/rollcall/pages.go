// Package rollcall serves roll calls, their conflicts, stand-ins, and the days on which attendance was not taken. It
// also adapts the forms that a teacher's phone stores and sends later.
package rollcall

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/register/untaken"
)

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS

// Pages contains the dependencies of this package's handlers.
type Pages struct {
	*page.Site
	Rolls   *register.Rolls
	Untaken *untaken.Index
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.rollCallRoutes(),
		s.standInRoutes(),
		s.classListRoutes(),
		s.practiceRoutes(),
		s.untakenRoutes(),
	)
}
