package machines

import (
	"context"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// This file stores what an administrator sets for an attendance machine, such as the request to resend its log. Each
// setting is an item: a named value in the replicated state, whose version changes with each write.

// rereadOf returns the item whose version changes with each ReadAgain.
func rereadOf(machine uint64) items.Of[bool] {
	return items.Plain[bool](fmt.Sprintf("machine/%d/read-again", machine))
}

// ReadAgain makes the nodes ask a machine to resend its whole log of check-ins.
func ReadAgain(ctx context.Context, c *access.Caller, key string, machine uint64) error {
	put, err := rereadOf(machine).Put(true)
	if err != nil {
		return err
	}
	return change(ctx, c, key, machine, put)
}

// change stores an item of a machine, unless the machine is unknown or revoked.
func change(ctx context.Context, c *access.Caller, key string, machine uint64, put attendance.PutItem) error {
	if err := c.Find(ctx, func(s *access.Scope) error {
		_, err := findValid(unchecked.Tx(s), machine)
		return err
	}); err != nil {
		return err
	}
	_, err := c.Change(ctx, key, put)
	return err
}

// findValid returns a machine, or store.ErrNotFound if it is unknown or revoked.
func findValid(tx *store.ReadTx, id uint64) (Machine, error) {
	m, err := Find(tx, id)
	if err == nil && m.Revoked {
		err = fmt.Errorf("machine %d is revoked: %w", id, store.ErrNotFound)
	}
	return m, err
}
