package transport

import (
	"errors"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

// The sleeps in these tests advance virtual time. They model the link, and raft's pause between heartbeats.

func TestLeaseIsExtendedOnlyByTheSlack(t *testing.T) {
	for slack, want := range map[time.Duration]time.Duration{0: 0, time.Second: time.Second - heartbeatWait} {
		synctest.Test(t, func(t *testing.T) {
			var sent atomic.Int32
			silent := func() beatResult {
				sent.Add(1)
				time.Sleep(5 * time.Second)
				return beatResult{err: os.ErrDeadlineExceeded}
			}
			p := pulse{answered: time.Now()}
			var extended time.Duration
			for p.beat(clock.System{}, slack, silent).err == nil {
				extended = time.Since(p.answered)
			}
			if extended != want || sent.Load() != 1 {
				t.Errorf("slack %s: extended by %s with %d heartbeats, want %s and 1",
					slack, extended, sent.Load(), want)
			}
			if err := p.beat(clock.System{}, slack, silent).err; !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("slack %s: the next heartbeat returned %v, want its timeout", slack, err)
			}
		})
	}
}

func TestSlowResponsesRenewTheLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const roundTrip = 750 * time.Millisecond
		slow := func() beatResult {
			time.Sleep(roundTrip)
			return beatResult{}
		}
		p := pulse{answered: time.Now()}
		for range 100 {
			start := time.Now()
			if r := p.beat(clock.System{}, 2*time.Second, slow); r.err != nil || time.Since(start) > heartbeatWait {
				t.Fatalf("raft waited %s for a heartbeat: %v", time.Since(start), r.err)
			}
			time.Sleep(70 * time.Millisecond)
		}
		time.Sleep(roundTrip) // The last heartbeat must end before the test does.
	})
}
