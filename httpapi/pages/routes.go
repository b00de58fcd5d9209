package pages

import (
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/account"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/school/access"
)

// Routes returns the route table of the pages. The first route that matches a path wins.
func (s *Site) Routes() []auth.Route {
	table := slices.Concat(
		s.account.Routes(),
		s.rollcall.Routes(),
		s.lesson.Routes(),
		s.leave.Routes(),
		s.frontdesk.Routes(),
		s.checkins.Routes(),
		s.overview.Routes(),
		s.reports.Routes(),
		s.servers.Routes(),
		s.devices.Routes(),
		s.family.Routes(),
		s.admin.Routes(),
		s.person.Routes(),

		s.meRoutes(),
		s.undoRoutes(),
		s.auditRoutes(),
		auth.AboutMachine(s.healthRoutes()),
		s.guideRoutes(),
		s.docsRoutes(),
		s.fileRoutes(),
	)

	// Pages first make a user replace a temporary password. Forms are refused if another user has signed in since they
	// were opened. The first check applies only to GET, so no route gets both.
	for i, route := range table {
		table[i].Failover = failsOver(route)
		if account.NeedsOwnPassword(route) {
			table[i].Do = s.account.WithOwnPassword(route.Do)
		}
		if route.Method == http.MethodPost && !route.Access.Public() {
			table[i].Do = account.OnlyForViewer(route.Do)
		}
	}
	return table
}

// fileRoutes returns the routes of static files, and of the pages that a phone keeps for offline use. From outside the
// school's network, FromHome admits teachers and pupils, and FromAnywhere every visitor.
func (s *Site) fileRoutes() []auth.Route {
	return []auth.Route{
		page.Get("/offline", access.Browsers, s.checkins.SendOffline).FromHome(),
		page.Get("/offline/roll", access.Browsers, s.rollcall.SendOfflineRoll).FromHome(),
		page.Part("/offline/classes", access.Staff.About(access.Self), rollcall.SendKeptClasses).FromHome(),
		page.File("/assets/{name}", s.SendAsset).FromAnywhere(),
		page.File("/sw.js", s.SendWorker).FromHome(),
		page.File("/manifest.webmanifest", s.SendManifest).FromAnywhere(),
	}
}

// failoverRoutes are the pages and forms of the school day, by method.
var failoverRoutes = map[string][]string{
	http.MethodGet: {
		paths.First, paths.CheckIn, paths.History, paths.Me, "/dashboard", "/groups", "/groups/{id}", rollcall.Route,
		paths.Teaching, lesson.NewRoute, lesson.Route, paths.Day, paths.Desk, paths.Desk + "/inside", paths.Records,
		paths.Online,
		paths.Doubts, paths.Admin, paths.Cluster, paths.Queue, "/assets/{name}",
		paths.NewMeeting, paths.Meeting, paths.Meetings,
		auth.KioskPath, auth.KioskPath + "/state", auth.GatePath, auth.GatePath + "/state",
		auth.DisplayPath, auth.DisplayPath + "/state",
	},
	http.MethodPost: {
		paths.CheckIn, auth.KioskPath + "/cards", rollcall.Route, lesson.NewRoute, lesson.Route,
		lesson.Route + "/delete",
		"/groups/{id}/arrivals", "/people/{id}/check-in", "/people/{id}/notes", "/people/{id}/sent-home",
		"/people/{id}/messages", "/notes/{id}", "/sign-out", paths.NewMeeting, paths.Meeting,
		paths.Meeting + "/delete",
	},
}

// failsOver reports whether the pages of another server may use a route. That includes the parts of all live pages.
func failsOver(route auth.Route) bool {
	isLive := route.Part && route.Method == http.MethodGet && !route.IsFamily()
	return isLive || slices.Contains(failoverRoutes[route.Method], route.Path)
}
