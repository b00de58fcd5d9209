package demo

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/node/sample"
)

const (
	maxPhones = 150

	// codeLength is the length of the code in the link. It has 30 random bits, and is short enough to type.
	codeLength = 6

	// A phone may send phoneBurst requests at once, and then phoneRate per second. An open page needs fewer than one.
	phoneBurst, phoneRate = 60, 3

	joinTimeout = 20 * time.Second
)

var errFull = errors.New("the demo is full")

// audience lets the people in a room check in with their own phones, during a presentation of the demo. They scan a QR
// code, and each phone acts as a different sample pupil.
//
// The demo signs each pupil in, and keeps the sign-in to itself. A phone has only a random cookie, which means nothing
// to a node. The methods of audience may be called concurrently.
type audience struct {
	host     string     // host and port at which phones reach the listener
	code     string     // the secret in the link; new at each start of the demo
	pupils   []uint64   // ids of the pupils for phones; the rest of the demo never checks them in
	balancer api.Client // client of the load balancer, without a sign-in
	log      *slog.Logger

	opening sync.Mutex // held while open reads the pupils; guards isOpen
	isOpen  bool

	mu     sync.Mutex
	free   []api.User       // pupils without a phone, in the order in which phones get them
	seats  map[string]*seat // the pupil of each phone, by the phone's cookie
	counts audienceCounts
}

// seat is the pupil of one phone.
type seat struct {
	pupil   api.User
	limiter *rate.Limiter
	token   string // the pupil's sign-in token; "" until the sign-in. Guarded by audience.mu.
}

// newAudience returns an audience whose phones reach the demo at host. balancer is the URL of the load balancer.
func newAudience(host, balancer string, school *sample.School, log *slog.Logger) *audience {
	return &audience{
		host: host, code: strings.ToLower(rand.Text()[:codeLength]), pupils: audiencePupils(school),
		balancer: api.Client{HTTP: api.NewHTTP(nil), Base: balancer}, log: log, seats: make(map[string]*seat),
	}
}

// audiencePupils returns the ids of maxPhones pupils, taken from the classes in turn. It omits the sample classes that
// begin early, whose pupils have already arrived.
//
// The pupils are set aside before any phone joins. Otherwise the simulated [Morning] would check them in during its
// first round, and the first press on a phone would be a duplicate.
func audiencePupils(school *sample.School) (ids []uint64) {
	classes := slices.DeleteFunc(slices.Clone(school.Groups), func(g sample.Group) bool { return g.Early })
	for i := range maxPhones {
		round, class := i/len(classes), i%len(classes)
		members := classes[class].Members[1:] // Skip the first pupil, whom the demo's sign-in page offers.
		// Each class starts at another position, because sample pupils at the same position share a family name.
		ids = append(ids, members[(round+4*class)%len(members)])
	}
	return ids
}

// setAside returns the ids of the pupils who are reserved for the phones. It returns nil if a is nil.
func (a *audience) setAside() []uint64 {
	if a == nil {
		return nil
	}
	return a.pupils
}

// link returns the URL at which a phone joins. It returns "" if a is nil.
func (a *audience) link() string {
	if a == nil {
		return ""
	}
	return "http://" + a.host + "/" + a.code
}

// join signs a pupil in for a phone, or returns errFull. A phone that joins again keeps its pupil.
func (a *audience) join(ctx context.Context, phone string) error {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	if err := a.open(ctx); err != nil {
		return fmt.Errorf("cannot read the sample pupils: %w", err)
	}

	// Take a free pupil and sign that pupil in. If the sign-in is refused, try the next pupil.
	for {
		if _, ok := a.joined(phone); ok {
			return nil
		}
		s, err := a.takeSeat(phone)
		if err != nil {
			return err
		}
		account := sample.Person{Email: s.pupil.Email, Role: s.pupil.Role}.Account()
		signedIn, err := signIn(ctx, a.balancer, account.Email, account.Password)
		if isUnauthorized(err) { // The presenter has changed this pupil's password.
			a.leave(phone)
			continue
		}
		if err != nil {
			return err
		}

		a.mu.Lock()
		s.token = signedIn.Token
		a.mu.Unlock()
	}
}

func isUnauthorized(err error) bool {
	p, ok := errors.AsType[*api.Problem](err)
	return ok && p.Status == http.StatusUnauthorized
}

// open reads the pupils, unless an earlier call has succeeded. It needs no quorum.
func (a *audience) open(ctx context.Context) error {
	a.opening.Lock()
	defer a.opening.Unlock()
	if a.isOpen {
		return nil
	}

	admin, err := signIn(ctx, a.balancer, sample.Admin().Email, sample.Admin().Password)
	if err != nil {
		return err
	}
	err = retry(ctx, func(ctx context.Context) error {
		cluster, err := admin.Cluster(ctx)
		if err != nil {
			return err
		}
		free, err := readFreePupils(ctx, admin, a.pupils)
		if err != nil {
			return err
		}

		a.mu.Lock()
		defer a.mu.Unlock()
		a.free, a.counts.seq = free, cluster.Self().Seq
		return nil
	})
	a.isOpen = err == nil
	return err
}

// readFreePupils returns the active pupils with the given ids, ordered by their last check-in, oldest first. After a
// rehearsal and a restart, the first phones therefore get pupils that the rehearsal did not use. Pupils on leave come
// last.
func readFreePupils(ctx context.Context, admin api.Client, ids []uint64) ([]api.User, error) {
	users, err := admin.Users(ctx)
	if err != nil {
		return nil, err
	}
	onLeave, err := admin.OnLeave(ctx)
	if err != nil {
		return nil, err
	}
	const schoolDay = 12 * time.Hour
	now := time.Now()
	records, err := admin.RecordsSince(ctx, now.Add(-schoolDay))
	if err != nil {
		return nil, err
	}

	lastSeen := make(map[uint64]time.Time)
	for _, r := range slices.Backward(records) {
		lastSeen[r.UserID] = r.Timestamp
	}
	for id := range onLeave {
		lastSeen[id] = now
	}
	free := slices.DeleteFunc(users, func(u api.User) bool {
		return !u.Active || u.Role != "student" || !slices.Contains(ids, u.ID)
	})
	slices.SortFunc(free, func(x, y api.User) int {
		return cmp.Or(lastSeen[x.ID].Compare(lastSeen[y.ID]), slices.Index(ids, x.ID)-slices.Index(ids, y.ID))
	})
	return free, nil
}

// takeSeat returns the seat of a phone. A new phone gets the next free pupil, or errFull.
func (a *audience) takeSeat(phone string) (*seat, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if s := a.seats[phone]; s != nil {
		return s, nil
	}
	if len(a.free) == 0 {
		return nil, errFull
	}

	s := &seat{pupil: a.free[0], limiter: rate.NewLimiter(phoneRate, phoneBurst)}
	a.seats[phone], a.free = s, a.free[1:]
	return s, nil
}

// joined returns a copy of a phone's seat, and reports whether its pupil is signed in.
func (a *audience) joined(phone string) (seat, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := a.seats[phone]
	if s == nil {
		return seat{}, false
	}
	return *s, s.token != ""
}

// leave forgets a phone whose pupil can no longer be used. No other phone gets that pupil.
func (a *audience) leave(phone string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.seats, phone)
}

// close releases the connections to the load balancer. It does nothing if a is nil.
func (a *audience) close() {
	if a != nil {
		a.balancer.HTTP.CloseIdleConnections()
	}
}
