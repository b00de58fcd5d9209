package auth

import (
	"context"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

// This file lists and ends sign-ins. Package access ends the sign-in in the replicated state, and the methods here also
// delete the browser's cookie. A parameter named key is the request's idempotency key.

// SignIns returns the valid sign-ins of a user. The current one is named after the browser of the request.
func (r *Request) SignIns(s *access.Scope, user uint64) ([]access.ListedSignIn, error) {
	return r.Caller.SignIns(s, user, deviceName(r.HTTP.UserAgent()))
}

// EndSignIn ends one sign-in of a user. It deletes the cookie if the caller's own sign-in has ended.
func (r *Request) EndSignIn(key string, user uint64, id string) error {
	own, err := r.Caller.EndSignIn(r.Context(), key, user, id)
	if own && err == nil {
		DropCookie(r.Request)
	}
	return err
}

// SignOut ends the caller's sign-in, and deletes the cookie.
func (r *Request) SignOut(key string) error { return r.signOut(key, r.Caller.SignOut) }

// SignOutEverywhere ends all sign-ins of the caller, and deletes the cookie.
func (r *Request) SignOutEverywhere(key string) error {
	return r.signOut(key, r.Caller.SignOutEverywhere)
}

func (r *Request) signOut(key string, end func(ctx context.Context, key string) error) error {
	if err := end(r.Context(), key); err != nil {
		return err
	}
	DropCookie(r.Request)
	return nil
}

// SignOutBrowser signs a browser out, and never fails, because the next person may be waiting to use that browser.
// Without a quorum it still deletes the cookie, and this node ends the sign-in later.
func (a *Authenticator) SignOutBrowser(r *Request) {
	DropCookie(r.Request)
	if r.Caller == nil {
		return
	}
	if err := r.SignOutOnce(r.Context()); err != nil && a.admitToQueue(r.User.ID, attendance.OpEndSignIn) {
		a.signInQueue.EndSignIn(r.Claims().SignIn())
	}
}

// product maps a word in the User-Agent header to the name that people know.
type product struct{ word, name string }

// The first match counts, because a User-Agent also names older products: that of Edge contains "Chrome" and "Safari".
var (
	browsers = []product{
		{"Edg", "Edge"}, {"OPR/", "Opera"}, {"SamsungBrowser", "Samsung Internet"}, {"Firefox", "Firefox"},
		{"FxiOS", "Firefox"}, {"Chrome", "Chrome"}, {"CriOS", "Chrome"}, {"Safari", "Safari"},
	}
	systems = []product{
		{"Android", "Android"}, {"iPhone", "iPhone"}, {"iPad", "iPad"}, {"Windows", "Windows"}, {"CrOS", "ChromeOS"},
		{"Macintosh", "macOS"}, {"Linux", "Linux"},
	}
)

// deviceName returns the browser and the operating system that a User-Agent names, or "".
func deviceName(agent string) string {
	var names []string
	for _, products := range [][]product{browsers, systems} {
		if i := slices.IndexFunc(products, func(p product) bool { return strings.Contains(agent, p.word) }); i >= 0 {
			names = append(names, products[i].name)
		}
	}
	return strings.Join(names, ", ")
}
