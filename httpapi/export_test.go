package httpapi

import (
	"net/http"
	"regexp"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/rest"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/admin"
)

// AddRoutesWithoutScope adds routes about people whose handlers do not consult their scope, and
// returns their paths.
func (a *API) AddRoutesWithoutScope() (paths []string) {
	table := a.Routes()
	for path, do := range map[string]func(*auth.Request) error{
		"/forgot/json":  func(r *auth.Request) error { return r.SendJSON(http.StatusOK, "secret") },
		"/forgot/plain": func(r *auth.Request) error { return r.SendText(http.StatusCreated, "secret") },
		"/forgot/see":   func(r *auth.Request) error { return r.Redirect("/secret") },
		"/forgot/write": func(r *auth.Request) error { _, err := r.Writer().Write([]byte("secret")); return err },
		"/forgot/act": func(r *auth.Request) error {
			_, err := r.Propose(r.Context(), "", attendance.Audit{Action: "secret"})
			return err
		},
	} {
		paths = append(paths, path)
		table = append(table, auth.Route{Method: http.MethodPost, Path: path, Access: access.SignedIn.About(access.Person), Do: do})
	}
	a.router = newRouter(table)
	return paths
}

// fullTable returns the routes of a demo, which has all of them.
func fullTable() []auth.Route {
	acts := &admin.Operator{Demo: noDemo{}}
	a := &API{
		rest: rest.New(rest.Config{Operator: acts, Accounts: []admin.Account{{}}}), pages: &pages.Site{Config: pages.Config{Operator: acts}},
	}
	return a.Routes()
}

type noDemo struct{ admin.Demo }

var pathVariable = regexp.MustCompile(`\{([a-z]+)(?::[^}]*)?\}`)

// PlainPath returns a path without the patterns of its variables, as openapi.yaml has it.
func PlainPath(path string) string { return pathVariable.ReplaceAllString(path, "{$1}") }

// RouteOf returns the operation of a request: its method and path in openapi.yaml, and that
// path.
func RouteOf(r *http.Request) (key, path string, found bool) {
	m, _ := fullRouter().match(r)
	row, known := m[r.Method]
	if !known || row.Page {
		return "", "", false
	}
	path = PlainPath(row.Path)
	return row.Method + " " + path, path, true
}

var fullRouter = sync.OnceValue(func() router { return newRouter(fullTable()) })

// Call is what a handler has read of a request, and what it did.
type Call struct {
	Key, Method, Path string
	Subject           access.Subject
	Scoped            bool // the handler consulted its scope
	Narrow            bool // some callers reach less than all
	Params            []string
	Fields            []string
	Status            int
}

// Trace calls f with each request at its end. Call it before the first one.
func (a *API) Trace(f func(Call)) {
	a.trace = func(r *auth.Request) {
		if r.Route == nil {
			return
		}
		path := PlainPath(r.Route.Path)
		c := Call{Key: r.Route.Method + " " + path, Method: r.Route.Method, Path: path, Subject: r.Route.Access.Subject, Status: r.Status()}
		if r.Caller != nil {
			c.Scoped = r.Trace().Scoped
		}
		c.Narrow = slices.ContainsFunc(r.Route.Access.Reach[access.Student:], func(r access.Reach) bool { return r == access.Own || r == access.Group })
		c.Params, c.Fields = r.Reads()
		f(c)
	}
}

// Hub returns the hub of the stream.
func (a *API) Hub() *stream.Hub { return a.live.Hub() }

// IsOpenOutside reports whether the route of a request is marked for the outside.
func (a *API) IsOpenOutside(r *http.Request) bool {
	m, _ := a.router.match(r)
	return m[r.Method] != nil && m[r.Method].Outside != auth.Closed
}
