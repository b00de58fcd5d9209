package httpapi

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// refusedBodyTimeout replaces Config.BodyTimeout for a request beyond the share. The server reads its body before it
// responds, so one visitor could hold all connections with bodies that never arrive.
const refusedBodyTimeout = 20 * time.Millisecond

// strictTransport makes a browser use only HTTPS for a year. It omits the subdomains, which may be other sites of the
// school. The ordinary listener never sends it, because it would lock out a phone that does not trust the school's CA.
const strictTransport = "max-age=31536000"

// ServeOutside is the http.HandlerFunc of the listener at which a tunnel points. Each of its requests is from outside,
// and reaches only the routes that are open there.
func (a *API) ServeOutside(w http.ResponseWriter, r *http.Request) { a.serve(w, r, a.handleOutside) }

func (a *API) handleOutside(r *auth.Request) error {
	r.IsOutside = true
	r.Header().Set("X-Robots-Tag", "noindex")

	err := a.share.Do(r.Request, func() error {
		_, err := a.Node.Read(r.Context(), cluster.Read{}, func(tx *store.ReadTx) (err error) {
			r.Home, err = home.Stored(tx)
			return err
		})
		if err != nil {
			return err
		}
		if r.IsForwardedPlain() && r.Home.Address != "" {
			return redirectToPublic(r)
		}
		if r.Secure() {
			r.Header().Set("Strict-Transport-Security", strictTransport)
		}
		if !isComputed(r.HTTP) {
			return a.handle(a.router, r)
		}
		return a.turns.Do(r.Context(), func() error { return a.handle(a.router, r) })
	})
	if errors.Is(err, auth.ErrOverShare) && r.HTTP.ContentLength != 0 {
		r.ReadWithin(refusedBodyTimeout)
	}
	return err
}

// redirectToPublic sends a client to the same path at the public address, without reading the body. No part of the
// request can change the host. The status keeps the method, so that an API client never mistakes a page for the
// response to its request.
func redirectToPublic(r *auth.Request) error {
	to := r.Home.Address + "/" + strings.TrimLeft(r.HTTP.URL.EscapedPath(), "/")
	if query := r.HTTP.URL.RawQuery; query != "" {
		to += "?" + query
	}
	r.Header().Set("Location", to)
	r.Writer().WriteHeader(http.StatusPermanentRedirect)
	return nil
}

// isComputed reports whether a request is CPU-bound. A write waits for its decision, and a stream waits for events;
// both have their own limits.
func isComputed(r *http.Request) bool {
	return (r.Method == http.MethodGet || r.Method == http.MethodHead) && r.URL.Path != web.Prefix+"/stream"
}

// isCrossOrigin reports whether a page of another site has made a browser send a change.
func (a *API) isCrossOrigin(r *auth.Request) bool {
	h := r.HTTP.Header
	if h.Get("Authorization") != "" { // Another site cannot make a browser send a bearer token, but a cookie.
		return false
	}

	// For older browsers the check compares Origin with Host, which a tunnel may have replaced.
	if public := r.Home.Address; public != "" && h.Get("Origin") == public {
		return false
	}
	return a.origin.Check(r.HTTP) != nil
}
