package auth

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/internal/clock"
)

func requestFrom(address string) *web.Request {
	return &web.Request{IsOutside: true, HTTP: &http.Request{Header: http.Header{"X-Forwarded-For": {address}}}}
}

func TestSlowRequestsOfOneVisitorLeaveRoomForOthers(t *testing.T) {
	share, held := NewShare(), 0
	var hold func() error
	hold = func() error {
		held++
		if err := share.Do(requestFrom("203.0.113.1"), hold); !errors.Is(err, ErrOverShare) {
			return err
		}
		return share.Do(requestFrom("203.0.113.2"), func() error { return nil })
	}

	err := share.Do(requestFrom("203.0.113.1"), hold)
	if err != nil || held != maxRunningPerVisitor || len(share.running) != 0 {
		t.Errorf("held %d requests, %d visitors are left: %v", held, len(share.running), err)
	}
}

func TestManyVisitorsDisplaceNoCountOfAnAccount(t *testing.T) {
	f, now := newFailures(), time.Unix(1_800_000_000, 0)
	from := func(n int) source {
		address := netip.AddrFrom4([4]byte{198, 18, byte(n >> 8), byte(n)})
		return source{network: networkOf(address), outside: true, exposed: true}
	}
	for n := range perAccount.burst {
		f.add(now, attempt{source: from(n), user: 1})
	}

	for n := range 2 * maxBuckets {
		f.add(now, attempt{source: from(n), login: fmt.Sprint(n)})
	}
	if wait := f.wait(now, attempt{source: from(60_000), user: 1}); wait == 0 || len(f.until) > maxBuckets {
		t.Errorf("a new visitor waits %s, with %d buckets", wait, len(f.until))
	}
}

func TestOutsideHashesForAThirdOfTheTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const took = 40 * time.Millisecond
		h, began := newHashers(1, clock.System{}), time.Now()
		hash := func(at attempt) {
			err := h.do(t.Context(), at, func() error { return clock.Sleep(t.Context(), h.clock, took, nil) })
			if err != nil {
				t.Error(err)
			}
		}

		var flood sync.WaitGroup
		for n := range 10 {
			flood.Go(func() { hash(attempt{source: source{owner: uint64(n + 1), outside: true}}) })
		}
		synctest.Wait()
		hash(attempt{user: 1})
		atSchool := time.Since(began)
		flood.Wait()

		if all := time.Since(began); atSchool != 2*took || all != 30*took {
			t.Errorf("the school waited %s, and the flood took %s", atSchool, all)
		}
	})
}

func TestPagesFromOutsideTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turns := NewTurns(1, clock.System{})
		// flood sends requests at once, and returns how many were served, and when the last one ended.
		flood := func(requests int, each time.Duration) (served int, took time.Duration) {
			began, results := time.Now(), make(chan error, requests)
			for range requests {
				serve := func() error { return clock.Sleep(t.Context(), turns.clock, each, nil) }
				go func() { results <- turns.Do(t.Context(), serve) }()
			}
			for range requests {
				if err := <-results; !errors.Is(err, ErrOverShare) {
					served++
				}
			}
			return served, time.Since(began)
		}

		if served, took := flood(200, 30*time.Millisecond); served != 67 || took != 67*30*time.Millisecond {
			t.Errorf("%d dear pages were served in %s", served, took)
		}
		if served, took := flood(3, time.Minute); served != 3 || took != time.Minute+2*turnLength {
			t.Errorf("%d slow downloads were served in %s", served, took)
		}
	})
}
