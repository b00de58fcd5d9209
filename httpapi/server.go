package httpapi

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/metrics"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file takes each HTTP request through the same steps: find its route, authenticate the caller, run the handler,
// turn an error into a response, and record the result. A "problem" is an error with an HTTP status and a code. The
// journal is this node's log of refused requests.

// Limits of a connection. Each request sets its own deadlines for bodies, because the stream
// has none.
const (
	headerTimeout  = 5 * time.Second
	idleTimeout    = 2 * time.Minute
	maxHeaderBytes = 16 << 10
	defaultMaxBody = 64 << 10
)

// NewServer returns a server with limits for slow clients. It logs errors of clients at level
// debug, because any client can cause them.
func NewServer(handler http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: headerTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeaderBytes,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
}

var errNoRoute = problem.NotFound("There is nothing at this address.")

// ServeHTTP implements http.Handler.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.serve(w, r, func(r *auth.Request) error { return a.handle(a.router, r) })
}

// ServeMachine is the http.HandlerFunc of the listener for attendance machines, such as fingerprint readers. It shares
// no route with ServeHTTP.
func (a *API) ServeMachine(w http.ResponseWriter, r *http.Request) {
	r.Header.Del("Accept") // errors are never pages
	a.serve(w, r, func(r *auth.Request) error { return a.handle(a.machineRouter, r) })
}

// serve runs handle for one request, and sends the error that it returns.
func (a *API) serve(w http.ResponseWriter, r *http.Request, handle func(*auth.Request) error) {
	req := a.auth.NewRequest()
	applied := a.Node.Applied() // all reads of this request see at least this much
	req.Request = a.web.NewRequest(w, r, func(status int) error { return beforeResponse(req, status, applied) })
	defer a.finish(req)
	req.Header().Set("Date", req.Began.UTC().Format(http.TimeFormat)) // Readers set their clocks by it.
	if err := handle(req); err != nil {
		a.fail(req, err)
	}
}

// beforeResponse runs just before the status is written. It returns an error for two bugs in a handler: sending data
// about people without having checked the caller's permissions, and sending a file to the internet without an audit
// record. It also sets the headers for the idempotency key and the Raft index.
func beforeResponse(r *auth.Request, status int, applied uint64) error {
	if err := r.CheckAttached(); err != nil && status < http.StatusBadRequest {
		return err
	}
	if r.Caller != nil {
		if status < http.StatusBadRequest && r.Problem == "" { // a problem may redirect to the sign-in page
			if err := r.Cleared(); err != nil { // Fails if the handler has not checked the permissions.
				return err
			}
		}
		t := r.Trace()
		applied = max(applied, t.Index)
		// Return the idempotency key of the command that was decided. Omit it if the command only recorded an action
		// that is performed each time, or if the request failed with a problem.
		if t.Key != "" && !t.Audit && (status < http.StatusBadRequest || r.Problem == "") {
			r.Header().Set("Idempotency-Key", t.Key)
			if t.Replayed {
				r.Header().Set("Idempotency-Replayed", "true")
			}
		}
	}
	r.Header().Set("X-Hadir-Index", strconv.FormatUint(applied, 10))
	return nil
}

// handle finds the route of a request, admits the caller and calls the handler.
func (a *API) handle(routes router, r *auth.Request) error {
	if err := a.admitOrigin(r); err != nil {
		return err
	}
	if isPreflight(r) {
		return sendPreflight(r)
	}
	m, vars := routes.match(r.HTTP)
	if m == nil {
		if page, ok := routes.pageWithoutSlash(r.HTTP); ok {
			return r.Redirect(page)
		}
		return errNoRoute
	}
	route, ok := m[r.HTTP.Method]
	if !ok {
		r.Header().Set("Allow", strings.Join(slices.Sorted(maps.Keys(m)), ", "))
		return problem.New(problem.CodeMethod, "")
	}
	// Check that the listener offers the route, that the request is not forged, and that the caller may use it.
	r.Route = route
	maxBody := route.MaxBody
	if maxBody == 0 {
		maxBody = defaultMaxBody
	}
	r.Match(vars, maxBody)
	if !route.IsOpenTo(r.Request) {
		return auth.ErrSchoolOnly
	}
	if a.isCrossOrigin(r) {
		return problem.New(problem.CodeCrossOrigin, "")
	}
	var err error
	if r.Caller, err = a.auth.Admit(r.Request, route); err != nil {
		return err
	}
	if r.IsFailover() && !route.Failover {
		return auth.ErrOwnServer
	}
	// Note when the sign-in or the device was last active.
	if r.HasSignIn() {
		a.activity.Note(r.SignIn(), attendance.MillisOf(r.Began))
	}
	if r.Caller != nil && r.Device != nil {
		a.devices.Note(r.Device.ID, attendance.MillisOf(r.Began))
	}
	if !route.CheckIn { // Other work must not delay check-ins; see Config.BeginWork.
		end := a.BeginWork()
		defer end()
	}
	return route.Do(r)
}

// fail sends the problem of an error, as a document or as a page.
func (a *API) fail(r *auth.Request, err error) {
	p := problem.Of(err)
	r.Fail(p, err)
	switch {
	case r.Status() != 0: // the response has started
	case wantsPage(r):
		a.pages.SendProblem(r, p)
	default:
		r.SendProblem(p)
	}
}

// wantsPage reports whether a person reads the response in a browser.
func wantsPage(r *auth.Request) bool {
	if r.Route != nil {
		return r.Route.Page
	}
	return !strings.HasPrefix(r.HTTP.URL.Path, web.Prefix+"/") && strings.Contains(r.HTTP.Header.Get("Accept"), "text/html")
}

// finish turns a panic into a response, and records the request in metrics, journal and log.
func (a *API) finish(r *auth.Request) {
	p := recover()
	if err, ok := p.(error); ok && errors.Is(err, http.ErrAbortHandler) {
		panic(p)
	}
	if p != nil {
		a.Log.Error("panic while serving request", "request", r.ID, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
		if r.Status() != 0 {
			panic(http.ErrAbortHandler) // too late for a response
		}
		a.fail(r, problem.New(problem.CodeInternal, "Look up the request id in the log of this node."))
	}
	if a.Trace != nil {
		a.Trace(r)
	}
	a.record(r)
	took := a.Clock.Now().Sub(r.Began)
	path := "none"
	if r.Route != nil {
		path = r.Route.Path
	}
	a.Metrics.Served(r.HTTP.Method, path, r.Status(), took)
	if a.Log.Enabled(r.Context(), slog.LevelDebug) {
		a.Log.Debug("request", "request", r.ID, "method", r.HTTP.Method, "route", path, "status", r.Status(), "ms", took.Milliseconds(),
			"from", r.Address())
	}
}

// recorded contains the HTTP statuses of the refused requests that the journal records.
var recorded = map[int]bool{
	http.StatusBadRequest: true, http.StatusUnauthorized: true, http.StatusForbidden: true, http.StatusRequestTimeout: true,
	http.StatusRequestEntityTooLarge: true, http.StatusUnsupportedMediaType: true, http.StatusUnprocessableEntity: true,
	http.StatusTooManyRequests: true,
}

// record writes a refused request, a failed sign-in or a repeated decision to the journal. It skips a request that the
// cluster has newly decided, even with a refusal, because the event log already has that decision.
func (a *API) record(r *auth.Request) {
	row := store.JournalRow{Why: string(r.Problem), Status: uint64(r.Status()), Tried: r.SignInAs, Request: r.ID}
	var t access.Trace
	if r.Caller != nil {
		t = r.Trace()
	}
	switch {
	case t.Replayed:
		row.Why, row.Key = "replayed", t.Key
	case t.Decided || (!recorded[r.Status()] && r.Problem != problem.CodeForbidden): // A refusal may be a redirect.
		return
	case r.SignInAs != "" && r.Status() == http.StatusUnauthorized:
		row.Why = "sign_in_failed"
	}
	if r.Caller != nil {
		row.Who = r.Principal().String()
	}
	row.Action = metrics.MethodLabel(r.HTTP.Method)
	if r.Route != nil {
		row.Action += " " + r.Route.Path
	}
	if key, ok := web.ParseKey(r.HTTP.Header.Get("Idempotency-Key")); ok && row.Key == "" {
		row.Key = key
	}
	if r.IsOutside {
		a.Journal.NoteOutside(r.Address(), row)
		return
	}
	a.Journal.Note(r.Address(), row)
}
