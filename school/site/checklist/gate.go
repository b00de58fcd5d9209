package checklist

import (
	"context"

	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// noGate exists while the school says that it has no gate.
var noGate = items.Plain[bool]("no-gate")

// HasGate reports whether pupils are expected to check in and out. In a school without a gate the teachers take the
// roll, and no page asks for cards, kiosks or check-outs. The choice changes no letter, and no response of the API.
func HasGate(tx *store.ReadTx) bool { return tx.ItemVersion(noGate.Name()) == 0 }

// SetGate stores whether the school has a gate. The caller must be an administrator.
func SetGate(ctx context.Context, c *access.Caller, hasGate bool) error {
	return setAbsence(ctx, c, noGate, !hasGate)
}

// noCheckOut exists while the school says that its pupils only check in.
var noCheckOut = items.Plain[bool]("no-check-out")

// PupilsCheckOut reports whether pupils are expected to check out. If not, no page offers that or misses it. The choice
// changes no letter, and no response of the API.
func PupilsCheckOut(tx *store.ReadTx) bool {
	return HasGate(tx) && tx.ItemVersion(noCheckOut.Name()) == 0
}

// SetCheckOut stores whether pupils check out. The caller must be an administrator.
func SetCheckOut(ctx context.Context, c *access.Caller, checksOut bool) error {
	return setAbsence(ctx, c, noCheckOut, !checksOut)
}

// setAbsence creates or deletes an item that says what the school lacks.
func setAbsence(ctx context.Context, c *access.Caller, item items.Of[bool], lacks bool) error {
	put, err := item.Put(true)
	if err != nil {
		return err
	}
	if !lacks {
		put = item.Delete()
	}

	_, err = items.For(c).Write(ctx, put)
	return err
}
