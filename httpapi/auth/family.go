package auth

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/link"
)

// This file authenticates guardians, who have neither an account nor a password. A guardian's browser gets one cookie
// for each child, in one of two ways:
//
//   - A link. The school hands out a link with a secret code for each pupil. The guardian opens it, and types the last
//     digits of their phone number. Too many wrong tries lock the link, and after some days it admits no new browser.
//   - A key. The guardian requests a message to their phone number. It contains a single-use code, which opens the
//     pages of all children with that number.

// FamilyPath is the page that a guardian's link opens. The code is in its query, which proxies omit from their logs.
// The page of a child is below it.
const FamilyPath = "/family"

// FamilyCode is the parameter with the code of a link.
const FamilyCode = "k"

// ChildPath returns the page of a child. It has no secret, so a browser may keep it.
func ChildPath(pupil uint64) string { return fmt.Sprint(FamilyPath, "/", pupil) }

// FamilyKeyPath is the page that a key from a message opens. Its code is the parameter FamilyCode.
const FamilyKeyPath = FamilyPath + "/key"

// KeyPath returns the page of a key.
func KeyPath(code string) string { return FamilyKeyPath + "?" + FamilyCode + "=" + code }

var (
	// keysPerAddress limits the requests for a key from one IP address, whichever phone numbers they name.
	keysPerAddress = limit{burst: 10, every: 6 * time.Second}
	// guessesPerAddress limits only codes that are not valid, so parents behind the same address are never refused.
	guessesPerAddress = limit{burst: 10, every: 6 * time.Second}
	// triesPerLink limits the tries of phone digits on one link. Each try adds an event to the log, and without this
	// limit any number could be in flight before the link locks.
	triesPerLink = limit{burst: 10, every: 6 * time.Second}
)

// familyCookie returns the name of the cookie for one child, so that a phone can have several.
func familyCookie(pupil uint64) string { return fmt.Sprint(familyCookiePrefix, pupil) }

const familyCookiePrefix = "hadir_family_"

// maxFamilyCookies bounds the cookies that Guardians examines. It exceeds the number of children, because a phone keeps
// the cookies of children who have left the school.
const maxFamilyCookies = 2 * link.MaxChildren

// LacksFamilyCookie reports whether the path names a child for whom the browser has no cookie. It reads no state, so
// it reveals nothing about the child.
func (r *Request) LacksFamilyCookie() bool {
	pupil, err := r.PathID()
	return err == nil && len(r.HTTP.CookiesNamed(familyCookie(pupil))) == 0
}

// IsFamily reports whether the route is one of the pages of guardians.
func (r Route) IsFamily() bool { return r.Access.Reach[access.Guardian] != access.None }

// admitFamily identifies the caller of a route below FamilyPath. It ignores sign-ins and tokens, as all other routes
// ignore the cookies of guardians.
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

// guardian returns the caller for the request's cookie for a pupil, and renews that cookie. It returns access.ErrNoLink
// if the cookie is missing or invalid.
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

// Guardians returns a caller for each child for whom the browser has a valid cookie, ordered by the child's id. The
// result includes the request's own caller.
func (a *Authenticator) Guardians(r *Request) (known []*access.Caller, err error) {
	var pupils []uint64
	for _, cookie := range r.HTTP.Cookies() {
		id, isFamily := strings.CutPrefix(cookie.Name, familyCookiePrefix)
		pupil, err := strconv.ParseUint(id, 10, 63)
		if err == nil && isFamily && (r.Caller == nil || r.Child != pupil) {
			pupils = append(pupils, pupil)
		}
	}
	slices.Sort(pupils)
	pupils = slices.Compact(pupils)

	if r.Caller != nil {
		known = append(known, r.Caller)
	}
	// If there are too many cookies, examine those with the highest ids, which belong to the newest pupils.
	for _, pupil := range pupils[max(0, len(pupils)-maxFamilyCookies):] {
		c, err := a.guardian(r.Request, r.Route, pupil)
		if errors.Is(err, access.ErrNoLink) {
			continue
		}
		if err != nil {
			return nil, err
		}
		known = append(known, c)
		if len(known) == link.MaxChildren {
			break
		}
	}
	slices.SortFunc(known, func(a, b *access.Caller) int { return cmp.Compare(a.Child, b.Child) })
	return known, nil
}

// DropFamilyCookies deletes the cookie of each child, whether a link or a key has set it.
func (r *Request) DropFamilyCookies() {
	for _, cookie := range r.HTTP.Cookies() {
		if strings.HasPrefix(cookie.Name, familyCookiePrefix) {
			r.SetCookie(http.Cookie{Name: cookie.Name, Path: FamilyPath, MaxAge: -1})
		}
	}
}

// AdmitKeyRequest counts a request for a key against its address.
func (a *Authenticator) AdmitKeyRequest(r *Request) error {
	if wait := a.keyRequests.take(r.Began, visitorOf(r.Request), keysPerAddress); wait > 0 {
		return tooManyAttempts(wait)
	}
	return nil
}

// CheckKey checks the code of a guardian's key, within the limit on guesses.
func (a *Authenticator) CheckKey(r *Request, code string) error {
	return a.checkGuess(r, func() error { return link.CheckKey(r.Context(), &a.Cluster, code) })
}

// UseKey spends a key, and stores a cookie for each of the guardian's children in the browser. press is the idempotency
// key of the submitted form, so that a second tap on the button succeeds too.
func (a *Authenticator) UseKey(r *Request, code, press string) error {
	if err := a.CheckKey(r, code); err != nil && !errors.Is(err, link.ErrKeyUsed) { // An earlier tap may have used it.
		return err
	}
	tokens, err := link.UseKey(r.Context(), &a.Cluster, code, press)
	if err != nil {
		return err
	}
	for pupil, token := range tokens {
		setCookie(r.Request, familyCookie(pupil), token, FamilyPath, maxCookieLife)
	}
	return nil
}

// checkGuess runs find, which looks up the code of a link or a key in this node's state. After access.ErrNoLink it
// counts a guess against the address of the request, and runs find again, because the code may be new.
func (a *Authenticator) checkGuess(r *Request, find func() error) error {
	a.Node.AwaitAcknowledged(r.Context())
	err := find()
	if !errors.Is(err, access.ErrNoLink) {
		return err
	}
	if wait := a.guesses.take(r.Began, visitorOf(r.Request), guessesPerAddress); wait > 0 {
		return tooManyAttempts(wait)
	}
	if a.Node.CatchUp(r.Context()) != nil {
		return err
	}
	return find()
}

// linkUse is the rate limit key for attempts to open a pupil's guardian link. All attempts at school share one key, and
// each outside network has its own key.
type linkUse struct {
	pupil   uint64
	outside string
}

// VisitOf describes the request as a visit to the link with the given code. If the request may come from the internet,
// the visit names its network. All visitors whose address is unknown count as one network.
func (r *Request) VisitOf(code string) link.Visit {
	if !r.MayBeStranger() {
		return link.Visit{Code: code}
	}
	return link.Visit{Code: code, Outside: networkOf(r.Address()).String()}
}

// FindLink looks up the link with the given code. isOpen reports whether the browser already has a valid cookie for the
// link's pupil. A code that is not valid counts against the address of the request.
func (a *Authenticator) FindLink(r *Request, code string) (e link.Entrance, isOpen bool, err error) {
	if err := a.checkGuess(r, func() (err error) {
		e, err = link.Find(r.Context(), &a.Cluster, r.VisitOf(code), cluster.Read{})
		return err
	}); err != nil {
		return e, false, err
	}

	_, err = a.guardian(r.Request, r.Route, e.Pupil)
	if errors.Is(err, access.ErrNoLink) {
		return e, false, nil
	}
	return e, err == nil, err
}

// OpenLink checks the digits of a phone number for the link that FindLink has returned, and counts the try. If the
// digits are right, it stores the child's cookie in the browser. index is the Raft index at which the try was counted.
func (a *Authenticator) OpenLink(r *Request, e link.Entrance, code, digits string) (index uint64, err error) {
	if e.Closed == nil { // The link accepts tries.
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
