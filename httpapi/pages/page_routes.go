package pages

import (
	"net/http"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
)

type handler = func(*auth.Request) error

func get(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access, Do: do, Page: true}
}

// part returns the route of a page fragment that JavaScript fetches.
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

// file returns the route of a file that needs no session.
func file(path string, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access.Anyone, Do: do}
}
