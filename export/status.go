package export

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/store"
)

// This file reports how far the export to each SQL database (a target) has come. A target's watermark is the sequence
// number of its last event, and its stored watermark is a lagging copy of that in the replicated state. Parked events
// are those that the database has refused. They wait in export_failures until an administrator requests a retry.

// maxListed is the maximum number of parked events in a status.
const maxListed = 50

func (r *runner) status() report.Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.published
}

// publish changes the published status. Only the goroutine of run calls it, so that goroutine may read r.published
// without the mutex.
func (r *runner) publish(change func(s *report.Status)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.published)
}

// updateParked reads and publishes the parked events, and selects those to retry.
func (r *runner) updateParked(ctx context.Context) error {
	r.checkedAt = r.cfg.Clock.Now()
	n, err := countParked(ctx, r.db)
	if err != nil {
		return err
	}
	r.retry = nil
	const toRetry = `SELECT seq FROM export_failures WHERE retry = 1 ORDER BY seq LIMIT ?`
	for seq, err := range queryRows(ctx, r.db, scanSeq, toRetry, maxRetries) {
		if err != nil {
			return err
		}
		r.retry = append(r.retry, seq)
	}
	var list []report.ParkedEvent
	columns := func(p *report.ParkedEvent) []any { return []any{&p.Seq, &p.Type, &p.Reason, &p.Attempts, &p.Retry} }
	const query = `SELECT seq, event_type, reason, attempts, retry FROM export_failures ORDER BY seq LIMIT ?`
	for p, err := range queryRows(ctx, r.db, columns, query, maxListed) {
		if err != nil {
			return err
		}
		list = append(list, p)
	}
	r.publish(func(s *report.Status) { s.Parked, s.ParkedEvents = uint64(n), list })
	return nil
}

// requestRetry marks parked events for a retry, all of them if seqs is empty, and returns their
// number.
func (r *runner) requestRetry(ctx context.Context, seqs []uint64) (n int, err error) {
	if err := r.refuseCopy(ctx); err != nil {
		return 0, err
	}
	query := `UPDATE export_failures SET retry = 1`
	var args []any
	for _, seq := range seqs {
		args = append(args, int64(seq))
	}
	if len(args) > 0 {
		query += ` WHERE seq IN (?` + strings.Repeat(`, ?`, len(args)-1) + `)`
	}
	err = r.withDB(false, func(db *sql.DB) error {
		res, err := db.ExecContext(ctx, query, args...)
		if err != nil {
			return err
		}
		found, err := res.RowsAffected()
		if err != nil {
			return err
		}
		n = int(found)
		return nil
	})
	return n, err
}

// wrapError wraps an error of the target in report.ErrTarget, and adds advice. Errors that already contain advice are
// returned unchanged.
func (r *runner) wrapError(err error) error {
	if errors.Is(err, report.ErrNothingToDo) || errors.Is(err, report.ErrNeedsEmpty) || errors.Is(err, errNotMigrated) {
		return err
	}
	_, reason := r.classify(err)
	return fmt.Errorf("%w: %s: %w", report.ErrTarget, advice[reason], err)
}

// addLag adds lags and stored watermarks from the replicated state. It also adds the databases and webhooks that are
// not configured on this node although the cluster keeps events for them.
func (e *Exporter) addLag(ctx context.Context, list []report.Status) ([]report.Status, error) {
	now := attendance.MillisOf(e.cfg.Clock.Now())
	_, err := e.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		m := tx.Meta()
		watermarks := tx.Watermarks()
		list = append(list, e.unconfigured(watermarks)...)

		for i := range list {
			s := &list[i]
			s.StoredWatermark = watermarks[s.Target]
			// This node has not read the watermark, so the stored watermark is the best estimate.
			if !s.Known {
				s.Watermark = s.StoredWatermark
			}
			if s.Watermark >= m.Seq {
				continue
			}
			s.LagEvents = m.Seq - s.Watermark
			// The lag is the age of the oldest event that is neither exported nor pruned.
			next, err := tx.Event(max(s.Watermark+1, m.FirstSeq))
			if err != nil {
				return err
			}
			s.Lag = max(0, now-next.At).Duration()
		}
		return nil
	})
	return list, err
}

// unconfigured returns a status for each stored watermark whose database or webhook this node lacks, by name.
func (e *Exporter) unconfigured(watermarks map[string]uint64) (list []report.Status) {
	for _, name := range slices.Sorted(maps.Keys(watermarks)) {
		if _, err := e.find(name); err == nil || e.hasHook(name) {
			continue
		}

		kind := report.MySQL
		if strings.HasPrefix(name, webhook.WatermarkPrefix) {
			kind = report.Webhook
		}
		list = append(list, report.Status{Target: name, Kind: kind, State: report.Unknown})
	}
	return list
}
