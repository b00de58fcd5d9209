package store

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// LatestActAbout returns the latest act of a kind that has changed the account or the memberships of a user, and is not
// undone. It returns the zero Act if there is none.
func (r *ReadTx) LatestActAbout(user uint64, kind attendance.ActKind) (Act, error) {
	var seqs []uint64
	for k := range r.rows(bucketReplaced, keySeq(user), idLen) {
		if k[2*idLen] == replacedPerson {
			seqs = append(seqs, seqOf(k[idLen:2*idLen]))
		}
	}

	for _, seq := range slices.Backward(seqs) {
		act, err := r.ActOf(seq)
		if errors.Is(err, ErrNotFound) { // The act began in a school year that was deleted.
			continue
		}
		if err != nil || act.Kind == kind && !act.IsUndone() {
			return act, err
		}
	}
	return Act{}, nil
}
