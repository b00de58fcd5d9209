package auth

import (
	"encoding/base64"
	"sync"
	"time"

	"hadir/school/access"
	"hadir/school/problem"
)

// A ticket stands for a session in the URL of one WebSocket. Browser programs with a
// bearer token need it, because they cannot set headers there. It is valid once, for a
// short time and on this node only, because URLs end up in the logs of proxies.
const (
	ticketLife       = 30 * time.Second
	ticketBytes      = 24
	ticketsPerPerson = 20 // unused ones
)

var errTicket = problem.New(problem.CodeUnauthenticated,
	"The ticket is not valid. It can be used for one connection, within 30 seconds, to the node that created it.")

// tickets are the unused tickets of this node.
type tickets struct {
	mu     sync.Mutex
	byName map[string]ticket
}

type ticket struct {
	user  uint64
	token string // of the session
	until time.Time
}

// NewTicket returns a ticket for the caller's session and its end.
func (a *Authenticator) NewTicket(r *Request) (name string, until time.Time, err error) {
	b, err := access.RandomBytes(a.Rand, ticketBytes)
	if err != nil {
		return "", until, err
	}
	name, until = base64.RawURLEncoding.EncodeToString(b), r.Began.Add(ticketLife)
	if !a.tickets.add(r.Began, name, ticket{r.User.ID, r.Token(), until}) {
		return "", until, rateLimited(ticketLife, "This account has many unused tickets. Use one, or wait.")
	}
	return name, until, nil
}

// add reports whether the user may have one more ticket.
func (t *tickets) add(now time.Time, name string, k ticket) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	unused := 0
	for name, old := range t.byName {
		if !old.until.After(now) {
			delete(t.byName, name)
		} else if old.user == k.user {
			unused++
		}
	}
	if unused >= ticketsPerPerson {
		return false
	}
	t.byName[name] = k
	return true
}

// redeem returns the session token of a ticket, once.
func (t *tickets) redeem(now time.Time, name string) (token string, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	k, ok := t.byName[name]
	delete(t.byName, name)
	return k.token, ok && k.until.After(now)
}
