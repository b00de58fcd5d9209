// Package frontdesk serves the front desk, today's hours and the messages to guardians. It also builds the rows of
// pupils, with the buttons that the desk shares with the pages of a class.
package frontdesk

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/site/items"
)

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS

// Pages contains the dependencies of this package's handlers.
type Pages struct {
	*page.Site
	CheckIns    *checkin.Service
	ItemKeys    items.Keys
	Notices     *notices.Sender
	Rolls       *register.Rolls
	FormerCards *people.FormerCards
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.deskRoutes(),
		s.todaysHoursRoutes(),
		s.buttonRoutes(),
		s.noticeRoutes(),
	)
}
