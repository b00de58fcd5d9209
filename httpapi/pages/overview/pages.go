// Package overview serves the overviews of a school day: the school's dashboard, a teacher's first page and a class.
package overview

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/account"
	"github.com/hadir-school/hadir/httpapi/pages/checkins"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS

// Pages contains the dependencies of this package's handlers.
type Pages struct {
	*page.Site
	Notices  *notices.Sender
	Past     *past.Index
	Requests *facts.Requests
	Rolls    *register.Rolls
	Suspects *register.Suspects

	AccountPages  *account.Pages
	CheckInPages  *checkins.Pages
	DeskPages     *frontdesk.Pages
	LeavePages    *leave.Pages
	RollCallPages *rollcall.Pages

	changes recap.ChangeIndex // finds closed months whose data has changed since
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.firstPageRoutes(),
		s.agendaRoutes(),
		s.dashboardRoutes(),
		s.classRoutes(),
		s.dayMessageRoutes(),
	)
}
