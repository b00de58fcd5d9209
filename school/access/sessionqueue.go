package access

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"hadir/attendance"
	"hadir/internal/clock"
)

const (
	// maxBacklog is the maximum number of queued commands. It covers 1 500 sign-ins during a loss of quorum.
	maxBacklog = 2_000
	retryPause = time.Second
)

// Backlog replicates sign-ins and sign-outs in the background, because neither may wait for a quorum. It keeps them
// in memory only. Its methods may be called concurrently.
type Backlog struct {
	cluster           Cluster
	log               *slog.Logger
	signIns, signOuts chan attendance.Command
	stop              context.CancelFunc
	running           sync.WaitGroup
}

// StartBacklog starts a Backlog. End it with Close.
func StartBacklog(n Cluster, log *slog.Logger) *Backlog {
	ctx, stop := context.WithCancel(context.Background())
	b := &Backlog{
		cluster: n, log: log, stop: stop,
		signIns: make(chan attendance.Command, maxBacklog), signOuts: make(chan attendance.Command, maxBacklog),
	}
	b.running.Go(func() { b.drain(ctx, b.signIns) })
	b.running.Go(func() { b.drain(ctx, b.signOuts) })
	return b
}

// Close drops the commands that wait. It may be called again.
func (b *Backlog) Close() {
	b.stop()
	b.running.Wait()
}

// ListSession adds a new session to the list of its user, later. It does not block.
func (b *Backlog) ListSession(s attendance.Session) {
	b.add(b.signIns, s.UserID, attendance.ListSession(s))
}

// EndSession ends a session, later. It does not block.
func (b *Backlog) EndSession(s attendance.Session) {
	b.add(b.signOuts, s.UserID, attendance.EndSession(s))
}

// add queues a command of a user, or drops it if the queue is full. The command must be safe to repeat.
func (b *Backlog) add(queue chan<- attendance.Command, user uint64, body attendance.Body) {
	by := attendance.Principal{Kind: attendance.UserPrincipal, ID: user}
	select {
	case queue <- attendance.Command{Principal: by, Node: b.cluster.Node.Name(), Body: body}:
	default:
		b.log.Warn("cannot replicate a sign-in or sign-out: too many wait for a quorum",
			"command", body.Op(), "user", user)
	}
}

// drain proposes the commands of a queue in order, until ctx ends.
func (b *Backlog) drain(ctx context.Context, queue <-chan attendance.Command) {
	for {
		select {
		case c := <-queue:
			b.retry(ctx, c)
		case <-ctx.Done():
			return
		}
	}
}

// retry proposes a command until it is decided or ctx ends.
func (b *Backlog) retry(ctx context.Context, c attendance.Command) {
	for ctx.Err() == nil {
		_, err := b.cluster.Submit(ctx, c)
		if err == nil {
			return
		}
		b.log.Debug("cannot replicate a sign-in or sign-out yet", "command", c.Body.Op(), "error", err)
		_ = clock.Sleep(ctx, b.cluster.Clock, retryPause, nil) // the loop checks ctx
	}
}
