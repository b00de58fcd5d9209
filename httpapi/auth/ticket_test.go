package auth

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"log/slog"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/school/access"
)

// member is a node among others, which has only a name and answers.
type member struct {
	access.Node
	name    string
	answers map[string]cluster.Answerer // by member and question
}

func (m member) Name() string { return m.name }

func (m member) Answer(question string, f cluster.Answerer) { m.answers[m.name+" "+question] = f }

func (m member) Ask(ctx context.Context, name, question string, body []byte) ([]byte, error) {
	f, ok := m.answers[name+" "+question]
	if !ok {
		return nil, cluster.ErrUnknownServer
	}
	return f(ctx, body)
}

func TestTicketIsValidOnceAmongAllNodes(t *testing.T) {
	clock, answers := clocktest.Running(), make(map[string]cluster.Answerer)
	start := func(name string) *Authenticator {
		m := member{name: name, answers: answers}
		c := access.Cluster{Node: m, Clock: clock, Rand: rand.Reader}
		a := &Authenticator{
			Config:  Config{Cluster: c, Peers: m, Log: slog.New(slog.DiscardHandler)},
			tickets: &tickets{byName: make(map[string]ticket)},
		}
		m.Answer(questionTicket, a.answerTicket)
		return a
	}
	n1, n2 := start("n1"), start("n2")

	create := func() string {
		t.Helper()
		name, until, err := n1.NewTicket(&Request{Request: &web.Request{Began: clock.Now()}, Caller: &access.Caller{}})
		if err != nil {
			t.Fatal(err)
		}
		n1.tickets.byName[name] = ticket{token: "session", until: until}
		return name
	}
	redeem := func(at *Authenticator, name string, want error) {
		t.Helper()
		token, err := at.redeemTicket(t.Context(), name)
		if !errors.Is(err, want) || (token == "session") != (want == nil) {
			t.Errorf("at %s: got %q, %v, want %v", at.Node.Name(), token, err, want)
		}
	}

	for _, first := range []*Authenticator{n1, n2} {
		name := create()
		redeem(first, name, nil)
		redeem(n1, name, errTicket)
		redeem(n2, name, errTicket)
	}

	expired := create()
	clock.Advance(ticketLife)
	redeem(n2, expired, errTicket)

	withoutNode := base64.RawURLEncoding.EncodeToString(make([]byte, ticketBytes))
	redeem(n2, withoutNode, errTicket)

	clear(answers) // n1 is down.
	redeem(n2, create(), errTicketNode)
}
