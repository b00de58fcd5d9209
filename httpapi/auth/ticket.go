package auth

import (
	"context"
	"encoding/base64"
	"sync"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// A ticket replaces the sign-in token in the URL of one WebSocket connection. An API client that runs in a browser and
// uses a bearer token needs a ticket, because it cannot set headers on a WebSocket. A ticket is valid once and for a
// short time, because proxies log URLs.
//
// A ticket is random bytes and the name of the node that created it. Only that node keeps the sign-in, and any other
// node redeems the ticket there. So one node decides about each ticket, by its own clock and without a quorum.
const (
	ticketLife       = 30 * time.Second
	ticketBytes      = 24
	ticketsPerPerson = 20 // maximum number of unused tickets of one user

	// questionTicket names the request with which a node redeems a ticket at another node.
	questionTicket = "auth.ticket"
	ticketTimeout  = 2 * time.Second // for the response of the node that created a ticket
)

// Peers sends requests to other nodes, and registers handlers for their requests; *cluster.Node implements it.
type Peers interface {
	Ask(ctx context.Context, member, question string, body []byte) ([]byte, error)
	Answer(question string, f cluster.Answerer)
}

var (
	errTicket = problem.New(problem.CodeUnauthenticated,
		"The ticket is not valid. It can be used for one connection, within 30 seconds.")
	errTicketNode = problem.New(problem.CodeUnauthenticated,
		"The node that created the ticket does not respond. Get a new ticket.")
)

// tickets stores the unused tickets of this node.
type tickets struct {
	mu     sync.Mutex
	byName map[string]ticket
}

type ticket struct {
	user  uint64
	token string // the sign-in token for which the ticket stands
	until time.Time
}

// NewTicket returns a ticket for the caller's sign-in, and the time at which the ticket expires.
func (a *Authenticator) NewTicket(r *Request) (name string, until time.Time, err error) {
	b, err := access.RandomBytes(a.Rand, ticketBytes)
	if err != nil {
		return "", until, err
	}
	name, until = base64.RawURLEncoding.EncodeToString(append(b, a.Node.Name()...)), r.Began.Add(ticketLife)
	if !a.tickets.add(r.Began, name, ticket{r.User.ID, r.Token(), until}) {
		return "", until, rateLimited(ticketLife, "This account has many unused tickets. Use one, or wait.")
	}
	return name, until, nil
}

// redeemTicket returns the sign-in token of a ticket from any node, once.
func (a *Authenticator) redeemTicket(ctx context.Context, name string) (token string, _ error) {
	b, err := base64.RawURLEncoding.DecodeString(name)
	if err != nil || len(b) <= ticketBytes {
		return "", errTicket
	}

	ctx, cancel := context.WithTimeout(ctx, ticketTimeout)
	defer cancel()

	var answer []byte
	if node := string(b[ticketBytes:]); node == a.Node.Name() {
		answer, err = a.answerTicket(ctx, []byte(name))
	} else {
		answer, err = a.Peers.Ask(ctx, node, questionTicket, []byte(name))
	}

	switch {
	case err != nil:
		a.Log.Debug("cannot redeem a ticket at its node", "error", err)
		return "", errTicketNode
	case len(answer) == 0:
		return "", errTicket
	}
	return string(answer), nil
}

// answerTicket redeems a ticket of this node. The answer is the sign-in token, or empty for an invalid ticket.
func (a *Authenticator) answerTicket(_ context.Context, name []byte) ([]byte, error) {
	return []byte(a.tickets.redeem(a.Clock.Now(), string(name))), nil
}

// add deletes the expired tickets, and stores k unless its user has too many unused tickets. It reports whether it
// stored k.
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

// redeem returns the sign-in token of a ticket, once. It returns "" for an invalid ticket.
func (t *tickets) redeem(now time.Time, name string) (token string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	k, ok := t.byName[name]
	delete(t.byName, name)
	if !ok || !k.until.After(now) {
		return ""
	}
	return k.token
}
