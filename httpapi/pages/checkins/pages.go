// Package checkins serves the check-in page, a user's own history, and the lists of check-ins with their evidence and
// their review.
package checkins

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/account"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/site/domain"
)

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS

// Pages contains the dependencies of this package's handlers.
type Pages struct {
	*page.Site
	Address  domain.Service
	CheckIns *checkin.Service
	Feed     *register.Feed
	Rolls    *register.Rolls
	Suspects *register.Suspects

	AccountPages *account.Pages
	LeavePages   *leave.Pages
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.homeRoutes(),
		s.historyRoutes(),
		s.recordRoutes(),
		s.onlineRoutes(),
		s.reviewRoutes(),
		s.doubtRoutes(),
	)
}
