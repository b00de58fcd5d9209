package auth

import (
	"context"
	"time"

	"hadir/attendance"
	"hadir/internal/clock"
)

const (
	// maxBacklog is the maximum number of queued commands. It covers 1 500 sign-ins during a loss of quorum.
	maxBacklog = 2_000
	retryPause = time.Second
)

// backlogRate keeps one user from filling a backlog, or the log.
var backlogRate = limit{burst: 20, every: time.Minute}

// backlog has commands that wait for a quorum.
type backlog struct {
	commands chan attendance.Command
	byUser   *rateLimiter[uint64]
}

func newBacklog() backlog {
	return backlog{make(chan attendance.Command, maxBacklog), newRateLimiter[uint64]()}
}

// proposeLater adds a command of a user to a backlog, or drops it at the limits. The command must be safe to repeat.
func (a *Authenticator) proposeLater(b backlog, user uint64, body attendance.Body) {
	if b.byUser.take(a.Clock.Now(), user, backlogRate) > 0 {
		a.Log.Info("cannot replicate a sign-in or sign-out: too many of one user", "command", body.Op(), "user", user)
		return
	}
	by := attendance.Principal{Kind: attendance.UserPrincipal, ID: user}
	select {
	case b.commands <- attendance.Command{Principal: by, Node: a.Node.Name(), Body: body}:
	default:
		a.Log.Warn("cannot replicate a sign-in or sign-out: too many wait for a quorum", "command", body.Op(), "user", user)
	}
}

// drain proposes the commands of a backlog in order, until ctx ends.
func (a *Authenticator) drain(ctx context.Context, b backlog) {
	for {
		select {
		case c := <-b.commands:
			a.retry(ctx, c)
		case <-ctx.Done():
			return
		}
	}
}

// retry proposes a command until it is decided or ctx ends.
func (a *Authenticator) retry(ctx context.Context, c attendance.Command) {
	for ctx.Err() == nil {
		_, err := a.Submit(ctx, c)
		if err == nil {
			return
		}
		a.Log.Debug("cannot replicate a sign-in or sign-out yet", "command", c.Body.Op(), "error", err)
		_ = clock.Sleep(ctx, a.Clock, retryPause, nil) // the loop checks ctx
	}
}
