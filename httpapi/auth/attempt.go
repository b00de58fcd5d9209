package auth

import (
	"context"
	"errors"
	"maps"
	"net/netip"
	"sync"
	"time"

	"hadir/attendance"
	"hadir/school/access/password"
	"hadir/school/problem"
)

// source is where attempts to sign in come from: the account's own browsers, or else a network. The other known
// browsers of a network are one source together, because an attacker can collect cookies.
type source struct {
	owner   uint64
	network netip.Prefix
	known   bool // the browser has signed in before
}

// attempt identifies the attempts of one source on one account.
type attempt struct {
	source
	user    uint64
	login   string               // folded; only if no user has it
	browser attendance.SessionID // only for the account's own browsers
}

// Limits of failed sign-ins. Each failure counts for its attempt, and for its source. When the source has reached its
// limit, each attempt still has a reserve: a school shares one address with the phone that attacks it.
var (
	perAttempt = limit{burst: 10, every: 12 * time.Second} // 5 per minute
	perSource  = limit{burst: 120, every: 2 * time.Second} // 30 per minute
	reserve    = limit{burst: 3, every: 10 * time.Minute}
)

// bucket identifies the failures that count for one limit.
type bucket struct {
	limit
	attempt
}

func (at attempt) buckets() (own, shared, reserved bucket) {
	return bucket{perAttempt, at}, bucket{perSource, attempt{source: at.source}}, bucket{reserve, at}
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
	return max(f.waitFor(now, own), min(f.waitFor(now, shared), f.waitFor(now, reserved)))
}

func (f *failures) waitFor(now time.Time, b bucket) time.Duration {
	return b.wait(now, later(f.until[b], now))
}

// add counts a failure, and returns the buckets that have it.
func (f *failures) add(now time.Time, at attempt) []bucket {
	own, shared, reserved := at.buckets()
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.until) >= maxBuckets-1 {
		f.sweep(now)
	}
	charged := shared
	if f.waitFor(now, shared) > 0 {
		charged = reserved
	}
	counted := []bucket{own, charged}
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
		func(b bucket, _ time.Time) bool { return b.user != 0 },
		func(bucket, time.Time) bool { return true },
	} {
		maps.DeleteFunc(f.until, func(b bucket, until time.Time) bool {
			return len(f.until) > maxBuckets*3/4 && expendable(b, until)
		})
	}
}

// waitingPerHasher bounds the requests that wait at a limiter.
const waitingPerHasher = 128

// hashers bounds the passwords that are hashed at a time: one for equal attempts, half of all for a source. So a flood
// waits behind itself, and delays other requests by a few hashes.
type hashers struct {
	byAttempt *password.Limiters[attempt]
	bySource  *password.Limiters[source]
	all       *password.Limiter
}

func newHashers(n int) hashers {
	half := max(1, n/2)
	return hashers{
		byAttempt: password.NewLimiters[attempt](1, waitingPerHasher),
		bySource:  password.NewLimiters[source](half, waitingPerHasher*half),
		all:       password.NewLimiter(n, waitingPerHasher*n),
	}
}

// do calls f when it is the turn of an attempt.
func (h hashers) do(ctx context.Context, at attempt, f func() error) error {
	return orOverloaded(h.byAttempt.Do(ctx, at, func() error {
		return h.bySource.Do(ctx, at.source, func() error { return h.all.Do(ctx, f) })
	}))
}

// orOverloaded replaces the errors of a limiter by their problem.
func orOverloaded(err error) error {
	if errors.Is(err, password.ErrBusy) || errors.Is(err, context.DeadlineExceeded) {
		return problem.New(problem.CodeOverloaded, "Too many people are signing in. Try again in a moment.").Because(err)
	}
	return err
}
