package export

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Card numbers and PINs (badges) identify a person at a device, so the SQL export masks them. Releases up to 0.3.0
// exported them whole, and this file masks those rows.

// payloadEdit replaces one value in the payload of an event.
type payloadEdit struct {
	seq         int64
	path, value string
}

// maskBadges masks the cards and PINs that were exported whole. It reads only the events about users.
func maskBadges(ctx context.Context, db *sql.DB) error {
	edits, err := unmaskedBadges(ctx, db)
	if err != nil {
		return err
	}

	// JSON_REPLACE changes only existing values, so it cannot restore a badge that was erased meanwhile.
	const update = `UPDATE attendance_logs SET payload = JSON_REPLACE(payload, ?, ?) WHERE id = ?`
	for batch := range slices.Chunk(edits, maxBatch) {
		err := inTransaction(ctx, db, func(tx *sql.Tx) error {
			for _, e := range batch {
				if _, err := tx.ExecContext(ctx, update, e.path, e.value, e.seq); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// unmaskedBadges returns an edit for each card and PIN in a target that is not masked.
func unmaskedBadges(ctx context.Context, db *sql.DB) (edits []payloadEdit, _ error) {
	type event struct {
		seq     int64
		payload []byte
	}
	columns := func(e *event) []any { return []any{&e.seq, &e.payload} }
	const query = `SELECT id, payload FROM attendance_logs WHERE event_type IN (?, ?, ?)`
	types := []any{
		attendance.UserCreated.String(), attendance.UserUpdated.String(), attendance.UserDeactivated.String(),
	}

	for e, err := range queryRows(ctx, db, columns, query, types...) {
		if err != nil {
			return nil, err
		}

		var user struct {
			Identifiers []struct{ Kind, Value string }
		}
		if json.Unmarshal(e.payload, &user) != nil {
			continue // Another program has changed the row. That must not stop the export, and Verify reports it.
		}

		for i, written := range user.Identifiers {
			kind, _ := attendance.ParseIdentifierKind(written.Kind)
			id := attendance.Identifier{Kind: kind, Value: written.Value}
			if masked := id.Masked(); masked != id {
				edits = append(edits, payloadEdit{e.seq, fmt.Sprintf("$.identifiers[%d].value", i), masked.Value})
			}
		}
	}
	return edits, nil
}
