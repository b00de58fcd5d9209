package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/internal/clock"
)

// FanoutConfig configures [Fanout]. In this file, a client is a WebSocket connection to the event stream.
type FanoutConfig struct {
	Leader   api.Client    // receives the check-ins
	Watch    []api.Client  // nodes that the clients connect to, in turn
	Users    []uint64      // the users who check in
	Clients  int           // number of clients; each subscribes to all events
	Slow     int           // how many clients never read
	Timed    int           // about how many clients read immediately and measure delays; 0: all that read
	Rate     int           // check-ins per second, independent of the responses
	Duration time.Duration // length of each of the two loads: without clients, and with them
	Settle   time.Duration // pause after connecting, before memory use is measured; 0: 3 s
	Grace    time.Duration // bounds the wait for the last events and for the end of slow clients; 0: 20 s
}

// FanoutResult is one measurement.
type FanoutResult struct {
	Clients int     `json:"clients"`
	Slow    int     `json:"slow"`
	Timed   int     `json:"timed"`
	Rate    int     `json:"rate"`
	Seconds float64 `json:"seconds"`
	// Sent and Failed count the check-ins of the load with clients.
	Sent   int `json:"sent"`
	Failed int `json:"failed"`
	// AckAlone is the response time of a check-in while no client is connected. Ack is the same with clients.
	AckAlone Percentiles `json:"ack_alone_ms"`
	Ack      Percentiles `json:"ack_ms"`
	// ServerAlone and Server are the same latencies as the node measures them. The latencies above also include the
	// time that the benchmark spends on its clients.
	ServerAlone Quantiles `json:"server_answer_alone_ms"`
	Server      Quantiles `json:"server_answer_ms"`
	// Delivered counts the events that reading clients received, once for each client.
	Delivered int `json:"delivered"`
	Missing   int `json:"missing"` // events that reading clients lacked at the end
	Gaps      int `json:"gaps"`    // events that arrived out of sequence
	Broken    int `json:"broken"`  // connections that ended too early
	// SendToFrame is the time from sending a check-in until a timed client receives its event. AckToFrame is measured
	// from the check-in's response instead, and is 0 if the event arrived first.
	SendToFrame Percentiles  `json:"send_to_frame_ms"`
	AckToFrame  Percentiles  `json:"ack_to_frame_ms"`
	Nodes       []FanoutNode `json:"nodes"`
}

// Quantiles come from the histogram of a node, in milliseconds.
type Quantiles struct {
	P50 float64 `json:"p50"`
	P99 float64 `json:"p99"`
}

func (s metrics) quantiles(name, route string) Quantiles {
	return Quantiles{1000 * s.quantile(name, route, 0.5), 1000 * s.quantile(name, route, 0.99)}
}

// FanoutNode is what a node measured. ApplyToFrame is the time from applying an event until sending it to a client.
// SlowCloses counts the clients that the node disconnected for not reading. RSSBefore is the node's memory use without
// clients, and RSSIdle is its memory use with connected clients but no load.
type FanoutNode struct {
	URL          string    `json:"url"`
	Clients      int       `json:"clients"`
	ApplyToFrame Quantiles `json:"apply_to_frame_ms"`
	Writes       float64   `json:"writes"`
	Frames       float64   `json:"frames"`
	SlowCloses   float64   `json:"slow_closes"`
	RSSBefore    float64   `json:"rss_before_mib"`
	RSSIdle      float64   `json:"rss_idle_mib"`
	RSSPer1000   float64   `json:"rss_per_1000_idle_mib"`
	CPUPerFrame  float64   `json:"cpu_us_per_frame"` // all work of the node, per frame sent
	before, idle metrics
}

const (
	maxDials  = 32 // concurrent connection attempts
	pollEvery = 50 * time.Millisecond

	memoryMetric  = "process_resident_memory_bytes"
	delayMetric   = "hadir_stream_apply_to_frame_seconds"
	requestMetric = "hadir_http_request_seconds"
	checkInRoute  = "/api/v1/checkins"
)

// Fanout measures how fast the events of check-ins reach many stream clients, and how much those clients slow down the
// check-ins. It first sends check-ins without clients, then connects the clients, and sends check-ins again.
func Fanout(ctx context.Context, cfg FanoutConfig) (FanoutResult, error) {
	cfg.Settle = cmp.Or(cfg.Settle, 3*time.Second)
	cfg.Grace = cmp.Or(cfg.Grace, 20*time.Second)
	r := FanoutResult{Clients: cfg.Clients, Slow: cfg.Slow, Rate: cfg.Rate}
	started := time.Now()
	// Measure the baseline: check-ins and memory without clients.
	alone, err := cfg.checkIn(ctx)
	if err != nil {
		return r, err
	}
	r.AckAlone, r.ServerAlone = alone.ack, alone.server
	for _, node := range cfg.Watch {
		before, err := scrape(ctx, node)
		if err != nil {
			return r, err
		}
		r.Nodes = append(r.Nodes, FanoutNode{URL: node.Base, before: before})
	}
	// Valid with an error: the clients that are connected must be closed.
	watchers, err := cfg.connect(ctx)
	defer func() {
		for _, w := range watchers {
			w.conn.Close() //nolint:errcheck // the measurement is over
		}
	}()
	if err != nil {
		return r, err
	}
	// Measure the memory that the idle clients cost.
	if err := clock.Sleep(ctx, clock.System{}, cfg.Settle, nil); err != nil {
		return r, err
	}
	for i := range r.Nodes {
		n := &r.Nodes[i]
		if n.idle, err = scrape(ctx, cfg.Watch[i]); err != nil {
			return r, err
		}
		// Clients are assigned in turn: of 10 clients, three nodes get 4, 3 and 3.
		n.Clients = (cfg.Clients + len(cfg.Watch) - 1 - i) / len(cfg.Watch)
	}
	// Send check-ins while the clients read. The first cfg.Slow clients never read.
	var reading sync.WaitGroup
	readers := watchers[cfg.Slow:]
	for _, w := range readers {
		reading.Go(func() { w.read(started) })
	}
	sent, err := cfg.checkIn(ctx)
	if err != nil {
		return r, err
	}
	r.Seconds, r.Ack, r.Server = sent.took.Seconds(), sent.ack, sent.server
	r.Failed = sent.failed
	r.Sent = len(sent.decided) + sent.failed
	// Wait for the last events, and then stop the readers with an expired deadline.
	if err := cfg.finish(ctx, &r, readers, sent.decided); err != nil {
		return r, err
	}
	for _, w := range readers {
		w.conn.SetReadDeadline(time.Now()) //nolint:errcheck // the connection may be closed
	}
	reading.Wait()
	r.evaluate(started, readers, sent.decided)
	return r, nil
}

// finish waits until all readers have the last event and the nodes have disconnected the slow
// clients, at most for the grace period. It reads the metrics of the nodes.
func (cfg FanoutConfig) finish(ctx context.Context, r *FanoutResult, readers []*watcher, decided []*load.Op) error {
	newest := uint64(0)
	for _, op := range decided {
		newest = max(newest, op.Answer.Seq)
	}
	for deadline := time.Now().Add(cfg.Grace); ; {
		late := slices.ContainsFunc(readers, func(w *watcher) bool { return w.newest.Load() < newest })
		disconnected := 0.
		for i := range r.Nodes {
			after, err := scrape(ctx, cfg.Watch[i])
			if err != nil {
				return err
			}
			r.Nodes[i].fill(after)
			disconnected += r.Nodes[i].SlowCloses
		}
		// Stop when every reader has the last event and every slow client is disconnected, or at the deadline.
		if !late && int(disconnected) >= cfg.Slow || time.Now().After(deadline) {
			return nil
		}
		if err := clock.Sleep(ctx, clock.System{}, pollEvery, nil); err != nil {
			return err
		}
	}
}

// connect connects all clients. After an error it returns those that are connected.
func (cfg FanoutConfig) connect(ctx context.Context) ([]*watcher, error) {
	all := make([]*watcher, cfg.Clients)
	errs := make([]error, cfg.Clients)
	next := make(chan int)
	var wg sync.WaitGroup
	for range maxDials {
		wg.Go(func() {
			for i := range next {
				all[i], errs[i] = watch(ctx, cfg.Watch[i%len(cfg.Watch)], cfg.mode(i))
			}
		})
	}
	for i := range cfg.Clients {
		next <- i
	}
	close(next)
	wg.Wait()
	connected := slices.DeleteFunc(all, func(w *watcher) bool { return w == nil })
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		return connected, fmt.Errorf("%d of %d clients connected: %w", len(connected), cfg.Clients, errs[i])
	}
	return connected, nil
}

// mode returns how client i reads. Timed clients are distributed evenly, because a node may serve
// its first connection before the last.
func (cfg FanoutConfig) mode(i int) readMode {
	readers := cfg.Clients - cfg.Slow
	switch {
	case i < cfg.Slow:
		return stalled
	// The remainder selects cfg.Timed evenly spaced readers: with 2 of 10, readers 0 and 5.
	case cfg.Timed <= 0 || cfg.Timed >= readers || (i-cfg.Slow)*cfg.Timed%readers < cfg.Timed:
		return timed
	}
	return batched
}

// checkIns are the check-ins of one load.
type checkIns struct {
	decided []*load.Op
	failed  int // number of check-ins without a decision
	took    time.Duration
	ack     Percentiles // response times of the decided ones
	server  Quantiles   // the same, measured by the node
}

// checkIn sends check-ins for the configured duration.
func (cfg FanoutConfig) checkIn(ctx context.Context) (c checkIns, err error) {
	if cfg.Rate == 0 {
		return c, nil
	}
	before, err := scrape(ctx, cfg.Leader)
	if err != nil {
		return c, err
	}
	start := time.Now()
	running := load.Start(load.Config{Rate: cfg.Rate, URLs: []string{cfg.Leader.Base}}, cfg.Leader, load.AllPairs(cfg.Users))
	if clock.Sleep(ctx, clock.System{}, cfg.Duration, nil) != nil {
		running.Abort()
	}
	var times []time.Duration
	for _, op := range running.Stop() {
		if op.Final() {
			c.decided = append(c.decided, op)
			times = append(times, op.End.Sub(op.Start))
		} else {
			c.failed++
		}
	}
	c.took = time.Since(start)
	c.ack = percentiles(times)
	after, err := scrape(ctx, cfg.Leader)
	if err != nil {
		return checkIns{}, err
	}
	c.server = after.since(before).quantiles(requestMetric, checkInRoute)
	return c, nil
}

// evaluate compares the decided check-ins with the events that the clients received.
func (r *FanoutResult) evaluate(started time.Time, readers []*watcher, decided []*load.Op) {
	var sent, answered []time.Duration
	for _, w := range readers {
		r.Gaps += w.gaps
		if w.timed {
			r.Timed++
		}
		if !timedOut(w.err) {
			r.Broken++
		}
		for _, op := range decided {
			// The client has received exactly the events from w.first to w.last().
			if w.first == 0 || op.Answer.Seq < w.first || op.Answer.Seq > w.last() {
				r.Missing++
				continue
			}
			r.Delivered++
			if !w.timed {
				continue
			}
			at := started.Add(time.Duration(w.received[op.Answer.Seq-w.first]) * time.Microsecond)
			sent = append(sent, at.Sub(op.Start))
			answered = append(answered, max(0, at.Sub(op.End)))
		}
	}
	r.SendToFrame, r.AckToFrame = percentiles(sent), percentiles(answered)
}

// timedOut reports whether err is the read deadline that ends a measurement.
func timedOut(err error) bool {
	var timeout interface{ Timeout() bool }
	return errors.As(err, &timeout) && timeout.Timeout()
}

// fill computes the results from the metrics at the end.
func (n *FanoutNode) fill(after metrics) {
	const mib = 1 << 20
	grown := after.since(n.idle)
	n.ApplyToFrame = grown.quantiles(delayMetric, "")
	n.Writes, n.Frames = grown.value("hadir_stream_writes_total"), grown.value("hadir_stream_frames_total")
	n.SlowCloses = grown.value("hadir_stream_slow_closes_total")
	n.RSSBefore, n.RSSIdle = n.before.value(memoryMetric)/mib, n.idle.value(memoryMetric)/mib
	if n.Clients > 0 {
		n.RSSPer1000 = (n.RSSIdle - n.RSSBefore) * 1000 / float64(n.Clients)
	}
	if n.Frames > 0 {
		n.CPUPerFrame = grown.value("process_cpu_seconds_total") * 1e6 / n.Frames
	}
}
