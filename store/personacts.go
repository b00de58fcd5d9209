package store

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// LatestActAbout returns the latest act of a kind that has changed the account or the memberships of a user, and is not
// undone. It returns the zero Act if there is none.
func (r *ReadTx) LatestActAbout(user uint64, kind attendance.ActKind) (Act, error) {
	for _, seq := range slices.Backward(r.personChangeSeqs(user)) {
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

// personChangeSeqs returns the seqs under which the changes of a user by named acts are stored, ascending.
func (r *ReadTx) personChangeSeqs(user uint64) (seqs []uint64) {
	for k := range r.rows(bucketReplaced, keySeq(user), idLen) {
		if k[2*idLen] == replacedPerson {
			seqs = append(seqs, seqOf(k[idLen:2*idLen]))
		}
	}
	return seqs
}

// PasswordsSetBy returns the users, ascending, who existed before a named act and got a password from it. An undo never
// restores a password. The result is the same after the undo.
func (r *ReadTx) PasswordsSetBy(act Act) (users []uint64, _ error) {
	for k := range r.rows(bucketActRows, keySeq(act.ID), idLen) {
		user, seq := ^seqOf(k[idLen:]), seqOf(k[2*idLen:])
		v := r.value(bucketReplaced, keyReplaced(user, seq, replacedPerson))
		if v == nil {
			continue
		}
		c, err := decodePersonChange(v)
		if err != nil {
			return nil, err
		}
		// Only a password and a deactivation end the sessions of a user in an act.
		before, after := c.before.User, c.after.User
		if before.ID != 0 && after.Active && after.SignInEpoch > before.SignInEpoch {
			users = append(users, user)
		}
	}
	return attendance.Union(users, nil), nil
}
