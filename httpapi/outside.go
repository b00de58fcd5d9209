package httpapi

import (
	"errors"
	"net/http"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// refusedBodyTimeout replaces Config.BodyTimeout for a request beyond the share. The server reads its body before it
// responds, so one visitor could hold all connections with bodies that never arrive.
const refusedBodyTimeout = 20 * time.Millisecond

// ServeOutside is the http.HandlerFunc of the listener at which a tunnel points. Each of its requests is from outside,
// and reaches only the routes that are open there.
func (a *API) ServeOutside(w http.ResponseWriter, r *http.Request) { a.serve(w, r, a.handleOutside) }

func (a *API) handleOutside(r *auth.Request) error {
	r.IsOutside = true
	r.Header().Set("X-Robots-Tag", "noindex")

	err := a.share.Do(r.Request, func() error {
		_, err := a.Node.Read(r.Context(), cluster.Read{}, func(tx *store.ReadTx) (err error) {
			r.Home, err = home.Read(tx)
			return err
		})
		if err != nil {
			return err
		}
		return a.handle(a.router, r)
	})
	if errors.Is(err, auth.ErrOverShare) && r.HTTP.ContentLength != 0 {
		r.ReadWithin(refusedBodyTimeout)
	}
	return err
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
