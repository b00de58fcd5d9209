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

// This file throttles password guessing, without letting an attacker lock out the owner of an account. That is hard
// because a whole school shares one IP address. For example, a pupil guesses a teacher's password over the school's
// Wi-Fi. The teacher's laptop and all other accounts must still be able to sign in.
//
// Each sign-in leaves a cookie in the browser; see browserCookie. A browser with the cookie of the account that it
// tries is that account's own browser, and its failures are counted separately. All other browsers are counted by their
// network.

// source is the origin of sign-in attempts: either the own browsers of one account, or a network. In a network, all
// browsers with the cookie of some other account count as one source, because an attacker can collect such cookies.
type source struct {
	owner   uint64 // the user, if the source is that user's own browsers; otherwise 0
	network netip.Prefix
	known   bool // the browser has signed in before
	outside bool // the request came from the internet through a tunnel
	exposed bool // the request may come from the internet, by tunnel or directly
}

// attempt identifies the attempts of one source on one account.
type attempt struct {
	source
	user    uint64
	login   string              // case-folded; set only if no user has this login
	browser attendance.SignInID // only for the account's own browsers

	// These fields are set only for an untrusted client; see [attempt.isStranger].
	epoch  uint64 // of the user's sign-ins, so that a new password starts with new counts
	wasOwn bool   // the browser was the account's own in an earlier epoch
}

// Limits of failed sign-ins. Each failure counts for its attempt, and for its source. When the source has reached its
// limit, it may still try each account at the rate of reserve. Otherwise one attacking phone would block the whole
// school, which shares its address.
var (
	perAttempt = limit{burst: 10, every: 12 * time.Second} // 5 per minute
	perSource  = limit{burst: 120, every: 2 * time.Second} // 30 per minute
	reserve    = limit{burst: 3, every: 10 * time.Minute}
)

// Limits of failed sign-ins from the internet, where an attacker can use many addresses. perVisitor replaces perAttempt
// for each network. perAccount limits all networks together on one account. It is five times as large, so one visitor
// cannot use it up. Neither applies to the account's own browsers, or to requests that cannot come from the internet.
var (
	perVisitor = limit{burst: 10, every: 5 * time.Minute}
	perAccount = limit{burst: 50, every: time.Minute}
)

// bucket identifies the failed sign-ins that count towards one limit.
type bucket struct {
	limit
	attempt
}

// buckets returns the buckets of an attempt: its own, the bucket that it shares with all attempts from its source, and
// the reserve that applies once the shared bucket is used up.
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
	// The attempt needs room in its own bucket, and in either the shared bucket or the reserve.
	wait := max(f.waitFor(now, own), min(f.waitFor(now, shared), f.waitFor(now, reserved)))
	if at.isStranger() {
		wait = max(wait, f.waitFor(now, at.accountBucket()))
	}
	return wait
}

func (f *failures) waitFor(now time.Time, b bucket) time.Duration {
	return b.wait(now, later(f.until[b], now))
}

// add counts a failure, and returns the buckets that it was counted in.
func (f *failures) add(now time.Time, at attempt) []bucket {
	own, shared, reserved := at.buckets()
	f.mu.Lock()
	defer f.mu.Unlock()
	// One failure adds up to three buckets.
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

// sweep deletes buckets until a quarter of maxBuckets is free. It deletes expired buckets first, and then those of
// unknown logins, so that a flood of invented logins leaves the counts of real users and of sources intact.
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

// waitingPerHasher bounds the requests that wait at a limiter, for each hasher. A hasher is the permission to compute
// one password hash at a time.
const waitingPerHasher = 128

// waitingOutside bounds the requests from the outside listener that wait for a hasher.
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

// withPause calls f, and then waits twice as long as f took. A flood therefore keeps each hasher busy for only a third
// of the time, however slow the machine is. A client that disconnects does not shorten the pause.
func (h hashers) withPause(ctx context.Context, f func() error) error {
	began := h.clock.Now()
	err := f()
	if pause := min(2*h.clock.Now().Sub(began), maxPause); pause > 0 {
		return cmp.Or(clock.Sleep(context.WithoutCancel(ctx), h.clock, pause, nil), err)
	}
	return err
}

// orOverloaded converts the errors of a full or slow limiter into the problem "overloaded". It returns other errors
// unchanged.
func orOverloaded(err error) error {
	if errors.Is(err, password.ErrBusy) || errors.Is(err, context.DeadlineExceeded) {
		return problem.New(problem.CodeOverloaded, "Too many people are signing in. Try again in a moment.").Because(err)
	}
	return err
}
