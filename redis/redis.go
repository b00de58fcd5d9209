// Package redis provides a node's shared Redis client, and runs the asynq workers.
//
// A Redis outage never blocks requests. Every call has a short timeout, and the first call that gets no reply opens a
// circuit breaker for all callers. Calls then fail immediately with [ErrDown], until a successful probe closes the
// breaker. The probe also checks the permissions of the Redis user, so a partly usable Redis counts as down.
package redis

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/internal/panics"
)

const (
	probeEvery   = time.Second
	probeTimeout = 500 * time.Millisecond
	// permissionsEvery is the number of probes between two checks of the permissions while Redis works.
	permissionsEvery = 10
	// ioTimeout limits the calls that have no shorter timeout. asynq's calls need it, because their contexts never end.
	ioTimeout = time.Second

	// allQueues is the key under which asynq lists its queues.
	allQueues = "asynq:queues"
)

// ErrDown means that Redis cannot be reached, or refuses a login or a required command. It is wrapped with the cause.
var ErrDown = errors.New("redis is unavailable")

// Node is what this package needs of the cluster; *cluster.Node implements it.
type Node interface{ Status() cluster.Status }

// Config configures a Client. Fields without "optional" are required.
type Config struct {
	Options *redis.Options // New replaces the timeouts
	Node    Node
	Clock   clock.Clock
	Log     *slog.Logger
	Pace    int            // divides the interval of probes, for tests; optional: 1
	Faults  *faults.Faults // lets the demo simulate an outage; optional
}

// Client is a Redis client with a circuit breaker. All methods may be called concurrently.
type Client struct {
	*redis.Client
	Tasks     *asynq.Client
	Inspector *asynq.Inspector
	cfg       Config

	outage          logs.Outage // causes that were already logged during the current outage
	refusedOptional logs.Outage // optional commands whose refusal was already logged

	mu         sync.Mutex
	cause      error  // why the breaker is open; nil when it is closed
	generation uint64 // number of times that the breaker has closed
}

// New returns a client whose breaker is open until Run has reached Redis. Close it after all of its users have stopped.
func New(c Config) *Client {
	c.Pace = max(1, c.Pace)
	out := &Client{cfg: c, Client: connect(c.Options), cause: errors.New("not connected yet")}
	out.AddHook(hook(out.breaker))
	out.AddHook(hook(out.injectFault))
	out.AddHook(hook(out.guardCall))
	out.Tasks, out.Inspector = asynq.NewClientFromRedisClient(out.Client), asynq.NewInspectorFromRedisClient(out.Client)
	return out
}

// connect returns a plain client with short timeouts and without retries.
func connect(o *redis.Options) *redis.Client {
	own := *o
	own.ContextTimeoutEnabled = true // else the timeouts of contexts do not apply
	own.DialTimeout, own.ReadTimeout, own.WriteTimeout, own.PoolTimeout = ioTimeout, ioTimeout, ioTimeout, ioTimeout
	own.MaxRetries, own.DialerRetries = -1, 1 // one attempt each
	// Disable two commands that go-redis sends on each new connection, because many servers refuse them.
	own.DisableIdentity = true
	own.MaintNotificationsConfig = &maintnotifications.Config{Mode: maintnotifications.ModeDisabled}
	return redis.NewClient(&own)
}

// Ping connects to Redis once, and signs in.
func Ping(ctx context.Context, o *redis.Options) error {
	c := connect(o)
	defer c.Close()
	return c.Ping(ctx).Err()
}

// SetLogger sends the messages of go-redis to log, for the whole process. By default go-redis writes plain lines to
// standard error. The messages have debug level, because Client reports an unreachable Redis once.
func SetLogger(log *slog.Logger) { redis.SetLogger(logger{log}) }

// Run probes Redis until ctx ends.
func (c *Client) Run(ctx context.Context) {
	for n := 0; ctx.Err() == nil; n++ {
		c.probe(ctx, c.Err() != nil || n%permissionsEvery == 0)
		_ = clock.Sleep(ctx, c.cfg.Clock, probeEvery/time.Duration(c.cfg.Pace), nil) // the loop checks ctx
	}
}

type probing struct{} // marks the context of a probe, which passes the open breaker

// probe opens or closes the breaker. It writes a key, because a read would also succeed if Redis is read-only or full.
func (c *Client) probe(ctx context.Context, withPermissions bool) {
	ctx = context.WithValue(ctx, probing{}, true)
	short, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	err := c.Set(short, probeKey, 1, time.Minute).Err()
	if err == nil && withPermissions {
		err = c.checkPermissions(ctx)
	}
	if ctx.Err() != nil {
		return // the node stops
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case err != nil:
		c.open(err)
	case c.cause != nil && withPermissions: // The breaker closes only after the permissions were checked, too.
		c.cause = nil
		c.outage.End()
		c.generation++
		c.cfg.Log.Info("connected to redis")
	}
}

// open opens the breaker, and logs each cause of an outage once. The caller holds mu.
func (c *Client) open(cause error) {
	if c.outage.IsNew(cause.Error()) {
		c.cfg.Log.Warn("redis failed: queued check-ins are only on this node's disk", "error", cause)
	}
	c.cause = cause
}

// Err returns nil while the breaker is closed, and else ErrDown with the cause.
func (c *Client) Err() error {
	_, err := c.Generation()
	return err
}

// Generation returns the number of the current session, which is the period since the breaker last closed. A new number
// means that Redis was unavailable, and may have lost data. While the breaker is open, Session returns ErrDown with the
// cause.
func (c *Client) Generation() (uint64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cause != nil {
		return 0, fmt.Errorf("%w: %w", ErrDown, c.cause)
	}
	return c.generation, nil
}

// note opens the breaker if a call has failed without a reply. It ignores a call from an earlier session.
func (c *Client) note(generation uint64, cmd redis.Cmder, err error) {
	switch {
	case err == nil, errors.Is(err, context.Canceled):
		return
	case isReply(err): // The error may concern only this command. The probe detects general failures.
		return
	case slices.Contains([]string{"get", "set"}, cmd.Name()): // A large value may time out although Redis works.
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cause == nil && c.generation == generation {
		c.open(err)
	}
}

// breaker runs a call, or fails it at once while the breaker is open.
func (c *Client) breaker(ctx context.Context, cmds []redis.Cmder, call func() error) error {
	generation, err := c.Generation()
	if ctx.Value(probing{}) != nil {
		generation, err = 0, nil
	}
	if err != nil {
		return fail(cmds, err)
	}
	err = call()
	c.note(generation, cmds[0], err)
	return err
}

// injectFault runs a call, or fails it while a demo has cut the node off.
func (c *Client) injectFault(_ context.Context, cmds []redis.Cmder, call func() error) error {
	if err := c.cfg.Faults.RedisError(); err != nil {
		return fail(cmds, err)
	}
	return call()
}

// Guard calls f, which uses Redis, and returns its error. A panic in f becomes an error that opens the breaker. Use it
// outside of HTTP handlers, where a panic would end the process.
func (c *Client) Guard(f func() error) error {
	err := panics.Catch(c.cfg.Log, "redis client", f)
	// ErrDown wraps the panic of an earlier call, which has already opened the breaker.
	if errors.Is(err, panics.ErrPanicked) && !errors.Is(err, ErrDown) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.open(err)
	}
	return err
}

// guardCall runs a call, and fails it if the client library panics.
func (c *Client) guardCall(_ context.Context, cmds []redis.Cmder, call func() error) error {
	err := c.Guard(call)
	if errors.Is(err, panics.ErrPanicked) {
		return fail(cmds, err)
	}
	return err
}

// fail sets err as the result of each command, and returns err.
func fail(cmds []redis.Cmder, err error) error {
	for _, cmd := range cmds {
		cmd.SetErr(err)
	}
	return err
}

// hook adapts a function to redis.Hook. The function wraps each call, which is one command or a pipeline.
type hook func(ctx context.Context, cmds []redis.Cmder, call func() error) error

// DialHook implements Hook.
func (hook) DialHook(next redis.DialHook) redis.DialHook { return next }

// ProcessHook implements Hook.
func (h hook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		return h(ctx, []redis.Cmder{cmd}, func() error { return next(ctx, cmd) })
	}
}

// ProcessPipelineHook implements Hook.
func (h hook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		return h(ctx, cmds, func() error { return next(ctx, cmds) })
	}
}

// AwaitCluster waits until this node belongs to a cluster, and returns its id. It returns the context's error if ctx
// ends first.
func (c *Client) AwaitCluster(ctx context.Context) (attendance.ClusterID, error) {
	for {
		if id := c.cfg.Node.Status().Cluster; !id.IsZero() {
			return id, nil
		}
		if err := clock.Sleep(ctx, c.cfg.Clock, probeEvery/time.Duration(c.cfg.Pace), nil); err != nil {
			return attendance.ClusterID{}, err
		}
	}
}

// QueueOf returns the name of the asynq queue for a cluster's check-ins. The cluster's other queues and keys use this
// name as their prefix.
func QueueOf(c attendance.ClusterID) string { return "hadir-" + c.String()[:16] }

// AnnounceQueue adds a queue to asynq's list of queues, so that the inspector finds it. asynq's client does that only
// once, and a flush of Redis deletes the list.
func (c *Client) AnnounceQueue(ctx context.Context, name string) error {
	return c.SAdd(ctx, allQueues, name).Err()
}

// HasTasks reports whether the queue of one of the clusters has a task that is neither done nor archived. It costs one
// cheap command, unlike asynq's inspector, which also measures the memory of a queue.
func (c *Client) HasTasks(ctx context.Context, clusters []attendance.ClusterID) (bool, error) {
	var keys []string
	for _, id := range clusters {
		for _, state := range []string{"scheduled", "pending", "active", "retry"} {
			keys = append(keys, "asynq:{"+QueueOf(id)+"}:"+state)
		}
	}
	n, err := c.Exists(ctx, keys...).Result()
	return n > 0, err
}
