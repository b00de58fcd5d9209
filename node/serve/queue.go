package serve

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"sync"

	goredis "github.com/redis/go-redis/v9"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/metrics"
	"github.com/hadir-school/hadir/node/textfile"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/queue/mirror"
	"github.com/hadir-school/hadir/redis"
	"github.com/hadir-school/hadir/redis/cache"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/store"
)

// When the cluster cannot decide a check-in, for example during an election, the node stores it in its outbox, a queue
// on its own disk. Redis, if configured, keeps second copies (the mirror). This file starts the queue, and the
// components that depend on it or share its Redis connection.

// readRedis reads the Redis URL. Errors do not contain the URL, because it may contain a password.
func (p *settings) readRedis() error {
	text, from := p.RedisURL, "--redis-url"
	if p.RedisURLFile != "" {
		values, err := textfile.ReadValues(p.RedisURLFile)
		if err != nil {
			return fmt.Errorf("--redis-url-file: %w", err)
		}
		text, from = strings.TrimSpace(values), "--redis-url-file "+p.RedisURLFile
	} else if text == "" {
		return nil
	}
	var err error
	if p.redis, err = goredis.ParseURL(text); err != nil {
		return &UsageError{from + " is not a Redis URL: give it as redis://user:password@host:6379/0, or rediss:// for TLS"}
	}
	return nil
}

// startQueue opens the outbox and starts the queue, with copies in Redis if it is configured.
// stopQueue ends them.
func (n *running) startQueue(measure *metrics.Metrics) error {
	// own is the database of this node's unreplicated data. Its incarnation is the random id of this data directory.
	own := n.node.Own()
	outbox, err := own.Outbox(store.OutboxOptions{})
	if err != nil {
		return err
	}
	config := queue.Config{
		Node: n.node, Outbox: outbox, Clock: n.clock, Time: n.clock.Status, Log: n.log, Origin: own.Incarnation(),
		Peers: n.node, Changed: n.queueChanged, Cache: n.cacheView,
	}
	keys, err := n.keys.MirrorKeys()
	if err != nil {
		return err
	}
	if n.settings.redis != nil {
		n.redis = redis.New(redis.Config{
			Options: n.settings.redis, Node: n.node, Clock: n.clock, Log: n.log, Faults: n.machine.Faults,
		})
		n.mirror = mirror.New(mirror.Config{
			Redis: n.redis, Node: n.node, Clock: n.clock, Log: n.log, Origin: own.Incarnation(), Keys: keys,
			IsCopy: n.isCopy,
		})
		config.Mirror = n.mirror
		n.cache = cache.New(cache.Config{Redis: n.redis, Clock: n.clock, Rand: rand.Reader, Log: n.log, Keys: keys})
	}
	n.queue = queue.New(config)
	n.sharedQueue.Store(n.queue)
	// These monitors let pages warn that attendance may be incomplete: check-ins are still queued, or a time correction
	// is pending.
	watched := incomplete.Config{Node: n.node, Clock: n.clock, Log: n.log, Depth: n.queue.Depth}
	if n.mirror != nil {
		watched.InRedis = n.mirror.HasCopies
	}
	n.incomplete = incomplete.New(watched)
	n.corrections = &incomplete.TimeCorrectionMonitor{Node: n.node, Clock: n.clock, Log: n.log}
	n.newJobs(keys)
	// The backlog lists the waiting and failed work of the whole cluster for administrators.
	n.backlog = &backlog.Backlog{
		Queue: n.queue, Jobs: n.jobs, Mirror: n.mirror, Keys: keys, Clusters: func() []attendance.ClusterID { return n.node.Status().Clusters() },
	}
	if err := measure.Register(queueCollector(n.queue)); err != nil {
		return err
	}
	if err := measure.Register(jobCollector(n.jobs)); err != nil {
		return err
	}
	if d := outbox.Depth(); d.Waiting+d.Failed > 0 {
		n.log.Info("outbox has check-ins from a previous run", "waiting", d.Waiting, "failed", d.Failed)
	}
	// Run everything until stopQueue is called.
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { n.queue.Run(ctx) })
	wg.Go(func() { n.incomplete.Run(ctx) })
	wg.Go(func() { n.corrections.Run(ctx) })
	if n.redis != nil {
		wg.Go(func() { n.redis.Run(ctx) })
		wg.Go(func() { n.mirror.Run(ctx, n.queue) })
	}
	n.stopQueue = func() {
		cancel()
		wg.Wait()
	}
	return nil
}

// queueChanged reports a changed outbox entry to the HTTP API if that has started.
func (n *running) queueChanged(e store.OutboxEntry) {
	if api := n.sharedAPI.Load(); api != nil {
		api.QueueChanged(e)
	}
}

// cacheView returns the counts of the cache. They are zero until the HTTP API has started.
func (n *running) cacheView() queue.CacheView {
	if api := n.sharedAPI.Load(); api != nil {
		return api.CacheView()
	}
	return queue.CacheView{}
}
