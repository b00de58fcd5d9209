package access

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

const (
	// maxQueued is the maximum number of queued commands. It covers 1 500 sign-ins from home during a loss of quorum.
	maxQueued  = 4_000
	retryPause = time.Second
)

// SignInQueue replicates sign-ins and sign-outs in the background, because neither may wait for a quorum. It keeps
// them in memory only. Its methods may be called concurrently.
type SignInQueue struct {
	cluster           Cluster
	log               *slog.Logger
	signIns, signOuts chan attendance.Command
	stop              context.CancelFunc
	running           sync.WaitGroup
}

// StartSignInQueue starts a SignInQueue. End it with Close.
func StartSignInQueue(n Cluster, log *slog.Logger) *SignInQueue {
	ctx, stop := context.WithCancel(context.Background())
	q := &SignInQueue{
		cluster: n, log: log, stop: stop,
		signIns: make(chan attendance.Command, maxQueued), signOuts: make(chan attendance.Command, maxQueued),
	}
	q.running.Go(func() { q.drain(ctx, q.signIns) })
	q.running.Go(func() { q.drain(ctx, q.signOuts) })
	return q
}

// Close drops the commands that wait. It may be called again.
func (q *SignInQueue) Close() {
	q.stop()
	q.running.Wait()
}

// ListSignIn adds a new sign-in to the list of its user, later. A sign-in from the internet (through a tunnel) also
// enters the audit trail. It does not block.
func (q *SignInQueue) ListSignIn(s attendance.SignIn) {
	if FlagsOf(s.ID).FromOutside {
		q.add(q.signIns, s.UserID, "sign-in-"+s.ID.String(), useOf(SignInAction, s.UserID, s.Device))
	}
	q.add(q.signIns, s.UserID, "", attendance.ListSignIn(s))
}

// EndSignIn ends a sign-in, later. It does not block.
func (q *SignInQueue) EndSignIn(s attendance.SignIn) {
	q.add(q.signOuts, s.UserID, "", attendance.EndSignIn(s))
}

// add queues a command of a user, or drops it if the queue is full. A command without an idempotency key must be safe
// to repeat.
func (q *SignInQueue) add(commands chan<- attendance.Command, user uint64, key string, body attendance.Body) {
	by := attendance.Principal{Kind: attendance.UserPrincipal, ID: user}
	select {
	case commands <- attendance.Command{Principal: by, Key: key, Node: q.cluster.Node.Name(), Body: body}:
	default:
		q.log.Warn("cannot replicate a sign-in or sign-out: too many wait for a quorum",
			"command", body.Op(), "user", user)
	}
}

// drain proposes commands in order, until ctx ends.
func (q *SignInQueue) drain(ctx context.Context, commands <-chan attendance.Command) {
	for {
		select {
		case c := <-commands:
			q.retry(ctx, c)
		case <-ctx.Done():
			return
		}
	}
}

// retry proposes a command until it is decided or ctx ends.
func (q *SignInQueue) retry(ctx context.Context, c attendance.Command) {
	for ctx.Err() == nil {
		_, err := q.cluster.Submit(ctx, c)
		if err == nil {
			return
		}
		q.log.Debug("cannot replicate a sign-in or sign-out yet", "command", c.Body.Op(), "error", err)
		_ = clock.Sleep(ctx, q.cluster.Clock, retryPause, nil) // the loop checks ctx
	}
}

// ListIfNeeded stores a new sign-in at once if it would otherwise count as one of the [store.PastSignOuts], which
// happens only after the clock was set back. It then needs a quorum.
func (n Cluster) ListIfNeeded(ctx context.Context, s attendance.SignIn) error {
	var isNeeded bool
	check := func(tx *store.ReadTx) (err error) {
		isNeeded, err = tx.IsSignedOut(s)
		return err
	}
	if _, err := n.Node.Read(ctx, cluster.Read{}, check); err != nil || !isNeeded {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, n.Budget)
	defer cancel()
	by := attendance.Principal{Kind: attendance.UserPrincipal, ID: s.UserID}
	command := attendance.Command{Principal: by, Node: n.Node.Name(), Body: attendance.ListSignIn(s)}
	result, err := n.Submit(ctx, command)
	if err != nil {
		return err
	}
	// The browser's next request must find the sign-in on this node.
	_, err = n.Node.Read(ctx, cluster.Read{MinIndex: result.Index}, func(*store.ReadTx) error { return nil })
	return err
}
