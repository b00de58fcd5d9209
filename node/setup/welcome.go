package setup

import (
	"cmp"
	"crypto/rand"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/web"
)

// When the setup ends, the node takes over its port, so the node must serve the setup's last page. That page leads the
// new administrator into the school without a second sign-in.

const (
	donePath  = firstPath + "/done"  // the final page
	latePath  = firstPath + "/late"  // the final page for a browser that submitted after another had finished
	enterPath = firstPath + "/enter" // signs the first administrator in

	// firstSignInLife is how long a FirstSignIn is valid. It leaves the user time to install the CA certificate first.
	firstSignInLife = 30 * time.Minute
)

// FirstSignIn lets the browser that has created the first administrator sign in once without typing the password again.
// It exists only in the memory of the process. A nil FirstSignIn signs no browser in.
type FirstSignIn struct {
	ticket string                 // random value that the browser holds in a cookie
	form   atomic.Pointer[string] // encoded sign-in form; nil once it is used or has expired
}

func newFirstSignIn(login, password string) *FirstSignIn {
	f := &FirstSignIn{ticket: rand.Text()}
	f.form.Store(new(url.Values{"login": {login}, "password": {password}}.Encode()))
	time.AfterFunc(firstSignInLife, func() { f.form.Store(nil) })
	return f
}

// isSame reports whether both have the same login and password.
func (f *FirstSignIn) isSame(other *FirstSignIn) bool {
	if f == nil || other == nil {
		return false
	}
	a, b := f.form.Load(), other.form.Load()
	return a != nil && b != nil && isSame(*a, *b)
}

// offer stores the ticket in the browser of a request.
func (f *FirstSignIn) offer(r *web.Request) {
	if f != nil {
		life := int(firstSignInLife / time.Second)
		r.SetCookie(http.Cookie{Name: cookieName(f.ticket), Value: f.ticket, Path: firstPath, MaxAge: life})
	}
}

// isHeldBy reports whether a request has the ticket.
func (f *FirstSignIn) isHeldBy(r *http.Request) bool {
	if f == nil {
		return false
	}
	cookie, err := r.Cookie(cookieName(f.ticket))
	return err == nil && isSame(cookie.Value, f.ticket)
}

// redeem uses up the ticket in r, and returns a request that submits the sign-in form for the administrator. It returns
// nil unless r is a GET request with the unused ticket.
func (f *FirstSignIn) redeem(r *http.Request) *http.Request {
	if r.Method != http.MethodGet || !f.isHeldBy(r) {
		return nil
	}
	form := f.form.Swap(nil)
	if form == nil {
		return nil
	}
	in := r.Clone(r.Context())
	in.Method, in.URL = http.MethodPost, &url.URL{Path: "/sign-in"}
	in.Body, in.ContentLength = io.NopCloser(strings.NewReader(*form)), int64(len(*form))
	in.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	in.Header.Set("Sec-Fetch-Site", "same-origin") // a link from HTTP to HTTPS counts as one from another site
	return in
}

// Welcome serves the setup paths on a running node: the final page, which shows no secrets, and the first sign-in. The
// final page is also served over plain HTTP, because it prepares the user for HTTPS.
type Welcome struct {
	Node    http.Handler // serves all other paths
	Secure  bool         // the node speaks HTTPS
	Joined  bool         // the node was added to a school
	First   *FirstSignIn // optional
	Log     *slog.Logger
	Proxies Proxies // the proxies in front of the node

	Restored Restored // the backup that the setup has restored; zero without a restore
}

// Handler returns the handler for all paths.
func (c Welcome) Handler() (http.Handler, error) {
	site, err := newSite(c.Log, c.Proxies)
	return &welcome{Welcome: c, site: site}, err
}

type welcome struct {
	Welcome
	*site
}

// ServeHTTP implements http.Handler.
func (h *welcome) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path != firstPath && !strings.HasPrefix(r.URL.Path, firstPath+"/") {
		h.Node.ServeHTTP(w, r)
		return
	}
	isSecure := r.TLS != nil || h.Proxies.Trusted.ForwardsTLS(r)
	// Sign the administrator in, but only over HTTPS if the node offers it. sheetParam asks to continue at the recovery
	// sheet, the printout of the backup key.
	if r.URL.Path == enterPath && (isSecure || !h.Secure) {
		if in := h.First.redeem(h.web.WithOwnCookies(r)); in != nil {
			if r.URL.Query().Has(sheetParam) {
				w = toSheet{w}
			}
			h.Node.ServeHTTP(w, in)
			return
		}
	}
	h.serve(w, r, h.route)
}

func (h *welcome) route(r *web.Request) error {
	switch path := r.HTTP.URL.Path; {
	case path == enterPath:
		return r.Redirect("/")
	case isRead(r) && (path == donePath || path == latePath):
		base := url.URL{Scheme: "http", Host: r.HTTP.Host}
		if h.Secure {
			base.Scheme = "https"
		}
		// Warning announces the browser's certificate warning, which follows if the user moves from plain HTTP to the
		// node's own HTTPS. Sheet offers the recovery sheet to the browser that has created the school.
		return h.pages.Send(r, http.StatusOK, pages.SetupDone{
			URL: cmp.Or(h.Proxies.Origin, base.String()), Late: path == latePath, Joined: h.Joined,
			Warning:  h.Secure && !r.Secure() && h.Proxies.Origin == "",
			Restored: h.Restored.At, NewKey: h.Restored.NewKey, Sheet: h.First.isHeldBy(r.HTTP),
		})
	// A form that is submitted after the end is late, unless it comes from the browser that completed the setup.
	case isRead(r), h.First.isHeldBy(r.HTTP):
		return r.Redirect(donePath)
	}
	return r.Redirect(latePath)
}
