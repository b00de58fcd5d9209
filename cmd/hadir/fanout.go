package main

import (
	"context"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/bench"
	"github.com/hadir-school/hadir/node/serve"
)

// benchFanoutCmd measures the event stream: it sends check-ins to the leader, and connects WebSocket clients that
// receive all events. It reports how long a check-in takes to reach these clients as a frame.
type benchFanoutCmd struct {
	benchTarget
	On       string        `help:"Nodes that the clients connect to: leader, follower (one of them) or all." enum:"leader,follower,all" default:"all"`
	Clients  int           `help:"Number of clients. They share one account: start the nodes with a large enough --stream-per-person." default:"200"`
	Slow     int           `help:"How many of the clients never read." default:"0"`
	Timed    int           `help:"Clients that measure delays; the rest read every 100 ms. 0: all." default:"100"`
	Rate     int           `help:"Check-ins per second." default:"100"`
	Duration time.Duration `help:"How long to send check-ins, first without clients and then again with them." default:"10s"`
	JSON     bool          `help:"Write JSON."`
}

// Validate checks the flags. kong, the command-line parser, calls it before Run.
func (c *benchFanoutCmd) Validate() error {
	switch {
	case c.Clients < 1 || c.Clients > 20_000:
		return fmt.Errorf("--clients %d is not within 1 … 20000", c.Clients)
	case c.Slow < 0 || c.Slow > c.Clients:
		return fmt.Errorf("--slow %d is not within 0 … --clients", c.Slow)
	case c.Timed < 0:
		return fmt.Errorf("--timed %d is negative", c.Timed)
	case c.Rate < 0 || c.Rate > 10_000:
		return fmt.Errorf("--rate %d is not within 0 … 10000", c.Rate)
	case c.Duration < 100*time.Millisecond:
		return fmt.Errorf("--duration %s is less than 100ms", c.Duration)
	}
	return c.access.Validate()
}

// Run implements the command.
func (c *benchFanoutCmd) Run(proc *process) error {
	ctx, _ := proc.untilSignal()
	urls, me, users, err := c.open(ctx)
	if err != nil {
		return err
	}
	defer me.HTTP.CloseIdleConnections()
	leader, others, err := findLeader(ctx, me, urls)
	if err != nil {
		return err
	}
	// Select the nodes to which the WebSocket clients connect.
	watch := append([]api.Client{leader}, others...)
	switch {
	case c.On == "leader":
		watch = watch[:1]
	case c.On == "follower" && len(others) == 0:
		return &serve.UsageError{Text: "--on follower needs the URLs of all nodes: repeat --url"}
	case c.On == "follower":
		watch = others[:1]
	}
	r, err := bench.Fanout(ctx, bench.FanoutConfig{
		Leader: leader, Watch: watch, Users: users, Clients: c.Clients, Slow: c.Slow, Timed: c.Timed, Rate: c.Rate, Duration: c.Duration,
	})
	if err != nil {
		return err
	}
	if c.JSON {
		return writeJSON(proc.stdout, r)
	}
	return writeFanout(proc.stdout, r)
}

// findLeader returns a client for the leader and one for each other node. A single URL is used as it is: it may belong
// to a load balancer.
func findLeader(ctx context.Context, me api.Client, urls []string) (leader api.Client, others []api.Client, err error) {
	if len(urls) == 1 {
		return me, nil, nil
	}
	for _, u := range urls {
		at := me.At(u)
		v, err := at.Cluster(ctx)
		if err != nil {
			return leader, nil, err
		}
		if v.NodeID == v.LeaderID && leader.Base == "" {
			leader = at
		} else {
			others = append(others, at)
		}
	}
	if leader.Base == "" {
		return leader, nil, fmt.Errorf("none of the %d URLs is the leader's: give the URLs of all nodes", len(urls))
	}
	return leader, others, nil
}

func writeFanout(out io.Writer, r bench.FanoutResult) error {
	fmt.Fprintf(out, "%d clients (%d never read, %d measure delays), %d check-ins per second for %.0f s: sent %d, failed %d\n",
		r.Clients, r.Slow, r.Timed, r.Rate, r.Seconds, r.Sent, r.Failed)
	fmt.Fprintf(out, "delivered %d, missing %d, gaps %d, broken connections %d\n\n", r.Delivered, r.Missing, r.Gaps, r.Broken)
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "milliseconds\tp50\tp90\tp99\tp99.9\tmax\t")
	for _, row := range []struct {
		name string
		p    bench.Percentiles
	}{{"response, without clients", r.AckAlone}, {"response", r.Ack}, {"request → frame", r.SendToFrame}, {"response → frame", r.AckToFrame}} {
		fmt.Fprintf(t, "%s\t%.1f\t%.1f\t%.1f\t%.1f\t%.1f\t\n", row.name, row.p.P50, row.p.P90, row.p.P99, row.p.P999, row.p.Max)
	}
	for _, row := range []struct {
		name string
		q    bench.Quantiles
	}{{"response, measured by the node, without clients", r.ServerAlone}, {"response, measured by the node", r.Server}} {
		fmt.Fprintf(t, "%s\t%.1f\t\t%.1f\t\t\t\n", row.name, row.q.P50, row.q.P99)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	fmt.Fprintln(out, "\nMeasured by the nodes:")
	fmt.Fprintln(t, "node\tclients\tapply → frame p50 ms\tp99 ms\tframes per write\tslow closes\tMiB per 1000 idle\tCPU µs per frame\t")
	for _, n := range r.Nodes {
		fmt.Fprintf(t, "%s\t%d\t%.1f\t%.1f\t%.1f\t%.0f\t%.1f\t%.1f\t\n", n.URL, n.Clients, n.ApplyToFrame.P50, n.ApplyToFrame.P99, n.Frames/max(1, n.Writes),
			n.SlowCloses, n.RSSPer1000, n.CPUPerFrame)
	}
	return t.Flush()
}
