package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/bench"
	"github.com/hadir-school/hadir/tests/bench/slow"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const (
	slowRoundTrip   = 300 * time.Millisecond
	slowLeaderSync  = 700 * time.Millisecond
	slowCheckInSync = 10 * time.Millisecond
	// slowWarmUp is how long a cluster works on slow disks before its leader is killed.
	slowWarmUp = 3 * time.Second
	// statusTimeout bounds the wait for a leader or a term.
	statusTimeout = 30 * time.Second
)

var allNodes = []int{0, 1, 2}

// steadyColumns name the values that endure returns.
var steadyColumns = []string{
	"longest gap s", "new terms", "writes", "failed", "last failure sent at s", "p50 ms", "max ms",
}

// endure sends a steady load to all nodes. It returns the writes, and the values of steadyColumns.
// before is the term before the condition began.
func endure(ctx context.Context, c config, running *cluster, before float64) (writes, []float64, error) {
	all, err := steadyLoad{nodes: allNodes, rate: c.rate, duration: c.duration}.run(ctx, running)
	if err != nil {
		return nil, nil, err
	}
	failed := all.failed()
	median, maximum := all.latency()
	return all, []float64{
		all.longestGap(c.duration).Seconds(), running.highestTerm(ctx, allNodes) - before,
		float64(len(all)), float64(len(failed)), failed.lastSent().Seconds(), median, maximum,
	}, nil
}

// slowFailover delays the syncs of all nodes, kills the leader, and measures the time until a new write is decided.
func slowFailover(delay time.Duration) measurement {
	run := func(ctx context.Context, c config, running *cluster, _ string, add func(string, ...float64)) error {
		running.disks.setDelay(delay)
		load := steadyLoad{nodes: allNodes, rate: c.rate, duration: slowWarmUp}
		if _, err := load.run(ctx, running); err != nil {
			return err
		}
		row := fmt.Sprint(delay, " per sync")
		leader, err := running.awaitLeader(ctx)
		if err != nil {
			fmt.Fprintln(os.Stderr, "cannot find a leader to kill:", err)
			add(row, math.Inf(1), math.NaN())
			return ctx.Err()
		}
		survivors := slices.Delete(slices.Clone(allNodes), leader, leader+1)
		before := running.highestTerm(ctx, survivors)

		running.procs[leader].Kill()
		load = steadyLoad{nodes: survivors, rate: c.rate, duration: c.duration, untilDecision: true}
		all, err := load.run(ctx, running)
		if err != nil {
			return err
		}
		first := math.Inf(1)
		if decided := all.decided(); len(decided) > 0 {
			first = decided[0].ended.Seconds()
		}
		add(row, first, running.highestTerm(ctx, survivors)-before)
		return nil
	}
	return measurement{
		name: fmt.Sprint("failover-", delay), peer: etcd, run: run, duration: 30 * time.Second,
		columns: []string{"first write after s", "new terms"}, needsDisks: true, showsMaxima: true,
	}
}

// slowLink delays the packets between the nodes, and drops each with probability loss. Clients keep a fast link.
func slowLink(name string, loss float64) measurement {
	run := func(ctx context.Context, c config, running *cluster, _ string, add func(string, ...float64)) error {
		before := running.highestTerm(ctx, allNodes)
		link, err := slow.NewLink(running.peerAddresses, slowRoundTrip, loss)
		if err != nil {
			return err
		}
		_, values, err := endure(ctx, c, running, before)
		if err := errors.Join(err, link.Close()); err != nil {
			return err
		}
		add(fmt.Sprintf("%s round trip, %g %% loss", slowRoundTrip, 100*loss), values...)
		return nil
	}
	return measurement{
		name: name, peer: etcd, run: run, duration: 5 * time.Minute,
		columns: steadyColumns, needsLink: true, showsMaxima: true,
	}
}

// slowLeader delays the syncs of the node that leads at the start. That node still gets a third of the writes.
func slowLeader(ctx context.Context, c config, running *cluster, _ string, add func(string, ...float64)) error {
	leader, err := running.awaitLeader(ctx)
	if err != nil {
		return err
	}
	before := running.highestTerm(ctx, allNodes)
	running.disks[leader].SetDelay(slowLeaderSync)

	all, values, err := endure(ctx, c, running, before)
	if err != nil {
		return err
	}
	atFastNodes := all.failed().filter(func(w write) bool { return w.node != leader })
	values = append(values, float64(len(atFastNodes)), atFastNodes.lastSent().Seconds())
	add(fmt.Sprint(slowLeaderSync, " per sync"), values...)
	return nil
}

// slowCheckIns delays the syncs of all nodes, and measures clients that each send one write after another.
func slowCheckIns(ctx context.Context, c config, running *cluster, _ string, add func(string, ...float64)) error {
	running.disks.setDelay(slowCheckInSync)
	for _, n := range c.clients {
		load := bench.Config{Clients: n, Duration: warmUp, Send: running.send(n)}
		if _, err := bench.Run(ctx, load); err != nil {
			return err
		}
		load.Duration = c.duration
		before := running.disks.meanSyncs()
		r, err := bench.Run(ctx, load)
		if err != nil {
			return err
		}

		sent := r.Failed
		for _, responses := range r.Status {
			sent += responses
		}
		syncs := (running.disks.meanSyncs() - before) / float64(r.Answered)
		add(fmt.Sprint(n), r.PerSecond, r.LatencyMS.P50, r.LatencyMS.P99, syncs,
			float64(sent-r.Answered), float64(r.Duplicate))
	}
	return nil
}

// busy runs CPU-bound processes at the priority of the nodes and of the load.
func busy(ctx context.Context, c config, running *cluster, _ string, add func(string, ...float64)) error {
	before := running.highestTerm(ctx, allNodes)
	for range c.busy {
		p, err := harness.Start("busy", "sh", []string{"-c", "while :; do :; done"}, nil)
		if err != nil {
			return err
		}
		defer p.Kill()
	}

	_, values, err := endure(ctx, c, running, before)
	if err != nil {
		return err
	}
	add(fmt.Sprint(c.busy, " processes"), values...)
	return nil
}

func (c *cluster) awaitLeader(ctx context.Context) (leader int, err error) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	err = api.Await(ctx, func() (err error) {
		leader, err = c.leader(ctx)
		return err
	})
	return leader, err
}

// highestTerm returns the highest term of some nodes. If a node does not report its term, highestTerm prints the
// reason and returns NaN, so that the other results of the round are kept.
func (c *cluster) highestTerm(ctx context.Context, nodes []int) float64 {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	var highest uint64
	for _, node := range nodes {
		err := api.Await(ctx, func() error {
			term, err := c.term(ctx, node)
			if err != nil {
				return err
			}
			highest = max(highest, term)
			return nil
		})
		if err != nil {
			fmt.Fprintf(os.Stderr, "cannot read the term of node %d: %v\n%s", node+1, err, c.procs[node].Stderr)
			return math.NaN()
		}
	}
	return float64(highest)
}
