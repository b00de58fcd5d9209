package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/bench"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// warmUp is the part of a measurement that is not counted.
const warmUp = 300 * time.Millisecond

func checkIns(ctx context.Context, c config, running *cluster, dir string, add func(string, ...float64)) error {
	for _, n := range c.clients {
		if _, err := writeFor(ctx, running, n, warmUp); err != nil {
			return err
		}
		before, err := diskOf(dir)
		if err != nil {
			return err
		}
		r, err := writeFor(ctx, running, n, c.duration)
		if err != nil {
			return err
		}
		after, err := diskOf(dir)
		if err != nil {
			return err
		}
		if err := checkAccepted(r); err != nil {
			return err
		}
		var own float64
		for _, p := range running.procs {
			mib, _, err := p.Memory()
			if err != nil {
				return err
			}
			own += mib
		}
		each := 1 / float64(r.Answered)
		add(fmt.Sprint(n), r.PerSecond, r.LatencyMS.P50, r.LatencyMS.P99, microsecondsEach(r), r.Usage.RSSMiB, own,
			(after.flushes-before.flushes)*each, (after.kilobytes-before.kilobytes)*each, r.Usage.Allocations)
	}
	return nil
}

// writeFor lets a number of clients write without a pause.
func writeFor(ctx context.Context, running *cluster, clients int, d time.Duration) (bench.Result, error) {
	load := bench.Config{Clients: clients, Duration: d, Nodes: running.nodes, Send: running.send(clients)}
	return bench.Run(ctx, load)
}

// checkAccepted returns an error if a result has no usage, or too many failures to describe accepted writes.
func checkAccepted(r bench.Result) error {
	if r.Answered == 0 || r.Answered < 99*(r.Failed+r.Duplicate) || r.Usage == nil {
		return fmt.Errorf("%d clients: more than 1 %% were not accepted: %+v", r.Clients, r)
	}
	return nil
}

// microsecondsEach returns the CPU time of all nodes per write.
func microsecondsEach(r bench.Result) float64 { return 1000 * r.Usage.CPUSeconds }

// disk counts what a device has done since the machine started, for all processes.
type disk struct{ flushes, kilobytes float64 }

// diskOf returns the counters of the device that has dir.
func diskOf(dir string) (disk, error) {
	var stat syscall.Stat_t
	if err := syscall.Stat(dir, &stat); err != nil {
		return disk{}, err
	}
	text, err := os.ReadFile(fmt.Sprintf("/sys/dev/block/%d:%d/stat", stat.Dev>>8&0xfff, stat.Dev&0xff|stat.Dev>>12&0xfff00))
	if err != nil {
		return disk{}, err
	}
	var v [17]float64 // as in Documentation/block/stat.rst of Linux
	for i, field := range strings.Fields(string(text)) {
		if i < len(v) {
			fmt.Sscan(field, &v[i]) //nolint:errcheck // numbers of the kernel
		}
	}
	return disk{flushes: v[15], kilobytes: v[6] / 2}, nil
}

// The load of the stream: 1 000 clients of one node, which gets 100 check-ins per second.
const (
	watchers   = 1000
	streamRate = 100
)

func stream(ctx context.Context, c config, running *cluster, _ string, add func(string, ...float64)) error {
	leader, err := running.leader(ctx)
	if err != nil {
		return err
	}
	node := running.nodes[leader]
	r, err := bench.Fanout(ctx, bench.FanoutConfig{
		Leader: node, Watch: []api.Client{node}, Users: running.people, Clients: watchers, Timed: 100, Rate: streamRate, Duration: c.duration, Settle: warmUp,
	})
	if err != nil {
		return err
	}
	if r.Missing > 0 || r.Broken > 0 || r.Failed > 0 {
		return fmt.Errorf("missing events %d, broken connections %d, failed check-ins %d", r.Missing, r.Broken, r.Failed)
	}
	add(fmt.Sprint(watchers), r.AckToFrame.P99, r.AckToFrame.P50, r.AckToFrame.Max)
	return nil
}

// The load of the failover: check-ins per second, the time before the leader is killed and the time
// after it.
const (
	failoverRate   = 200
	beforeKill     = time.Second
	afterKill      = 4 * time.Second
	attemptTimeout = time.Second
	attemptPause   = 20 * time.Millisecond
	// failoverTimeout ends the retries, which can keep a starved cluster overloaded indefinitely.
	failoverTimeout = 30 * time.Second
)

// failover kills the leader's process. The kernel closes its connections, so the followers notice at once.
func failover(ctx context.Context, _ config, running *cluster, _ string, add func(string, ...float64)) error {
	return longestGap(ctx, running, syscall.SIGKILL, add)
}

// freeze suspends the leader's process. Its connections stay open and silent, as after a power cut.
func freeze(ctx context.Context, _ config, running *cluster, _ string, add func(string, ...float64)) error {
	return longestGap(ctx, running, syscall.SIGSTOP, add)
}

// longestGap sends a signal to the leader under load and measures the longest time between two decisions.
func longestGap(ctx context.Context, running *cluster, signal syscall.Signal, add func(string, ...float64)) error {
	leader, err := running.awaitLeader(ctx)
	if err != nil {
		return err
	}
	send := running.send(failoverRate)
	var mu sync.Mutex
	var last time.Time
	var longest time.Duration
	var failed atomic.Int64
	signalled := make(chan error, 1)
	time.AfterFunc(beforeKill, func() { signalled <- running.procs[leader].Signal(signal) })
	n := int((beforeKill + afterKill).Seconds() * failoverRate)
	retrying, stop := context.WithTimeout(ctx, failoverTimeout)
	defer stop()
	_, err = harness.OpenLoop(failoverRate, n, func(i int) error {
		for ; retrying.Err() == nil; i++ { // the next client uses the next node
			attempt, cancel := context.WithTimeout(ctx, attemptTimeout)
			status, err := send(attempt, i%failoverRate)
			cancel()
			if err == nil && isDecision(status) {
				mu.Lock()
				defer mu.Unlock()
				now := time.Now()
				if !last.IsZero() {
					longest = max(longest, now.Sub(last))
				}
				last = now
				return nil
			}
			failed.Add(1)
			_ = clock.Sleep(ctx, clock.System{}, attemptPause, nil) // the loop checks ctx
		}
		return retrying.Err()
	})
	gap := float64(longest.Milliseconds())
	if err != nil { // At least one check-in was never decided.
		gap = math.Inf(1)
	}
	add(fmt.Sprint(failoverRate), gap, float64(failed.Load()))
	return errors.Join(<-signalled, ctx.Err())
}
