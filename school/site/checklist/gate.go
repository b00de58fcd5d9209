package checklist

import (
	"context"

	"hadir/school/access"
	"hadir/school/site/items"
	"hadir/store"
)

// noGate exists while the school says that it has no gate.
var noGate = items.Plain[bool]("no-gate")

// HasGate reports whether pupils are expected to check in and out. In a school without a gate the teachers take the
// roll, and no page asks for cards, kiosks or check-outs. The choice changes no letter, and no response of the API.
func HasGate(tx *store.ReadTx) bool { return tx.ItemVersion(noGate.Name()) == 0 }

// SetGate stores whether the school has a gate. The caller must be an administrator.
func SetGate(ctx context.Context, c *access.Caller, hasGate bool) error {
	put, err := noGate.Put(true)
	if err != nil {
		return err
	}
	if hasGate {
		put = noGate.Delete()
	}

	_, err = items.For(c).Write(ctx, put)
	return err
}
