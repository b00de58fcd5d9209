package auth

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/link"
)

// FamilyPath is the page that a guardian's link opens. The code is in its query, which proxies omit from their logs.
// The page of a child is below it.
const FamilyPath = "/family"

// FamilyCode is the parameter with the code of a link.
const FamilyCode = "k"

// ChildPath returns the page of a child. It has no secret, so a browser may keep it.
func ChildPath(pupil uint64) string { return fmt.Sprint(FamilyPath, "/", pupil) }

var (
	// guessesPerAddress limits only codes that are not valid, so parents behind the same address are never refused.
	guessesPerAddress = limit{burst: 10, every: 6 * time.Second}
	// triesPerLink bounds the tries that are in flight when a link locks. Each of them leaves an event.
	triesPerLink = limit{burst: 10, every: 6 * time.Second}
)

// familyCookie returns the name of the cookie for one child, so that a phone can have several.
func familyCookie(pupil uint64) string { return fmt.Sprint("hadir_family_", pupil) }

// LacksFamilyCookie reports whether the path names a child for whom the browser has no cookie. It reads no state, so
// it reveals nothing about the child.
func (r *Request) LacksFamilyCookie() bool {
	pupil, err := r.PathID()
	return err == nil && len(r.HTTP.CookiesNamed(familyCookie(pupil))) == 0
}

// IsFamily reports whether the route is one of the pages of guardians.
func (r Route) IsFamily() bool { return r.Access.Reach[access.Guardian] != access.None }

// admitFamily is Admit for a route below FamilyPath. It ignores sessions and tokens, as all other routes ignore the
// cookies of guardians.
func (a *Authenticator) admitFamily(r *web.Request, route *Route) (*access.Caller, error) {
	// With no-referrer, browsers would send the origin of a form as null.
	r.Header().Set("Referrer-Policy", "strict-origin")
	r.Header().Set("X-Robots-Tag", "noindex, nofollow, noarchive")
	if route.Access.Public() {
		return nil, nil
	}
	pupil, err := r.PathID()
	if err != nil {
		return nil, access.ErrNoLink
	}
	c, err := a.guardian(r, route, pupil)
	if err != nil {
		return nil, err
	}
	return c, a.checkRate(r, route, c)
}

// guardian returns the guardian of a pupil whose cookie a request has, or access.ErrNoLink. It renews the cookie.
func (a *Authenticator) guardian(r *web.Request, route *Route, pupil uint64) (*access.Caller, error) {
	cookie, err := r.HTTP.Cookie(familyCookie(pupil))
	if errors.Is(err, http.ErrNoCookie) {
		return nil, access.ErrNoLink
	}
	purpose := access.Purpose{Name: route.Method + " " + route.Path, Request: r.ID, Access: route.Access}
	c, err := a.Guardian(r.Context(), pupil, cookie.Value, purpose)
	if err == nil {
		setCookie(r, cookie.Name, cookie.Value, FamilyPath, maxCookieLife)
	}
	return c, err
}

// linkUse is the tries on the link of a pupil: those at school, or those of one network outside.
type linkUse struct {
	pupil   uint64
	outside string
}

// VisitOf returns the request as a visit to the link with a code. All visitors without an address are one network.
func (r *Request) VisitOf(code string) link.Visit {
	if !r.MayBeStranger() {
		return link.Visit{Code: code}
	}
	return link.Visit{Code: code, Outside: networkOf(r.Address()).String()}
}

// FindLink returns the entrance of a link, and whether the browser has opened it before. A code that is not valid
// counts against the address of the request.
func (a *Authenticator) FindLink(r *Request, code string) (e link.Entrance, isOpen bool, err error) {
	a.Node.AwaitAcknowledged(r.Context())
	e, err = link.Find(r.Context(), &a.Cluster, r.VisitOf(code), cluster.Read{})
	if errors.Is(err, access.ErrNoLink) {
		if wait := a.guesses.take(r.Began, visitorOf(r.Request), guessesPerAddress); wait > 0 {
			return e, false, tooManyAttempts(wait)
		}
		if a.Node.CatchUp(r.Context()) == nil { // the link may be new
			e, err = link.Find(r.Context(), &a.Cluster, r.VisitOf(code), cluster.Read{})
		}
	}
	if err != nil {
		return e, false, err
	}

	_, err = a.guardian(r.Request, r.Route, e.Pupil)
	if errors.Is(err, access.ErrNoLink) {
		return e, false, nil
	}
	return e, err == nil, err
}

// OpenLink counts a try on the link that FindLink has returned, and stores the token in the browser if the digits are
// right. It returns the index of the decision.
func (a *Authenticator) OpenLink(r *Request, e link.Entrance, code, digits string) (index uint64, err error) {
	if e.Closed == nil {
		if wait := a.tries.take(r.Began, linkUse{e.Pupil, r.VisitOf(code).Outside}, triesPerLink); wait > 0 {
			return 0, tooManyAttempts(wait)
		}
	}
	token, index, err := link.Open(r.Context(), &a.Cluster, r.VisitOf(code), digits)
	if err == nil {
		setCookie(r.Request, familyCookie(e.Pupil), token, FamilyPath, maxCookieLife)
	}
	return index, err
}
