package auth

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// This file identifies the caller of each request from a cookie or a bearer token, and issues the token of a new
// sign-in. A sign-in is a signed token, so any node can check it without asking another node.

const cookieName = "hadir_session"

// credentials returns the bearer token of a request or else the token in its cookie. ok is false if it has neither.
func credentials(r *http.Request) (token string, bearer, ok bool) {
	if header, given := r.Header["Authorization"]; given {
		scheme, token, _ := strings.Cut(header[0], " ")
		if len(header) != 1 || !strings.EqualFold(scheme, "Bearer") {
			return "", true, true // present and not valid
		}
		return strings.TrimSpace(token), true, true
	}
	for _, name := range []string{displayCookie, cookieName} {
		if cookie, err := r.Cookie(name); err == nil && cookie.Value != "" {
			return cookie.Value, false, true
		}
	}
	return "", false, false
}

// Admit returns the caller of a request, who is nil for a guest, and an error if they may not
// use the route.
func (a *Authenticator) Admit(r *web.Request, route *Route) (*access.Caller, error) {
	if route.IsFamily() { // Guardians have no account, and use their own cookies.
		return a.admitFamily(r, route)
	}
	if (route.Access.Public() && !route.Page) || r.DirectlyFrom(route.OpenTo) {
		return nil, nil // such as health checks, which work without a readable state
	}
	c, err := a.caller(r, route)
	// An expired cookie does not matter on a page that needs none. But nobody can sign in through another server.
	if err != nil && (!route.Access.Public() || r.IsFailover() || !errors.Is(err, access.ErrNoSignIn)) {
		return nil, err
	}
	if err := route.Access.Check(c); err != nil {
		return c, err
	}
	// Some routes admit a teacher only if that teacher is the school's principal.
	if err := c.CheckPrincipal(r.Context()); err != nil {
		return c, err
	}
	if c != nil && c.APIToken != 0 && !route.AdmitsAPITokens() {
		return c, access.ErrNeedsSignIn
	}
	return c, a.checkRate(r, route, c)
}

// credentialOf returns the sign-in token or the secret that a request presents. inCookie reports whether it is the
// credential of a cookie, and ok is false if the request presents none.
func (a *Authenticator) credentialOf(r *web.Request, route *Route) (token string, inCookie, ok bool, err error) {
	if r.IsFailover() {
		token, err = a.failoverCredential(r)
		return token, true, true, err
	}
	if route.Ticket {
		if query := r.HTTP.URL.Query(); query.Has("ticket") {
			token, err = a.redeemTicket(r.Context(), query.Get("ticket"))
			return token, false, true, err
		}
	}
	token, isBearer, ok := credentials(r.HTTP)
	return token, !isBearer, ok, nil
}

// caller identifies who sent a request, from this node's state; nil for a guest.
func (a *Authenticator) caller(r *web.Request, route *Route) (*access.Caller, error) {
	token, inCookie, ok, err := a.credentialOf(r, route)
	if err != nil || !ok {
		return nil, err
	}
	purpose := access.Purpose{
		Name: route.Method + " " + route.Path, Request: r.ID, Access: route.Access,
		ReadOnly: !isWrite(r.HTTP.Method), CheckIn: route.CheckIn, IsOutside: r.IsOutside,
	}
	c, err := a.callers.ByToken(r.Context(), token, purpose, attendance.MillisOf(r.Began))
	if err != nil {
		return nil, err
	}
	// The listener for the internet accepts no API token, and only the users whom the school admits from home.
	if r.IsOutside && (c.APIToken != 0 || !admitsUser(r, c.User, c.HasTemporaryPassword)) {
		return nil, access.ErrNoSignIn
	}
	// A cookie may contain only a sign-in, or the secret of a browser that was paired as a device, such as a kiosk.
	if inCookie && (c.APIToken != 0 || c.Device != nil && !c.Device.Scope.NeedsPairing()) {
		return nil, access.ErrNoSignIn
	}
	if err := a.checkSignIn(r, c); err != nil {
		return nil, err
	}
	return c, nil
}

// checkSignIn returns access.ErrNoSignIn if the sign-in was opened with a guessable password, and the request may come
// from the internet; see home.CheckSignIn. Most sign-ins need no read.
func (a *Authenticator) checkSignIn(r *web.Request, c *access.Caller) error {
	if !c.MayBeGuessed() {
		return nil
	}
	_, err := a.Node.Read(r.Context(), cluster.Read{}, func(tx *store.ReadTx) error { return home.CheckSignIn(tx, c) })
	return err
}

// SignIn is a new sign-in, with the signed token that identifies it.
type SignIn struct {
	Token   string
	User    attendance.User
	Expires attendance.Millis

	MustChangePassword bool
}

// startSignIn returns a new sign-in, and stores it in the browser.
func (a *Authenticator) startSignIn(r *web.Request, acc account) (SignIn, error) {
	id, err := access.NewSignInID(a.Rand, access.SignInFlags{IsGuessable: acc.guessable, FromOutside: r.IsOutside})
	if err != nil {
		return SignIn{}, err
	}
	now := a.Clock.Now()
	c := access.Claims{
		User: acc.user.ID, Epoch: acc.user.SignInEpoch, Global: acc.global, Issued: attendance.MillisOf(now),
		Expires: attendance.MillisOf(now.Add(access.SignInLife(acc.user))), ID: id,
	}
	listed := c.SignIn()
	listed.Device = deviceName(r.HTTP.UserAgent())
	if err := a.ListIfNeeded(r.Context(), listed); err != nil {
		return SignIn{}, err
	}

	s := SignIn{Token: c.Sign(acc.secret.Value), User: acc.user, Expires: c.Expires}
	s.MustChangePassword = acc.temporary || acc.guessable
	setCookie(r, cookieName, s.Token, "/", access.SignInLife(acc.user))
	setCookie(r, browserCookie, c.Sign(browserKey(acc.secret)), "/", maxCookieLife)
	// Add the sign-in to the user's list of devices in the background. The token is already valid.
	if a.admitToQueue(c.User, attendance.OpListSignIn) {
		a.signInQueue.ListSignIn(listed)
	}
	return s, nil
}

// browserCookie marks a browser that has signed in before, so that its failed sign-ins are counted separately; see
// attempt.go. It contains the claims of the last sign-in, and outlives that sign-in. It is signed with a different key
// than sign-in tokens, so it cannot be used as one.
const browserCookie = "hadir_browser"

func browserKey(secret attendance.Secret) []byte {
	return access.Signature(secret.Value, []byte(browserCookie))
}

// earlierSignIn returns the last sign-in of the browser, or zero claims.
func earlierSignIn(r *web.Request, secret attendance.Secret) access.Claims {
	cookie, err := r.HTTP.Cookie(browserCookie)
	if err != nil {
		return access.Claims{}
	}
	c, _ := access.OpenToken(cookie.Value, browserKey(secret))
	return c
}

// maxCookieLife is the longest that browsers allow.
const maxCookieLife = 400 * 24 * time.Hour

// setCookie sends an age instead of a date, because the clock of a phone may be wrong.
func setCookie(r *web.Request, name, value, path string, life time.Duration) {
	r.SetCookie(http.Cookie{Name: name, Value: value, Path: path, MaxAge: int(life / time.Second)})
}

// DropCookie deletes the sign-in of the browser.
func DropCookie(r *web.Request) {
	r.SetCookie(http.Cookie{Name: cookieName, Path: "/", Expires: time.Unix(1, 0), MaxAge: -1})
}
