package redis

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/panics"
)

const (
	// stopTimeout is how long stopping waits for running tasks, and then for asynq.
	stopTimeout = 500 * time.Millisecond
	// restAfter is the pause after a Redis error. Without it, asynq would retry in a busy loop.
	restAfter = time.Second
)

// Work starts asynq workers that pass the tasks in Redis to h, until stop is called. stop returns within a second, even
// if Redis hangs. The workers use their own connection, which bypasses the circuit breaker of c.
func (c *Client) Work(conf asynq.Config, h asynq.Handler) (stop func()) {
	log := c.cfg.Log
	conf.Logger, conf.LogLevel, conf.ShutdownTimeout = logger{log}, asynq.WarnLevel, stopTimeout
	client, stopping := connect(c.cfg.Options), make(chan struct{})
	client.AddHook(hook(func(ctx context.Context, _ []redis.Cmder, call func() error) error {
		err := call()
		// Pause after a real error. A missing key (redis.Nil) and a script that is not loaded yet (NOSCRIPT) are
		// normal.
		if err != nil && !errors.Is(err, redis.Nil) && !redis.HasErrorPrefix(err, "NOSCRIPT") {
			_ = clock.Sleep(ctx, c.cfg.Clock, restAfter, stopping) // the caller gets the error of Redis
		}
		return err
	}))
	client.AddHook(hook(c.injectFault))
	client.AddHook(hook(c.guardCall))
	closeClient := func() {
		if err := client.Close(); err != nil {
			log.Debug("cannot close redis client", "error", err)
		}
	}
	server := asynq.NewServerFromRedisClient(withoutSubscriptions{client}, conf)
	if err := server.Start(c.guardTasks(h)); err != nil {
		log.Error("cannot process tasks in redis", "error", err)
		return closeClient
	}
	// Shut down in the background, so that a Redis that hangs cannot block the caller.
	return func() {
		close(stopping)
		done := make(chan struct{})
		go func() {
			defer close(done)
			server.Shutdown()
			closeClient()
		}()
		over, cancel := clock.After(c.cfg.Clock, 2*stopTimeout)
		defer cancel()
		select {
		case <-done:
		case <-over: // Redis hangs; asynq ends with the process
		}
	}
}

// guardTasks turns a panic of h into an error of its task. asynq would recover too, but its logger hides the stack.
func (c *Client) guardTasks(h asynq.Handler) asynq.HandlerFunc {
	return func(ctx context.Context, t *asynq.Task) error {
		return panics.Catch(c.cfg.Log, "redis task", func() error { return h.ProcessTask(ctx, t) })
	}
}

// withoutSubscriptions is a client that never subscribes to a channel.
//
// asynq subscribes in order to cancel running tasks, which hadir never does. Since Redis 7.0, a new user has no
// channels, and asynq 0.26.0 leaks a connection for each refusal, every five seconds.
type withoutSubscriptions struct{ *redis.Client }

// Subscribe returns a closed subscription, which has no connection.
func (c withoutSubscriptions) Subscribe(ctx context.Context, _ ...string) *redis.PubSub {
	subscription := c.Client.Subscribe(ctx) // Without a channel, this does not connect.
	_ = subscription.Close()                // Only a second Close can fail.
	return subscription
}

// logger logs the messages of asynq and go-redis at debug level, because Client reports an unreachable Redis once.
// It never ends the process.
type logger struct{ log *slog.Logger }

func (l logger) print(level slog.Level, args []any) {
	l.log.Log(context.Background(), level, "asynq: "+fmt.Sprint(args...))
}

// Printf logs a message of go-redis.
func (l logger) Printf(ctx context.Context, format string, args ...any) {
	l.log.DebugContext(ctx, "go-redis: "+fmt.Sprintf(format, args...))
}

// Debug logs at debug level. With the four methods below, it implements asynq.Logger.
func (l logger) Debug(args ...any) { l.print(slog.LevelDebug, args) }

// Info logs at debug level.
func (l logger) Info(args ...any) { l.print(slog.LevelDebug, args) }

// Warn logs at debug level.
func (l logger) Warn(args ...any) { l.print(slog.LevelDebug, args) }

// Error logs at debug level.
func (l logger) Error(args ...any) { l.print(slog.LevelDebug, args) }

// Fatal logs an error.
func (l logger) Fatal(args ...any) { l.print(slog.LevelError, args) }
