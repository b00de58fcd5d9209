package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/judge"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/client/chaos/report"
)

// This file contains the checks of a chaos run that package judge leaves out: the queues are empty, the cluster kept
// deciding check-ins, the stream clients have all events, and so have the SQL databases that the cluster exports to.
// The results named faults are descriptions of the violations found.

// awaitQueues waits until no check-in is queued, either in a node's local queue or in Redis. A node sets a check-in
// aside when it gives up on it. Such a check-in is never decided, so awaitQueues then fails when ctx ends.
func (c *run) awaitQueues(ctx context.Context) error {
	return api.Await(ctx, func() error {
		var q struct {
			Nodes []struct {
				ID       string `json:"id"`
				Error    string `json:"error"`
				Waiting  uint64 `json:"waiting"`
				SetAside uint64 `json:"set_aside"`
				Unusable string `json:"unusable"`
			} `json:"nodes"`
			Redis *struct {
				Scheduled, Pending, Active, Retry, Archived int
			} `json:"redis"`
		}
		if err := c.Admin.Get(ctx, "/api/v1/queue", &q); err != nil {
			return err
		}
		if len(q.Nodes) != len(c.nodes) {
			return fmt.Errorf("the queue lists %d of %d nodes", len(q.Nodes), len(c.nodes))
		}
		for _, n := range q.Nodes {
			if n.Error != "" || n.Unusable != "" || n.Waiting > 0 || n.SetAside > 0 {
				return fmt.Errorf("%s: %d waiting, %d set aside, %s%s", n.ID, n.Waiting, n.SetAside, n.Error, n.Unusable)
			}
		}
		if r := q.Redis; r != nil && r.Scheduled+r.Pending+r.Active+r.Retry+r.Archived > 0 {
			return fmt.Errorf("redis: %+v", *r)
		}
		return nil
	})
}

// maxStall is how long the healthy majority may take to decide a check-in while one node is faulty.
const maxStall = 30 * time.Second

// awaitDecision waits until the majority makes progress, for at most maxStall. Progress is a decided check-in that was
// sent after since, and that a node other than the faulty one has handled.
//
// Only first tries count. A faulty leader behind a firewall still decides the check-ins that it receives, and a retry
// on a healthy node could return such a decision.
func (c *run) awaitDecision(ctx context.Context, faulty string, since time.Time) error {
	isProgress := func(op *load.Op) bool {
		return !op.Start.Before(since) && len(op.Tries) == 1 && op.Answer.Sync.HandledBy != faulty
	}
	ctx, cancel := context.WithTimeout(ctx, maxStall)
	defer cancel()
	return api.Await(ctx, func() error {
		if !slices.ContainsFunc(c.load.Decisions(), isProgress) {
			return errors.New("no check-in is decided")
		}
		return nil
	})
}

// maxPause is how long the cluster may decide nothing while a majority of the nodes responds.
const maxPause = 15 * time.Second

// pauses returns the longest time without a decision while check-ins waited and most nodes
// responded, and describes each such time that exceeds maxPause.
func pauses(timeline []report.Second, nodes int) (longest time.Duration, long []string) {
	var began, last int64 // milliseconds since the load began
	end := func() {
		pause := time.Duration(last-began) * time.Millisecond
		longest = max(longest, pause)
		if pause > maxPause {
			long = append(long, fmt.Sprintf("no decision from %.0f s to %.0f s", float64(began)/1000, float64(last)/1000))
		}
	}
	for _, s := range timeline {
		// A pause ends with a decision, when no check-in waits, or when a majority of the nodes is down.
		if s.Decided > 0 || s.Open == 0 || len(s.Up) <= nodes/2 {
			end()
			began = s.AtMS
		}
		last = s.AtMS
	}
	end()
	return longest, long
}

// checkStreams waits until every stream client has received all events, stops them, and compares what they received
// with the log.
func (c *run) checkStreams(ctx context.Context, r *report.Report) (faults []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, streamsTimeout)
	defer cancel()
	log, err := c.nodes[c.Target.Nodes[0].ID].Events(ctx, c.after)
	for _, f := range c.followers {
		if err == nil && len(log) > 0 {
			if late := f.AwaitSeq(ctx, log[len(log)-1].Seq); late != nil {
				faults = append(faults, late.Error())
			}
		}
		f.Stop()
		r.Streams = append(r.Streams, f.String())
		if err == nil {
			faults = append(faults, f.Check(log, func(api.Frame) bool { return true })...)
		}
	}
	return faults, err
}

// checkExports waits until every SQL database has all events, and compares it with them.
func (c *run) checkExports(ctx context.Context) (note string, faults []string, err error) {
	v, err := c.nodes[c.Target.Nodes[0].ID].Cluster(ctx)
	if err != nil {
		return "", nil, err
	}
	newest := v.Self().Seq
	exports, err := c.runningExports(ctx, newest)
	if err != nil {
		return "", nil, err
	}
	var reports []api.ExportReport
	for _, x := range exports {
		r, err := c.nodes[x.node].VerifyExport(ctx, x.target)
		if err != nil {
			return "", nil, fmt.Errorf("%s: %s: %w", x.node, x.target, err)
		}
		r.Target += " of " + x.node
		reports = append(reports, r)
	}
	if len(reports) == 0 {
		return "no export is configured", nil, nil
	}
	return fmt.Sprintf("%d SQL databases compared with the events up to %d", len(reports), newest), judge.Exports(reports, newest), nil
}

// export is a SQL database and a node that exports to it.
type export struct{ node, target string }

// runningExports waits until a node exports to each SQL database and no export has stopped, and until every database
// has all events up to seq. One node exports to a shared database; the others report "standby" for it. Each node
// exports to its own file.
func (c *run) runningExports(ctx context.Context, seq uint64) (exports []export, err error) {
	err = api.Await(ctx, func() error {
		exports = nil
		running := map[string]bool{}
		for _, n := range c.Target.Nodes {
			configured, err := configuredExports(ctx, c.nodes[n.ID])
			if err != nil {
				return fmt.Errorf("%s: %w", n.ID, err)
			}
			for _, x := range configured {
				running[x.Target] = running[x.Target] || x.State == "running"
				switch x.State {
				case "running":
					if x.Watermark < seq {
						return fmt.Errorf("%s: export to %s is %s at event %d of %d", n.ID, x.Target, x.State, x.Watermark, seq)
					}
					exports = append(exports, export{n.ID, x.Target})
				case "standby":
				default:
					return fmt.Errorf("export of %s to %s is %s", n.ID, x.Target, x.State)
				}
			}
		}
		for target, ok := range running {
			if !ok {
				return fmt.Errorf("no node exports to %s", target)
			}
		}
		return nil
	})
	return exports, err
}

// configuredExports returns the exports in the configuration of a node. It omits those in the state "unknown", which
// the cluster knows but this node does not have in its configuration.
func configuredExports(ctx context.Context, at api.Client) ([]api.Export, error) {
	all, err := at.Exports(ctx)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(t api.Export) bool { return t.State == "unknown" }), nil
}
