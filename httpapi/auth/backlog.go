package auth

import (
	"context"
	"time"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/internal/clock"
)

const (
	// maxBacklog bounds the commands that wait in memory: a whole school may sign in while there is no quorum.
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

// drain proposes each command of a backlog until it is decided. It returns when ctx ends.
func (a *Authenticator) drain(ctx context.Context, b backlog) {
	for {
		select {
		case c := <-b.commands:
			for !a.tryPropose(ctx, c) {
				if clock.Sleep(ctx, a.Clock, retryPause, nil) != nil {
					return
				}
			}
		case <-ctx.Done():
			return
		}
	}
}

// tryPropose reports whether a command was decided.
func (a *Authenticator) tryPropose(ctx context.Context, c attendance.Command) bool {
	ctx, cancel := context.WithTimeout(ctx, a.Budget)
	defer cancel()
	_, err := a.Node.Propose(ctx, cluster.Request{Command: c, ReceivedAt: a.Clock.Now()})
	if err != nil {
		a.Log.Debug("cannot replicate a sign-in or sign-out yet", "command", c.Body.Op(), "error", err)
	}
	return err == nil
}
