package auth

import (
	"slices"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/school/access"
	"hadir/store"
)

// Sessions is Caller.Sessions with the name of the browser that sent the request.
func (r *Request) Sessions(s *access.Scope, user uint64) ([]access.ListedSession, error) {
	return r.Caller.Sessions(s, user, deviceName(r.HTTP.UserAgent()))
}

// EndSession ends a session that Sessions has returned. id is in the form of the API.
func (r *Request) EndSession(key string, user uint64, id string) error {
	if err := r.Need(r.Context(), user); err != nil {
		return err
	}
	number, err := strconv.ParseUint(id, 16, 64)
	if err != nil {
		return store.ErrNotFound
	}
	if r.IsCurrent(user, attendance.SessionID(number)) {
		return r.SignOut(key)
	}
	var stored store.Session
	err = r.Find(r.Context(), func(s *access.Scope) (err error) {
		stored, err = s.Session(user, attendance.SessionID(number))
		return err
	})
	if err != nil {
		return err
	}
	_, err = r.Change(r.Context(), key, attendance.EndSession(stored.Session))
	return err
}

// SignOut ends the caller's session on all nodes, and then deletes its cookie. It needs a quorum.
func (r *Request) SignOut(key string) error {
	return r.signOut(key, attendance.EndSession(r.Claims().Session()))
}

// SignOutEverywhere is SignOut for all sessions of the caller.
func (r *Request) SignOutEverywhere(key string) error {
	return r.signOut(key, attendance.BumpSessionEpoch{UserID: r.User.ID})
}

func (r *Request) signOut(key string, body attendance.Body) error {
	if _, err := r.Change(r.Context(), key, body); err != nil {
		return err
	}
	DropCookie(r.Request)
	return nil
}

// SignOutBrowser is SignOut for a browser that the next person waits for. Without a quorum it deletes the cookie all
// the same, and this node ends the session later.
func (a *Authenticator) SignOutBrowser(r *Request) {
	DropCookie(r.Request)
	if r.Caller == nil {
		return
	}
	end := attendance.EndSession(r.Claims().Session())
	if _, err := r.Step(r.Context(), end); err != nil {
		a.proposeLater(a.signOuts, r.User.ID, end)
	}
}

// product is a word of the header User-Agent, and the name that people know.
type product struct{ word, name string }

// The first match counts, because a browser also names those that it descends from.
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
