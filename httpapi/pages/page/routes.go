package page

import (
	"net/http"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
)

// Handler serves the requests of a route.
type Handler = func(*auth.Request) error

// Get returns the route of a whole page.
func Get(path string, access access.Access, do Handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access, Do: do, Page: true}
}

// Part returns the route of a page fragment that JavaScript fetches.
func Part(path string, access access.Access, do Handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access, Do: do, Page: true, Part: true}
}

// Post returns the route to which a page's form is submitted.
func Post(path string, access access.Access, do Handler) auth.Route {
	return auth.Route{Method: http.MethodPost, Path: path, Access: access, Do: do, Page: true}
}

// Upload returns the route of a large form for administrators.
func Upload(path string, maxBytes int64, do Handler) auth.Route {
	return Post(path, access.Admins, do).WithBody(maxBytes)
}

// File returns the route of a file that needs no session.
func File(path string, do Handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access.Anyone, Do: do}
}
