// Package rest implements the JSON API that openapi.yaml describes. Its handlers decode requests, call the packages
// under school, and encode responses.
package rest

import (
	"log/slog"
	"net/http"
	"net/netip"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/journal"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/httpapi/metrics"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/imports/table"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/photos"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/items"
)

// Config contains the dependencies of an [API].
type Config struct {
	access.Cluster
	Log      *slog.Logger
	Auth     *auth.Authenticator
	People   *people.People
	Importer *roster.Importer
	Machines *machines.Machines
	Notices  *notices.Sender
	Photos   *photos.Uploads
	CheckIns *checkin.Service
	Day      *register.Day   // computes today's totals
	Rolls    *register.Rolls // caches the class lists with their current attendance
	Past     *past.Index     // caches the attendance codes of past days
	Operator *admin.Operator
	Live     *live.Live
	Journal  *journal.Journal // records refused requests
	Metrics  *metrics.Metrics
	Jobs     admin.Jobs
	Runner   jobs.Runner                      // rewrites a job's file after personal data was erased
	Language func(name string) sheet.Language // returns the texts for downloaded files
	Spool    *sheet.Spool                     // writes downloaded files
	Cache    Cache                            // nil if nodes share no results
	Accounts []admin.Account                  // the public accounts of a demo; otherwise empty

	// LinkAddress returns the address of a guardian's link.
	LinkAddress func(*auth.Request, home.Settings, attendance.Link) string

	BackupKey    []byte         // encrypts downloaded backups
	ItemKeys     items.Keys     // encrypt stored secrets, such as the settings of the message gateway
	MetricsAllow []netip.Prefix // networks that may read /metrics without credentials
}

// API serves the routes. Its methods may be called concurrently.
type API struct {
	Config
	results *results
}

// New returns the API.
func New(c Config) *API { return &API{Config: c, results: newResults(c.Cache)} }

// sendList reads a page of a list and sends it. read adds the items and returns the cursor of
// the next page, or "". The handler has read its own parameters from q.
func sendList[T any](r *auth.Request, q *input.Query, read func(*access.Scope, *web.List[T]) (next string, err error)) error {
	how := q.Fresh()
	if err := q.Done(); err != nil {
		return err
	}
	var page web.List[T]
	fresh, err := r.Read(how, func(s *access.Scope) error {
		page = web.List[T]{Items: []T{}} // a read may run twice
		next, err := read(s, &page)
		if err != nil {
			return err
		}
		page.Continue(next)
		return nil
	})
	if err != nil {
		return err
	}
	page.Freshness = web.FreshnessOf(fresh)
	return r.SendJSON(http.StatusOK, page)
}

// readOne validates the query, and calls read with the id from the path, in a transaction with the caller's
// permissions.
func readOne(r *auth.Request, q *input.Query, read func(s *access.Scope, id uint64) error) (web.Freshness, error) {
	how := q.Fresh()
	if err := q.Done(); err != nil {
		return web.Freshness{}, err
	}
	id, err := r.PathID()
	if err != nil {
		return web.Freshness{}, err
	}
	fresh, err := r.Read(how, func(s *access.Scope) error { return read(s, id) })
	if err != nil {
		return web.Freshness{}, err
	}
	return web.FreshnessOf(fresh), nil
}

// readBody reads the JSON body of a request with read, and its idempotency key.
func readBody[T any](r *auth.Request, read func(*input.Body) (T, error)) (body T, key string, err error) {
	if body, err = read(r.ReadJSON()); err != nil {
		return body, "", err
	}
	key, err = r.IdempotencyKey()
	return body, key, err
}

// act makes a change under the idempotency key of the request, and responds without a body.
func act(r *auth.Request, change func(key string) error) error {
	key, err := r.IdempotencyKey()
	if err != nil {
		return err
	}
	if err := change(key); err != nil {
		return err
	}
	return r.SendNothing()
}

type handler = func(*auth.Request) error

func get(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: web.Prefix + path, Access: access, Do: do}
}

func post(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodPost, Path: web.Prefix + path, Access: access, Do: do}
}

func put(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodPut, Path: web.Prefix + path, Access: access, Do: do}
}

func patch(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodPatch, Path: web.Prefix + path, Access: access, Do: do}
}

func del(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodDelete, Path: web.Prefix + path, Access: access, Do: do}
}

// Routes returns the route table of the API: who may use each route, and whose data it handles. Package facts declares
// the permissions for facts, which are entities such as schedules and leave notes. The modifiers mean:
//
//   - FromHome: teachers and pupils may also use the route from outside the school's network.
//   - AboutMachine: the route is about the servers, so a school that an operator hosts does not have it.
//   - ForFailover: the pages of the school's other servers may use the route when their own server fails.
//   - ForRescue: the route can end sessions, so it works even if a thief has used up the user's rate limit.
//   - ForSignIns: the route needs a user's session, and refuses an API token.
func (a *API) Routes() []auth.Route {
	subscribe := get("/stream", access.SignedIn, a.Live.Subscribe).ForFailover()
	subscribe.Ticket = true // A ticket in the query may replace the session.

	table := []auth.Route{
		post("/session", access.Anyone, a.postSignIn).FromHome(),
		get("/session", access.SignedIn.About(access.Self), a.getSignIn).FromHome(),
		del("/session", access.SignedIn.About(access.Self), a.deleteSignIn).ForRescue().ForSignIns().FromHome(),
		del("/sessions", access.Admins, a.deleteSignIns).ForRescue().ForSignIns(),

		post("/checkins", access.Registrars.About(access.Person), a.postCheckIn).ForCheckIn().FromHome().ForFailover(),
		get("/checkins/{key}", access.Registrars.About(access.Person), a.getCheckIn).FromHome().ForFailover(),

		get("/attendances", access.SignedIn.About(access.People), a.getAttendances).FromHome(),
		get("/attendances/{id}", access.SignedIn.About(access.Record), a.getAttendance),
		get("/attendances/{id}/logs", access.SignedIn.About(access.Record), a.getAttendanceLogs),
		get("/logs", access.Admins, a.getLogs),
		get("/stats/today", access.SignedIn.About(access.People), a.getStatsToday),
		get("/reviews", access.Staff.About(access.People), a.getReviews),
		post("/reviews", access.Admins, a.postReviews),
		post("/reviews/{seq}", access.Admins, a.postReview),
		get("/outages", access.Admins, a.getOutages),
		get("/journal", access.Admins, a.getJournal),

		get("/days", access.SignedIn.About(access.People), a.getDays),
		get("/recap", access.SignedIn.About(access.People), a.getRecap).FromHome(),
		get("/timesheets", access.Staff.About(access.Person), a.getTimesheets).FromHome(),
		post("/closings", access.Principal, postClosing),
		del("/schedules/{id}/versions/{since}", access.Admins, deleteScheduleVersion),
		get("/special-days/{id}/own-hours", access.Admins, getOwnHours),
		get("/settings", access.SignedIn, getSettings),
		patch("/settings", access.Admins, patchSettings),

		get("/users", access.Staff.About(access.People), a.getUsers),
		post("/users", access.Admins, a.postUser),
		get("/users/export", access.Admins, a.getUsersExport),
		get("/users/{id}", access.SignedIn.About(access.Person), a.getUser),
		patch("/users/{id}", access.Admins, a.patchUser),
		del("/users/{id}", access.Admins.About(access.Person), a.deleteUser),
		post("/users/{id}/remove", access.Admins.About(access.Person), a.postUserRemoval),
		post("/users/{id}/erase", access.Admins.About(access.Person), a.postErase),
		put("/users/{id}/identifiers/{kind}", access.Admins, a.putIdentifier),
		del("/users/{id}/identifiers/{kind}", access.Admins, a.deleteIdentifier),
		post("/users/{id}/password", access.Themselves.About(access.Person), a.postUserPassword).ForRescue(),
		get("/users/{id}/sessions", access.Themselves.About(access.Person), a.getUserSignIns),
		del("/users/{id}/sessions", access.Themselves.About(access.Person), a.deleteUserSignIns),
		del("/users/{id}/sessions/{session}", access.Themselves.About(access.Person), a.deleteUserSignIn),
		get("/groups", access.Staff.About(access.People), a.getGroups),
		post("/groups", access.Admins, a.postGroup),
		post("/groups/promote", access.Admins, a.postPromote), // before {id}, which would match
		get("/groups/{id}", access.Staff.About(access.OneGroup), a.getGroup),
		patch("/groups/{id}", access.Admins, a.patchGroup),
		del("/groups/{id}", access.Admins, a.deleteGroup),
		post("/groups/{id}/join", access.Admins, a.postJoin),
		del("/groups/{id}/promotion", access.Admins, a.deletePromotion),
		get("/tokens", access.Admins, a.getTokens),
		post("/tokens", access.Admins, a.postToken),
		del("/tokens/{id}", access.Admins, a.deleteToken),
		get("/machines", access.Admins, a.getMachines),
		post("/machines/{id}/bundle", access.Admins, a.postBundle),
		put("/machines/{id}/address", access.Admins, putMachineAddress),
		post("/machines/{id}/read-again", access.Admins, postReadAgain),
		post("/machines/{id}/files", access.Admins, a.postMachineFile).WithBody(table.MaxBytes),

		get("/cluster", access.Staff, a.getCluster).AboutMachine().ForFailover(),
		get("/cluster/health", access.Anyone, a.getClusterHealth).AboutMachine(),
		post("/cluster/transfer", access.Admins, a.postTransfer).AboutMachine(),
		post("/cluster/remove", access.Admins, a.postRemove).AboutMachine(),
		post("/cluster/verify", access.Admins, a.postVerify).AboutMachine(),
		get("/backup", access.Admins, a.getBackup),
		post("/restore", access.Admins, a.postRestore).WithBody(unlimited).AboutMachine(),
		post("/restore/confirm", access.Admins, postRestoreConfirm).AboutMachine(),

		get("/queue", access.Admins, a.getQueue).AboutMachine(),
		post("/queue/retry", access.Admins, a.postQueueRetry).AboutMachine(),
		post("/queue/dismiss", access.Admins, a.postQueueDismiss).AboutMachine(),
		post("/queue/import", access.Admins, a.postQueueImport).AboutMachine(),
		get("/webhooks", access.Admins, a.getWebhooks).AboutMachine(),
		post("/webhooks/skip", access.Admins, a.postWebhookSkip).AboutMachine(),
		get("/export", access.Admins, a.getExport).AboutMachine(),
		post("/export/reset", access.Admins, a.postExportReset).AboutMachine(),
		post("/export/retry", access.Admins, a.postExportRetry).AboutMachine(),
		post("/export/verify", access.Admins, a.postExportVerify).AboutMachine(),

		post("/reports", access.Admins, a.postReport),
		post("/reports/recap", access.Admins, a.postRecapReport),
		post("/imports", access.Admins, a.postImport).WithBody(roster.MaxBytes),
		get("/jobs", access.Admins, a.getJobs),
		get("/jobs/{job}", access.Admins, a.getJob),
		get("/jobs/{job}/result", access.Admins, a.getJobResult),

		subscribe.FromHome(),
		post("/stream-ticket", access.SignedIn.About(access.Self), a.postTicket),
		get("/presence", access.Staff.About(access.People), a.getPresence).AboutMachine(),

		get("/openapi.json", access.Anyone, getDescription),
	}
	table = append(table, a.gatewayRoutes()...)
	table = append(table, a.noticeRoutes()...)
	table = append(table, factRoutes()...)
	table = append(table, a.photoRoutes()...)
	table = append(table, a.lessonRoutes()...)
	table = append(table, batchRoutes()...)
	table = append(table, a.undoRoutes()...)
	table = append(table, a.linkRoutes()...)
	table = append(table, a.riskRoutes()...)
	scrape := get("/metrics", access.Admins, a.getMetrics).AboutMachine()
	scrape.OpenTo = a.MetricsAllow
	ready := get("/readyz", access.Anyone, a.getReady).ForFailover()
	for _, probe := range []auth.Route{get("/healthz", access.Anyone, getHealth), ready, scrape} {
		table = append(table, probe)
		probe.Path = strings.TrimPrefix(probe.Path, web.Prefix) // also at the root, where probes look
		table = append(table, probe)
	}
	if a.Operator.Demo != nil {
		table = append(table, post("/demo/{node}/{act:kill|freeze|thaw|start|stop}", access.Admins, a.postDemo))
	}
	if len(a.Accounts) > 0 {
		table = append(table, get("/demo/accounts", access.Anyone, a.getDemoAccounts))
		table = append(table, post("/demo/failing-job", access.Admins, a.postFailingJob))
	}
	return table
}
