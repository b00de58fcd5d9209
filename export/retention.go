package export

import (
	"context"
	"database/sql"
)

// Data that the cluster deletes must also disappear from the SQL databases that it exports to: the personal data
// of an erased user, expired coordinates, and events that are older than the retention policy allows.

const (
	clearColumns = `UPDATE attendances SET latitude = NULL, longitude = NULL, accuracy_m = NULL `
	clearFields  = `JSON_REPLACE(payload, '$.latitude', NULL, '$.longitude', NULL, '$.accuracy_m', NULL`

	clearUndoReason = `UPDATE attendance_logs SET payload = JSON_REPLACE(payload, '$.reason', '') ` +
		`WHERE event_type = 'act.undone' AND `
)

// eraseUserSQL removes a user's personal data from the rows before an event, so that they match the erased events.
var eraseUserSQL = []string{
	clearColumns + `WHERE user_id = ? AND id < ?`,
	`UPDATE attendance_logs SET payload = JSON_REMOVE(` + clearFields +
		`, '$.note', '', '$.name', '', '$.email', '', '$.fact.text', '', '$.fact.reason', '', ` +
		`'$.fact.sick', 0, '$.fact.excused', 0, '$.fact.absent', 0), ` +
		`'$.sex', '$.identifiers') WHERE user_id = ? AND id < ?`,
	clearUndoReason + `user_id = ? AND id < ?`,
	// The undo of an entry or a card link has no user_id, but its act has. DISTINCT lets MySQL read the updated table.
	clearUndoReason + `(payload LIKE '%"entry"%' OR payload LIKE '%"card_link"%') ` +
		`AND CAST(JSON_EXTRACT(payload, '$.act') AS UNSIGNED) IN ` +
		`(SELECT id FROM (SELECT DISTINCT id FROM attendance_logs WHERE user_id = ? AND id < ?) AS own)`,
}

// eraseLocationsSQL removes the coordinates from the rows of a range of events.
var eraseLocationsSQL = []string{
	clearColumns + `WHERE id BETWEEN ? AND ? AND latitude IS NOT NULL`,
	`UPDATE attendance_logs SET payload = ` + clearFields + `) WHERE id BETWEEN ? AND ? AND type IS NOT NULL`,
}

// erasure is one use of eraseUserSQL or eraseLocationsSQL. Its parameters are a user id and a seq for the former, and
// the first and last seq for the latter.
type erasure struct {
	updates       []string
	first, second uint64
}

func erase(ctx context.Context, tx *sql.Tx, all []erasure) error {
	for _, e := range all {
		for _, update := range e.updates {
			if _, err := tx.ExecContext(ctx, update, int64(e.first), int64(e.second)); err != nil {
				return err
			}
		}
	}
	return nil
}

// expire deletes the rows of up to deleteStep events that the retention policy has deleted in the cluster. through is
// the last such event. The row of export_gaps that begins with event 1 records how far the deletion has come.
func (r *runner) expire(ctx context.Context, through, term uint64) error {
	var to uint64
	err := inTransaction(ctx, r.db, func(tx *sql.Tx) error {
		// This changes no progress. It fails if a newer leader has taken over the export, or a reset is pending.
		if err := advance(ctx, tx, *r.pos, *r.pos, term, &chunk{}); err != nil {
			return err
		}
		// Find how far earlier calls have come. If that is far enough, err is nil and nothing is left to do.
		const gap = `SELECT COALESCE(MAX(last_seq), 0) FROM export_gaps WHERE first_seq = 1`
		if err := tx.QueryRowContext(ctx, gap).Scan(&to); err != nil || to >= through {
			return err
		}
		to = min(to+deleteStep, through)
		for _, statement := range []string{
			`DELETE FROM attendances WHERE id <= ?`,
			`DELETE FROM attendance_logs WHERE id <= ?`,
			`DELETE FROM export_failures WHERE seq <= ?`,
			`DELETE FROM export_gaps WHERE last_seq <= ?`,
		} {
			if _, err := tx.ExecContext(ctx, statement, int64(to)); err != nil {
				return err
			}
		}
		// Replace the deleted rows with one gap from 1 to "to". A gap that reaches beyond it keeps only its later part.
		const shorten = `UPDATE export_gaps SET first_seq = ? WHERE first_seq <= ?`
		if _, err := tx.ExecContext(ctx, shorten, int64(to+1), int64(to)); err != nil {
			return err
		}
		_, err := tx.ExecContext(ctx, gapsTable.insertSQL(1), int64(1), int64(to))
		return err
	})
	if err == nil {
		r.expired = to
	}
	return err
}
