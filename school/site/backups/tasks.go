package backups

import (
	"context"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A restore undoes every change since the backup. For example, a card that was blocked yesterday works again. The
// events that would list these changes are lost, too, so an administrator must repeat them by hand. This file records
// whether that is done.

// repeated stores the id of the cluster in which an administrator has repeated the changes. The next restore creates a
// cluster with another id, so the value in its backup does not count.
var repeated = items.Plain[string]("restore.repeated")

// HasOpenTasks reports whether the state comes from a backup, and FinishTasks has not been called since.
func HasOpenTasks(state structure.Reader) (bool, error) {
	tx := unchecked.Tx(state)
	if len(tx.Former()) == 0 {
		return false, nil
	}
	cluster, _, err := repeated.Get(tx)
	return err == nil && cluster != tx.Meta().Cluster.String(), err
}

// FinishTasks records that an administrator has repeated the changes that a restore has undone.
func FinishTasks(ctx context.Context, c *access.Caller, key string) error {
	var cluster string
	err := items.For(c).View(ctx, func(tx *store.ReadTx) error {
		cluster = tx.Meta().Cluster.String()
		return nil
	})
	if err != nil {
		return err
	}

	put, err := repeated.Put(cluster)
	if err != nil {
		return err
	}
	_, err = c.Change(ctx, key, put)
	return err
}
