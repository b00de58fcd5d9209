// Command queue measures how fast a node without a quorum queues check-ins, and how fast the queue drains once the
// quorum returns.
//
//	go run ./tests/bench/queue [-queued 10000] [-rate 200] [-seconds 20]
//
// It builds hadir, starts three local nodes, and kills two of them. It prints the results as one JSON object.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

type result struct {
	Rate       int     `json:"rate"`
	Receipts   int     `json:"receipts"`
	P50        float64 `json:"p50_ms"`
	P99        float64 `json:"p99_ms"`
	Max        float64 `json:"max_ms"`
	Queued     int     `json:"queued"`
	DrainS     float64 `json:"drain_s"`      // from the first decision
	SinceBackS float64 `json:"since_back_s"` // from the start of the other two nodes
	Decided    int     `json:"decided"`      // attendances and duplicates in the log
}

func main() {
	queued := flag.Int("queued", 10_000, "queued check-ins when the other nodes return")
	rate := flag.Int("rate", 200, "check-ins per second while the latency is measured")
	seconds := flag.Int("seconds", 20, "how long the latency is measured")
	redis := flag.String("redis-url", "", "URL of Redis, for second copies")
	flag.Parse()
	r, err := run(*queued, *rate, *seconds, *redis)
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(r)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "queue:", err)
		os.Exit(1)
	}
}

func run(queued, rate, seconds int, redis string) (r result, err error) {
	dir, err := os.MkdirTemp("", "hadir-queue-bench-")
	if err != nil {
		return r, err
	}
	defer os.RemoveAll(dir)
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	defer cancel()
	bin, err := harness.Build(ctx, dir, false)
	if err != nil {
		return r, err
	}
	const students = 500
	o := harness.Options{Bin: bin, Dir: filepath.Join(dir, "nodes"), Students: students}
	if redis != "" {
		o.Args = []string{"--redis-url", redis}
	}
	c, err := harness.New(o)
	if err != nil {
		return r, err
	}
	defer c.Close()
	if err := c.Up(ctx); err != nil {
		return r, err
	}
	survivor := c.Nodes[2]
	at := c.At(survivor)
	c.Nodes[0].Kill()
	c.Nodes[1].Kill()
	if err := api.Await(ctx, func() error { return queueCheckIn(ctx, at, 0) }); err != nil {
		return r, err
	}

	n := rate * seconds
	took, err := harness.OpenLoop(rate, n, func(i int) error { return queueCheckIn(ctx, at, i) })
	if err != nil {
		return r, err
	}
	r = result{
		Rate: rate, Receipts: n,
		P50: harness.Millis(harness.Median(took)), P99: harness.Millis(took[n*99/100]), Max: harness.Millis(took[n-1]),
	}

	// Queue the rest as fast as possible.
	var mu sync.Mutex
	var first error
	var wg sync.WaitGroup
	slots := make(chan struct{}, 64)
	for i := n; i < queued; i++ {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			// The rate of one account is limited, so refused check-ins are retried.
			if err := api.Await(ctx, func() error { return queueCheckIn(ctx, at, i) }); err != nil {
				mu.Lock()
				defer mu.Unlock()
				first = err
			}
		})
	}
	wg.Wait()
	if first != nil {
		return r, first
	}
	if r.Queued, err = queueLength(ctx, at); err != nil {
		return r, err
	}
	back := time.Now()
	for _, node := range c.Nodes[:2] {
		if err := node.Start(); err != nil {
			return r, err
		}
	}
	healed := time.Time{}
	for {
		left, err := queueLength(ctx, at)
		if err != nil {
			return r, err
		}
		if healed.IsZero() && left < r.Queued {
			healed = time.Now()
		}
		if left == 0 {
			break
		}
		time.Sleep(20 * time.Millisecond) // precision of the measurement
	}
	r.DrainS, r.SinceBackS = time.Since(healed).Seconds(), time.Since(back).Seconds()
	var list struct {
		Accepted, Duplicate int
	}
	items, err := at.List(ctx, "/api/v1/logs", map[string][]string{"after": {"0"}, "consistency": {"strong"}})
	if err != nil {
		return r, err
	}
	seen := map[string]int{}
	for _, item := range items {
		var e struct{ ID, Type string }
		if err := json.Unmarshal(item, &e); err != nil {
			return r, err
		}
		switch e.Type {
		case "attendance.accepted":
			list.Accepted++
			seen[e.ID]++
		case "attendance.duplicate":
			list.Duplicate++
			seen[e.ID]++
		}
	}
	for key, times := range seen {
		if times != 1 {
			return r, fmt.Errorf("key %s was decided %d times", key, times)
		}
	}
	if r.Decided = list.Accepted + list.Duplicate; r.Decided != r.Queued {
		return r, fmt.Errorf("%d were queued and %d decided", r.Queued, r.Decided)
	}
	return r, nil
}

// queueCheckIn sends a check-in that must be queued.
func queueCheckIn(ctx context.Context, at api.Client, i int) error {
	resp, err := at.Do(ctx, "POST", "/api/v1/checkins", api.NewKey(), api.CheckIn{
		Type: []string{"in", "out"}[i%2], UserID: uint64(harness.FirstStudent + i/2%500),
	})
	if err != nil {
		return err
	}
	var d api.Decision
	if err := json.Unmarshal(resp.Body, &d); err != nil || resp.Status != 202 || d.Status != "queued" {
		return fmt.Errorf("not queued: %s", resp)
	}
	return nil
}

// queueLength returns the number of queued check-ins at a node.
func queueLength(ctx context.Context, at api.Client) (int, error) {
	var v struct {
		Nodes []struct {
			Waiting int `json:"waiting"`
		} `json:"nodes"`
	}
	if err := at.Get(ctx, "/api/v1/queue", &v); err != nil {
		return 0, err
	}
	if len(v.Nodes) == 0 {
		return 0, fmt.Errorf("GET /queue has no nodes")
	}
	return v.Nodes[0].Waiting, nil
}
