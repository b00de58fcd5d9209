package pages

import (
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
)

// Routes returns the route table of the pages. The first route that matches a path wins, so the dashboard with
// /groups/list precedes the classes with /groups/{id}, the import precedes the people, and
// /admin/cards/print precedes /admin/cards/{id}.
func (s *Site) Routes() []auth.Route {
	table := slices.Concat(
		// Each user has these pages.
		s.firstPageRoutes(),
		s.homeRoutes(),
		s.signInRoutes(),
		s.historyRoutes(),
		s.accountRoutes(),
		s.meRoutes(),
		s.menuRoutes(),
		s.adminHomeRoutes(),

		// The staff runs the day on these.
		s.agendaRoutes(),
		s.dashboardRoutes(),
		s.classRoutes(),
		s.dayMessageRoutes(),
		s.rollCallRoutes(),
		s.standInRoutes(),
		s.classListRoutes(),
		s.practiceRoutes(),
		s.teachingRoutes(),
		s.lessonRoutes(),
		s.meetingRoutes(),
		s.deskRoutes(),
		s.todaysHoursRoutes(),
		s.untakenRoutes(),
		s.buttonRoutes(),
		s.daySlipRoutes(),
		s.batchRoutes(),
		s.photoRoutes(),
		s.recordRoutes(),
		s.onlineRoutes(),
		s.reviewRoutes(),
		s.doubtRoutes(),
		s.undoRoutes(),

		// These are the reports.
		s.recapRoutes(),
		s.paperRoutes(),
		s.earlierTotalsRoutes(),
		s.monthEndRoutes(),
		s.timesheetRoutes(),
		s.teachingJournalRoutes(),
		s.riskRoutes(),
		s.pupilTableRoutes(),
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
		s.personRoutes(),
		s.groupRoutes(),
		s.dutiesRoutes(),
		s.promotionRoutes(),
		s.timeRoutes(),
		s.scheduleRoutes(),
		s.hoursRoutes(),
		s.bellRoutes(),
		s.calendarRoutes(),
		s.accessRoutes(),
		s.placesRoutes(),
		s.letterheadRoutes(),
		s.paramsRoutes(), s.firstDayRoutes(),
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

		// These are about the servers. A school that an operator hosts does not have them.
		auth.AboutMachine(
			s.clusterRoutes(),
			s.replicaRoutes(),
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

	// Pages first make a user replace a temporary password. Forms are refused if another user has signed in since they
	// were opened. The first check applies only to GET, so no route gets both.
	for i, route := range table {
		table[i].Failover = failsOver(route)
		if needsOwnPassword(route) {
			table[i].Do = s.withOwnPassword(route.Do)
		}
		if route.Method == http.MethodPost && !route.Access.Public() {
			table[i].Do = onlyForViewer(route.Do)
		}
	}
	return table
}

// fileRoutes returns the routes of static files, and of the pages that a phone keeps for offline use. From outside the
// school's network, FromHome admits teachers and pupils, and FromAnywhere every visitor.
func (s *Site) fileRoutes() []auth.Route {
	return []auth.Route{
		get("/offline", access.Browsers, s.offline).FromHome(),
		get("/offline/roll", access.Browsers, s.offlineRoll).FromHome(),
		part("/offline/classes", access.Staff.About(access.Self), sendKeptClasses).FromHome(),
		file("/assets/{name}", s.asset).FromAnywhere(),
		file("/sw.js", s.worker).FromHome(),
		file("/manifest.webmanifest", s.manifest).FromAnywhere(),
	}
}
