package main

import (
	"context"
	"math"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// writeTimeout is longer than either system waits for a decision.
const writeTimeout = 10 * time.Second

// write is one request, which is never retried. Its times count from the start of the load.
type write struct {
	node        int
	sent, ended time.Duration
	decided     bool
}

// writes are in the order in which they ended.
type writes []write

// isDecision reports whether a status acknowledges a committed write. A queued check-in (202) is not yet committed.
func isDecision(status int) bool {
	return status == http.StatusCreated || status == http.StatusConflict
}

// steadyLoad sends writes to some nodes in turn, without waiting for earlier writes.
type steadyLoad struct {
	nodes    []int
	rate     int // per second
	duration time.Duration
	// untilDecision ends the load at the first decision.
	untilDecision bool
}

func (l steadyLoad) run(ctx context.Context, running *cluster) (writes, error) {
	sending, stop := context.WithCancel(ctx)
	defer stop()
	var all writes
	var mu sync.Mutex
	var wg sync.WaitGroup

	began := time.Now()
	for i := 0; ; i++ {
		due := time.Duration(i) * time.Second / time.Duration(l.rate)
		if due >= l.duration || sleep(sending, due-time.Since(began)) != nil {
			break
		}
		wg.Go(func() {
			attempt, cancel := context.WithTimeout(sending, writeTimeout)
			defer cancel()
			node := l.nodes[i%len(l.nodes)]
			status, err := running.write(attempt, node)
			decided := err == nil && isDecision(status)

			mu.Lock()
			defer mu.Unlock()
			all = append(all, write{node: node, sent: due, ended: time.Since(began), decided: decided})
			if decided && l.untilDecision {
				stop()
			}
		})
	}
	wg.Wait()
	return all, ctx.Err()
}

func sleep(ctx context.Context, d time.Duration) error {
	return clock.Sleep(ctx, clock.System{}, d, nil)
}

func (ws writes) filter(keep func(write) bool) writes {
	return slices.DeleteFunc(slices.Clone(ws), func(w write) bool { return !keep(w) })
}

func (ws writes) decided() writes { return ws.filter(func(w write) bool { return w.decided }) }

func (ws writes) failed() writes { return ws.filter(func(w write) bool { return !w.decided }) }

// lastSent returns when the last write was sent, or 0 without writes.
func (ws writes) lastSent() (last time.Duration) {
	for _, w := range ws {
		last = max(last, w.sent)
	}
	return last
}

// longestGap returns the longest time without a decision. The start and the end of the load also bound a gap.
func (ws writes) longestGap(end time.Duration) time.Duration {
	var longest, previous time.Duration
	for _, w := range ws.decided() {
		longest = max(longest, w.ended-previous)
		previous = w.ended
	}
	return max(longest, end-previous)
}

// latency returns the median and the maximum of the decided writes in milliseconds. Both are infinite without any.
func (ws writes) latency() (median, maximum float64) {
	var took []float64
	for _, w := range ws.decided() {
		took = append(took, harness.Millis(w.ended-w.sent))
	}
	if len(took) == 0 {
		return math.Inf(1), math.Inf(1)
	}
	return harness.Median(took), slices.Max(took)
}
