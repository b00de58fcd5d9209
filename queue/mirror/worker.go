package mirror

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hibiken/asynq"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/redis"
	"github.com/hadir-school/hadir/store"
)

const (
	taskType      = "checkin"
	taskTimeout   = 20 * time.Second // asynq's default is 30 minutes
	maxConcurrent = 8
	noLeaderPause = time.Second     // delay before a copy is checked again while there is no leader
	adoptTimeout  = 3 * time.Second // how long a worker waits for the decision about a check-in it has taken over
)

// errWaits and errNoLeader mean that a copy must be checked later. They do not count as failures.
var (
	errWaits    = errors.New("waiting at its origin")
	errNoLeader = errors.New("no leader")
)

// worker processes the copies of queued check-ins in Redis. For each copy, it asks the origin, the node that queued the
// check-in, whether the cluster has accepted or rejected it. If the origin is gone or has lost the check-in, the worker
// adds it to this node's queue.
type worker struct {
	*Mirror
	clusters []attendance.ClusterID // clusters whose copies it processes; this node's cluster is first
	source   *queue.Queue
}

// start checks copies until stop is called.
func (w *worker) start() (stop func()) {
	queues := make(map[string]int)
	for _, c := range w.clusters {
		queues[redis.QueueOf(c)] = 1
	}
	return w.cfg.Redis.Work(asynq.Config{
		Concurrency: maxConcurrent, Queues: queues,
		TaskCheckInterval: w.paced(time.Second), DelayedTaskCheckInterval: w.paced(time.Second),
		IsFailure: func(err error) bool { return !errors.Is(err, errWaits) && !errors.Is(err, errNoLeader) },
		RetryDelayFunc: func(_ int, err error, _ *asynq.Task) time.Duration {
			if errors.Is(err, errWaits) {
				return w.paced(CheckAfter)
			}
			return noLeaderPause
		},
	}, asynq.HandlerFunc(w.handle))
}

// handle checks one copy. An error means that it must be checked again.
func (w *worker) handle(ctx context.Context, t *asynq.Task) error {
	// Authenticate the copy. An orphan is a check-in that its origin could not store, so the origin need not be asked.
	e, orphan, err := Open(w.cfg.Keys, w.clusters, t.Payload())
	if err != nil {
		if name, _ := asynq.GetQueueName(ctx); name != redis.QueueOf(w.clusters[0]) {
			// The copy is from the cluster that made the restored backup. This node may get that cluster's key later.
			return errWaits
		}
		return w.archive(ctx, err)
	}
	if w.cfg.Node.Freshness().Stale {
		w.pause(ctx, noLeaderPause) // Without a pause, an isolated node would spend all its time on retries.
		return errNoLeader
	}
	if !orphan {
		settled, err := w.checkOrigin(ctx, e)
		if settled || err != nil {
			return err
		}
	}
	// Take the check-in over: add it to this node's queue, and wait for its decision.
	ctx, cancel := context.WithTimeout(ctx, adoptTimeout)
	defer cancel()
	settled, err := w.source.Adopt(ctx, e)
	if errors.Is(err, cluster.ErrInvalid) {
		return w.archive(ctx, err)
	}
	if err != nil || !settled {
		return errNoLeader
	}
	return nil
}

// checkOrigin asks the node that queued the check-in whether it is settled, that is, whether the cluster has accepted
// or rejected it. It returns errWaits if that node still holds the check-in or cannot be asked at the moment. If it
// returns false and a nil error, this node must take over the check-in.
func (w *worker) checkOrigin(ctx context.Context, e store.OutboxEntry) (settled bool, err error) {
	var known store.OutboxEntry
	if e.Receipt.Origin == w.cfg.Origin {
		known, err = w.source.Find(e.Command.Principal, e.Command.Key)
	} else {
		if w.gone(e.Receipt.Origin) {
			return false, nil
		}
		name := w.nameOf(e.Receipt.Origin)
		if name == "" {
			return false, errWaits // The origin is not a member, but does not count as gone yet.
		}
		known, err = w.source.FindAt(ctx, name, e.Command.Principal, e.Command.Key)
	}
	switch {
	case errors.Is(err, store.ErrNotFound):
		return false, nil // It was probably decided and removed. Its idempotency key returns the same decision.
	case err != nil:
		return false, errWaits
	case known.Damaged != nil:
		return false, nil //nolint:nilerr // The copy replaces the damaged entry.
	case known.State == store.OutboxDecided:
		return true, nil
	}
	return false, errWaits
}

// nameOf returns the name of the cluster member with the given incarnation, or "" if there is none. An incarnation is
// the random id of a node's data directory. A server id has the form name-incarnation.
func (w *worker) nameOf(incarnation string) string {
	for _, n := range w.cfg.Node.Status().Nodes {
		if incarnationOf(n.ID) == incarnation {
			return n.Name
		}
	}
	return ""
}

// archive archives a copy that cannot be used, after recording it in the audit trail.
func (w *worker) archive(ctx context.Context, reason error) error {
	name, _ := asynq.GetTaskID(ctx)
	note := attendance.SystemCommand(w.cfg.Node.Name(), "poison-"+truncate(name, 40), attendance.Audit{
		Action:  "queue.poison",
		Subject: "redis task " + truncate(name, 64),
		Note:    truncate(fmt.Sprint(reason), attendance.MaxNote),
	})
	if err := note.Check(); err != nil { // Any Redis client can choose the task's name, so it may be invalid.
		note.Key, note.Body = "poison-unnamed", attendance.Audit{Action: "queue.poison", Subject: "redis task", Note: "its name is not valid"}
	}
	if _, err := w.cfg.Node.Propose(ctx, cluster.Request{Command: note, ReceivedAt: w.cfg.Clock.Now()}); err != nil {
		return errNoLeader
	}
	w.cfg.Log.Warn("archived an unusable copy in redis", "reason", reason)
	return fmt.Errorf("%w: %w", reason, asynq.SkipRetry)
}

func truncate(s string, limit int) string { return s[:min(len(s), limit)] }
