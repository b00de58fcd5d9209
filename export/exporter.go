package export

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// Cluster is the part of a *cluster.Node that an exporter uses.
type Cluster interface {
	// Name returns the name of the node.
	Name() string
	// Read runs f on a consistent snapshot of the state, at least as fresh as how demands.
	Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error)
	// Propose submits a command and waits for the decision until ctx ends.
	Propose(ctx context.Context, req cluster.Request) (cluster.Result, error)
	// IsLeader returns the term if this node leads and has applied everything of earlier terms.
	IsLeader() (term uint64, ok bool)
}

// Config configures an exporter. All fields except Targets, Hooks and IsCopy are required.
type Config struct {
	Cluster Cluster
	Clock   clock.Clock
	Log     *slog.Logger
	Targets []Target
	// Hooks are the webhooks of this node. If the cluster stores a watermark for any other webhook,
	// Status lists it, and Reset can remove it.
	Hooks []webhook.Hook
	// IsCopy reports whether this cluster was restored from a backup, and is not yet confirmed as the replacement of
	// the original. Such a cluster writes to no target.
	IsCopy func(*store.ReadTx) (bool, error)
}

// Exporter copies this node's events to its targets, which are SQL databases. Each target stores a watermark, the
// sequence number (seq) of the last event that it has received. The methods may be called concurrently.
type Exporter struct {
	cfg     Config
	runners []*runner
	cancel  context.CancelFunc
	wg      sync.WaitGroup
}

// Start starts the export in the background. It does not wait for any target, so a node starts even
// if a database is down.
func Start(cfg Config) (*Exporter, error) {
	if cfg.Cluster == nil || cfg.Clock == nil || cfg.Log == nil {
		return nil, errors.New("export: Cluster, Clock and Log are required")
	}
	e := &Exporter{cfg: cfg}
	var ctx context.Context
	ctx, e.cancel = context.WithCancel(context.Background())
	for _, t := range cfg.Targets {
		e.runners = append(e.runners, newRunner(cfg, t))
	}
	for _, r := range e.runners {
		e.wg.Go(func() { r.run(ctx) })
	}
	return e, nil
}

// Close stops the export and waits for running statements until ctx ends. The database rolls back
// an interrupted transaction.
func (e *Exporter) Close(ctx context.Context) error {
	e.cancel()
	done := make(chan struct{})
	go func() {
		e.wg.Wait()
		close(done)
	}()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("export has not stopped in time: %w", ctx.Err())
	}
}

// Status returns the state of each target as this node sees it.
func (e *Exporter) Status(ctx context.Context) ([]report.Status, error) {
	out := make([]report.Status, len(e.runners))
	for i, r := range e.runners {
		out[i] = r.status()
	}
	return e.addLag(ctx, out)
}

func (e *Exporter) find(target string) (*runner, error) {
	for _, r := range e.runners {
		if r.target.Name == target {
			return r, nil
		}
	}
	return nil, report.ErrUnknownTarget
}

// hasHook reports whether a stored watermark belongs to a webhook of this node.
func (e *Exporter) hasHook(name string) bool {
	return slices.ContainsFunc(e.cfg.Hooks, func(h webhook.Hook) bool { return webhook.WatermarkPrefix+h.Name == name })
}

// Reset lets a stopped export continue, for example after the cluster was restored from a backup. It writes the
// administrator's decision into the target, and returns a description of it. The node that exports to the target
// applies it within seconds: this node for SQLite, the leader for MySQL. report.ResetRetire instead makes the cluster
// forget a target that is no longer configured.
//
// Errors: ErrUnknownTarget, ErrNothingToDo, ErrNeedsEmpty, ErrConfigured, or ErrTarget when the target does not
// respond.
func (e *Exporter) Reset(ctx context.Context, target string, how report.Reset) (string, error) {
	r, err := e.find(target)
	if how == report.ResetRetire {
		// Only a name that this node does not know can be retired.
		if err == nil || e.hasHook(target) {
			return "", report.ErrConfigured
		}
		return e.retire(ctx, target)
	}
	if err != nil {
		return "", err
	}
	summary := ""
	// The exporter may move the watermark between reading it and writing the decision.
	for range 3 {
		summary, err = r.reset(ctx, how)
		if !errors.Is(err, errMoved) {
			break
		}
	}
	if err != nil {
		return "", r.wrapError(err)
	}
	r.wake()
	return summary, nil
}

// Retry requests another attempt for parked events, which the database has refused, and returns their number. An empty
// seqs selects all parked events. The node that exports to the target retries them within seconds.
//
// Errors: ErrUnknownTarget, or ErrTarget when the target does not respond.
func (e *Exporter) Retry(ctx context.Context, target string, seqs []uint64) (int, error) {
	r, err := e.find(target)
	if err != nil {
		return 0, err
	}
	n, err := r.requestRetry(ctx, seqs)
	if err != nil {
		return 0, r.wrapError(err)
	}
	r.wake()
	return n, nil
}

// Verify compares all rows of a target with the events of this node, day by day. It returns at most
// a hundred differences.
//
// Errors: ErrUnknownTarget, or ErrTarget when the target does not respond or holds another history.
func (e *Exporter) Verify(ctx context.Context, target string) (report.Verification, error) {
	r, err := e.find(target)
	if err != nil {
		return report.Verification{}, err
	}
	found, err := r.verify(ctx)
	if err != nil {
		return report.Verification{}, r.wrapError(err)
	}
	return found, nil
}

// Exported returns the kinds of the targets that have an event, as far as this node knows: its view
// of a target that another node writes to is a few seconds old. It does not block.
func (e *Exporter) Exported(seq uint64) []string {
	var out []string
	for _, r := range e.runners {
		if s := r.status(); s.Known && s.Watermark >= seq && !slices.Contains(out, string(s.Kind)) {
			out = append(out, string(s.Kind))
		}
	}
	return out
}

// proposeTimeout bounds how long an exporter waits for a decision.
const proposeTimeout = 2 * time.Second

// propose submits a command of the system itself.
func (c *Config) propose(ctx context.Context, key string, body attendance.Body) (attendance.Outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	result, err := c.Cluster.Propose(ctx, cluster.Request{
		Command:    attendance.SystemCommand(c.Cluster.Name(), key, body),
		ReceivedAt: c.Clock.Now(),
	})
	if err != nil {
		return attendance.Outcome{}, err
	}
	return result.Outcome, nil
}
