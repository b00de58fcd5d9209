package export

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/store"
)

// This file resets a target, an SQL database whose export cannot continue, for example after the cluster was restored
// from a backup. The target's watermark row names the last exported event, and its history: the cluster and the epoch,
// which rises with each restore. The head is this node's side of that comparison.
//
// A reset has two halves, because any node may receive the request, but only one node writes to the target. The
// receiving node chooses what to do, and stores that decision in the watermark row (reset, decide). The exporting node
// finds the decision there, and carries it out (applyDecision).

// reset writes a decision into the target and returns a description of it.
func (r *runner) reset(ctx context.Context, how report.Reset) (string, error) {
	if err := r.refuseCopy(ctx); err != nil {
		return "", err
	}
	summary := ""
	err := r.withDB(false, func(db *sql.DB) error {
		if err := migrate(ctx, r.dialect, r.target, db); err != nil {
			return err
		}
		w, known, err := readWatermark(ctx, db)
		if err != nil {
			return err
		}
		h, err := r.freshHead(ctx, w.seq)
		if err != nil {
			return err
		}
		return inTransaction(ctx, db, func(tx *sql.Tx) error {
			summary, err = decide(ctx, tx, w, known, h, how)
			return err
		})
	})
	return summary, err
}

// decide chooses whether the target keeps its rows, writes the new watermark, and returns a summary for the
// administrator. known reports whether the target has a watermark.
func decide(ctx context.Context, tx *sql.Tx, w watermark, known bool, h head, how report.Reset) (string, error) {
	top, err := highestSeq(ctx, tx)
	if err != nil {
		return "", err
	}
	next := watermark{decision: decisionEmpty}
	summary := "emptied: exports all kept events again"
	stop := compareWatermark(w, h, top)
	// same reports whether the target's rows are a prefix of this cluster's events: the target is not ahead, has no row
	// beyond its watermark, and either is empty or ends with an event that has the same hash here.
	same := w.seq <= h.seq && top <= w.seq && (w.seq == 0 || (w.lastHash != "" && w.lastHash == h.hash))
	if how == report.ResetAuto {
		switch {
		case known && stop == nil, !known && top == 0:
			// The target can continue, or is new.
			return "", report.ErrNothingToDo
		case known && stop.reason == report.Gap:
			// The next events were pruned. Keep the rows, and skip those events.
			next, summary, err = skipPruned(ctx, tx, w, h)
		case known && same:
			// Only the history differs, as after a restore from a current backup. Keep the rows.
			next = watermark{history: h.history, seq: w.seq, lastHash: w.lastHash}
			summary = fmt.Sprintf("kept: goes on after event %d", w.seq)
		case h.first > 1, !h.descendsFrom(w.cluster) && w.decision != decisionEmpty:
			// The rows could not be exported again: their events are pruned, or they may belong to another school.
			return "", report.ErrNeedsEmpty
		}
	}
	if err != nil {
		return "", err
	}
	if !known {
		return summary, insertWatermark(ctx, tx, next)
	}
	return summary, replaceWatermark(ctx, tx, w, next)
}

// skipPruned records the pruned events after w in export_gaps, and returns the watermark at the end of that gap.
func skipPruned(ctx context.Context, q querier, w watermark, h head) (watermark, string, error) {
	from, to := w.seq+1, h.first-1
	_, err := q.ExecContext(ctx, gapsTable.insertSQL(1), int64(from), int64(to))
	next := watermark{history: w.history, seq: to, fence: w.fence, decision: decisionSeed}
	return next, fmt.Sprintf("kept: goes on after events %d … %d, which were pruned", from, to), err
}

// checkDecision returns errMoved if a reset is pending, which another node may have requested. The next batch would
// notice the reset too, but no batch is written while there are no new events.
func (r *runner) checkDecision(ctx context.Context) error {
	w, _, err := readWatermark(ctx, r.db)
	if err == nil && w.decision != "" {
		err = errMoved
	}
	return err
}

// applyDecision applies an administrator's decision. Each step can be repeated, also by another
// leader.
func (r *runner) applyDecision(ctx context.Context, w watermark, h head, term uint64) error {
	switch w.decision {
	case decisionEmpty:
		return r.empty(ctx, w, h, term)
	case decisionSeed:
		return r.seed(ctx, w, term)
	}
	return stopErrorf(report.Schema, "unknown decision %q of a newer hadir", w.decision)
}

// deleteStep is the range of ids that one transaction deletes.
const deleteStep = 5_000

// inTransaction runs f in a transaction, which is rolled back if f returns an error.
func inTransaction(ctx context.Context, db *sql.DB, f func(*sql.Tx) error) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	if err := f(tx); err != nil {
		_ = tx.Rollback() // err is the cause; if this fails, the connection is gone
		return err
	}
	return tx.Commit()
}

// empty deletes all rows in the order of foreign keys, and resets the watermark. Each transaction first checks that the
// watermark is still w, so a former leader that resumes after a pause deletes nothing.
func (r *runner) empty(ctx context.Context, w watermark, h head, term uint64) error {
	// Empty the two large tables in steps, to keep the transactions short.
	for _, t := range []*table{attendancesTable, logsTable} {
		for {
			var first sql.NullInt64
			if err := r.db.QueryRowContext(ctx, `SELECT MIN(id) FROM `+t.name).Scan(&first); err != nil {
				return err
			}
			if !first.Valid {
				break
			}
			if err := inTransaction(ctx, r.db, func(tx *sql.Tx) error {
				if err := replaceWatermark(ctx, tx, w, w); err != nil {
					return err
				}
				_, err := tx.ExecContext(ctx, `DELETE FROM `+t.name+` WHERE id < ?`, first.Int64+deleteStep)
				return err
			}); err != nil {
				return err
			}
		}
	}

	// Empty the other tables, and move the watermark to just before the oldest event that the cluster has kept.
	err := inTransaction(ctx, r.db, func(tx *sql.Tx) error {
		next := watermark{history: h.history, fence: term}
		for _, del := range []string{
			`DELETE FROM user_group_members`, `DELETE FROM user_groups`, `DELETE FROM users`, `DELETE FROM export_failures`,
			`DELETE FROM export_gaps`, `DELETE FROM hadir_days`,
		} {
			if _, err := tx.ExecContext(ctx, del); err != nil {
				return err
			}
		}
		if h.first > 1 {
			var err error
			if next, _, err = skipPruned(ctx, tx, next, h); err != nil {
				return err
			}
		}
		return replaceWatermark(ctx, tx, w, next)
	})
	if err == nil {
		r.log.Info("emptied export target: exporting all events again", "target", r.target.Name)
	}
	return err
}

// seed writes the current users and groups, because the events that created them are pruned. Later
// events overwrite these rows and lead to the same result.
func (r *runner) seed(ctx context.Context, w watermark, term uint64) error {
	p := newPlan()
	_, err := r.cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		for u, err := range tx.UsersWithRemoved() {
			if err != nil {
				return err
			}
			p.users[u.ID] = userRow(u)
		}
		all, err := tx.AllGroups()
		if err != nil {
			return err
		}
		for _, g := range all {
			if err := p.readGroup(tx, g.ID); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return inTransaction(ctx, r.db, func(tx *sql.Tx) error {
		next := w
		next.decision, next.fence = "", max(w.fence, term)
		if err := replaceWatermark(ctx, tx, w, next); err != nil {
			return err
		}
		// The events that deleted groups may be pruned, too.
		for _, del := range []string{`DELETE FROM user_group_members`, `DELETE FROM user_groups`} {
			if _, err := tx.ExecContext(ctx, del); err != nil {
				return err
			}
		}
		return r.write(ctx, tx, p)
	})
}

// retire makes the cluster stop keeping events for a target that is no longer configured. It removes the target's
// stored watermark, the copy of its watermark in the replicated state.
func (e *Exporter) retire(ctx context.Context, name string) (string, error) {
	h, err := readHead(ctx, e.cfg.Cluster, cluster.Read{}, name, 0)
	if err != nil {
		return "", err
	}
	if !h.hasStored {
		return "", report.ErrUnknownTarget
	}
	if _, err := e.cfg.propose(ctx, "", attendance.PutWatermark{Target: name, Retired: true}); err != nil {
		return "", err
	}
	return "retired: the cluster keeps no more events for it", nil
}
