package auth

import (
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// This file limits the rate of requests with token buckets, so that a stuck or hostile client cannot fill the Raft log.
// For example, a pupil's account may send 120 writes at once, and then two per second.

// limit allows burst requests at once, and one more after each interval.
type limit struct {
	burst int
	every time.Duration
}

// wait returns how long the next request must wait. A token bucket is stored as the time at which it is full again, and
// each request moves that time forward by l.every. For example, with a burst of 10 and one token per second, a bucket
// that is full in 9 s has one token left, and one that is full in 12 s needs a wait of 3 s.
func (l limit) wait(now, full time.Time) time.Duration {
	return max(0, full.Sub(now)-time.Duration(l.burst-1)*l.every)
}

// maxBuckets bounds the memory that untrusted clients can fill.
const maxBuckets = 20_000

// rates limits the requests that may change data, for each kind of caller. Without these limits, an automated or stuck
// client could fill the log, because duplicates are events too. A tablet at a gate sends the check-ins of a whole
// school, and an administrator may run automated clients, so their limits are higher.
var rates = [access.Kinds]limit{
	access.Student: {burst: 120, every: 500 * time.Millisecond},
	access.Teacher: {burst: 300, every: 200 * time.Millisecond},
	access.Admin:   {burst: 2_000, every: 10 * time.Millisecond},
	access.Device:  {burst: 5_000, every: 2 * time.Millisecond},
	access.Display: {burst: 10, every: time.Second},
	access.Gate:    {burst: 10, every: time.Second},
	access.Kiosk:   {burst: 2_000, every: 100 * time.Millisecond},

	access.Guardian: {burst: 30, every: 2 * time.Second},
}

// rateLimiter keeps a token bucket for each key.
type rateLimiter[K comparable] struct {
	mu      sync.Mutex
	full    map[K]time.Time // when the bucket is full again
	sweepAt int             // number of buckets at which full ones are removed
}

func newRateLimiter[K comparable]() *rateLimiter[K] {
	return &rateLimiter[K]{full: make(map[K]time.Time), sweepAt: maxBuckets}
}

// take uses one token, or returns how long to wait for one.
func (l *rateLimiter[K]) take(now time.Time, who K, by limit) (wait time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	full := later(l.full[who], now)
	if wait = by.wait(now, full); wait > 0 {
		return wait
	}
	if len(l.full) >= l.sweepAt {
		maps.DeleteFunc(l.full, func(_ K, full time.Time) bool { return !full.After(now) })
		l.sweepAt = max(maxBuckets, 2*len(l.full)) // The remaining buckets are in use, so sweep later.
	}
	l.full[who] = full.Add(by.every)
	return 0
}

// rescueRate is the extra rate that each sign-in has on the routes marked Route.Rescue, after its user has reached the
// rate limit. The user can thus still sign out a thief who floods the server from a stolen sign-in.
var rescueRate = limit{burst: 1, every: time.Second}

// checkRate refuses a request that comes too soon. Reading has no limit.
func (a *Authenticator) checkRate(r *web.Request, route *Route, c *access.Caller) error {
	if c == nil || !isWrite(r.HTTP.Method) {
		return nil
	}
	who := c.Principal()
	if c.APIToken != 0 { // an API client must not use up the rate that its owner needs to revoke it
		who = attendance.Principal{Kind: attendance.DevicePrincipal, ID: c.APIToken}
	}
	wait := a.rates.take(r.Began, who, rates[c.Kind()])
	if wait > 0 && route.Rescue && c.HasSignIn() {
		wait = a.rescues.take(r.Began, c.Claims().ID, rescueRate)
	}
	if wait == 0 {
		return nil
	}
	return rateLimited(wait, "This account sends too many requests. Nothing was done. Wait before the next one.")
}

// queueRate keeps one user from filling the log, or the sign-in queue, which replicates sign-ins and sign-outs in the
// background. Sign-ins and sign-outs count separately.
var queueRate = limit{burst: 20, every: time.Minute}

// queueUse is the rate limit key for the commands of one kind that a user adds to the sign-in queue.
type queueUse struct {
	user uint64
	op   attendance.Op
}

// admitToQueue counts a command of a user, and reports whether it may enter the sign-in queue.
func (a *Authenticator) admitToQueue(user uint64, op attendance.Op) bool {
	if a.queueUses.take(a.Clock.Now(), queueUse{user, op}, queueRate) > 0 {
		a.Log.Info("cannot replicate a sign-in or sign-out: too many of one user", "command", op, "user", user)
		return false
	}
	return true
}

// rateLimited returns the problem of a request that may be repeated after a wait.
func rateLimited(wait time.Duration, detail string) error {
	p := problem.New(problem.CodeRateLimited, detail)
	p.Retry = wait
	return p
}

func tooManyAttempts(wait time.Duration) error {
	return rateLimited(wait, "Wait before the next attempt.")
}

// networkOf returns the network that counts as one client: a single IPv4 address, or the /64 prefix of an IPv6 address,
// because one household has a whole /64.
func networkOf(from netip.Addr) netip.Prefix {
	return netip.PrefixFrom(from, min(from.BitLen(), 64)).Masked()
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
