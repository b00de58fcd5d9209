package export

import (
	"context"
	"database/sql"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file retries parked events: events whose rows the SQL database has refused earlier. A retry cannot simply write
// the event's original rows. For example, if a parked event renames a user, and a later event has renamed that user
// again, the old name would come back. A retry therefore writes the current state of the event's user, group or record
// (accepted check-in).

// retryItem is a parked event with the rows to write for it.
type retryItem struct {
	seq   uint64
	rows  *plan  // nil: the event was pruned
	group uint64 // id of the group whose members are replaced; 0 for none
}

func readRetries(tx *store.ReadTx, seqs []uint64) (items []retryItem, err error) {
	for _, seq := range seqs {
		item, err := readRetryItem(tx, seq)
		if err != nil {
			return nil, err
		}
		items = append(items, item)
	}
	return items, nil
}

// readRetryItem plans the rows for the parked event seq from the current state.
func readRetryItem(tx *store.ReadTx, seq uint64) (retryItem, error) {
	item := retryItem{seq: seq}
	e, err := tx.Event(seq)
	if errors.Is(err, store.ErrNotFound) {
		return item, nil
	}
	if err != nil {
		return item, err
	}
	item.rows = newPlan()
	item.rows.logs = [][]any{logRow(e)}
	switch d := e.Detail.(type) {
	case attendance.Tap: // any event about a check-in
		err = item.rows.readRecord(tx, e, d)
	case attendance.UserChange:
		item.rows.apply(e) // The event may erase the user's personal data.
		err = item.rows.readUser(tx, d.User.ID)
	case attendance.EventRange: // The coordinates of these events have expired.
		item.rows.apply(e)
	case attendance.SignInsChange: // A sign-out everywhere changes the user's updated_at.
		if d.UserID != 0 {
			err = item.rows.readUser(tx, d.UserID)
		}
	case attendance.GroupChange:
		item.group = d.Group.ID
		err = item.rows.readGroup(tx, d.Group.ID)
	}
	return item, err
}

func (p *plan) readUser(tx *store.ReadTx, id uint64) error {
	u, err := tx.User(id)
	if err != nil {
		return err
	}
	p.users[id] = userRow(u)
	return nil
}

// readGroup adds a group, its members and their users: the events of these users may be parked, too.
func (p *plan) readGroup(tx *store.ReadTx, id uint64) error {
	g, err := tx.Group(id)
	if errors.Is(err, store.ErrNotFound) {
		p.groups[id] = nil
		return nil
	}
	if err != nil {
		return err
	}
	p.groups[id] = groupRow(g)
	for role, part := range map[string]store.Part{roleMember: store.Member, roleTeacher: store.Responsible} {
		for _, user := range tx.PeopleOf(id, part) {
			p.members[member{id, user, role}] = true
			if err := p.readUser(tx, user); err != nil {
				return err
			}
		}
	}
	return nil
}

// readRecord adds the record that a check-in event has created, with its user. If the event instead refers to an
// existing record (checkIn.Winner), for example as its duplicate, readRecord adds that record's first_seen_at. If that
// record's own event is parked too, the update finds no row, and the later retry writes the current value.
func (p *plan) readRecord(tx *store.ReadTx, e attendance.Event, checkIn attendance.Tap) error {
	id := checkIn.Winner
	if e.Type.MakesRecord() {
		id = e.Seq
	}
	r, err := tx.Record(id)
	switch {
	case errors.Is(err, store.ErrNotFound):
		if tx.IsWithdrawn(id) {
			p.withdrawn[id] = true
		}
		return nil // The event has no record, or the record was pruned or withdrawn.
	case err != nil:
		return err
	case id != e.Seq:
		p.lowered[id] = newFirstSeen(r.At, r.FirstSeenAt, r.UpdatedAt)
		return nil
	}
	p.records = [][]any{recordRow(r, checkIn)}
	return p.readUser(tx, r.UserID)
}

var errPruned = errors.New("the event was pruned: what it said is gone")

// retry writes parked events and removes them from export_failures. Those that are refused again
// stay there.
func (w *writer) retry(ctx context.Context, tx *sql.Tx, items []retryItem) (done int, err error) {
	for _, item := range items {
		cause := errPruned
		if item.rows != nil {
			if cause, err = w.withSavepoint(ctx, tx, func() error { return w.unpark(ctx, tx, item) }); err != nil {
				return done, err
			}
		}
		if cause == nil {
			done++
			continue
		}
		const still = `UPDATE export_failures SET reason = ?, attempts = attempts + 1, retry = 0 WHERE seq = ?`
		if _, err := tx.ExecContext(ctx, still, reasonText(cause), int64(item.seq)); err != nil {
			return done, err
		}
	}
	return done, nil
}

// unpark removes an event from export_failures, and writes its rows. For an event about a group, it replaces all
// members. Otherwise item.group is 0, which matches no row.
func (w *writer) unpark(ctx context.Context, tx *sql.Tx, item retryItem) error {
	res, err := tx.ExecContext(ctx, `DELETE FROM export_failures WHERE seq = ?`, int64(item.seq))
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err // removed by another exporter
	}
	if _, err := tx.ExecContext(ctx, `DELETE FROM user_group_members WHERE group_id = ?`, int64(item.group)); err != nil {
		return err
	}
	return w.write(ctx, tx, item.rows)
}
