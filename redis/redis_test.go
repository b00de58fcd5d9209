package redis_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hibiken/asynq"
	goredis "github.com/redis/go-redis/v9"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/redis"
	"github.com/hadir-school/hadir/redis/redistest"
)

type member struct{}

func (member) Status() cluster.Status { return cluster.Status{Cluster: attendance.ClusterID{1}} }

// fastClock counts timers and fires them ten times as fast.
type fastClock struct {
	clock.System
	timers atomic.Int64
}

func (c *fastClock) AfterFunc(d time.Duration, f func()) func() bool {
	c.timers.Add(1)
	return time.AfterFunc(d/10, f).Stop
}

// Workers pause after errors, continue when Redis is back, and stop while it is away.
func TestWorkersSurviveRestartOfRedis(t *testing.T) {
	r, c := redistest.Start(t), &fastClock{}
	client := redis.New(redis.Config{Options: r.Options(), Node: member{}, Clock: c, Log: slog.New(slog.DiscardHandler)})
	defer client.Close() //nolint:errcheck // the test is over
	var processed atomic.Int64
	done := make(chan struct{}, 8)
	stop := client.Work(asynq.Config{
		Concurrency: 1, Queues: map[string]int{"q": 1}, TaskCheckInterval: 10 * time.Millisecond,
		BaseContext: context.Background,
	}, asynq.HandlerFunc(func(context.Context, *asynq.Task) error {
		processed.Add(1)
		done <- struct{}{}
		return nil
	}))
	send := func() {
		t.Helper()
		client := asynq.NewClientFromRedisClient(r.Client)
		if _, err := client.Enqueue(asynq.NewTask("x", nil), asynq.Queue("q")); err != nil {
			t.Fatal(err)
		}
		<-done
	}
	send()
	if n := c.timers.Load(); n != 0 {
		t.Errorf("workers paused %d times while redis worked", n)
	}
	r.Kill()
	redistest.Await(t, "workers pause", func() bool { return c.timers.Load() > 2 })
	r.Restart()
	send()
	if processed.Load() != 2 {
		t.Errorf("%d tasks were processed, want 2", processed.Load())
	}
	r.Kill()
	stop()
}

// One failure stops all calls at once, until a write succeeds again.
func TestFailureOpensBreaker(t *testing.T) {
	for what, f := range map[string]struct {
		breakRedis, repair func(*redistest.Server)
	}{
		"hanging":   {(*redistest.Server).Pause, (*redistest.Server).Resume},
		"dead":      {(*redistest.Server).Kill, (*redistest.Server).Restart},
		"read-only": {func(r *redistest.Server) { r.Must("REPLICAOF", "127.0.0.1", "1") }, func(r *redistest.Server) { r.Must("REPLICAOF", "NO", "ONE") }},
	} {
		t.Run(what, func(t *testing.T) {
			r := redistest.Start(t)
			c := r.Connect(member{})
			before, err := c.Generation()
			if err != nil {
				t.Fatal(err)
			}
			f.breakRedis(r)
			redistest.Await(t, "the breaker opens", func() bool {
				return errors.Is(c.Err(), redis.ErrDown) && errors.Is(c.Set(t.Context(), "k", 1, 0).Err(), redis.ErrDown)
			})
			for range 1000 { // minutes, if each of them waited
				if _, err := c.Inspector.Queues(); !errors.Is(err, redis.ErrDown) {
					t.Fatalf("while it is open: %v", err)
				}
			}
			f.repair(r)
			redistest.Await(t, "the breaker closes", func() bool { return c.Err() == nil })
			if now, err := c.Generation(); err != nil || now == before {
				t.Errorf("session %d after %d, %v", now, before, err)
			}
		})
	}
}

func TestRepliesDoNotOpenBreaker(t *testing.T) {
	r := redistest.Start(t)
	c := r.Connect(member{})
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	r.Must("SET", "text", "x")
	r.Must("ACL", "SETUSER", "default", "-info")
	_, missingQueue := c.Inspector.GetQueueInfo("none")
	for name, err := range map[string]error{
		"missing key": c.Get(t.Context(), "no such key").Err(), "missing queue": missingQueue,
		"cancelled call": c.Get(cancelled, "x").Err(), "unknown setting": c.ConfigSet(t.Context(), "no-such", "x").Err(),
		"value of another type": c.SAdd(t.Context(), "text", "x").Err(), "forbidden command": c.Info(t.Context()).Err(),
	} {
		if err == nil || errors.Is(err, redis.ErrDown) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := c.Err(); err != nil {
		t.Error(err)
	}
}

// hook replaces how commands of a client are processed, behind its breaker.
type hook func(ctx context.Context, cmd goredis.Cmder, next goredis.ProcessHook) error

func (h hook) DialHook(next goredis.DialHook) goredis.DialHook { return next }

func (h hook) ProcessHook(next goredis.ProcessHook) goredis.ProcessHook {
	return func(ctx context.Context, cmd goredis.Cmder) error { return h(ctx, cmd, next) }
}

func (h hook) ProcessPipelineHook(next goredis.ProcessPipelineHook) goredis.ProcessPipelineHook {
	return next
}

// A value of megabytes may take longer than its timeout, although Redis works.
func TestSlowValueDoesNotOpenBreaker(t *testing.T) {
	c := redistest.Start(t).Connect(member{})
	before, err := c.Generation()
	if err != nil {
		t.Fatal(err)
	}
	c.AddHook(hook(func(ctx context.Context, cmd goredis.Cmder, next goredis.ProcessHook) error {
		if cmd.Name() == "get" {
			return context.DeadlineExceeded
		}
		return next(ctx, cmd)
	}))
	if err := c.Get(t.Context(), "large").Err(); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatal(err)
	}
	if after, err := c.Generation(); err != nil || after != before {
		t.Errorf("session %d after %d, %v", after, before, err)
	}
}

// A call that began before Redis failed may end after it is back.
func TestLateFailureDoesNotReopenBreaker(t *testing.T) {
	c := redistest.Start(t).Connect(member{})
	started, end := make(chan struct{}), make(chan struct{})
	c.AddHook(hook(func(ctx context.Context, cmd goredis.Cmder, next goredis.ProcessHook) error {
		switch cmd.Name() {
		case "echo":
			close(started)
			<-end
			return context.DeadlineExceeded
		case "ping":
			return context.DeadlineExceeded
		}
		return next(ctx, cmd)
	}))
	before, err := c.Generation()
	if err != nil {
		t.Fatal(err)
	}
	late := make(chan error)
	go func() { late <- c.Echo(t.Context(), "x").Err() }()
	<-started
	c.Ping(t.Context())
	redistest.Await(t, "the breaker opens and closes", func() bool {
		now, err := c.Generation()
		return err == nil && now != before
	})
	before, _ = c.Generation()
	close(end)
	if err := <-late; !errors.Is(err, context.DeadlineExceeded) {
		t.Fatal(err)
	}
	if now, err := c.Generation(); err != nil || now != before {
		t.Errorf("session %d after %d, %v", now, before, err)
	}
}

// A host without power answers no packet, so a connection attempt ends only with its timeout.
func TestCallToSilentHostEnds(t *testing.T) {
	r := redistest.Start(t)
	var silent atomic.Bool
	o := r.Options()
	o.Dialer = func(ctx context.Context, network, addr string) (net.Conn, error) {
		if silent.Load() {
			<-ctx.Done()
			return nil, ctx.Err()
		}
		return new(net.Dialer).DialContext(ctx, network, addr)
	}
	c := r.ConnectWith(o, member{})
	silent.Store(true)
	r.Kill()
	started := time.Now()
	if _, err := c.Inspector.Queues(); err == nil {
		t.Error("redis is dead and answers")
	}
	if took := time.Since(started); took > 3*time.Second {
		t.Errorf("the call took %s", took)
	}
}

func TestCutOffNodeDoesNotReachRedis(t *testing.T) {
	r, f := redistest.Start(t), faults.New()
	c := redis.New(redis.Config{
		Options: r.Options(), Node: member{}, Clock: &fastClock{}, Log: slog.New(slog.DiscardHandler), Faults: f,
	})
	defer c.Close() //nolint:errcheck // the test is over
	go c.Run(t.Context())
	redistest.Await(t, "the breaker closes", func() bool { return c.Err() == nil })

	f.Set(faults.State{NoRedis: true})
	if err := c.Set(t.Context(), "k", 1, 0).Err(); err == nil || r.Client.Exists(t.Context(), "k").Val() != 0 {
		t.Errorf("a write has reached redis: %v", err)
	}
	f.Set(faults.State{})
	redistest.Await(t, "a write succeeds", func() bool { return c.Set(t.Context(), "k", 1, 0).Err() == nil })
}
