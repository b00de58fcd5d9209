// Package rest serves the JSON API that openapi.yaml describes: it decodes requests, calls
// the packages that act for the caller, and encodes responses.
package rest

import (
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"sync"

	"hadir/httpapi/auth"
	"hadir/httpapi/journal"
	"hadir/httpapi/live"
	"hadir/httpapi/machine"
	"hadir/httpapi/metrics"
	"hadir/httpapi/operator"
	"hadir/httpapi/people"
	"hadir/httpapi/recap"
	"hadir/httpapi/records"
	"hadir/httpapi/roster"
	"hadir/httpapi/web"
	"hadir/school/input"
)

// Config is what the API needs.
type Config struct {
	auth.Cluster
	Log      *slog.Logger
	Auth     *auth.Authenticator
	People   *people.People
	Importer *roster.Importer
	Machines *machine.Machines
	Desk     *records.Desk
	Day      *records.Day
	Operator *operator.Operator
	Live     *live.Live
	Journal  *journal.Journal
	Metrics  *metrics.Metrics
	Nodes    Nodes
	Archive  Archive
	Jobs     operator.Jobs
	Language func(name string) recap.Language // of files
	Cache    Cache                            // nil if nodes share no results
	Accounts []operator.Account               // of a demo

	BackupKey    []byte
	MetricsAllow []netip.Prefix
}

// API serves the routes. Its methods may be called concurrently.
type API struct {
	Config
	results *results
	copying sync.Mutex // one backup or restore at a time
}

// New returns the API.
func New(c Config) *API { return &API{Config: c, results: newResults(c.Cache)} }

// sendList reads a page of a list and sends it. read adds the items and returns the cursor of
// the next page, or "". The handler has read its own parameters from q.
func sendList[T any](r *auth.Request, q *input.Query, read func(*auth.Scope, *web.List[T]) (next string, err error)) error {
	how := q.Fresh()
	if err := q.Done(); err != nil {
		return err
	}
	var page web.List[T]
	fresh, err := r.Read(how, func(s *auth.Scope) error {
		page = web.List[T]{Items: []T{}} // a read may run twice
		next, err := read(s, &page)
		page.Continue(next)
		return err
	})
	if err != nil {
		return err
	}
	page.Freshness = web.FreshnessOf(fresh)
	return r.SendJSON(http.StatusOK, page)
}

// readOne reads what the id in the path names.
func readOne(r *auth.Request, q *input.Query, read func(s *auth.Scope, id uint64) error) (web.Freshness, error) {
	how := q.Fresh()
	if err := q.Done(); err != nil {
		return web.Freshness{}, err
	}
	id, err := r.PathID()
	if err != nil {
		return web.Freshness{}, err
	}
	fresh, err := r.Read(how, func(s *auth.Scope) error { return read(s, id) })
	return web.FreshnessOf(fresh), err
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

func get(path string, access auth.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: web.Prefix + path, Access: access, Do: do}
}

func post(path string, access auth.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodPost, Path: web.Prefix + path, Access: access, Do: do}
}

func put(path string, access auth.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodPut, Path: web.Prefix + path, Access: access, Do: do}
}

func patch(path string, access auth.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodPatch, Path: web.Prefix + path, Access: access, Do: do}
}

func del(path string, access auth.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodDelete, Path: web.Prefix + path, Access: access, Do: do}
}

// Routes returns the route table of the API: who may use each route, and whose data it
// handles.
func (a *API) Routes() []auth.Route {
	table := []auth.Route{
		post("/session", auth.Anyone, a.postSession),
		get("/session", auth.SignedIn.About(auth.Self), a.getSession),
		del("/session", auth.SignedIn.About(auth.Self), a.deleteSession).ForRescue().ForSessions(),
		del("/sessions", auth.Admins, a.deleteSessions).ForRescue().ForSessions(),

		post("/checkins", auth.Registrars.About(auth.Person), a.postCheckIn).ForCheckIn(),
		get("/checkins/{key}", auth.Registrars.About(auth.Person), a.getCheckIn),

		get("/attendances", auth.SignedIn.About(auth.People), a.getAttendances),
		get("/attendances/{id}", auth.SignedIn.About(auth.Record), a.getAttendance),
		get("/attendances/{id}/logs", auth.SignedIn.About(auth.Record), a.getAttendanceLogs),
		get("/logs", auth.Admins, a.getLogs),
		get("/stats/today", auth.SignedIn.About(auth.People), a.getStatsToday),
		get("/reviews", auth.Staff.About(auth.People), a.getReviews),
		post("/reviews", auth.Admins, a.postReviews),
		post("/reviews/{seq}", auth.Admins, a.postReview),
		get("/outages", auth.Admins, a.getOutages),
		get("/journal", auth.Admins, a.getJournal),

		get("/days", auth.SignedIn.About(auth.People), a.getDays),
		get("/recap", auth.SignedIn.About(auth.People), a.getRecap),
		post("/closings", auth.Admins, postClosing),
		get("/schedules", auth.SignedIn, schedules.list),
		post("/schedules", auth.Admins, schedules.post),
		get("/schedules/{id}", auth.SignedIn, schedules.get),
		patch("/schedules/{id}", auth.Admins, schedules.patch),
		del("/schedules/{id}", auth.Admins, schedules.delete),
		del("/schedules/{id}/versions/{since}", auth.Admins, deleteScheduleVersion),
		get("/assignments", auth.Admins, assignments.list),
		post("/assignments", auth.Admins, assignments.post),
		get("/assignments/{id}", auth.Admins, assignments.get),
		patch("/assignments/{id}", auth.Admins, assignments.patch),
		del("/assignments/{id}", auth.Admins, assignments.delete),
		get("/special-days", auth.SignedIn, specialDays.list),
		post("/special-days", auth.FrontDesk, specialDays.post),
		get("/special-days/{id}", auth.SignedIn, specialDays.get),
		patch("/special-days/{id}", auth.FrontDesk, specialDays.patch),
		del("/special-days/{id}", auth.FrontDesk, specialDays.delete),
		get("/notes", auth.SignedIn.About(auth.People), notes.list),
		post("/notes", auth.SignedIn.About(auth.Person), notes.post),
		get("/notes/{id}", auth.SignedIn.About(auth.Person), notes.get),
		patch("/notes/{id}", auth.SignedIn.About(auth.Person), notes.patch),
		del("/notes/{id}", auth.Staff.About(auth.Person), notes.delete),
		get("/corrections", auth.SignedIn.About(auth.People), corrections.list),
		post("/corrections", auth.Staff.About(auth.Person), corrections.post),
		get("/corrections/{id}", auth.SignedIn.About(auth.Person), corrections.get),
		patch("/corrections/{id}", auth.Staff.About(auth.Person), corrections.patch),
		del("/corrections/{id}", auth.Staff.About(auth.Person), corrections.delete),
		get("/duties", auth.Admins, duties.list),
		post("/duties", auth.Admins, duties.post),
		get("/duties/{id}", auth.Admins, duties.get),
		patch("/duties/{id}", auth.Admins, duties.patch),
		del("/duties/{id}", auth.Admins, duties.delete),
		get("/places", auth.Admins, places.list),
		post("/places", auth.Admins, places.post),
		get("/places/{id}", auth.Admins, places.get),
		patch("/places/{id}", auth.Admins, places.patch),
		del("/places/{id}", auth.Admins, places.delete),
		get("/roll-calls", auth.Staff.About(auth.People), rollCalls.list),
		post("/roll-calls", auth.Staff.About(auth.OneGroup), rollCalls.post),
		get("/roll-calls/{id}", auth.Staff.About(auth.OneGroup), rollCalls.get),

		get("/users", auth.Staff.About(auth.People), a.getUsers),
		post("/users", auth.Admins, a.postUser),
		post("/users/import", auth.Admins, a.postBasicImport).WithBody(roster.MaxBasicBytes), // before {id}
		get("/users/{id}", auth.SignedIn.About(auth.Person), a.getUser),
		patch("/users/{id}", auth.Admins, a.patchUser),
		del("/users/{id}", auth.Admins.About(auth.Person), a.deleteUser),
		post("/users/{id}/erase", auth.Admins.About(auth.Person), a.postErase),
		put("/users/{id}/identifiers/{kind}", auth.Admins, a.putIdentifier),
		del("/users/{id}/identifiers/{kind}", auth.Admins, a.deleteIdentifier),
		post("/users/{id}/password", auth.Themselves.About(auth.Person), a.postUserPassword).ForRescue(),
		get("/users/{id}/sessions", auth.Themselves.About(auth.Person), a.getUserSessions),
		del("/users/{id}/sessions", auth.Themselves.About(auth.Person), a.deleteUserSessions),
		del("/users/{id}/sessions/{session}", auth.Themselves.About(auth.Person), a.deleteUserSession),
		get("/groups", auth.Staff.About(auth.People), a.getGroups),
		post("/groups", auth.Admins, a.postGroup),
		post("/groups/promote", auth.Admins, a.postPromote), // before {id}, which would match
		get("/groups/{id}", auth.Staff.About(auth.OneGroup), a.getGroup),
		patch("/groups/{id}", auth.Admins, a.patchGroup),
		del("/groups/{id}", auth.Admins, a.deleteGroup),
		post("/groups/{id}/join", auth.Admins, a.postJoin),
		del("/groups/{id}/promotion", auth.Admins, a.deletePromotion),
		get("/tokens", auth.Admins, a.getTokens),
		post("/tokens", auth.Admins, a.postToken),
		del("/tokens/{id}", auth.Admins, a.deleteToken),
		get("/machines", auth.Admins, a.getMachines),
		post("/machines/{id}/bundle", auth.Admins, a.postBundle),

		get("/cluster", auth.Staff, a.getCluster),
		get("/cluster/health", auth.Anyone, a.getClusterHealth),
		post("/cluster/transfer", auth.Admins, a.postTransfer),
		post("/cluster/remove", auth.Admins, a.postRemove),
		post("/cluster/verify", auth.Admins, a.postVerify),
		get("/backup", auth.Admins, a.getBackup),
		post("/restore", auth.Admins, a.postRestore).WithBody(unlimited),

		get("/queue", auth.Admins, a.getQueue),
		post("/queue/retry", auth.Admins, a.postQueueRetry),
		post("/queue/dismiss", auth.Admins, a.postQueueDismiss),
		post("/queue/import", auth.Admins, a.postQueueImport),
		get("/webhooks", auth.Admins, a.getWebhooks),
		get("/export", auth.Admins, a.getExport),
		post("/export/reset", auth.Admins, a.postExportReset),
		post("/export/retry", auth.Admins, a.postExportRetry),
		post("/export/verify", auth.Admins, a.postExportVerify),

		post("/reports", auth.Admins, a.postReport),
		post("/reports/recap", auth.Admins, a.postRecapReport),
		post("/imports", auth.Admins, a.postImport).WithBody(roster.MaxBytes),
		get("/jobs", auth.Admins, a.getJobs),
		get("/jobs/{job}", auth.Admins, a.getJob),
		get("/jobs/{job}/result", auth.Admins, a.getJobResult),

		{Method: http.MethodGet, Path: web.Prefix + "/stream", Access: auth.SignedIn, Do: a.Live.Subscribe, Ticket: true},
		post("/stream-ticket", auth.SignedIn.About(auth.Self), a.postTicket),
		get("/presence", auth.Staff.About(auth.People), a.getPresence),

		get("/openapi.json", auth.Anyone, getDescription),
	}
	scrape := get("/metrics", auth.Admins, a.getMetrics)
	scrape.OpenTo = a.MetricsAllow
	for _, probe := range []auth.Route{get("/healthz", auth.Anyone, getHealth), get("/readyz", auth.Anyone, a.getReady), scrape} {
		table = append(table, probe)
		probe.Path = strings.TrimPrefix(probe.Path, web.Prefix) // also at the root, where probes look
		table = append(table, probe)
	}
	if a.Operator.Demo != nil {
		table = append(table, post("/demo/{node}/{act:kill|freeze|thaw|start|stop}", auth.Admins, a.postDemo))
	}
	if len(a.Accounts) > 0 {
		table = append(table, get("/demo/accounts", auth.Anyone, a.getDemoAccounts))
	}
	return table
}
