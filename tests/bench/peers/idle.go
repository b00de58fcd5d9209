package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

const (
	// settleTime lets the work of the start end before an idle cluster is measured.
	settleTime = 10 * time.Second
	// minIdleTime includes one round of hadir's gossip with its seeds.
	minIdleTime = 15 * time.Second
)

// idle measures the CPU time and the traffic of a cluster without requests.
func idle(ctx context.Context, c config, running *cluster, _ string, add func(string, ...float64)) error {
	if err := clock.Sleep(ctx, clock.System{}, settleTime, nil); err != nil {
		return err
	}
	before, err := usageOf(running)
	if err != nil {
		return err
	}
	if err := clock.Sleep(ctx, clock.System{}, max(c.duration, minIdleTime), nil); err != nil {
		return err
	}
	after, err := usageOf(running)
	if err != nil {
		return err
	}

	seconds := after.at.Sub(before.at).Seconds()
	add("3 nodes", (after.cpu-before.cpu).Seconds()*1000/seconds, (after.bytes-before.bytes)/1000/seconds,
		(after.packets-before.packets)/seconds)
	return nil
}

// usage contains the counters of a cluster at one time.
type usage struct {
	at  time.Time
	cpu time.Duration
	// The traffic is that of the whole loopback interface, with IP headers, so the machine must be quiet.
	bytes, packets float64
}

func usageOf(running *cluster) (usage, error) {
	u := usage{at: time.Now()}
	for _, p := range running.procs {
		used, err := p.CPU()
		if err != nil {
			return usage{}, err
		}
		u.cpu += used
	}

	interfaces, err := os.ReadFile("/proc/net/dev")
	if err != nil {
		return usage{}, err
	}
	_, loopback, _ := strings.Cut(string(interfaces), " lo:")
	if _, err := fmt.Sscan(loopback, &u.bytes, &u.packets); err != nil {
		return usage{}, fmt.Errorf("cannot read the counters of the loopback interface: %w", err)
	}
	return u, nil
}
