package export

import (
	"context"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/store"
)

// A target is an SQL database to which a runner copies the cluster's events. Before the runner writes, it attaches: it
// reads the target's watermark, the sequence number (seq) of the last exported event, and checks that this cluster can
// continue from there. For example, a database that contains events up to 900 cannot follow a cluster that was restored
// from a backup with 800 events. The export then stops until an administrator resets the target.

// head is the part of this node's state that a target's watermark is compared with.
type head struct {
	history // the cluster, and its epoch, which rises with each restore

	first, seq uint64 // oldest kept event and newest event
	hash       string // hash of the requested event; "" if it cannot be compared
	stored     uint64 // the copy of the target's watermark in the replicated state
	hasStored  bool
	former     []attendance.ClusterID // the clusters from whose backups this one was restored
}

// descendsFrom reports whether a cluster id belongs to this cluster, or to one from whose backup it was restored.
func (h head) descendsFrom(cluster string) bool {
	return cluster == h.cluster ||
		slices.ContainsFunc(h.former, func(id attendance.ClusterID) bool { return id.String() == cluster })
}

// readHead reads the head, including the replicated copy of the target's watermark and the hash of the event at seq.
func readHead(ctx context.Context, from Cluster, how cluster.Read, target string, seq uint64) (h head, err error) {
	_, err = from.Read(ctx, how, func(tx *store.ReadTx) error {
		m := tx.Meta()
		h = head{history: historyOf(m), first: m.FirstSeq, seq: m.Seq, former: tx.Former()}
		h.stored, h.hasStored = tx.Watermarks()[target]
		// A pruned event has no hash. An unchained event was erased in a way that has changed its hash.
		if b, err := tx.EventBytes(seq); err == nil && !attendance.Unchained(b) {
			h.hash = hashOf(b)
		}
		return nil
	})
	if err == nil && h.cluster == noCluster {
		return h, errNotJoined
	}
	return h, err
}

var noCluster = store.Meta{}.Cluster.String()

// compareWatermark returns why a target cannot continue with this cluster's events, or nil. If the target is ahead of
// this node, h must come from a strong read. top is the highest seq of any row in the target.
func compareWatermark(w watermark, h head, top uint64) *stopError {
	switch {
	case w.history != h.history:
		return stopErrorf(report.Ahead, "target belongs to cluster %s, epoch %d, but this is cluster %s, epoch %d",
			w.cluster, w.epoch, h.cluster, h.epoch)
	case w.seq > h.seq:
		return stopErrorf(report.Ahead, "target has event %d, but the newest event of this cluster is %d", w.seq, h.seq)
	case w.lastHash != "" && h.hash != "" && w.lastHash != h.hash:
		return stopErrorf(report.Ahead, "event %d of the target differs from that of this cluster", w.seq)
	case top > w.seq:
		return stopErrorf(report.Ahead, "target has rows up to event %d above its watermark %d", top, w.seq)
	case w.seq+1 < h.first:
		return stopErrorf(report.Gap, "target has events up to %d, but the oldest kept event is %d", w.seq, h.first)
	}
	return nil
}

// refuseCopy returns a stopError if this cluster is a restored copy: it was restored from a backup, and is not yet
// confirmed as the replacement of the original. The original cluster may still write to the target.
func (r *runner) refuseCopy(ctx context.Context) error {
	if r.cfg.IsCopy == nil {
		return nil
	}
	_, err := r.cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		if tx.Meta().Cluster.IsZero() { // This node may be about to join a restored copy.
			return errNotJoined
		}
		isCopy, err := r.cfg.IsCopy(tx)
		if err != nil {
			return err
		}
		if isCopy {
			return stopErrorf(report.Copy, "a restored copy exports nothing")
		}
		return nil
	})
	return err
}

// attach opens the target, migrates its schema, and sets the position from its watermark.
func (r *runner) attach(ctx context.Context, term uint64) (err error) {
	if err := r.refuseCopy(ctx); err != nil {
		return err
	}
	if err := r.open(); err != nil {
		return err
	}
	if err := migrate(ctx, r.dialect, r.target, r.db); err != nil {
		return err
	}
	if err := checkColumns(ctx, r.db); err != nil {
		return err
	}
	if r.maxStatement, err = r.dialect.maxStatement(ctx, r.db); err != nil {
		return err
	}
	w, err := r.findWatermark(ctx, term)
	if err != nil {
		return err
	}

	// The target may have changed, so everything that the runner remembers about it is determined again.
	r.pos, r.expired = &position{w.history, w.seq}, 0
	r.days, r.isMasked = nil, false
	r.publish(func(s *report.Status) { s.Watermark, s.Known = w.seq, true })
	return r.updateParked(ctx)
}

// findWatermark returns the watermark to continue from. It creates the watermark if the target has none. If an
// administrator has requested a reset, it performs the reset first.
func (r *runner) findWatermark(ctx context.Context, term uint64) (watermark, error) {
	// A reset takes up to two passes, to empty the target and to write the current users. The third finds the result.
	for range 3 {
		w, known, top, err := r.readProgress(ctx)
		if err != nil {
			return w, err
		}
		h, err := r.freshHead(ctx, w.seq)
		if err != nil {
			return w, err
		}
		// A new target gets a watermark before the first event.
		if !known {
			if top > 0 {
				return w, stopErrorf(report.Ahead, "target has rows up to event %d, but no watermark", top)
			}
			w = watermark{history: h.history, fence: term}
			if h.first > 1 {
				w.decision = decisionEmpty // Emptying records the pruned events as a gap.
			}
			// This fails if another node has created the row meanwhile; the next attempt reads it.
			if err := insertWatermark(ctx, r.db, w); err != nil {
				return w, fmt.Errorf("%w: %w", errMoved, err)
			}
		}
		// The fence is the highest Raft term that has written. A higher one means that this node is no longer the
		// leader.
		if w.fence > term && w.history == h.history {
			return w, errFenced
		}
		// A decision is a pending step of a reset.
		if w.decision != "" {
			if err := r.applyDecision(ctx, w, h, term); err != nil {
				return w, err
			}
			continue
		}
		if stop := compareWatermark(w, h, top); stop != nil {
			return w, stop
		}
		return w, nil
	}
	return watermark{}, errMoved
}

// readProgress returns the watermark and the highest seq of any row, from one snapshot: the former
// leader may still be writing its last batch.
func (r *runner) readProgress(ctx context.Context) (w watermark, known bool, top uint64, err error) {
	tx, err := snapshot(ctx, r.db)
	if err != nil {
		return w, false, 0, err
	}
	defer tx.Rollback() //nolint:errcheck // read-only
	if w, known, err = readWatermark(ctx, tx); err == nil {
		top, err = highestSeq(ctx, tx)
	}
	return w, known, top, err
}

// freshHead returns the head. If the target seems to be ahead it uses a strong read, since this
// node may only be slow.
func (r *runner) freshHead(ctx context.Context, seq uint64) (head, error) {
	h, err := readHead(ctx, r.cluster, cluster.Read{}, r.target.Name, seq)
	if err != nil || seq <= h.seq {
		return h, err
	}
	h, err = readHead(ctx, r.cluster, cluster.Read{Consistency: cluster.Strong}, r.target.Name, seq)
	if err != nil {
		return h, fmt.Errorf("%w: %w", errBehind, err)
	}
	return h, nil
}
