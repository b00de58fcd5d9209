package export

import (
	"context"
	"database/sql"
	"errors"
	"iter"
)

// watermark is the single row of hadir_watermark, in which an exported SQL database records how far the export has
// come. It is updated in the same transaction as the rows, so a new leader knows exactly where to continue.
type watermark struct {
	history // the cluster that the events come from, and its epoch, which rises with each restore

	seq      uint64 // sequence number of the last exported event
	fence    uint64 // highest Raft term that has written; leaders of earlier terms are locked out
	lastHash string // hash of the event at seq; "" if it was not exported
	decision string // pending step of a reset that an administrator has requested; "" for none
}

// These are the values of watermark.decision; see reset.go.
const (
	decisionEmpty = "empty" // delete all rows and export all events again
	decisionSeed  = "seed"  // write the current users and groups, then continue
)

// querier is a database or a transaction.
type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// readWatermark returns the watermark; ok is false if there is none yet.
func readWatermark(ctx context.Context, q querier) (w watermark, ok bool, err error) {
	const query = `SELECT cluster, epoch, seq, fence, last_hash, decision FROM hadir_watermark WHERE id = 1`
	err = q.QueryRowContext(ctx, query).Scan(&w.cluster, &w.epoch, &w.seq, &w.fence, &w.lastHash, &w.decision)
	if errors.Is(err, sql.ErrNoRows) {
		return w, false, nil
	}
	return w, err == nil, err
}

func insertWatermark(ctx context.Context, q querier, w watermark) error {
	_, err := q.ExecContext(ctx, watermarkTable.insertSQL(1),
		int64(1), w.cluster, int64(w.epoch), int64(w.seq), int64(w.fence), w.lastHash, nil, w.decision)
	return err
}

// replaceWatermark replaces the row with w. It returns errMoved if the row no longer equals old.
func replaceWatermark(ctx context.Context, q querier, old, w watermark) error {
	const query = `UPDATE hadir_watermark SET cluster = ?, epoch = ?, seq = ?, fence = ?, last_hash = ?, decision = ? ` +
		`WHERE id = 1 AND cluster = ? AND epoch = ? AND seq = ? AND fence = ? AND decision = ?`
	return oneRow(q.ExecContext(ctx, query, w.cluster, int64(w.epoch), int64(w.seq), int64(w.fence), w.lastHash, w.decision,
		old.cluster, int64(old.epoch), int64(old.seq), int64(old.fence), old.decision))
}

// highestSeq returns the highest seq of any row.
func highestSeq(ctx context.Context, q querier) (top uint64, err error) {
	for _, query := range []string{
		`SELECT MAX(id) FROM attendance_logs`, `SELECT MAX(id) FROM attendances`, `SELECT MAX(seq) FROM export_failures`,
		`SELECT MAX(last_seq) FROM export_gaps`,
	} {
		var n sql.NullInt64
		if err := q.QueryRowContext(ctx, query).Scan(&n); err != nil {
			return 0, err
		}
		top = max(top, uint64(n.Int64))
	}
	return top, nil
}

// queryRows returns the rows of a query. columns returns where the columns of a row are written.
func queryRows[T any](
	ctx context.Context, q querier, columns func(row *T) []any, query string, args ...any,
) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var none T
		rows, err := q.QueryContext(ctx, query, args...)
		if err != nil {
			yield(none, err)
			return
		}
		defer rows.Close()
		for rows.Next() {
			var row T
			if err := rows.Scan(columns(&row)...); !yield(row, err) {
				return
			}
		}
		if err := rows.Err(); err != nil {
			yield(none, err)
		}
	}
}

// scanSeq is the columns argument of queryRows for a query that selects only a seq.
func scanSeq(seq *uint64) []any { return []any{seq} }

// tableRows returns the rows of a table. clause is the end of the query.
func tableRows(ctx context.Context, q querier, t *table, clause string, args ...any) iter.Seq2[[]any, error] {
	columns := func(row *[]any) []any {
		*row = make([]any, len(t.columns))
		into := make([]any, len(t.columns))
		for i := range into {
			into[i] = &(*row)[i]
		}
		return into
	}
	return queryRows(ctx, q, columns, t.selectSQL()+clause, args...)
}
