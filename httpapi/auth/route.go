package auth

import (
	"net/http"
	"net/netip"
	"slices"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
)

// Route is a row of the route table: a method and a path, who may use them, and the handler. The server applies the
// checks that a route declares before it calls the handler.
type Route struct {
	Method string
	Path   string // in the syntax of gorilla/mux
	Access access.Access
	Do     func(*Request) error
	// OpenTo are networks whose direct requests need no credentials.
	OpenTo []netip.Prefix
	// Outside specifies who may use the route on the outside listener, which serves the internet through a tunnel.
	Outside Opening
	// OfMachine marks a route about the servers, their addresses, clocks or disks. A school that an operator hosts does
	// not have such routes.
	OfMachine bool
	// Page marks a route for browsers. Its errors are pages.
	Page bool
	// Part marks a route that returns an HTML fragment, which replaces a part of an open page.
	Part bool
	// Ticket allows a ticket, a single-use credential for a WebSocket, in the query instead of a sign-in token.
	Ticket bool
	// Failover opens the route to the pages of the school's other servers. Their credential can be read by JavaScript,
	// so the route must neither hand out a wider credential nor change accounts or settings.
	Failover bool
	// Rescue marks a route with which a user can end sign-ins, such as signing out or changing the password. It stays
	// available when a thief with a stolen sign-in has used up the user's rate limit.
	Rescue bool
	// CheckIn marks a route that takes check-ins. Its reads never wait for earlier writes.
	CheckIn bool
	// SignInOnly refuses API tokens, as every page does.
	SignInOnly bool
	// MaxBody bounds the request body, in bytes; 0 stands for 64 KiB.
	MaxBody int64
}

// ForRescue returns the route with Rescue set.
func (r Route) ForRescue() Route {
	r.Rescue = true
	return r
}

// ForCheckIn returns the route with CheckIn set.
func (r Route) ForCheckIn() Route {
	r.CheckIn = true
	return r
}

// ForFailover returns the route with Failover set.
func (r Route) ForFailover() Route {
	r.Failover = true
	return r
}

// ForSignIns returns the route with SignInOnly set.
func (r Route) ForSignIns() Route {
	r.SignInOnly = true
	return r
}

// AboutMachine returns the route with OfMachine set.
func (r Route) AboutMachine() Route {
	r.OfMachine = true
	return r
}

// AboutMachine returns the routes of some tables with OfMachine set.
func AboutMachine(tables ...[]Route) []Route {
	all := slices.Concat(tables...)
	for i := range all {
		all[i].OfMachine = true
	}
	return all
}

// WithBody returns the route with MaxBody set.
func (r Route) WithBody(maxBytes int64) Route {
	r.MaxBody = maxBytes
	return r
}

// AdmitsAPITokens reports whether an API token has the permissions of its owner on the route.
func (r Route) AdmitsAPITokens() bool { return !r.Page && !r.SignInOnly }

// Request is an HTTP request together with its caller.
type Request struct {
	*web.Request
	*access.Caller        // nil for a guest
	Route          *Route // nil if no route matches

	auth       *Authenticator
	isAttached bool // the handler has called Attach
}

// NewRequest returns a request without a caller. Its web.Request has yet to be set.
func (a *Authenticator) NewRequest() *Request { return &Request{auth: a} }

// Read runs f on a consistent state with the caller's permissions, in the context of the request.
func (r *Request) Read(how cluster.Read, f func(*access.Scope) error) (cluster.Freshness, error) {
	return r.Caller.Read(r.Context(), how, f)
}

// isWrite reports whether a method may change something.
func isWrite(method string) bool { return method != http.MethodGet && method != http.MethodHead }
