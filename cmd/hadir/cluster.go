package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/clock"
)

// clusterCmd manages a cluster through any of its nodes.
type clusterCmd struct {
	Status   clusterStatusCmd   `cmd:"" help:"Show all nodes, as one of them sees them. Works without a leader."`
	Transfer clusterTransferCmd `cmd:"" help:"Transfer leadership to another node."`
	Remove   clusterRemoveCmd   `cmd:"" help:"Remove a node permanently. Its data directory is kept."`
	Verify   clusterVerifyCmd   `cmd:"" help:"Check that all nodes have the same data, by comparing hashes."`
}

// target holds the flags that all commands for a running cluster share: its URL, the credentials and the output format.
type target struct {
	access
	URL  string `help:"URL of any node or of the load balancer." default:"http://127.0.0.1:8080"`
	JSON bool   `help:"Write JSON."`
}

// callTimeout limits an ordinary command, including its sign-in.
const callTimeout = 30 * time.Second

// verifyTimeout is longer than callTimeout because the nodes read their whole state.
const verifyTimeout = 10 * time.Minute

// call signs in and calls f with the client. The timeout applies to both together.
func (t *target) call(timeout time.Duration, f func(ctx context.Context, c api.Client) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	c, err := t.client(ctx, t.URL)
	if err != nil {
		return err
	}
	c.HTTP.Timeout = timeout
	return f(ctx, c)
}

// print writes v if JSON is wanted, and otherwise the text.
func (t *target) print(proc *process, v any, format string, args ...any) error {
	if t.JSON {
		return writeJSON(proc.stdout, v)
	}
	_, err := fmt.Fprintf(proc.stdout, format, args...)
	return err
}

// clusterStatusCmd shows the nodes.
type clusterStatusCmd struct {
	target
	Wait time.Duration `help:"Wait up to this long until there is a leader and all nodes are reachable and caught up." placeholder:"DURATION"`
}

// Run implements the command.
func (c *clusterStatusCmd) Run(proc *process) error {
	if c.Wait > 0 {
		if err := c.await(proc); err != nil {
			return err
		}
	}
	return c.call(callTimeout, func(ctx context.Context, client api.Client) error {
		view, err := client.Cluster(ctx)
		if err != nil {
			return err
		}
		if c.JSON {
			return writeJSON(proc.stdout, view.Raw)
		}
		return writeStatus(proc.stdout, view)
	})
}

// await waits until the cluster is complete, as the node at --url sees it. It prints what is
// missing.
func (c *clusterStatusCmd) await(proc *process) error {
	ctx, _ := proc.untilSignal()
	ctx, cancel := context.WithTimeout(ctx, c.Wait)
	defer cancel()
	anonymous, err := c.anonymous(c.URL)
	if err != nil {
		return err
	}
	// A node that has just started may have no users yet, and would count the sign-in as failed.
	if err := poll(ctx, proc.stderr, anonymous.Ready); err != nil {
		return err
	}
	client, err := c.client(ctx, c.URL)
	if err != nil {
		return err
	}
	return poll(ctx, proc.stderr, func(ctx context.Context) error {
		v, err := client.Cluster(ctx)
		if err == nil {
			err = missing(v)
		}
		return err
	})
}

const (
	pollEvery   = 200 * time.Millisecond
	pollTimeout = 5 * time.Second // limit for one request
	reportEvery = 5 * time.Second // how often poll prints why it is waiting
)

// poll calls f until it succeeds, or fails because the node's certificate is not trusted. When ctx ends, it returns the
// last error.
func poll(ctx context.Context, out io.Writer, f func(ctx context.Context) error) error {
	reported := time.Now()
	var last error
	for {
		call, cancel := context.WithTimeout(ctx, pollTimeout)
		err := f(call)
		cancel()
		if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); err == nil || untrusted {
			return err
		}
		if last == nil || ctx.Err() == nil {
			last = err // not the timeout itself, which explains nothing
		}
		if time.Since(reported) >= reportEvery {
			reported = time.Now()
			fmt.Fprintln(out, "waiting:", last)
		}
		if clock.Sleep(ctx, clock.System{}, pollEvery, nil) != nil {
			return fmt.Errorf("timed out: %w", last)
		}
	}
}

// maxLag is how many events a node may be behind: under load, some are always in transit.
const maxLag = 500

// missing returns an error that names the first thing that the cluster lacks to be complete. A complete cluster has a
// leader, and all its nodes are reachable, healthy and caught up.
func missing(v api.Cluster) error {
	if len(v.Refusals) > 0 {
		return fmt.Errorf("%s %w", v.NodeID, v.Refusals[0])
	}
	if v.LeaderID == "" {
		return errors.New("there is no leader")
	}
	for _, n := range v.Nodes {
		switch {
		case !n.Reachable:
			return fmt.Errorf("%s does not answer", n.ID)
		case n.Stall != "":
			return fmt.Errorf("%s is stalled: %s", n.ID, n.Stall)
		case n.Damaged:
			return fmt.Errorf("%s has damaged data", n.ID)
		case n.Lag > maxLag:
			return fmt.Errorf("%s is %d events behind", n.ID, n.Lag)
		case !n.Voter && !n.Replica && !lacksPartner(v, n):
			return fmt.Errorf("%s has no vote yet", n.ID)
		}
	}
	if v.Health == nil || !v.Health.Healthy {
		return errors.New("the leader does not report all nodes as healthy yet")
	}
	return nil
}

// lacksPartner reports whether a non-voter must remain one until another server joins, because the number of voters
// would be even.
func lacksPartner(v api.Cluster, n api.Node) bool {
	var voters, candidates int
	for _, other := range v.Nodes {
		switch {
		case other.Voter:
			voters++
		case !other.Replica:
			candidates++
		}
	}
	return n.Paired && voters%2 == 1 && candidates == 1
}

func writeStatus(out io.Writer, v api.Cluster) error {
	fmt.Fprintf(out, "leader %s, term %d, quorum %d, can lose %d more; as %s sees it\n", orNone(v.LeaderID), v.Term, v.Quorum, v.CanLose, v.NodeID)
	if h := v.Health; h != nil {
		fmt.Fprintf(out, "all nodes are healthy: %s\n", yes(h.Healthy))
	}
	for _, warning := range v.Warnings {
		fmt.Fprintf(out, "warning: %s\n", explainWarning(warning))
	}
	for _, refusal := range v.Refusals {
		fmt.Fprintf(out, "warning: %s %v\n", v.NodeID, refusal)
	}
	writeSlowNodes(out, v)
	fmt.Fprintln(out)
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "NODE\tSTATE\tVOTER\tREACHABLE\tSEQ\tLAG\tAPPLIED\tLAST CONTACT\tVERSION\tHTTP")
	for _, n := range v.Nodes {
		contact := "-"
		if n.LastContactMS != nil {
			contact = fmt.Sprintf("%.0f ms", *n.LastContactMS)
		}
		if n.Stall != "" {
			n.State += ",stalled"
		}
		if n.Damaged {
			n.State += ",damaged"
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%d\t%d\t%d\t%s\t%s\t%s\n",
			n.ID, n.State, vote(n), yes(n.Reachable), n.Seq, n.Lag, n.Applied, contact, n.Version, n.HTTP)
	}
	return t.Flush()
}

// writeSlowNodes writes a warning for each slow disk and each slow link.
func writeSlowNodes(out io.Writer, v api.Cluster) {
	for _, n := range v.Nodes {
		if n.SlowDisk {
			fmt.Fprintf(out, "warning: the disk of %s takes %.0f ms per write: find what else uses it, or use an SSD\n",
				n.ID, n.LogWriteMS)
		}
		if n.SlowLink {
			fmt.Fprintf(out, "warning: a round trip from %s to %s takes %.0f ms: check the network, and use cables\n",
				v.NodeID, n.ID, n.RoundTripMS)
		}
	}
}

// explainWarning returns what a warning means and what to do. It returns unknown warnings, of a
// newer node, unchanged.
func explainWarning(warning string) string {
	switch warning {
	case "two_voters":
		return "only two nodes have a vote, so neither may fail: add a third"
	case "stalled":
		return "a node runs but makes no progress: read its log"
	case "damaged":
		return "the data of a node is damaged, and it has no healthy copy yet: read its log and check its disk"
	case "disk_low":
		return "the disk of a node is nearly full, so it accepts no check-ins: free some space there"
	}
	return warning
}

// vote returns the text of the VOTER column. A replica is a node that is configured never to vote.
func vote(n api.Node) string {
	if n.Replica && !n.Voter {
		return "replica"
	}
	return yes(n.Voter)
}

func yes(b bool) string { return choose(b, "yes", "no") }

// clusterTransferCmd transfers leadership.
type clusterTransferCmd struct{ target }

// Run implements the command. Only the leader can transfer leadership, so the request goes to it
// directly if its URL is known.
func (c *clusterTransferCmd) Run(proc *process) error {
	return c.call(callTimeout, func(ctx context.Context, client api.Client) error {
		before, err := client.Cluster(ctx)
		if err != nil {
			return err
		}
		leader := client
		for _, n := range before.Nodes {
			if n.ID == before.LeaderID && n.HTTP != "" {
				leader = client.At(n.HTTP)
			}
		}
		if err := leader.Transfer(ctx); err != nil {
			return err
		}
		var after api.Cluster
		err = api.Await(ctx, func() error {
			var err error
			if after, err = client.Cluster(ctx); err == nil && after.LeaderID != "" && after.LeaderID != before.LeaderID {
				return nil
			}
			return errors.New("the cluster has no new leader yet: run hadir cluster status")
		})
		if err != nil {
			return err
		}
		return c.print(proc, map[string]any{"before": before.LeaderID, "leader": after.LeaderID, "term": after.Term},
			"%s is the leader now, term %d; before: %s\n", after.LeaderID, after.Term, before.LeaderID)
	})
}

// clusterRemoveCmd removes a node.
type clusterRemoveCmd struct {
	target
	ID string `arg:"" help:"Name or server id of the node."`
}

// Run implements the command.
func (c *clusterRemoveCmd) Run(proc *process) error {
	return c.call(callTimeout, func(ctx context.Context, client api.Client) error {
		removed, err := client.Remove(ctx, c.ID)
		if err != nil {
			return err
		}
		return c.print(proc, map[string]string{"removed": removed}, "removed %s from the cluster; its data directory is kept\n", removed)
	})
}

// clusterVerifyCmd compares the data of the nodes.
type clusterVerifyCmd struct{ target }

var (
	errDiffer = errors.New("the nodes have different data: keep the data directory of the node that differs for analysis, " +
		"and start that node with an empty one")
	errNotCompared = errors.New("some nodes could not be compared: start the missing ones and verify again")
)

// Run implements the command.
func (c *clusterVerifyCmd) Run(proc *process) error {
	return c.call(verifyTimeout, func(ctx context.Context, client api.Client) error {
		v, err := client.Verify(ctx)
		if err != nil {
			return err
		}
		if c.JSON {
			if err := writeJSON(proc.stdout, v.Raw); err != nil {
				return err
			}
		} else if err := writeComparison(proc.stdout, v); err != nil {
			return err
		}
		switch verdict(v) {
		case "equal":
			return nil
		case "incomplete":
			return errNotCompared
		}
		return errDiffer
	})
}

// verdict returns the result of a comparison: "equal", "different" or "incomplete". It is incomplete if a node did not
// respond, or hashed its data at another log position.
func verdict(v api.Comparison) string {
	if len(v.Nodes) == 0 {
		return "incomplete"
	}
	first := v.Nodes[0]
	result := "equal"
	for _, n := range v.Nodes {
		switch {
		case n.Error != "" || n.Seq != first.Seq || n.Index != first.Index:
			result = "incomplete"
		case n.Chain != first.Chain || n.State != first.State: // the hashes of all events and of the current data
			return "different"
		}
	}
	return result
}

func writeComparison(out io.Writer, v api.Comparison) error {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "NODE\tINDEX\tSEQ\tCHAIN\tSTATE\tERROR")
	for _, n := range v.Nodes {
		fmt.Fprintf(t, "%s\t%d\t%d\t%s\t%s\t%s\n", n.Node, n.Index, n.Seq, shortHash(n.Chain), shortHash(n.State), n.Error)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "\n%s\n", verdict(v))
	return err
}

// shortHash returns the first characters of a hash, enough to compare by eye.
func shortHash(hash string) string { return hash[:min(16, len(hash))] }

func writeJSON(out io.Writer, v any) error {
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(v)
}
