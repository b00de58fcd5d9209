package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/node/sample"
)

// signInPause is the time between the sign-ins of two simulated phones, because each sign-in costs a node one password
// hash. Phones check in at less than half of this rate, so each phone is signed in before its turn.
const signInPause = 250 * time.Millisecond

// senders chooses who sends each check-in of the demo's simulated school morning. One person in five uses a phone, with
// a sign-in and a location of their own. The others use the card reader at the school's gate.
type senders struct {
	gate   api.Client
	phones map[uint64]*phone
	queue  []*phone // the phones to sign in, in the order of their first check-ins
}

// phone is the phone of one person.
type phone struct {
	owner  api.User
	ready  chan struct{} // closed after the sign-in
	signIn *api.Client   // nil if the sign-in was refused
}

// newSenders returns the senders of some users. arrivals has their ids, in the order of their check-ins.
func newSenders(gate api.Client, users []api.User, arrivals []uint64) *senders {
	byID := make(map[uint64]api.User)
	for _, u := range users {
		byID[u.ID] = u
	}

	s := &senders{gate: gate, phones: make(map[uint64]*phone)}
	for _, id := range arrivals {
		if sample.UsesPhone(id) && s.phones[id] == nil {
			s.phones[id] = &phone{owner: byID[id], ready: make(chan struct{})}
			s.queue = append(s.queue, s.phones[id])
		}
	}
	return s
}

// findGate returns the client of the sample school's gate. If the school lacks that device or has revoked it, the
// administrator enters the check-ins instead.
func findGate(ctx context.Context, admin api.Client) (api.Client, error) {
	gate := admin
	gate.Token = sample.GateToken
	err := api.Await(ctx, func() error {
		// Test the token by looking up a check-in that does not exist. Only status 401 means that it is invalid.
		r, err := gate.Do(ctx, http.MethodGet, "/api/v1/checkins/"+api.NewKey(), "", nil)
		if err != nil {
			return err
		}
		if r.Status >= http.StatusInternalServerError {
			return fmt.Errorf("cannot check the token of the gate: %s", r)
		}
		if r.Status == http.StatusUnauthorized {
			gate = admin
		}
		return nil
	})
	return gate, err
}

// signInPhones signs in one phone after another, until all are ready or ctx ends.
func (s *senders) signInPhones(ctx context.Context, balancer api.Client, log *slog.Logger) {
	for _, p := range s.queue {
		account := sample.Person{Email: p.owner.Email, Role: p.owner.Role}.Account()
		signedIn, err := signIn(ctx, balancer, account.Email, account.Password)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			log.Info("cannot sign in a phone: its owner uses the gate", "user", p.owner.ID, "error", err)
		} else {
			p.signIn = &signedIn
		}
		close(p.ready)

		if clock.Sleep(ctx, clock.System{}, signInPause, nil) != nil {
			return
		}
	}
}

// signIn returns a client with a sign-in.
func signIn(ctx context.Context, balancer api.Client, login, password string) (signedIn api.Client, err error) {
	err = retry(ctx, func(ctx context.Context) error {
		signedIn, err = balancer.SignIn(ctx, login, password)
		return err
	})
	return signedIn, err
}

// retry repeats a request while the cluster cannot respond, because mornings run during failovers, too.
func retry(ctx context.Context, request func(context.Context) error) (err error) {
	timeout := api.Await(ctx, func() error {
		try, cancel := context.WithTimeout(ctx, tryTimeout)
		defer cancel()
		err = request(try)
		if p, ok := errors.AsType[*api.Problem](err); ok && p.Status < http.StatusInternalServerError {
			return nil // a refusal is final
		}
		return err
	})
	return cmp.Or(timeout, err)
}

// prepare returns the client and the body of a check-in. It waits for the sign-in of a phone.
func (s *senders) prepare(ctx context.Context, op *load.Op) (api.Client, api.CheckIn) {
	p := s.phones[op.User]
	if p == nil || !p.awaitSignIn(ctx) {
		return s.gate, api.CheckIn{Type: op.Type, UserID: op.User}
	}

	kind, _ := attendance.ParseKind(op.Type) // The crowd has only valid types.
	l := sample.PhoneLocation(op.User, 0, kind)
	body := api.CheckIn{Type: op.Type, LocationError: l.Error.String()}
	if l.Known {
		// The API takes degrees and metres.
		body.Latitude, body.Longitude = new(float64(l.LatE7)/1e7), new(float64(l.LonE7)/1e7)
		body.AccuracyM = new(float64(l.AccuracyCM) / 100)
	}
	return *p.signIn, body
}

// awaitSignIn waits for the sign-in, and reports whether it has succeeded.
func (p *phone) awaitSignIn(ctx context.Context) bool {
	select {
	case <-p.ready:
		return p.signIn != nil
	case <-ctx.Done():
		return false
	}
}
