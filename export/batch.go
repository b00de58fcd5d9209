package export

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/store"
)

// This file writes one batch to a target, an SQL database: the rows of some events and the new watermark, in one
// transaction. The watermark is the sequence number (seq) of the last exported event.
//
// An event that the database refuses, for example because of a constraint, must not block the export. It is parked
// instead: recorded in export_failures, until an administrator requests a retry.

const (
	// maxBatch is the maximum number of events in one transaction.
	maxBatch = 500
	// maxRetries is the maximum number of parked events that one transaction retries.
	maxRetries = 50
	// maxParked is the number of refused events after which a target is stopped.
	maxParked = 1_000
)

// history identifies the events of a cluster since it was founded or last restored.
type history struct {
	cluster string
	epoch   uint64
}

func historyOf(m store.Meta) history { return history{cluster: m.Cluster.String(), epoch: m.Epoch} }

// position is the watermark of a target as this exporter last wrote or read it.
type position struct {
	history
	seq uint64
}

// chunk is the content of one batch.
type chunk struct {
	history
	events   []attendance.Event
	lastHash string      // hash of the last event; "" without events
	retries  []retryItem // parked events to write again
	expired  uint64      // the retention policy has deleted all events up to this seq
}

// to returns the watermark after the chunk, given the watermark before it.
func (c *chunk) to(from uint64) uint64 { return from + uint64(len(c.events)) }

// hashOf returns the hash of a stored event without its personal data, so that erasing a user does not change the hash.
// The exception is an event that was stored without a salt; see attendance.Unchained.
func hashOf(event []byte) string {
	sum := sha256.Sum256(attendance.Erase(event))
	return hex.EncodeToString(sum[:])
}

// readEvents returns up to limit events after a seq.
func readEvents(tx *store.ReadTx, after uint64, limit int) (events []attendance.Event, err error) {
	tx.Events(after, limit, func(seq uint64, b []byte) bool {
		var e attendance.Event
		if e, err = attendance.DecodeEvent(b); err != nil {
			err = fmt.Errorf("event %d: %w", seq, err)
			return false
		}
		events = append(events, e)
		return true
	})
	return events, err
}

// readChunk reads up to limit events after a seq. retry lists the parked events to retry. Their rows are built from
// this node's current state, so readChunk includes them only if the chunk ends with the newest event, or if limit is 0.
func readChunk(ctx context.Context, from Cluster, after uint64, limit int, retry []uint64) (*chunk, error) {
	c := &chunk{}
	_, err := from.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		m := tx.Meta()
		c.history, c.expired = historyOf(m), tx.Retention().Dropped
		if after+1 < m.FirstSeq {
			return errMoved // The next events were pruned meanwhile. attach reports the gap.
		}
		if c.events, err = readEvents(tx, after, limit); err != nil {
			return err
		}
		if len(c.events) > 0 {
			b, err := tx.EventBytes(c.to(after))
			if err != nil {
				return err
			}
			c.lastHash = hashOf(b)
		}
		if c.to(after) >= m.Seq || limit == 0 {
			c.retries, err = readRetries(tx, retry)
		}
		return err
	})
	return c, err
}

// result counts the events of a batch.
type result struct{ events, parked, retried int }

// writer writes to one target.
type writer struct {
	dialect      dialect
	db           *sql.DB
	maxStatement int // bytes
	maxParked    int // events
}

// writeBatch writes a chunk after a position in one transaction, and returns the new position.
// After errMoved nothing was written. After any other error the result is unknown, and the caller
// must read the watermark.
func (w *writer) writeBatch(ctx context.Context, from position, term uint64, c *chunk) (position, result, error) {
	to := position{from.history, c.to(from.seq)}
	if c.history != from.history {
		return from, result{}, errMoved
	}
	res, err := w.tryBatch(ctx, from, to, term, c, false)
	// The database has refused some event. Repeat the batch in the slower mode that finds and parks it.
	if kind, _ := w.classify(err); err != nil && kind == refusedData {
		res, err = w.tryBatch(ctx, from, to, term, c, true)
	}
	if err != nil {
		return from, result{}, err
	}
	return to, res, nil
}

// classify returns the class of an error and the reason to report.
func (w *writer) classify(err error) (class, report.Reason) {
	if stop, ok := errors.AsType[*stopError](err); ok {
		return stopsTarget, stop.reason
	}
	kind, reason := w.dialect.classify(err)
	return kind, cmp.Or(reason, report.Unreachable)
}

// tryBatch writes the chunk once. With parkRefused it finds and parks the events that the database
// refuses, which is slower.
func (w *writer) tryBatch(ctx context.Context, from, to position, term uint64, c *chunk, parkRefused bool) (res result, err error) {
	err = inTransaction(ctx, w.db, func(tx *sql.Tx) error {
		if err := advance(ctx, tx, from, to, term, c); err != nil {
			return err
		}
		if parkRefused {
			before, err := countParked(ctx, tx)
			if err != nil {
				return err
			}
			if res.parked, err = w.writeOrPark(ctx, tx, c.events, w.maxParked-before); err != nil {
				return err
			}
		} else if err := w.write(ctx, tx, planOf(c.events)); err != nil {
			return err
		}
		res.events = len(c.events)
		res.retried, err = w.retry(ctx, tx, c.retries)
		return err
	})
	return res, err
}

// advance moves the watermark, and is the first statement of a transaction. It returns errMoved if the watermark is no
// longer at from, if a leader of a later term has written, or if a reset is pending. With an empty chunk, it makes the
// same checks and only records the term.
func advance(ctx context.Context, tx *sql.Tx, from, to position, term uint64, c *chunk) error {
	// fence is the highest Raft term that has written. decision is empty unless a reset is pending.
	const move = `UPDATE hadir_watermark SET seq = ?, fence = ?, last_hash = ?, as_of = ? ` +
		`WHERE cluster = ? AND epoch = ? AND seq = ? AND fence <= ? AND decision = ''`
	const stay = `UPDATE hadir_watermark SET fence = ? ` +
		`WHERE cluster = ? AND epoch = ? AND seq = ? AND fence <= ? AND decision = ''`
	where := []any{from.cluster, int64(from.epoch), int64(from.seq), int64(term)}
	query, args := stay, append([]any{int64(term)}, where...)
	if n := len(c.events); n > 0 {
		query, args = move, append([]any{int64(to.seq), int64(term), c.lastHash, sqlTime(c.events[n-1].At)}, where...)
	}
	return oneRow(tx.ExecContext(ctx, query, args...))
}

// oneRow returns errMoved unless a statement has found exactly one row.
func oneRow(res sql.Result, err error) error {
	if err != nil {
		return err
	}
	n, err := res.RowsAffected()
	if err != nil {
		return err
	}
	if n != 1 {
		return errMoved
	}
	return nil
}

// writeOrPark writes events and parks those that the database refuses, up to limit. It halves the
// events until the refused one is found.
func (w *writer) writeOrPark(
	ctx context.Context, tx *sql.Tx, events []attendance.Event, limit int,
) (parked int, err error) {
	if len(events) == 0 {
		return 0, nil
	}
	cause, err := w.withSavepoint(ctx, tx, func() error { return w.write(ctx, tx, planOf(events)) })
	switch {
	case err != nil:
		return 0, err
	case cause == nil:
		return 0, nil
	case limit <= 0:
		return 0, stopErrorf(report.Parked, "the database has refused %d events: %s", w.maxParked, reasonText(cause))
	case len(events) == 1:
		return 1, park(ctx, tx, events[0], cause)
	}
	half := len(events) / 2
	for _, part := range [][]attendance.Event{events[:half], events[half:]} {
		n, err := w.writeOrPark(ctx, tx, part, limit-parked)
		if err != nil {
			return parked + n, err
		}
		parked += n
	}
	return parked, nil
}

// withSavepoint runs f and undoes it if the database refuses the data. It returns that refusal as
// cause, and every other error as err.
func (w *writer) withSavepoint(ctx context.Context, tx *sql.Tx, f func() error) (cause, err error) {
	if _, err := tx.ExecContext(ctx, `SAVEPOINT hadir`); err != nil {
		return nil, err
	}
	cause = f()
	if cause != nil {
		if kind, _ := w.classify(cause); kind != refusedData {
			return nil, cause
		}
		if _, err := tx.ExecContext(ctx, `ROLLBACK TO SAVEPOINT hadir`); err != nil {
			return nil, err
		}
	}
	_, err = tx.ExecContext(ctx, `RELEASE SAVEPOINT hadir`)
	return cause, err
}

// maxReason is the maximum number of bytes that are stored in export_failures.reason.
const maxReason = 500

// park records an event that the database refuses.
func park(ctx context.Context, tx *sql.Tx, e attendance.Event, cause error) error {
	// The last two columns mean: one attempt so far, and no retry requested.
	row := []any{int64(e.Seq), e.Type.String(), sqlTime(e.At), reasonText(cause), int64(1), int64(0)}
	_, err := tx.ExecContext(ctx, failuresTable.insertSQL(1), row...)
	return err
}

// reasonText returns an error text that fits the column reason.
func reasonText(err error) string {
	s := strings.ToValidUTF8(strings.Join(strings.Fields(err.Error()), " "), "?")
	return strings.ToValidUTF8(s[:min(len(s), maxReason)], "") // without a part of the last character
}

func countParked(ctx context.Context, q querier) (n int, err error) {
	return n, q.QueryRowContext(ctx, `SELECT COUNT(*) FROM export_failures`).Scan(&n)
}
