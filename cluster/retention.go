package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// prunePause separates two steps of a deletion, so that check-ins get most of the time.
const prunePause = 20 * time.Millisecond

// prune proposes the due steps of time corrections and of the daily Prune, until ctx ends.
func (l *leaderLoop) prune(ctx context.Context) {
	reportHold := sync.OnceFunc(func() {
		l.log.Warn("old coordinates and school years are kept until an administrator chooses for how long",
			"page", "/admin/params")
	})
	for wait := leaderEvery; l.pause(ctx, wait, nil) == nil; {
		var step attendance.Body
		err := l.state.View(func(tx *store.ReadTx) (err error) {
			if tx.IsHeld() {
				reportHold()
			}
			step, err = dueStep(tx, l.site.Status().View)
			return err
		})
		if step != nil && err == nil {
			err = l.proposeSystem(ctx, step)
		}
		wait = clock.UntilTick(l.clock, leaderEvery)
		if err != nil {
			l.log.Debug("cannot prune yet", "error", err)
		} else if step != nil {
			wait = prunePause
		}
	}
}

// dueStep returns the next step of a time correction or a deletion, or nil. Until the time is settled, only erasures
// continue.
func dueStep(tx *store.ReadTx, site siteclock.View) (attendance.Body, error) {
	shifts, err := tx.Shifts()
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(shifts, func(s attendance.Shift) bool { return s.State == attendance.ShiftRunning }) {
		return attendance.PutShift{}, nil
	}

	due, err := tx.PruneDue(tx.DayAt(site.Time))
	if err != nil {
		return nil, err
	}
	if due && (site.IsSettled() || len(tx.Retention().Erasing) > 0) {
		return attendance.Prune{}, nil
	}
	return nil, nil
}

// purge removes the data of finished deletions from this node's files, unless it has done so: from the databases,
// the snapshots and the log. It may be interrupted anywhere, and then begins again.
func (n *Node) purge(ctx context.Context) error {
	var index uint64
	var unfinished bool // Each step of the erasure of coordinates moves the index. They need a settled time.
	if err := n.state.View(func(tx *store.ReadTx) (err error) {
		index = tx.Retention().PurgeIndex
		unfinished, err = tx.LocationsDue(tx.DayAt(tx.Meta().Clock))
		return err
	}); err != nil || unfinished && n.site.Status().IsSettled() {
		return err
	}
	if purged, err := n.own.Purged(); err != nil || purged == index {
		return err
	}
	if n.Freshness().Stale || n.raft.AppliedIndex() < index {
		return nil // raft may still read the log to replay it
	}
	if n.disk.low.Load() {
		return errors.New("too little disk space for a snapshot")
	}
	if err := n.purgeDatabases(ctx); err != nil {
		return err
	}
	if err := n.renewSnapshots(); err != nil {
		return fmt.Errorf("take a snapshot: %w", err)
	}
	if err := n.logs.Purge(index); err != nil {
		return err
	}
	if err := n.own.SetPurged(index); err != nil {
		return err
	}
	n.log.Info("purged deleted data from the files of this node", "index", index)
	return nil
}

// wipe calls the Wipe method of a file until the readers of older states have ended.
func (n *Node) wipe(ctx context.Context, try func(context.Context) error) error {
	err := try(ctx)
	for errors.Is(err, store.ErrPagesInUse) && n.pause(ctx, pollEvery, nil) == nil {
		err = try(ctx)
	}
	if err != nil && ctx.Err() == nil && (!errors.Is(err, store.ErrCorrupt) || !n.damaged()) { // damage is repaired
		n.cfg.Halt(fmt.Errorf("cannot overwrite deleted data: %w: check the disk, then start this node again", err))
	}
	return err
}

// purgeDatabases removes deleted data from node.db and state.db.
func (n *Node) purgeDatabases(ctx context.Context) error {
	outbox, err := n.own.Outbox(store.OutboxOptions{})
	if err != nil {
		return err
	}
	if err := n.state.View(outbox.Forget); err != nil {
		return err
	}
	// The files are independent: a failure in one must not leave deleted data in the other.
	return errors.Join(n.wipe(ctx, outbox.Wipe), n.wipe(ctx, n.state.Wipe))
}
