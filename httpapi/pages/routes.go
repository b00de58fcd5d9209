package pages

import (
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
)

type handler = func(*auth.Request) error

func get(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access, Do: do, Page: true}
}

func part(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access, Do: do, Page: true, Part: true}
}

func post(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodPost, Path: path, Access: access, Do: do, Page: true}
}

// upload returns the route of a large form for administrators.
func upload(path string, maxBytes int64, do handler) auth.Route {
	return post(path, access.Admins, do).WithBody(maxBytes)
}

func file(path string, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access.Anyone, Do: do}
}

// Routes returns the route table of the pages. The first route that matches a path wins, so the dashboard with
// /groups/list precedes the classes with /groups/{id}, the import precedes the people, and
// /admin/cards/print precedes /admin/cards/{id}.
func (s *Site) Routes() []auth.Route {
	table := slices.Concat(
		// Each user has these pages.
		s.homeRoutes(),
		s.historyRoutes(),
		s.accountRoutes(),
		s.meRoutes(),
		s.menuRoutes(),
		s.adminHomeRoutes(),

		// The staff runs the day on these.
		s.agendaRoutes(),
		s.dashboardRoutes(),
		s.classRoutes(),
		s.rollCallRoutes(),
		s.standInRoutes(),
		s.classListRoutes(),
		s.practiceRoutes(),
		s.teachingRoutes(),
		s.lessonRoutes(),
		s.deskRoutes(),
		s.untakenRoutes(),
		s.buttonRoutes(),
		s.personDayRoutes(),
		s.batchRoutes(),
		s.recordRoutes(),
		s.onlineRoutes(),
		s.reviewRoutes(),
		s.doubtRoutes(),

		// These are the reports.
		s.recapRoutes(),
		s.monthEndRoutes(),
		s.timesheetRoutes(),
		s.teachingJournalRoutes(),
		s.riskRoutes(),
		s.summonsRoutes(),

		// These are for guardians, or about them.
		s.familyRoutes(),
		s.guardianRoutes(),
		s.linkRoutes(),
		s.replaceAllRoutes(),
		s.noticeRoutes(),
		s.gatewayRoutes(),

		// Administrators set up the school on these.
		s.importRoutes(),
		s.peopleRoutes(),
		s.groupRoutes(),
		s.dutiesRoutes(),
		s.promotionRoutes(),
		s.timeRoutes(),
		s.scheduleRoutes(),
		s.hoursRoutes(),
		s.bellRoutes(),
		s.calendarRoutes(),
		s.profileRoutes(),
		s.placesRoutes(),
		s.letterheadRoutes(),
		s.paramsRoutes(),
		s.checklistRoutes(),

		// These are for devices and cards.
		s.wallRoutes(),
		s.kioskRoutes(),
		s.gateRoutes(),
		s.tokenRoutes(),
		s.printedRoutes(),
		s.cardRoutes(),
		s.reissueRoutes(),
		s.machineRoutes(),

		// These are about the school's data.
		s.backupsRoutes(),
		s.restoredRoutes(),
		s.auditRoutes(),
		s.queueRoutes(),

		// These are about the servers.
		auth.AboutMachine(
			s.clusterRoutes(),
			s.healthRoutes(),
			s.serverRoutes(),
			s.findServersRoutes(),
			s.addressRoutes(),
			s.fromHomeRoutes(),
			s.authorityRoutes(),
			s.certificateRoutes(),
			s.clockRoutes(),
			s.exportRoutes(),
		),

		// These are the same for all callers.
		s.guideRoutes(),
		s.docsRoutes(),
		s.fileRoutes(),
	)
	for i, route := range table {
		if needsOwnPassword(route) {
			table[i].Do = s.withOwnPassword(route.Do)
		}
	}
	return table
}
