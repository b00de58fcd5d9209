package notices

import (
	"context"
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/store"
)

// The backlog is the administrator's list of work that has failed. This file adds the messages to guardians that the
// gateway did not take, and lets the administrator retry or dismiss them. A notice is the stored state of one message
// to one phone.

// Failures implements backlog.Messages. It lists the notices that wait for a person or for another attempt.
func (s *Sender) Failures(ctx context.Context) (all []backlog.Failed, err error) {
	stuck, err := s.stuck(ctx)
	if err != nil {
		return nil, err
	}
	for _, n := range stuck {
		all = append(all, failureOf(n))
	}
	return all, nil
}

func failureOf(n store.Notice) backlog.Failed {
	reason := "message failed: "
	if n.State != attendance.NoticeFailed {
		reason = "message is being retried: "
	}
	return backlog.Failed{
		Place: backlog.Notices, ID: strconv.FormatUint(n.ID, 10), Key: n.Type() + " " + n.Day.String(),
		UserID: n.UserID, ReceivedAt: n.Due, FailedAt: n.At, Reason: reason + n.Fault,
	}
}

// Stuck returns the notices whose last attempt has failed, and that may still be sent.
func Stuck(tx *store.ReadTx, now attendance.Millis) ([]store.Notice, error) {
	all, err := tx.Notices(window(tx.DayAt(now)))
	if err != nil {
		return nil, err
	}
	isFine := func(n store.Notice) bool { return n.Fault == "" || !asOf(n, now).State.IsOpen() }
	return slices.DeleteFunc(all, isFine), nil
}

func (s *Sender) stuck(ctx context.Context) (stuck []store.Notice, err error) {
	_, err = s.cfg.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		stuck, err = Stuck(tx, attendance.MillisOf(s.cfg.Clock.Now()))
		return err
	})
	return stuck, err
}

// Act implements backlog.Messages. It retries or dismisses the stuck notices that the action selects, and returns their
// number. Its caller records the action in the audit trail.
func (s *Sender) Act(ctx context.Context, a backlog.Action) (found int, err error) {
	stuck, err := s.stuck(ctx)
	if err != nil {
		return 0, err
	}
	// The action selects all notices, those with one reason, or those with the listed ids. A notice that the sender
	// retries anyway keeps its hold (any reason to delay it), and a running attempt is left alone.
	var pending []store.Notice
	for _, n := range stuck {
		switch f := failureOf(n); {
		case !a.All && a.Reason != f.Reason && !slices.Contains(a.IDs, f.ID):
		case !a.Dismiss && n.State != attendance.NoticeFailed:
			found++ // it is retried anyway, and keeps its hold
		case n.State != attendance.NoticeSending:
			pending = append(pending, Decision{Discard: a.Dismiss}.apply(n))
		}
	}
	stored, err := putAll(pending, func(n store.Notice) (cluster.Result, error) { return put(ctx, &s.cfg.Cluster, n) })
	return found + stored, err
}
