package backups

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// ConfirmedItem is the name of the item, a named value in the replicated state, that records an administrator's
// confirmation that a restored copy replaces the school's old server. See [Restore].
const ConfirmedItem = "restore.confirmed"

var (
	copied    = items.Plain[copyLabel]("restore.copy")
	confirmed = items.Plain[bool](ConfirmedItem)
)

// copyLabel marks a cluster as a restored copy. It applies only to the cluster with its id, because releases up to
// 0.8.0 restored a marked backup through the API as the real school.
type copyLabel struct {
	Cluster string            `json:"cluster"`
	Until   attendance.Millis `json:"until"`
}

// Restore describes a cluster that was created from a backup. It is zero for any other cluster.
//
// Such a cluster is a copy until an administrator confirms it, because the school's own server may still run. For
// example, a technician who tests a backup on a laptop must not send messages to guardians. So a copy leaves alone all
// that it shares with that server: DNS, the certificate authority, the tunnel, guardians, webhooks, SQL exports, the
// queue in Redis and the backups. The code for each of these checks [IsCopy] in the state from which it acts.
type Restore struct {
	IsCopy    bool
	Until     attendance.Millis // time of the backup's last change
	Confirmed uint64            // sequence number of the confirmation's event; 0 before it
}

// MarkCopy makes a restored state a copy, before any node uses it. It writes the items directly, because no cluster
// runs yet that could decide a command.
func MarkCopy(tx *store.Tx) error {
	m := tx.Meta()
	put, err := copied.Put(copyLabel{Cluster: m.Cluster.String(), Until: m.Clock})
	if err != nil {
		return err
	}
	if err := tx.PutItem(attendance.Item{Name: put.Name, Value: put.Value, Version: m.Seq}); err != nil {
		return err
	}
	return tx.PutItem(attendance.Item{Name: ConfirmedItem}) // Delete the confirmation of an earlier restore.
}

// ReadRestore returns the Restore of the cluster.
func ReadRestore(tx structure.Reader) (Restore, error) {
	label, _, err := copied.Get(unchecked.Tx(tx))
	if err != nil || label.Cluster != tx.Meta().Cluster.String() {
		return Restore{}, err
	}
	seq := tx.ItemVersion(ConfirmedItem)
	return Restore{IsCopy: seq == 0, Until: label.Until, Confirmed: seq}, nil
}

// IsCopy reports whether the cluster is an unconfirmed copy, which must not act on external systems.
func IsCopy(tx structure.Reader) (bool, error) {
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
	return confirm(ctx, items.For(c), func(put attendance.PutItem) error {
		_, err := c.Change(ctx, key, put)
		return err
	})
}

// ConfirmAsSystem is like [Confirm], but acts for the node itself, at the request of the server's operator.
func ConfirmAsSystem(ctx context.Context, s *items.System) error {
	return confirm(ctx, s, func(put attendance.PutItem) error {
		_, err := s.Write(ctx, put)
		return err
	})
}

// confirm calls write with the confirmation if the state that w reads is a copy.
func confirm(ctx context.Context, w items.Writer, write func(attendance.PutItem) error) error {
	var isCopy bool
	err := w.View(ctx, func(tx *store.ReadTx) (err error) {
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
	return write(put)
}
