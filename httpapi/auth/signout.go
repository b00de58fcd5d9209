package auth

import (
	"slices"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/store"
)

// ListedSession is a session in the list of a user.
type ListedSession struct {
	attendance.Session
	Current bool // the request belongs to it
}

// Sessions returns the valid sessions of a user that are listed, newest first. The caller's own session comes first,
// listed or not.
func (r *Request) Sessions(s *Scope, user uint64) (valid []ListedSession, err error) {
	if err := s.Need(user); err != nil {
		return nil, err
	}
	u, err := s.User(user)
	if err != nil {
		return nil, err
	}
	if user == r.User.ID && r.HasSession() {
		own := r.claims.session()
		own.Expires, own.Device = r.Expires, deviceName(r.HTTP.UserAgent())
		valid = append(valid, ListedSession{Session: own, Current: true})
	}
	stored, err := s.Sessions(user)
	for _, row := range stored {
		row.Expires = expiry(row.Session, u)
		over := row.Ended || row.Outdated(u, s.Meta().SessionEpoch) || row.Expires <= attendance.MillisOf(r.Began)
		if !over && !r.isCurrent(user, row.ID) {
			valid = append(valid, ListedSession{Session: row.Session})
		}
	}
	return valid, err
}

func (c *Caller) isCurrent(user uint64, id attendance.SessionID) bool {
	return c.HasSession() && user == c.User.ID && id == c.claims.ID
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
	if r.isCurrent(user, attendance.SessionID(number)) {
		return r.SignOut(key)
	}
	var stored store.Session
	err = r.Find(r.Context(), func(s *Scope) (err error) {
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
	return r.signOut(key, attendance.EndSession(r.claims.session()))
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
	end := attendance.EndSession(r.claims.session())
	if _, err := r.Step(r.Context(), end); err != nil {
		a.proposeLater(a.signOuts, r.User.ID, end)
	}
}

// SignOutAll ends the sessions of all users. It replaces the secret first: a thief of the secret can sign any epoch.
func (a *Authenticator) SignOutAll(r *Request, key string) error {
	secret, err := NewSecret(a.Rand)
	if err != nil {
		return err
	}
	result, err := r.Change(r.Context(), key, secret)
	if err != nil || result.Outcome.Replayed {
		return err
	}

	// The epoch empties the lists. It has no Sender, because the new secret has ended the caller's session, too.
	if key, err = r.NewKey(); err != nil {
		return err
	}
	bump, err := r.Command(key, attendance.BumpSessionEpoch{})
	if err != nil {
		return err
	}
	_, err = r.decide(r.Context(), bump)
	return err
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
