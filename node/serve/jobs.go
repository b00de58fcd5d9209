package serve

import (
	"context"
	"crypto/rand"
	"sync"

	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/jobs"
)

// newJobs creates this node's runner of background jobs, and its webhook sender. runJobs starts them. keys encrypt the
// jobs that are stored in Redis.
func (n *running) newJobs(keys [][]byte) {
	n.jobs = jobs.New(jobs.Config{Peers: n.node, Clock: n.clock, Rand: rand.Reader, Log: n.log, Keys: keys, Redis: n.redis})
	n.webhooks = webhook.New(webhook.Config{
		Cluster: n.node, Clock: n.clock, Log: n.log, Hooks: n.hooks, IsCopy: isRestoredCopy,
	})
}

// runJobs starts the node's background work, such as jobs, webhooks, messages to guardians and backups. The work runs
// until stopJobs is called.
func (n *running) runJobs() {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { n.jobs.Run(ctx, n) })
	wg.Go(func() { n.webhooks.Run(ctx) })
	wg.Go(func() { n.api.Notices().Run(ctx) }) // messages to guardians
	wg.Go(func() { n.api.Gates().Run(ctx) })   // outages of kiosks and machines
	wg.Go(func() { n.api.Home().Run(ctx) })    // checks of the address for access from home
	wg.Go(func() { n.reseal(ctx) })            // re-encryption of secrets after a key change
	wg.Go(func() { n.runBackups(ctx) })
	if n.cache != nil {
		wg.Go(func() { n.cache.Run(ctx) })
	}
	n.stopJobs = func() {
		cancel()
		wg.Wait()
	}
}

// RunJob implements jobs.Runner.
func (n *running) RunJob(ctx context.Context, id string, t jobs.Task) (jobs.Result, error) {
	if t.Kind == webhook.JobKind {
		return jobs.Result{}, undelivered(t.Spec)
	}
	return n.api.RunJob(ctx, id, t)
}
