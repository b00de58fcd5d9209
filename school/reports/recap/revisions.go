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
	Margins     *Margins           // the letterhead and the signers of Last; nil if it has kept none

	seq uint64 // the event that stored Last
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

	all, err := r.tx.ClosingFacts(group, key.month)
	if err != nil {
		return Signed{}, err
	}
	if n := len(all); n > 0 {
		signed.First, _ = all[0].Content.(attendance.Closing)
		signed.Last, _ = all[n-1].Content.(attendance.Closing)
		signed.Fingerprint, signed.seq = signed.Last.Fingerprint(), all[n-1].Seq
	}
	if signed.Last.Imprint != nil {
		margins, err := keptMargins(r.tx, signed.Last, signed.seq)
		if err != nil {
			return Signed{}, err
		}
		signed.Margins = &margins
	}
	r.months[key] = signed
	return signed, nil
}

// AsPrinted returns a user with the name and the numbers that the last revision prints.
func (r *Revisions) AsPrinted(u attendance.User, signed Signed) (attendance.User, error) {
	if signed.Margins == nil {
		return u, nil
	}
	return r.tx.AsPrinted(u, signed.seq)
}
