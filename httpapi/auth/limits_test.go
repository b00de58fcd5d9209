package auth

import (
	"fmt"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

func guess(from netip.Addr, login string) attempt {
	return attempt{source: source{network: networkOf(from)}, login: attendance.Fold(login)}
}

func TestFailuresCountForAccountThenAddress(t *testing.T) {
	now := time.UnixMilli(1_770_000_000_000)
	school, elsewhere := netip.MustParseAddr("203.0.113.7"), netip.MustParseAddr("203.0.113.8")
	l := newFailures()
	for i := range perAttempt.burst {
		if wait := l.wait(now, guess(school, "Ani@x")); wait != 0 {
			t.Fatalf("attempt %d waits %s", i, wait)
		}
		l.add(now, guess(school, "ani@X"))
	}
	for account, want := range map[string]time.Duration{"ANI@x": perAttempt.every, "budi@x": 0} {
		if got := l.wait(now, guess(school, account)); got != want {
			t.Errorf("%s waits %s, want %s", account, got, want)
		}
	}
	if got := l.wait(now, guess(elsewhere, "ani@x")); got != 0 {
		t.Errorf("elsewhere one waits %s", got)
	}
	if got := l.wait(now.Add(perAttempt.every), guess(school, "ani@x")); got != 0 {
		t.Errorf("after its time one waits %s", got)
	}
	// Every account once: the address runs out.
	for i := range perSource.burst - perAttempt.burst {
		if wait := l.wait(now, guess(school, fmt.Sprint(i))); wait != 0 {
			t.Fatalf("account %d waits %s", i, wait)
		}
		l.add(now, guess(school, fmt.Sprint(i)))
	}
	for i := range reserve.burst {
		if wait := l.wait(now, guess(school, "another")); wait != 0 {
			t.Fatalf("attempt %d of the reserve waits %s", i, wait)
		}
		l.add(now, guess(school, "another"))
	}
	if got := l.wait(now, guess(school, "another")); got != perSource.every {
		t.Errorf("the address waits %s", got)
	}
	if got := l.wait(now.Add(time.Hour), guess(school, "another")); got != 0 {
		t.Errorf("an hour later it waits %s", got)
	}
}

// TestFailuresOfOneNetworkCountTogether: the addresses of one IPv6 network count as one.
func TestFailuresOfOneNetworkCountTogether(t *testing.T) {
	now := time.UnixMilli(1_770_000_000_000)
	l := newFailures()
	for i := range perAttempt.burst {
		l.add(now, guess(netip.MustParseAddr(fmt.Sprintf("2001:db8::%x", i+1)), "x"))
	}
	if l.wait(now, guess(netip.MustParseAddr("2001:db8::ffff:1"), "x")) == 0 {
		t.Error("the network may go on")
	}
	if l.wait(now, guess(netip.MustParseAddr("2001:db8:0:1::1"), "x")) != 0 {
		t.Error("its neighbour may not")
	}
}

// Untrusted clients cannot fill the memory.
func TestFailuresAreBounded(t *testing.T) {
	now := time.UnixMilli(1_770_000_000_000)
	l := newFailures()
	for i := range 3 * maxBuckets {
		l.add(now, guess(netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)}), fmt.Sprint(i)))
	}
	if n := len(l.until); n > maxBuckets+1 {
		t.Errorf("%d rows", n)
	}
}

// A school morning: 1 500 people sign in and check in behind one address within
// a minute, some of them mistype, and nobody waits.
func TestSchoolMorningIsNotLimited(t *testing.T) {
	now := time.UnixMilli(1_770_000_000_000)
	l, p := newFailures(), newRateLimiter[attendance.Principal]()
	gate := netip.MustParseAddr("203.0.113.7")
	for i := range uint64(1_500) {
		now = now.Add(40 * time.Millisecond)
		account := fmt.Sprint(i, "@x")
		attempts := 1
		if i%15 == 0 {
			attempts = 2 // 100 mistype
			l.add(now, guess(gate, account))
		}
		for range attempts {
			if wait := l.wait(now, guess(gate, account)); wait != 0 {
				t.Fatalf("person %d waits %s to sign in", i, wait)
			}
		}
		if wait := p.take(now, attendance.Principal{Kind: attendance.UserPrincipal, ID: i + 1}, rates[access.Student]); wait != 0 {
			t.Fatalf("person %d waits %s", i, wait)
		}
		// The tablet at the gate stands for all of them.
		if wait := p.take(now, attendance.Principal{Kind: attendance.DevicePrincipal, ID: 1}, rates[access.Device]); wait != 0 {
			t.Fatalf("the tablet waits %s for person %d", wait, i)
		}
	}
}

func TestInventedLoginsKeepTheFailuresOfUsers(t *testing.T) {
	now, l := time.UnixMilli(1_770_000_000_000), newFailures()
	for range perAttempt.burst {
		l.add(now, attempt{user: 1})
	}
	for i := range 5 * maxBuckets {
		l.add(now, attempt{login: fmt.Sprint(i)})
	}
	if got := l.wait(now, attempt{user: 1}); got != perAttempt.every {
		t.Errorf("the user waits %s", got)
	}
}

// Each of 300 parallel requests takes 50 ms of a simulated clock. One runs, 128 wait, the others are refused at once.
func TestFloodOfSignInsWaitsBehindItself(t *testing.T) {
	const hashTime = 50 * time.Millisecond
	for name, tc := range map[string]struct {
		accounts int // that the flood names
		other    attempt
	}{
		"another account at the address": {1, attempt{user: 1}},
		"a known browser":                {300, attempt{source: source{owner: 1}, user: 1}},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newHashers(1, clock.System{})
			hash := func(at attempt) error {
				return h.do(t.Context(), at, func() error {
					time.Sleep(hashTime) // stands for the hash; synctest advances its clock without waiting
					return nil
				})
			}
			var flood sync.WaitGroup
			var refused atomic.Int32
			for i := range 300 {
				flood.Go(func() {
					switch err := hash(attempt{login: fmt.Sprint(i % tc.accounts)}); {
					case problem.IsCode(err, problem.CodeOverloaded) && problem.Of(err).Status() == http.StatusServiceUnavailable:
						refused.Add(1)
					case err != nil:
						t.Errorf("%s: a waiting request got %v", name, err)
					}
				})
			}
			synctest.Wait()
			start := time.Now()
			if n := refused.Load(); n != 300-129 {
				t.Errorf("%s: %d requests of the flood were refused", name, n)
			}
			if err := hash(tc.other); err != nil || time.Since(start) > 2*hashTime {
				t.Errorf("%s took %s: %v", name, time.Since(start), err)
			}
			flood.Wait()
		})
	}
}

func TestRateLimiter(t *testing.T) {
	now := time.UnixMilli(1_770_000_000_000)
	p, a := newRateLimiter[attendance.Principal](), limit{burst: 3, every: time.Second}
	ani, budi := attendance.Principal{Kind: attendance.UserPrincipal, ID: 3}, attendance.Principal{Kind: attendance.DevicePrincipal, ID: 3}
	for _, c := range []struct {
		after time.Duration
		who   attendance.Principal
		wait  time.Duration
	}{
		{0, ani, 0}, {0, ani, 0}, {0, ani, 0}, {0, ani, time.Second}, {0, ani, time.Second}, {0, budi, 0},
		{900 * time.Millisecond, ani, 100 * time.Millisecond}, {100 * time.Millisecond, ani, 0}, {0, ani, time.Second},
		{time.Hour, ani, 0}, {0, ani, 0}, {0, ani, 0}, {0, ani, time.Second},
	} {
		now = now.Add(c.after)
		if got := p.take(now, c.who, a); got != c.wait {
			t.Errorf("%s at %s waits %s, want %s", c.who, now.UTC().Format(time.TimeOnly), got, c.wait)
		}
	}
	// Those who have been away are forgotten.
	for i := range uint64(3 * maxBuckets) {
		now = now.Add(time.Millisecond)
		p.take(now, attendance.Principal{Kind: attendance.UserPrincipal, ID: i}, a)
	}
	if n := len(p.full); n > maxBuckets+3_001 {
		t.Errorf("%d rows", n)
	}
	for k := range access.Kinds {
		if k != access.Guest && (rates[k].burst == 0 || rates[k].every == 0) {
			t.Errorf("%s has no pace", k)
		}
	}
}
