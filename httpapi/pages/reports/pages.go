// Package reports serves the monthly reports, month end, the table of all pupils, timesheets and the teaching journal.
package reports

import (
	"embed"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/register/untaken"
	"github.com/hadir-school/hadir/school/site/items"
)

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS

// Pages contains the dependencies of this package's handlers.
type Pages struct {
	*page.Site
	ItemKeys items.Keys
	Past     *past.Index
	Rolls    *register.Rolls
	Untaken  *untaken.Index
}

// Routes returns the routes of this package. The first route that matches a path wins.
func (s *Pages) Routes() []auth.Route {
	return slices.Concat(
		s.recapRoutes(),
		s.paperRoutes(),
		s.earlierTotalsRoutes(),
		s.monthEndRoutes(),
		s.timesheetRoutes(),
		s.teachingJournalRoutes(),
		s.riskRoutes(),
		s.pupilTableRoutes(),
		s.summonsRoutes(),
	)
}
