// Package revoke tests that revocations and erasures survive faults. During a chaos run, it revokes permissions and
// erases people. It then verifies on every node that neither the permissions nor the erased data reappear.
//
// Its test users are created before the load starts, and the users to be erased are deactivated by then. An erasure
// therefore never changes an event that the run compares.
package revoke

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/clock"
)

// MaxRounds bounds the rounds of a run. A round revokes one administrator and erases one student. With this bound, the
// events about all these students fit in one page of the log.
const MaxRounds = 30

const (
	probeEvery   = 150 * time.Millisecond // at each node
	probeTimeout = 3 * time.Second
)

// way is a way to revoke an administrator or to erase a student: an API request about that user.
type way struct {
	name, method, path string // path is relative to the user's URL
	body               any
}

var (
	deactivation = way{"deactivation", http.MethodDelete, "", nil}
	erasure      = way{"erasure", http.MethodPost, "/erase", nil}
	revocations  = []way{
		deactivation,
		{"change of role", http.MethodPatch, "", map[string]string{"role": "student"}},
		{"end of all sessions", http.MethodDelete, "/sessions", nil},
	}
)

// person is an administrator whose permissions are revoked, or a student who is erased.
type person struct {
	api.User
	way   way
	key   string // idempotency key of that request
	token string // the administrator's session token
}

func (p person) path() string { return fmt.Sprint("/api/v1/users/", p.ID) }

func (p person) isErased() bool { return p.way.name == erasure.name }

// Counts is the progress of a run.
type Counts struct {
	Revoked int `json:"revoked"`
	Refused int `json:"refused"` // changes that revoked administrators have tried
	Erased  int `json:"erased"`
	Absent  int `json:"absent"` // strong reads that lacked the data of an erased person
}

// Faults describes the violations: revoked permissions that still work, and erased data that is still visible.
type Faults struct{ Rights, Erasures []string }

// People contains the users that a run revokes and erases. Counts may be called concurrently with the other methods.
type People struct {
	all       []person // for each round an administrator, and then a student
	after     uint64   // newest event before the first student
	tag       string   // random text that identifies the people of this run
	dismissed bool

	mu     sync.Mutex
	done   int // all[:done] are revoked or erased, and the cluster has confirmed it
	counts Counts
	faults Faults

	end context.CancelFunc
	wg  sync.WaitGroup
}

// CreateAdministrators creates one administrator for each round, and signs them in. The caller must call Dismiss at the
// end, even after an error.
func (p *People) CreateAdministrators(ctx context.Context, admin api.Client, rounds int) error {
	p.tag = rand.Text()
	for i := range rounds {
		user := api.NewUser{
			Name: fmt.Sprint("Chaos administrator ", i+1), Email: fmt.Sprintf("%s-a%d@chaos.example", p.tag, i),
			Role: "admin", Password: rand.Text(),
		}
		created, err := addUser(ctx, admin, user)
		if err != nil {
			return err
		}
		p.all = append(p.all, person{User: created, way: revocations[i%len(revocations)], key: api.NewKey()})
		if err := api.Await(ctx, func() error {
			session, err := admin.SignIn(ctx, user.Email, user.Password)
			if err != nil {
				return err
			}
			p.all[i].token = session.Token
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// CreateStudents creates a person to erase for each administrator. after is the sequence number of the newest event. No
// other client may cause an event during the call.
func (p *People) CreateStudents(ctx context.Context, admin api.Client, after uint64) error {
	p.after = after
	for i := range len(p.all) {
		name := fmt.Sprintf("%s-%02d", p.tag, i)
		user := api.NewUser{Name: "Chaos " + name, Email: name + "@chaos.example", Role: "student"}
		created, err := addUser(ctx, admin, user)
		if err != nil {
			return err
		}
		student := person{User: created, way: erasure, key: api.NewKey()}
		if err := send(ctx, admin, student, deactivation, api.NewKey()); err != nil {
			return err
		}
		// Place the student right after the administrator of the same round.
		p.all = slices.Insert(p.all, 2*i+1, student)
	}
	return p.checkVisible(ctx, admin)
}

func addUser(ctx context.Context, admin api.Client, user api.NewUser) (created api.User, err error) {
	key := api.NewKey()
	err = api.Await(ctx, func() (err error) {
		created, err = admin.AddUser(ctx, key, user)
		return err
	})
	if err != nil {
		return created, fmt.Errorf("create %s: %w", user.Name, err)
	}
	return created, nil
}

// send repeats a request about a person under one key, until it succeeds.
func send(ctx context.Context, admin api.Client, who person, w way, key string) error {
	if err := api.Await(ctx, func() error {
		ctx, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()
		return admin.Call(ctx, w.method, who.path()+w.path, key, w.body, nil)
	}); err != nil {
		return fmt.Errorf("%s of user %d: %w", w.name, who.ID, err)
	}
	return nil
}

// Start begins each round at its time, and probes the nodes until Stop.
func (p *People) Start(admin api.Client, nodes map[string]api.Client, times []time.Time) {
	ctx, end := context.WithCancel(context.Background())
	p.end = end
	p.wg.Go(func() {
		for i := range p.all {
			// Each round has two people, who share its time.
			due := clock.Sleep(ctx, clock.System{}, time.Until(times[i/2]), nil) == nil
			if !due || p.revokeNext(ctx, admin) != nil {
				return // Stop was called, and Check does the rest
			}
		}
	})
	for name, at := range nodes {
		p.wg.Go(func() {
			for n := 0; clock.Sleep(ctx, clock.System{}, probeEvery, nil) == nil; n++ {
				if who, ok := p.pick(n); ok {
					_ = p.probe(ctx, name, at, who) // a node need not respond during faults
				}
			}
		})
	}
}

// revokeNext revokes or erases the next person. Only one goroutine calls it at a time.
func (p *People) revokeNext(ctx context.Context, admin api.Client) error {
	who := p.all[p.done]
	if err := send(ctx, admin, who, who.way, who.key); err != nil {
		return err
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.done++
	if who.isErased() {
		p.counts.Erased++
	} else {
		p.counts.Revoked++
	}
	return nil
}

// pick returns the person for the n-th probe. It cycles through the last two rounds, because a node that was down is
// most likely to have missed those.
func (p *People) pick(n int) (who person, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.done == 0 {
		return who, false
	}
	return p.all[p.done-1-n%min(p.done, 4)], true // Two rounds have four people.
}

// Stop ends what Start has begun.
func (p *People) Stop() {
	p.end()
	p.wg.Wait()
}

// Counts returns the counts so far.
func (p *People) Counts() Counts {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.counts
}

// Dismiss deactivates the administrators, so that the cluster does not count them when it protects its last
// administrator. Only the first call has an effect.
func (p *People) Dismiss(ctx context.Context, admin api.Client) error {
	if p.dismissed {
		return nil
	}
	p.dismissed = true
	for _, who := range p.all {
		if who.isErased() {
			continue
		}
		if err := send(ctx, admin, who, deactivation, api.NewKey()); err != nil {
			return fmt.Errorf("cannot deactivate the administrators of the run: %w", err)
		}
	}
	return nil
}
