package health

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/jobs"
)

// This file warns about background work that has failed on any node: jobs, webhooks, and exports to SQL databases.

// askTimeout bounds how long a node that hangs can delay the health status.
const askTimeout = 500 * time.Millisecond

// Jobs lists the jobs of all nodes; *jobs.Jobs implements it.
type Jobs interface {
	List(ctx context.Context) (all []jobs.Job, away []string)
}

// Copies lists the SQL exports of all nodes; *copies.Copies implements it.
type Copies interface {
	List(ctx context.Context) ([]report.Status, error)
}

// Webhooks reports the state of the webhooks; *webhook.Hooks implements it.
type Webhooks interface {
	Status(ctx context.Context) ([]webhook.Status, error)
}

// cache briefly keeps a result that needs the other nodes, because every page that an administrator opens shows it.
type cache[T any] struct{ last atomic.Pointer[cached[T]] }

type cached[T any] struct {
	value T
	at    time.Time
}

// get returns the kept result, or a new one from load.
func (c *cache[T]) get(now time.Time, load func() T) T {
	const keepFor = 10 * time.Second
	if last := c.last.Load(); last != nil && now.Sub(last.at).Abs() < keepFor {
		return last.value
	}
	value := load()
	c.last.Store(&cached[T]{value, now})
	return value
}

// work is the state of the background work. It omits the nodes that do not respond, which have their own finding.
type work struct {
	failedJobs int
	copies     []report.Status
	hooks      []webhook.Status
	err        error // this node's exports or webhooks cannot be read
}

// readWork asks all nodes for their background work. Other requests use the result, so it outlives a canceled ctx.
func (c *Checker) readWork(ctx context.Context) (w work) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), askTimeout)
	defer cancel()
	var wg sync.WaitGroup
	var errCopies, errHooks error
	wg.Go(func() { w.copies, errCopies = c.Copies.List(ctx) })
	wg.Go(func() { w.hooks, errHooks = c.Webhooks.Status(ctx) })
	all, _ := c.Jobs.List(ctx)
	wg.Wait()
	w.err = errors.Join(errCopies, errHooks)

	for _, job := range all {
		if job.State == jobs.Failed {
			w.failedJobs++
		}
	}
	return w
}

// addWork adds the warnings about failed jobs, webhooks and exports. It returns w.err.
func (v *Status) addWork(w work) error {
	if w.failedJobs > 0 {
		v.add("job_failed", Warning, w.failedJobs)
	}
	for _, s := range w.hooks {
		if s.IsFailing() {
			v.add("webhook_failing", Warning, s.Name)
		}
	}

	var stopped, refusing []string
	for _, s := range w.copies {
		// A restored cluster exports nothing until it is confirmed, which is the finding "copy".
		isRestored := s.LastError != nil && s.LastError.Reason == report.Copy
		if (s.State == report.Down || s.State == report.Stopped) && !isRestored {
			stopped = append(stopped, s.Database())
		}
		if s.Parked > 0 {
			refusing = append(refusing, s.Database())
		}
	}
	if len(stopped) > 0 {
		v.add("export_stopped", Warning, strings.Join(slices.Compact(stopped), ", "))
	}
	if len(refusing) > 0 {
		v.add("export_refused", Warning, strings.Join(slices.Compact(refusing), ", "))
	}
	return w.err
}
