package recap

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Revisions reads the closed months of one transaction, and decodes each at most once. Closing a month stores a group's
// attendance report as a revision: an immutable, numbered copy. A revision contains a whole group, so decoding it for
// each member would take quadratic time.
type Revisions struct {
	tx     *store.ReadTx
	months map[revisionsKey]Signed
}

type revisionsKey struct {
	group uint64
	month attendance.DayRange
}

// Signed contains the oldest and the newest stored revision of a group's month. It is zero for an open month.
type Signed struct {
	First, Last attendance.Closing // read only
	Fingerprint string             // the hash of Last that is printed on the signed paper
}

// NewRevisions returns a reader that is valid as long as tx.
func NewRevisions(tx *store.ReadTx) *Revisions {
	return &Revisions{tx: tx, months: make(map[revisionsKey]Signed)}
}

// Of returns a group's revisions of the month that contains a day.
func (r *Revisions) Of(group uint64, day attendance.Day) (Signed, error) {
	key := revisionsKey{group, day.Month()}
	signed, isRead := r.months[key]
	if isRead {
		return signed, nil
	}

	all, err := r.tx.Closings(group, key.month)
	if err != nil {
		return Signed{}, err
	}
	if n := len(all); n > 0 {
		signed = Signed{First: all[0], Last: all[n-1], Fingerprint: all[n-1].Fingerprint()}
	}
	r.months[key] = signed
	return signed, nil
}
