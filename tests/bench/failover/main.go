// Command failover measures how long clients wait for decisions after the leader exits.
//
//	go run ./tests/bench/failover [-trials 20] [-rate 200] [-mode kill|term|idle] [-bin path]
//
// The modes kill and term run three local nodes with fsync, and send check-ins to all nodes at a fixed rate. Each
// trial stops the leader with SIGKILL or SIGTERM, and restarts it. The command reports the longest gap between two
// decisions (status 201 or 409) across all clients, the time that the process took to exit, and any acknowledged
// check-ins that are missing on a node or recorded twice.
//
// The mode idle measures each node's memory and CPU time without load, the time from starting three empty nodes to
// the first decision, and the staleness of responses.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/system/harness"
)

type config struct {
	trials, rate, students int
	mode, bin, dir, out    string
}

func main() {
	var c config
	flag.IntVar(&c.trials, "trials", 20, "number of trials; in mode idle, number of cold starts")
	flag.IntVar(&c.rate, "rate", 200, "check-ins per second")
	flag.IntVar(&c.students, "students", 3000, "students; each can have two records in five minutes, further check-ins are duplicates")
	flag.StringVar(&c.mode, "mode", "kill", "kill, term or idle")
	flag.StringVar(&c.bin, "bin", "", "binary to measure (default: built from this source)")
	flag.StringVar(&c.dir, "dir", "", "directory for the data (default: a temporary directory)")
	flag.StringVar(&c.out, "json", "", "also write the result to this file")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, c)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "failover:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, c config) (err error) {
	if c.trials < 1 || c.rate < 1 || c.students < 1 {
		return errors.New("-trials, -rate and -students must be at least 1")
	}
	tmp, err := os.MkdirTemp(c.dir, "hadir-failover-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	c.dir = tmp
	if c.bin == "" {
		if c.bin, err = harness.Build(ctx, tmp, false); err != nil {
			return err
		}
	}
	var result any
	switch c.mode {
	case "kill", "term":
		result, err = failovers(ctx, c)
	case "idle":
		result, err = idle(ctx, c)
	default:
		return fmt.Errorf("-mode is %q, want kill, term or idle", c.mode)
	}
	if err != nil {
		return err
	}
	b, err := json.MarshalIndent(result, "", "  ")
	if err != nil {
		return err
	}
	fmt.Printf("\n%s\n", b)
	if c.out != "" {
		err = os.WriteFile(c.out, append(b, '\n'), 0o600)
	}
	if v, ok := result.(*failoverResult); ok && (v.Lost > 0 || v.Doubled > 0 || v.Undecided > 0 || len(v.Faults) > 0) {
		err = errors.Join(err, errors.New("check-ins were lost, doubled or not decided"))
	}
	return err
}

// machine describes the machine of a measurement.
type machine struct {
	Cores int    `json:"cores"`
	GOOS  string `json:"goos"`
	Arch  string `json:"arch"`
}

func thisMachine() machine { return machine{runtime.NumCPU(), runtime.GOOS, runtime.GOARCH} }

type trial struct {
	Leader   string  `json:"leader"`
	Next     string  `json:"next"`
	GapMS    float64 `json:"gap_ms"`           // longest time between two decisions
	BeforeMS float64 `json:"gap_before_ms"`    // the same in the second before the end of the leader
	EndedMS  float64 `json:"process_ended_ms"` // from the signal to the end of the process
	ExitCode int     `json:"exit_code"`
	HealthMS float64 `json:"healthy_after_start_ms"`
	Sent     int     `json:"sent"`
	Retried  int     `json:"retried"` // responses without a decision
}

type failoverResult struct {
	Mode         string    `json:"mode"`
	Machine      machine   `json:"machine"`
	Rate         int       `json:"rate"`
	Trials       []trial   `json:"trials"`
	GapP50MS     float64   `json:"gap_p50_ms"`
	GapMaxMS     float64   `json:"gap_max_ms"`
	Sent         int       `json:"sent"`
	Accepted     int       `json:"accepted"`
	Duplicate    int       `json:"duplicate"`
	Undecided    int       `json:"undecided"`
	Lost         int       `json:"lost"`
	Doubled      int       `json:"doubled"`
	Faults       []string  `json:"faults"`
	MeasuredAt   time.Time `json:"measured_at"`
	JudgedRecord int       `json:"acknowledged"`
}

const (
	startTime = 90 * time.Second
	waitTime  = 30 * time.Second
)

func failovers(ctx context.Context, c config) (*failoverResult, error) {
	cluster, err := harness.New(harness.Options{Bin: c.bin, Dir: c.dir, Students: c.students})
	if err != nil {
		return nil, err
	}
	defer cluster.Close()
	fmt.Fprintf(os.Stderr, "starting three nodes with %d students\n", c.students)
	if err := within(ctx, startTime, cluster.Up); err != nil {
		return nil, fmt.Errorf("%w\n%s", err, cluster.Log())
	}
	r := &failoverResult{Mode: c.mode, Machine: thisMachine(), Rate: c.rate, MeasuredAt: time.Now().UTC().Truncate(time.Second), Faults: []string{}}
	fmt.Println("trial  leader  next     gap before     gap       ended     healthy   sent  retried")
	var ops []*load.Op
	for i := range c.trials {
		result, sent, err := runTrial(ctx, c, cluster)
		ops = append(ops, sent...)
		if err != nil {
			return nil, fmt.Errorf("trial %d: %w\n%s", i+1, err, cluster.Log())
		}
		r.Trials = append(r.Trials, result)
		fmt.Printf("%5d  %-6s  %-6s  %8.0f ms  %6.0f ms  %6.0f ms  %6.0f ms  %5d  %7d\n",
			i+1, result.Leader, result.Next, result.BeforeMS, result.GapMS, result.EndedMS, result.HealthMS, result.Sent, result.Retried)
	}
	fmt.Fprintln(os.Stderr, "comparing the responses with the records of the nodes")
	verdict, err := cluster.Judge(ctx, ops)
	if err != nil {
		return nil, err
	}
	r.Lost, r.Doubled, r.Faults, r.JudgedRecord = verdict.Lost, verdict.Doubled, append(r.Faults, verdict.Faults...), verdict.Acknowledged
	for _, op := range ops {
		r.Sent++
		switch op.Status {
		case 201:
			r.Accepted++
		case 409:
			r.Duplicate++
		default:
			r.Undecided++
		}
	}
	gaps := make([]float64, 0, len(r.Trials))
	for _, result := range r.Trials {
		gaps = append(gaps, result.GapMS)
	}
	r.GapP50MS, r.GapMaxMS = harness.Median(gaps), slices.Max(gaps)
	fmt.Printf("\nlongest gap between decisions: p50 %.0f ms, max %.0f ms\n", r.GapP50MS, r.GapMaxMS)
	fmt.Printf("sent %d = accepted %d + duplicate %d + undecided %d; lost %d, doubled %d, faults %d\n",
		r.Sent, r.Accepted, r.Duplicate, r.Undecided, r.Lost, r.Doubled, len(r.Faults))
	return r, nil
}

// baseline is how long each trial measures the healthy cluster first.
const baseline = time.Second

// runTrial runs one trial on a healthy cluster.
func runTrial(ctx context.Context, c config, cluster *harness.Cluster) (trial, []*load.Op, error) {
	var result trial
	running := cluster.Load(load.Config{Rate: c.rate})
	defer running.Stop()
	if err := within(ctx, waitTime, func(ctx context.Context) error { return running.Progress(ctx, c.rate) }); err != nil {
		return result, running.Stop(), err
	}
	leader, _, err := cluster.Leader(ctx, "")
	if err != nil {
		return result, running.Stop(), err
	}
	result.Leader = leader.ID
	ended := time.Now()
	result.BeforeMS = harness.Millis(running.Gap(ended.Add(-baseline)))
	if c.mode == "kill" {
		leader.Kill()
		result.EndedMS, result.ExitCode = harness.Millis(time.Since(ended)), -1
	} else {
		err := within(ctx, waitTime, func(ctx context.Context) error {
			code, took, err := leader.Stop(ctx)
			result.ExitCode, result.EndedMS = code, harness.Millis(took)
			return err
		})
		if err != nil {
			return result, running.Stop(), err
		}
	}
	if err := within(ctx, waitTime, func(ctx context.Context) error {
		next, _, err := cluster.Leader(ctx, leader.ID)
		if err == nil {
			result.Next = next.ID
			err = running.Progress(ctx, c.rate)
		}
		return err
	}); err != nil {
		return result, running.Stop(), err
	}
	began := time.Now()
	if err := leader.Start(); err != nil {
		return result, running.Stop(), err
	}
	if err := within(ctx, waitTime, func(ctx context.Context) error { return cluster.Ready(ctx) }); err != nil {
		return result, running.Stop(), err
	}
	result.HealthMS = harness.Millis(time.Since(began))
	ops := running.Stop()
	result.GapMS = harness.Millis(running.Gap(ended))
	result.Sent = len(ops)
	for _, n := range load.Undecided(ops) {
		result.Retried += n
	}
	return result, ops, within(ctx, waitTime, cluster.Healthy)
}

func within(ctx context.Context, d time.Duration, f func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	return f(ctx)
}

type nodeUsage struct {
	ID         string  `json:"id"`
	Leader     bool    `json:"leader"`
	RSSMiB     float64 `json:"rss_mib"`
	CPUPercent float64 `json:"cpu_percent_of_one_core"`
}

type idleResult struct {
	Mode            string      `json:"mode"`
	Machine         machine     `json:"machine"`
	ColdStartsMS    []float64   `json:"cold_starts_ms"` // three empty nodes to the first 201
	ColdStartP50MS  float64     `json:"cold_start_p50_ms"`
	ColdStartMaxMS  float64     `json:"cold_start_max_ms"`
	Nodes           []nodeUsage `json:"nodes"`
	MeasuredSeconds float64     `json:"measured_seconds"`
	StalenessP50MS  float64     `json:"staleness_p50_ms"`
	StalenessP99MS  float64     `json:"staleness_p99_ms"`
	StalenessMaxMS  float64     `json:"staleness_max_ms"`
	StaleAnswers    int         `json:"stale_answers"`
	Samples         int         `json:"samples"`
}

const (
	measureTime   = 10 * time.Second
	settleTime    = 30 * time.Second     // Go returns memory to the system slowly
	sampleEvery   = 7 * time.Millisecond // no divisor of 250 ms, the interval at which nodes ask the leader for a read index
	maxColdStarts = 5
	idleStudents  = 40
)

func idle(ctx context.Context, c config) (*idleResult, error) {
	r := &idleResult{Mode: "idle", Machine: thisMachine()}
	var cluster *harness.Cluster
	defer func() {
		if cluster != nil {
			cluster.Close()
		}
	}()
	for i := range min(c.trials, maxColdStarts) {
		if cluster != nil {
			cluster.Close()
		}
		var err error
		cluster, err = harness.New(harness.Options{Bin: c.bin, Dir: filepath.Join(c.dir, fmt.Sprintf("cold%d", i)), Students: idleStudents})
		if err != nil {
			return nil, err
		}
		took, err := coldStart(ctx, cluster)
		if err != nil {
			return nil, fmt.Errorf("cold start %d: %w\n%s", i+1, err, cluster.Log())
		}
		r.ColdStartsMS = append(r.ColdStartsMS, harness.Millis(took))
	}
	r.ColdStartP50MS, r.ColdStartMaxMS = harness.Median(r.ColdStartsMS), slices.Max(r.ColdStartsMS)
	if err := within(ctx, waitTime, cluster.Healthy); err != nil {
		return nil, err
	}
	if err := r.measureUsage(ctx, cluster); err != nil {
		return nil, err
	}
	if err := r.measureStaleness(ctx, cluster); err != nil {
		return nil, err
	}
	t := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(t, "cold start to the first 201\tp50 %.0f ms\tmax %.0f ms\n", r.ColdStartP50MS, r.ColdStartMaxMS)
	for _, n := range r.Nodes {
		fmt.Fprintf(t, "%s idle, leader %v\t%.1f MiB RSS\t%.2f %% of one core\n", n.ID, n.Leader, n.RSSMiB, n.CPUPercent)
	}
	fmt.Fprintf(t, "age of responses\tp50 %.0f ms\tp99 %.0f ms\tmax %.0f ms\t%d of %d stale\n",
		r.StalenessP50MS, r.StalenessP99MS, r.StalenessMaxMS, r.StaleAnswers, r.Samples)
	return r, t.Flush()
}

// coldStart starts an empty cluster and returns the time until the first 201.
func coldStart(ctx context.Context, c *harness.Cluster) (time.Duration, error) {
	start := time.Now()
	for _, n := range c.Nodes {
		if err := n.Start(); err != nil {
			return 0, err
		}
	}
	user, kind := c.Fresh()
	key := api.NewKey()
	err := within(ctx, startTime, func(ctx context.Context) error {
		return api.Await(ctx, func() error {
			if c.Admin.Token == "" {
				if err := c.SignIn(ctx); err != nil {
					return err
				}
			}
			resp, err := c.Admin.Do(ctx, "POST", "/api/v1/checkins", key, api.CheckIn{Type: kind, UserID: user})
			if err == nil && resp.Status != 201 {
				err = errors.New(resp.String())
			}
			return err
		})
	})
	return time.Since(start), err
}

// measureUsage measures memory and CPU time while the nodes get no requests.
func (r *idleResult) measureUsage(ctx context.Context, c *harness.Cluster) error {
	leader, _, err := c.Leader(ctx, "")
	if err != nil {
		return err
	}
	c.Admin.HTTP.CloseIdleConnections()
	if err := clock.Sleep(ctx, clock.System{}, settleTime, nil); err != nil {
		return err
	}
	before := map[string]harness.Usage{}
	start := time.Now()
	for _, n := range c.Nodes {
		if before[n.ID], err = harness.UsageOf(n.Proc().PID()); err != nil {
			return err
		}
	}
	if err := clock.Sleep(ctx, clock.System{}, measureTime, nil); err != nil {
		return err
	}
	for _, n := range c.Nodes {
		u, err := harness.UsageOf(n.Proc().PID())
		if err != nil {
			return err
		}
		r.Nodes = append(r.Nodes, nodeUsage{
			ID: n.ID, Leader: n == leader, RSSMiB: float64(u.RSS) / (1 << 20),
			CPUPercent: 100 * (u.CPU - before[n.ID].CPU).Seconds() / time.Since(start).Seconds(),
		})
	}
	r.MeasuredSeconds = time.Since(start).Seconds()
	return nil
}

// measureStaleness measures the age of the data in responses, including the time on the way to the
// client. Client and nodes share one clock.
func (r *idleResult) measureStaleness(ctx context.Context, c *harness.Cluster) error {
	var ages []float64
	ticker := time.NewTicker(sampleEvery)
	defer ticker.Stop()
	for start := time.Now(); time.Since(start) < measureTime; {
		n := c.Nodes[r.Samples%len(c.Nodes)]
		var page struct {
			AsOf  time.Time `json:"as_of"`
			Stale bool      `json:"stale"`
		}
		if err := c.At(n).Get(ctx, "/api/v1/attendances?limit=1", &page); err != nil {
			return err
		}
		ages = append(ages, harness.Millis(time.Since(page.AsOf)))
		r.Samples++
		if page.Stale {
			r.StaleAnswers++
		}
		<-ticker.C
	}
	slices.Sort(ages)
	quantile := func(q float64) float64 { return ages[int(q*float64(len(ages)-1))] }
	r.StalenessP50MS = harness.Median(ages)
	r.StalenessP99MS, r.StalenessMaxMS = quantile(0.99), quantile(1)
	return nil
}
