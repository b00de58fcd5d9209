package httpapi

import (
	"net/http"
	"net/url"
	"strings"
	"sync"

	"github.com/gorilla/mux"

	"github.com/hadir-school/hadir/httpapi/auth"
)

// router contains one entry for each path of a route table, so that it can distinguish a wrong method from a wrong
// path. The first entry that matches a request wins.
type router []pathRoutes

// pathRoutes are the routes of one path.
type pathRoutes struct {
	prefix  string            // the path up to its first variable
	pattern func() *mux.Route // nil for a path without variables
	methods methods
}

// methods are the routes of one path by method.
type methods map[string]*auth.Route

// newRouter returns the router of a table. GET also serves HEAD.
func newRouter(table []auth.Route) router {
	var routes router
	paths := make(map[string]methods)
	for _, r := range table {
		m, known := paths[r.Path]
		if !known {
			m = make(methods)
			paths[r.Path] = m
			routes = append(routes, newPathRoutes(r.Path, m))
		}
		m[r.Method] = &r
		if r.Method == http.MethodGet {
			m[http.MethodHead] = &r
		}
	}
	return routes
}

// newPathRoutes returns the entry of a path. Its regular expression is costly, so it is compiled at its first use.
func newPathRoutes(path string, m methods) pathRoutes {
	prefix, _, hasVariables := strings.Cut(path, "{")
	p := pathRoutes{prefix: prefix, methods: m}
	if hasVariables {
		p.pattern = sync.OnceValue(func() *mux.Route { return mux.NewRouter().Path(path) })
	}
	return p
}

// match returns the routes for the path of a request, and the values of its variables. It returns nil for an
// unknown path.
func (routes router) match(r *http.Request) (methods, map[string]string) {
	for _, p := range routes {
		switch {
		case p.pattern == nil && r.URL.Path == p.prefix:
			return p.methods, nil
		case p.pattern != nil && strings.HasPrefix(r.URL.Path, p.prefix):
			var match mux.RouteMatch
			if p.pattern().Match(r, &match) {
				return p.methods, match.Vars
			}
		}
	}
	return nil, nil
}

// isPage reports whether a browser can open a path as a whole page.
func (routes router) isPage(path string) bool {
	m, _ := routes.match(&http.Request{URL: &url.URL{Path: path}})
	route := m[http.MethodGet]
	return route != nil && route.Page && !route.Part
}

// pageWithoutSlash returns the address of the page that a GET or HEAD request names with a trailing slash, such as
// /guide?lang=en for /guide/?lang=en. It reports false if there is no such page. Paths of the API must match exactly.
func (routes router) pageWithoutSlash(r *http.Request) (string, bool) {
	path, hasSlash := strings.CutSuffix(r.URL.Path, "/")
	if !hasSlash || path == "/" || (r.Method != http.MethodGet && r.Method != http.MethodHead) {
		return "", false
	}

	to := &url.URL{Path: path, RawQuery: r.URL.RawQuery}
	m, _ := routes.match(&http.Request{URL: to})
	if route := m[r.Method]; route == nil || !route.Page {
		return "", false
	}
	return to.String(), true
}
