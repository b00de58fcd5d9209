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

// proposeLater adds a command to a backlog without waiting. The command must be safe to repeat.
func (a *Authenticator) proposeLater(backlog chan<- attendance.Command, by attendance.Principal, body attendance.Body) {
	select {
	case backlog <- attendance.Command{Principal: by, Node: a.Node.Name(), Body: body}:
	default:
		a.Log.Warn("cannot replicate a sign-in or sign-out: too many wait for a quorum", "command", body.Op())
	}
}

// drain proposes each command of a backlog until it is decided. It returns when ctx ends.
func (a *Authenticator) drain(ctx context.Context, backlog <-chan attendance.Command) {
	for {
		select {
		case c := <-backlog:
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
