package world

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/gorilla/mux"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/rest"
	"github.com/hadir-school/hadir/httpapi/selfcheck"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/admin"
)

// RouteTable finds the route of a request without serving it.
type RouteTable []routePattern

// routePattern is a route with its compiled path.
type routePattern struct {
	auth.Route
	prefix  string // the path up to its first variable
	pattern *mux.Route
}

func NewRouteTable(routes []auth.Route) (table RouteTable) {
	for _, route := range routes {
		prefix, _, _ := strings.Cut(route.Path, "{")
		table = append(table, routePattern{Route: route, prefix: prefix, pattern: mux.NewRouter().Path(route.Path)})
	}
	return table
}

// find returns the route of a request. As in the server, the first matching path wins, and GET also serves HEAD.
func (table RouteTable) find(r *http.Request) (_ auth.Route, found bool) {
	first := slices.IndexFunc(table, func(p routePattern) bool {
		return strings.HasPrefix(r.URL.Path, p.prefix) && p.pattern.Match(r, new(mux.RouteMatch))
	})
	if first < 0 {
		return auth.Route{}, false
	}

	method := r.Method
	if method == http.MethodHead {
		method = http.MethodGet
	}
	for _, p := range table[first:] {
		if p.Path == table[first].Path && p.Method == method {
			return p.Route, true
		}
	}
	return auth.Route{}, false
}

// HasRoute implements presstest.Router.
func (table RouteTable) HasRoute(method, path string) bool {
	_, found := table.find(&http.Request{Method: method, URL: &url.URL{Path: path}})
	return found
}

// IsOpenOutside reports whether the route of a request is open at the outside listener.
func (table RouteTable) IsOpenOutside(r *http.Request) bool {
	route, found := table.find(r)
	return found && route.Outside != auth.Closed
}

// FullTable returns the table of a demo, which contains every route.
var FullTable = sync.OnceValue(func() RouteTable {
	operator := &admin.Operator{Demo: &fakeDemo{}}
	api := rest.New(rest.Config{Operator: operator, Accounts: []admin.Account{{}}})
	site, err := pages.New(pages.Config{Operator: operator})
	if err != nil {
		panic(err) // The embedded templates are broken.
	}
	return NewRouteTable(slices.Concat(api.Routes(), site.Routes(), selfcheck.Routes(nil)))
})

var pathVariable = regexp.MustCompile(`\{([a-z]+)(?::[^}]*)?\}`)

// PlainPath returns a path without the patterns of its variables, as openapi.yaml spells it.
func PlainPath(path string) string { return pathVariable.ReplaceAllString(path, "{$1}") }

// operationOf returns the key of a request's operation, which is its method and path in openapi.yaml, and that path.
func operationOf(r *http.Request) (key, path string, found bool) {
	route, found := FullTable().find(r)
	if !found || route.Page {
		return "", "", false
	}
	path = PlainPath(route.Path)
	return route.Method + " " + path, path, true
}

// TracedRequest is what a handler has read of a request, and how it responded.
type TracedRequest struct {
	Key, Method, Path string
	Subject           access.Subject
	Scoped            bool // the handler consulted its scope
	Narrow            bool // some callers reach less than all
	Params            []string
	Fields            []string
	Status            int
}

// TraceTo returns a value for Config.Trace that calls f with each request that has matched a route.
func TraceTo(f func(TracedRequest)) func(*auth.Request) {
	isNarrow := func(r access.Reach) bool { return r == access.Own || r == access.Group }
	return func(r *auth.Request) {
		if r.Route == nil {
			return
		}

		path := PlainPath(r.Route.Path)
		traced := TracedRequest{
			Key: r.Route.Method + " " + path, Method: r.Route.Method, Path: path, Status: r.Status(),
			Subject: r.Route.Access.Subject,
			Scoped:  r.Caller != nil && r.Trace().Scoped,
			Narrow:  slices.ContainsFunc(r.Route.Access.Reach[access.Student:], isNarrow),
		}
		traced.Params, traced.Fields = r.Reads()
		f(traced)
	}
}

// KeyOf returns the method and the path pattern of a line such as "POST /undo/7"; "" if it has no route.
func (table RouteTable) KeyOf(line string) string {
	method, path, _ := strings.Cut(line, " ")
	route, found := table.find(&http.Request{Method: method, URL: &url.URL{Path: path}})
	if !found {
		return ""
	}
	return route.Method + " " + PlainPath(route.Path)
}
