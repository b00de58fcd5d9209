package httpapi

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/selfcheck"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// This file serves the outside listener. A tunnel forwards requests from the internet to it, so that people can reach
// the school from home. Its requests are rate limited, and reach only the routes that are marked as open to them.

// refusedBodyTimeout replaces Config.BodyTimeout for a request that exceeds the rate limits. net/http reads the body
// before it sends the refusal, so with the usual timeout, one visitor could hold all connections with bodies that never
// arrive.
const refusedBodyTimeout = 20 * time.Millisecond

// strictTransport makes a browser use only HTTPS for a year. It omits the subdomains, which may be other sites of the
// school. The ordinary listener never sends it, because it would lock out a phone that does not trust the school's CA.
const strictTransport = "max-age=31536000"

// ServeOutside is the http.HandlerFunc of the outside listener.
func (a *API) ServeOutside(w http.ResponseWriter, r *http.Request) { a.serve(w, r, a.handleOutside) }

func (a *API) handleOutside(r *auth.Request) error {
	r.IsOutside = true
	r.Header().Set("X-Robots-Tag", "noindex")

	// Within the rate limits, read the settings for access from home, enforce HTTPS, and serve the request. A CPU-bound
	// request also waits for its turn, so that the internet cannot occupy all cores.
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
		if r.IsForwardedPlain() && r.HTTP.URL.Path != selfcheck.Path { // There is no address to redirect to yet.
			return auth.ErrSchoolOnly
		}
		if r.Secure() {
			r.Header().Set("Strict-Transport-Security", strictTransport)
		}
		if !isCPUBound(r.HTTP) {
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

// isCPUBound reports whether a request mostly computes instead of waiting, which is true of every read except the
// stream. A write waits for its decision, and a stream waits for events; both have their own limits.
func isCPUBound(r *http.Request) bool {
	return (r.Method == http.MethodGet || r.Method == http.MethodHead) && r.URL.Path != web.Prefix+"/stream"
}

// isCrossOrigin reports whether a request is a cross-site request forgery: a change that a page of another site has
// made the browser send.
func (a *API) isCrossOrigin(r *auth.Request) bool {
	h := r.HTTP.Header
	if h.Get("Authorization") != "" { // Another site can make a browser send cookies, but no bearer token.
		return false
	}

	// For older browsers the check compares Origin with Host, which a tunnel may have replaced.
	if public := r.Home.Address; public != "" && h.Get("Origin") == public {
		return false
	}
	return a.origin.Check(r.HTTP) != nil
}
