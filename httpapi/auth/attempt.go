package auth

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/problem"
)

// source is the origin of sign-in attempts: either an account's own browsers, or a network. All other known browsers in
// a network count as one source, because an attacker can collect cookies.
type source struct {
	owner   uint64
	network netip.Prefix
	known   bool // the browser has signed in before
	outside bool // at the outside listener
	exposed bool // see home.MayBeStranger
}

// attempt identifies the attempts of one source on one account.
type attempt struct {
	source
	user    uint64
	login   string               // folded; only if no user has it
	browser attendance.SessionID // only for the account's own browsers

	// These fields are set only for an untrusted client; see [attempt.isStranger].
	epoch  uint64 // of the user's sessions, so that a new password starts with new counts
	wasOwn bool   // the browser was the account's own in an earlier epoch
}

// Limits of failed sign-ins. Each failure counts for its attempt, and for its source. When the source has reached its
// limit, each attempt still has a reserve: a school shares one address with the phone that attacks it.
var (
	perAttempt = limit{burst: 10, every: 12 * time.Second} // 5 per minute
	perSource  = limit{burst: 120, every: 2 * time.Second} // 30 per minute
	reserve    = limit{burst: 3, every: 10 * time.Minute}
)

// Limits of failed sign-ins from the internet, where addresses are plenty. A visitor has perVisitor in the place of
// perAttempt, and all new browsers together have perAccount. That is five times as much, so one visitor cannot use it
// up. The account's own browsers and the school's network never count there.
var (
	perVisitor = limit{burst: 10, every: 5 * time.Minute}
	perAccount = limit{burst: 50, every: time.Minute}
)

// bucket identifies the failed sign-ins that count towards one limit.
type bucket struct {
	limit
	attempt
}

func (at attempt) buckets() (own, shared, reserved bucket) {
	own = bucket{perAttempt, at}
	if at.isStranger() {
		own.limit = perVisitor
	}
	return own, bucket{perSource, attempt{source: at.source}}, bucket{reserve, at}
}

// isStranger reports whether an attempt may come from the internet, and comes from a browser other than the account's
// own.
func (at attempt) isStranger() bool { return at.exposed && at.owner == 0 }

// accountBucket returns the bucket that counts the failures of all untrusted clients on the attempt's account. The
// account's former browsers use a separate bucket, so that guessing cannot lock a person out after a password reset.
func (at attempt) accountBucket() bucket {
	return bucket{perAccount, attempt{user: at.user, login: at.login, epoch: at.epoch, wasOwn: at.wasOwn}}
}

// failures counts failed sign-ins.
type failures struct {
	mu    sync.Mutex
	until map[bucket]time.Time // when all failures are forgotten; each adds one interval
}

func newFailures() *failures { return &failures{until: make(map[bucket]time.Time)} }

// wait returns how long an attempt must wait.
func (f *failures) wait(now time.Time, at attempt) time.Duration {
	own, shared, reserved := at.buckets()
	f.mu.Lock()
	defer f.mu.Unlock()
	wait := max(f.waitFor(now, own), min(f.waitFor(now, shared), f.waitFor(now, reserved)))
	if at.isStranger() {
		wait = max(wait, f.waitFor(now, at.accountBucket()))
	}
	return wait
}

func (f *failures) waitFor(now time.Time, b bucket) time.Duration {
	return b.wait(now, later(f.until[b], now))
}

// add counts a failure, and returns the buckets that have it.
func (f *failures) add(now time.Time, at attempt) []bucket {
	own, shared, reserved := at.buckets()
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.until) >= maxBuckets-2 {
		f.sweep(now)
	}
	charged := shared
	if f.waitFor(now, shared) > 0 {
		charged = reserved
	}
	counted := []bucket{own, charged}
	if at.isStranger() {
		counted = append(counted, at.accountBucket())
	}
	for _, b := range counted {
		f.until[b] = later(f.until[b], now).Add(b.every)
	}
	return counted
}

// forgive undoes add.
func (f *failures) forgive(counted []bucket) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, b := range counted {
		if until, ok := f.until[b]; ok {
			f.until[b] = until.Add(-b.every)
		}
	}
}

// sweep frees a quarter of the buckets. Those of users and sources go last, so that a flood of invented logins
// leaves their counts intact.
func (f *failures) sweep(now time.Time) {
	for _, expendable := range []func(bucket, time.Time) bool{
		func(_ bucket, until time.Time) bool { return !until.After(now) },
		func(b bucket, _ time.Time) bool { return b.login != "" },
		func(b bucket, _ time.Time) bool { return b.user != 0 && b.limit != perAccount },
		func(b bucket, _ time.Time) bool { return b.limit != perAccount },
		func(bucket, time.Time) bool { return true },
	} {
		maps.DeleteFunc(f.until, func(b bucket, until time.Time) bool {
			return len(f.until) > maxBuckets*3/4 && expendable(b, until)
		})
	}
}

// waitingPerHasher bounds the requests that wait at a limiter.
const waitingPerHasher = 128

// waitingOutside bounds the visitors that wait for the hashers of the outside.
const waitingOutside = 32

// hashers limits how many passwords are hashed concurrently. Equal attempts share one hasher, and one source may use
// half of all hashers. A flood therefore queues behind itself, and delays other requests by only a few hashes. All
// requests from outside share a quarter of the hashers, with pauses. On a public server, untrusted clients wait in a
// separate queue, so that they cannot fill the queue that an account's own browser uses.
type hashers struct {
	clock     clock.Clock
	byAttempt *password.Limiters[attempt]
	bySource  *password.Limiters[source]
	outside   *password.Limiter
	strangers *password.Limiter
	all       *password.Limiter
}

func newHashers(n int, c clock.Clock) hashers {
	half := max(1, n/2)
	return hashers{
		clock:     c,
		byAttempt: password.NewLimiters[attempt](1, waitingPerHasher),
		bySource:  password.NewLimiters[source](half, waitingPerHasher*half),
		outside:   password.NewLimiter(max(1, n/4), waitingOutside),
		strangers: password.NewLimiter(n, waitingPerHasher*n),
		all:       password.NewLimiter(n, waitingPerHasher*n),
	}
}

// do calls f when it is the turn of an attempt.
func (h hashers) do(ctx context.Context, at attempt, f func() error) error {
	inAll := func() error { return h.all.Do(ctx, f) }
	return orOverloaded(h.byAttempt.Do(ctx, at, func() error {
		return h.bySource.Do(ctx, at.source, func() error {
			if at.outside {
				return h.outside.Do(ctx, func() error { return h.withPause(ctx, inAll) })
			}
			if at.isStranger() {
				return h.strangers.Do(ctx, inAll)
			}
			return inAll()
		})
	}))
}

// maxPause bounds the pause after a hash, because the clock may have jumped meanwhile.
const maxPause = 2 * time.Second

// withPause calls f, and then waits twice as long as that took. So a flood gets a third of a core, on a slow machine
// too. A client that disconnects does not shorten the pause.
func (h hashers) withPause(ctx context.Context, f func() error) error {
	began := h.clock.Now()
	err := f()
	if pause := min(2*h.clock.Now().Sub(began), maxPause); pause > 0 {
		return cmp.Or(clock.Sleep(context.WithoutCancel(ctx), h.clock, pause, nil), err)
	}
	return err
}

// orOverloaded replaces the errors of a limiter by their problem.
func orOverloaded(err error) error {
	if errors.Is(err, password.ErrBusy) || errors.Is(err, context.DeadlineExceeded) {
		return problem.New(problem.CodeOverloaded, "Too many people are signing in. Try again in a moment.").Because(err)
	}
	return err
}
