package backups

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// ConfirmedItem is the name of the item, a named value in the replicated state, that records an administrator's
// confirmation that a restored copy replaces the school's old server. See [Restore].
const ConfirmedItem = "restore.confirmed"

var (
	copied    = items.Plain[copyMark]("restore.copy")
	confirmed = items.Plain[bool](ConfirmedItem)
)

// copyMark marks a cluster as a restored copy. Backups include the mark, so it contains the id of the cluster to which
// it applies. Otherwise, restoring such a backup through the API would make that cluster a copy, too.
type copyMark struct {
	Cluster string            `json:"cluster"`
	Until   attendance.Millis `json:"until"`
}

// Restore describes a cluster that the setup has created from a backup. It is zero for any other cluster.
//
// Such a cluster is a copy until an administrator confirms it, because the school's own server may still run. For
// example, a technician who tests a backup on a laptop must not send messages to guardians. So a copy leaves alone all
// that it shares with that server: DNS, the certificate authority, guardians, webhooks, SQL exports, the queue in Redis
// and the backup disk. The code for each of these checks [IsCopy] in the state from which it acts.
type Restore struct {
	IsCopy    bool
	Until     attendance.Millis // time of the backup's last change
	Confirmed uint64            // sequence number of the confirmation's event; 0 before it
}

// MarkCopy makes a restored state a copy, before any node uses it. It writes the items directly, because no cluster
// runs yet that could decide a command.
func MarkCopy(tx *store.Tx) error {
	m := tx.Meta()
	put, err := copied.Put(copyMark{Cluster: m.Cluster.String(), Until: m.Clock})
	if err != nil {
		return err
	}
	if err := tx.PutItem(attendance.Item{Name: put.Name, Value: put.Value, Version: m.Seq}); err != nil {
		return err
	}
	return tx.PutItem(attendance.Item{Name: ConfirmedItem}) // Delete the confirmation of an earlier restore.
}

// ReadRestore returns the Restore of the cluster.
func ReadRestore(tx *store.ReadTx) (Restore, error) {
	mark, _, err := copied.Get(tx)
	if err != nil || mark.Cluster != tx.Meta().Cluster.String() {
		return Restore{}, err
	}
	seq := tx.ItemVersion(ConfirmedItem)
	return Restore{IsCopy: seq == 0, Until: mark.Until, Confirmed: seq}, nil
}

// IsCopy reports whether the cluster is an unconfirmed copy, which must not act on external systems.
func IsCopy(tx *store.ReadTx) (bool, error) {
	r, err := ReadRestore(tx)
	if err != nil {
		return false, err
	}
	return r.IsCopy, nil
}

// ErrCopy means that a restored copy refuses an action.
var ErrCopy = problem.New(problem.CodeNotNow, "This is a restored copy. Confirm it on the page /admin/restored first.")

// RefuseCopy returns ErrCopy for the state of a restored copy.
func RefuseCopy(tx *store.ReadTx) error {
	isCopy, err := IsCopy(tx)
	if err != nil {
		return err
	}
	if isCopy {
		return ErrCopy
	}
	return nil
}

// Confirm makes a restored copy the real school. It does nothing if the cluster is not a copy. That matters for a
// repeated request: a confirmation holds back the messages about earlier check-ins, because the old server may have
// sent them.
func Confirm(ctx context.Context, c *access.Caller, key string) error {
	var isCopy bool
	err := items.For(c).View(ctx, func(tx *store.ReadTx) (err error) {
		isCopy, err = IsCopy(tx)
		return err
	})
	if err != nil || !isCopy {
		return err
	}

	put, err := confirmed.Put(true)
	if err != nil {
		return err
	}
	_, err = c.Change(ctx, key, put)
	return err
}

// ConfirmAsSystem is like [Confirm], but acts for the node itself, after the server's operator has restored the school.
func ConfirmAsSystem(ctx context.Context, s *items.System) error {
	put, err := confirmed.Put(true)
	if err != nil {
		return err
	}
	_, err = s.Write(ctx, put)
	return err
}
