package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/clock"
)

// Config configures [Run].
type Config struct {
	Clients  int // number of concurrent clients
	Duration time.Duration
	// Send sends the next check-in of a client, and returns the HTTP status of the response. Clients are numbered from
	// 0. Calls for the same client never overlap.
	Send func(ctx context.Context, client int) (status int, err error)
	// Nodes are the nodes whose metrics make up Result.Usage. Optional: without them, the usage is zero.
	Nodes []api.Client
}

// Result is one measurement.
type Result struct {
	Clients   int            `json:"clients"`
	Seconds   float64        `json:"seconds"`
	Answered  int            `json:"answered"` // check-ins that were accepted or duplicates
	PerSecond float64        `json:"per_second"`
	LatencyMS Percentiles    `json:"latency_ms"` // of answered check-ins
	Status    map[string]int `json:"status"`     // responses by HTTP status
	Accepted  int            `json:"accepted"`
	Duplicate int            `json:"duplicate"`
	Failed    int            `json:"failed"` // requests without a response
	LastError string         `json:"last_error,omitempty"`
	// Usage is nil if a node did not send its metrics.
	Usage *Usage `json:"usage"`
}

// Usage is what all nodes together used.
type Usage struct {
	CPUSeconds float64 `json:"cpu_seconds_per_1000"` // per 1 000 answered check-ins
	RSSMiB     float64 `json:"rss_mib"`              // at the end
	// Allocations is the number of heap objects for each answered check-in.
	Allocations float64 `json:"-"`
}

// Percentiles of a set of durations, in milliseconds.
type Percentiles struct {
	P50  float64 `json:"p50"`
	P90  float64 `json:"p90"`
	P99  float64 `json:"p99"`
	P999 float64 `json:"p999"`
	Max  float64 `json:"max"`
}

// failurePause keeps clients from busy loops while no node listens.
const failurePause = 10 * time.Millisecond

// Run runs one measurement.
func Run(ctx context.Context, cfg Config) (Result, error) {
	before, errBefore := usage(ctx, cfg.Nodes)
	runCtx, cancel := context.WithTimeout(ctx, cfg.Duration)
	defer cancel()
	all := make([]client, cfg.Clients)
	started := time.Now()
	var wg sync.WaitGroup
	for i := range all {
		wg.Go(func() { all[i].loop(runCtx, cfg, i) })
	}
	wg.Wait()
	r := sum(all, time.Since(started))
	// The usage is a difference, so it needs both readings.
	if after, err := usage(ctx, cfg.Nodes); err == nil && errBefore == nil && r.Answered > 0 {
		r.Usage = &Usage{
			CPUSeconds:  (after.CPUSeconds - before.CPUSeconds) * 1000 / float64(r.Answered),
			RSSMiB:      after.RSSMiB,
			Allocations: (after.Allocations - before.Allocations) / float64(r.Answered),
		}
	}
	return r, ctx.Err()
}

// client holds the results of one client. Only the goroutine that runs its loop uses it.
type client struct {
	took   []time.Duration // response times of the decided check-ins
	status map[int]int
	failed int
	last   error
}

func (c *client) loop(ctx context.Context, cfg Config, i int) {
	c.status = map[int]int{}
	for ctx.Err() == nil {
		at := time.Now()
		status, err := cfg.Send(ctx, i)
		took := time.Since(at)
		switch {
		case ctx.Err() != nil:
			return // interrupted by the end: neither answered nor failed
		case err != nil:
			c.failed++
			c.last = err
			_ = clock.Sleep(ctx, clock.System{}, failurePause, nil) // the loop sees the end of ctx
			continue
		}
		c.status[status]++
		if status == http.StatusCreated || status == http.StatusConflict { // accepted or duplicate
			c.took = append(c.took, took)
		}
	}
}

func sum(all []client, took time.Duration) Result {
	r := Result{Clients: len(all), Seconds: took.Seconds(), Status: map[string]int{}}
	var durations []time.Duration
	for _, c := range all {
		durations = append(durations, c.took...)
		r.Failed += c.failed
		for code, n := range c.status {
			r.Status[fmt.Sprint(code)] += n
		}
		if c.last != nil {
			r.LastError = c.last.Error()
		}
	}
	r.Accepted = r.Status["201"]
	r.Duplicate = r.Status["409"]
	r.Answered = len(durations)
	r.PerSecond = float64(r.Answered) / took.Seconds()
	r.LatencyMS = percentiles(durations)
	return r
}

// CheckIns returns a function for Config.Send. Client i sends with the API client devices[i], always to the same URL of
// nodes. If there are fewer clients than nodes, the requests rotate over the nodes instead. next returns the check-in
// to send, and is called concurrently.
func CheckIns(devices []api.Client, nodes []string, next func() api.CheckIn) func(context.Context, int) (int, error) {
	var sent atomic.Int64
	return func(ctx context.Context, client int) (int, error) {
		node := client
		if len(devices) < len(nodes) {
			node = int(sent.Add(1))
		}
		r, err := devices[client].At(nodes[node%len(nodes)]).Do(ctx, http.MethodPost, "/api/v1/checkins", api.NewKey(), next())
		if err != nil {
			return 0, err
		}
		return r.Status, nil
	}
}

// Everyone returns a function that checks in each user once, in random order, then checks out each
// once, and so on. It may be called concurrently.
func Everyone(users []uint64) func() api.CheckIn {
	users = slices.Clone(users)
	rand.Shuffle(len(users), func(i, j int) { users[i], users[j] = users[j], users[i] })
	var next atomic.Int64
	return func() api.CheckIn {
		n := int(next.Add(1) - 1)
		return api.CheckIn{Type: []string{"in", "out"}[n/len(users)%2], UserID: users[n%len(users)]}
	}
}

// percentiles sorts d. Each percentile is the smallest value that at least that share of d does not
// exceed.
func percentiles(d []time.Duration) Percentiles {
	if len(d) == 0 {
		return Percentiles{}
	}
	slices.Sort(d)
	at := func(perMille int) float64 {
		i := (len(d)*perMille+999)/1000 - 1 // The rank is rounded up, and indexes begin at 0.
		return float64(d[max(0, i)].Microseconds()) / 1000
	}
	return Percentiles{P50: at(500), P90: at(900), P99: at(990), P999: at(999), Max: at(1000)}
}
