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
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/store"
)

// This file deletes expired or erased personal data, in two stages. To prune is to delete rows from the replicated
// state: the leader proposes Prune commands, each of which deletes a small batch. To purge is to remove the remaining
// traces from one node's files: the free pages of its databases, its old snapshots and its log.
//
// The leader's loop also advances time corrections (shifts), which move the times of events that a wrong clock has
// dated.

// prunePause is the delay between two steps of a deletion or a time correction. It leaves most of the time to
// check-ins.
const prunePause = 20 * time.Millisecond

// prune proposes the commands that dueStep returns, one at a time, until ctx ends.
func (l *leaderLoop) prune(ctx context.Context) {
	reportHold := sync.OnceFunc(func() {
		l.log.Warn("old coordinates and school years are kept until an administrator chooses for how long",
			"page", "/admin/params")
	})
	for wait := leaderEvery; l.pause(ctx, wait, nil) == nil; {
		var step attendance.Body
		err := l.state.View(func(tx *store.ReadTx) (err error) {
			if tx.IsHeld() { // Old data is kept until an administrator chooses a retention period.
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

// dueStep returns the command that continues a running time correction or a due deletion, or nil if there is no work.
// While the cluster time is too uncertain to tell what has expired (View.IsSettled is false), it returns Prune only if
// a user is being erased.
func dueStep(tx *store.ReadTx, site siteclock.View) (attendance.Body, error) {
	corrections, err := tx.TimeCorrections()
	if err != nil {
		return nil, err
	}
	isRunning := func(s attendance.TimeCorrection) bool { return s.State == attendance.TimeCorrectionRunning }
	if slices.ContainsFunc(corrections, isRunning) {
		return attendance.PutTimeCorrection{}, nil // The empty command continues the running correction.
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

// attemptPurge calls purge, records the result for the status, and reports whether the call succeeded.
func (n *Node) attemptPurge(ctx context.Context, limit *logs.Limit) bool {
	err := n.purge(ctx)
	if err == nil || ctx.Err() != nil {
		n.failedPurges.Store(0)
		return true
	}
	n.failedPurges.Add(1)
	if limit.Allow("purge") {
		n.log.Warn("cannot purge deleted data yet", "error", err)
	}
	return false
}

// purgeWaits reports whether deleted data stays in this node's files because a purge lacks disk space or keeps failing.
// A single failure does not count: a change of the membership can cause it.
func (n *Node) purgeWaits() bool { return n.failedPurges.Load() > 1 }

// purge removes the data of finished deletions from this node's databases, snapshots and log. It does nothing if the
// last deletion is already purged. It is safe to interrupt, because the next call starts over.
func (n *Node) purge(ctx context.Context) error {
	var index uint64    // Raft index of the last deletion that needs a purge
	var unfinished bool // Expired coordinates are still being deleted, and each step would need another purge.
	if err := n.state.View(func(tx *store.ReadTx) (err error) {
		index = tx.Retention().PurgeIndex
		unfinished, err = tx.LocationsDue(tx.DayAt(tx.Meta().Clock))
		return err
	}); err != nil || unfinished && n.site.Status().IsSettled() {
		// Without an error, the purge is only postponed. While the time is uncertain, the deletion does not continue,
		// so the purge does not wait for it.
		return err
	}
	if purged, err := n.nodeDB.Purged(); err != nil || purged == index {
		return err // nil if this deletion is already purged
	}
	if n.Freshness().Stale || n.raft.AppliedIndex() < index {
		return nil // raft may still read the log to replay it
	}
	if err := n.checkSnapshotRoom(); err != nil {
		return err
	}
	// Purge the databases first, because the new snapshot is a copy of the state. It then lets the log be cut.
	if err := n.purgeDatabases(ctx); err != nil {
		return err
	}
	if err := n.renewSnapshots(); err != nil {
		return fmt.Errorf("take a snapshot: %w", err)
	}
	if err := n.logs.Purge(index); err != nil {
		return err
	}
	if err := n.snapshots.removeAbandoned(); err != nil { // They may contain the deleted data, too.
		return err
	}
	if err := n.nodeDB.SetPurged(index); err != nil {
		return err
	}
	n.log.Info("purged deleted data from the files of this node", "index", index)
	return nil
}

// wipe calls try, the Wipe method of a database, and retries while open read transactions still use the free pages. Any
// other failure halts the node, except for a cancellation or for damage that will be repaired.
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
	// The outbox in node.db queues this node's check-ins, and keeps decided ones for a while. Forget deletes those
	// whose personal data the state has dropped.
	outbox, err := n.nodeDB.Outbox(store.OutboxOptions{})
	if err != nil {
		return err
	}
	if err := n.state.View(outbox.Forget); err != nil {
		return err
	}
	// The files are independent: a failure in one must not leave deleted data in the other.
	return errors.Join(n.wipe(ctx, outbox.Wipe), n.wipe(ctx, n.state.Wipe))
}
