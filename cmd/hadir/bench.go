package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/bench"
	"github.com/hadir-school/hadir/demo"
	"github.com/hadir-school/hadir/node/serve"
)

// benchCmd measures a cluster.
type benchCmd struct {
	Checkin benchCheckinCmd `cmd:"" help:"Measure how many check-ins per second a cluster decides."`
	Fanout  benchFanoutCmd  `cmd:"" help:"Measure how fast events reach many WebSocket clients."`
}

// benchTarget selects the cluster to measure.
type benchTarget struct {
	access
	URL  []string `help:"URL of a node or of the load balancer; repeat it to distribute the clients." default:"http://127.0.0.1:8080"`
	Info string   `help:"Info file of a running demo: measure its nodes, signed in as its administrator." placeholder:"FILE"`
}

// open returns the URLs to measure, an API client that is signed in at the first one, and the users
// to check in.
func (b *benchTarget) open(ctx context.Context) (urls []string, me api.Client, users []uint64, err error) {
	urls = b.URL
	if b.Info != "" {
		info, err := demo.ReadInfo(b.Info)
		if err != nil {
			return nil, me, nil, fmt.Errorf("--info: %w", err)
		}
		urls = nil
		for _, n := range info.Nodes {
			urls = append(urls, n.URL)
		}
	}
	if len(urls) == 0 {
		return nil, me, nil, &serve.UsageError{Text: "--url is missing: give the URL of a node"}
	}
	if me, err = b.client(ctx, urls[0]); err != nil {
		return nil, me, nil, err
	}
	users, err = me.People(ctx)
	return urls, me, users, err
}

// benchCheckinCmd measures how many check-ins per second a cluster decides. It sends them as devices, which are API
// clients that may check in other people. Creating these devices needs an administrator.
type benchCheckinCmd struct {
	benchTarget
	Clients  []int         `help:"Number of concurrent clients; one measurement for each number." default:"1,16,64,256"`
	Duration time.Duration `help:"Length of each measurement." default:"10s"`
	JSON     bool          `help:"Write JSON."`
}

// benchResult is the JSON output.
type benchResult struct {
	URLs  []string       `json:"urls"`
	Users int            `json:"users"`
	Runs  []bench.Result `json:"runs"`
	Note  string         `json:"note"`
}

const benchNote = "Each client waits for the response before it sends the next check-in. With few people most check-ins are duplicates, " +
	"because each person is accepted once in five minutes for each kind. A duplicate costs the cluster as much as an acceptance."

// Validate checks the flags. kong, the command-line parser, calls it before Run.
func (c *benchCheckinCmd) Validate() error {
	for _, n := range c.Clients {
		if n < 1 || n > 10_000 {
			return fmt.Errorf("--clients %d is not within 1 … 10000", n)
		}
	}
	if c.Duration < 100*time.Millisecond {
		return fmt.Errorf("--duration %s is less than 100ms", c.Duration)
	}
	return c.access.Validate()
}

// Run implements the command.
func (c *benchCheckinCmd) Run(proc *process) error {
	ctx, _ := proc.untilSignal()
	urls, me, users, err := c.open(ctx)
	if err != nil {
		return err
	}
	view, err := me.Cluster(ctx)
	if err != nil {
		return err
	}
	// The nodes are asked for their CPU time and memory.
	var nodes []api.Client
	for _, n := range view.Nodes {
		nodes = append(nodes, me.At(n.HTTP))
	}

	// Measure once for each number of clients. The devices are removed afterwards, even after an error.
	result := benchResult{URLs: urls, Users: len(users), Note: benchNote}
	next := bench.Everyone(users)
	devices, remove, err := addDevices(ctx, me, slices.Max(c.Clients))
	for i := 0; err == nil && i < len(c.Clients); i++ {
		n := c.Clients[i]
		var r bench.Result
		cfg := bench.Config{
			Clients: n, Duration: c.Duration, Send: bench.CheckIns(devices[:n], urls, next), Nodes: nodes,
		}
		if r, err = bench.Run(ctx, cfg); err == nil {
			result.Runs = append(result.Runs, r)
		}
	}
	if err := errors.Join(err, remove()); err != nil {
		return err
	}
	if c.JSON {
		return writeJSON(proc.stdout, result)
	}
	return writeBench(proc.stdout, result)
}

// addDevices creates a device for each client, because one device may send only a few hundred
// check-ins a second. The caller must call remove, even after an error.
func addDevices(ctx context.Context, admin api.Client, n int) (clients []api.Client, remove func() error, err error) {
	var devices []api.Device
	remove = func() error {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTimeout)
		defer cancel()
		defer admin.HTTP.CloseIdleConnections()
		var errs []error
		for _, d := range devices {
			errs = append(errs, admin.RemoveDevice(ctx, d))
		}
		return errors.Join(errs...)
	}
	run := api.NewKey()
	for i := range n {
		d, err := admin.AddDevice(ctx, fmt.Sprintf("bench %s %d", run, i+1))
		if err != nil {
			return nil, remove, err
		}
		devices = append(devices, d)
		clients = append(clients, d.Client)
	}
	return clients, remove, nil
}

func writeBench(out io.Writer, r benchResult) error {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "clients\tper second\tp50 ms\tp90 ms\tp99 ms\tmax ms\taccepted\tduplicate\terrors\tserver CPU s per 1000\tserver MiB\t")
	for _, x := range r.Runs {
		fmt.Fprintf(t, "%d\t%.0f\t%.1f\t%.1f\t%.1f\t%.1f\t%d\t%d\t%s\t", x.Clients, x.PerSecond,
			x.LatencyMS.P50, x.LatencyMS.P90, x.LatencyMS.P99, x.LatencyMS.Max, x.Accepted, x.Duplicate, describeErrors(x))
		if x.Usage != nil {
			fmt.Fprintf(t, "%.2f\t%.0f\t", x.Usage.CPUSeconds, x.Usage.RSSMiB)
		}
		fmt.Fprintln(t)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	for _, x := range r.Runs {
		if x.LastError != "" {
			fmt.Fprintf(out, "\n%d clients, last failure: %s\n", x.Clients, x.LastError)
		}
	}
	_, err := fmt.Fprintf(out, "\n%d people. %s\n", r.Users, r.Note)
	return err
}

// describeErrors lists the responses without a decision, by HTTP status. The decisions are 201 (accepted) and 409
// (duplicate).
func describeErrors(r bench.Result) string {
	var all []string
	for _, code := range slices.Sorted(maps.Keys(r.Status)) {
		if code != "201" && code != "409" {
			all = append(all, fmt.Sprintf("%s: %d", code, r.Status[code]))
		}
	}
	if r.Failed > 0 {
		all = append(all, fmt.Sprint("no response: ", r.Failed))
	}
	return cmp.Or(strings.Join(all, ", "), "0")
}
