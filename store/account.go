package store

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// SignIn is a stored sign-in. A sign-in's signed token is valid without a row. A row exists to show the sign-in in the
// user's list of devices, or to reject its token after a sign-out.
type SignIn struct {
	attendance.SignIn
	Ended bool // the user has signed out of this sign-in
}

func (s *SignIn) fields() []any {
	return []any{&s.UserID, (*uint64)(&s.ID), &s.Epoch, &s.Global, &s.Issued, &s.Expires, &s.Device, &s.Ended}
}

func decodeSignIn(b []byte) (s SignIn, err error) {
	err = attendance.DecodeRow(b, s.fields()...)
	return s, err
}

// SignIn returns a sign-in of a user, or ErrNotFound.
func (r *ReadTx) SignIn(user uint64, id attendance.SignInID) (SignIn, error) {
	if r.tx.Bucket(bucketSignIns) == nil {
		return SignIn{}, ErrNotFound
	}
	return get(r.tx, bucketSignIns, keyPair(user, uint64(id)), decodeSignIn)
}

// PastSignOuts is the id of the ended row that replaces a user's expired sign-outs. Its Issued and Expires are the
// latest of theirs. It matters only after the clock was set back, which makes their tokens current again.
const PastSignOuts attendance.SignInID = math.MaxUint64

// IsSignedOut reports whether the user has signed out of a sign-in. A sign-in without a row counts as signed out if it
// may be one of the [PastSignOuts].
func (r *ReadTx) IsSignedOut(s attendance.SignIn) (bool, error) {
	stored, err := r.SignIn(s.UserID, s.ID)
	if !errors.Is(err, ErrNotFound) {
		return stored.Ended, err
	}

	past, err := r.SignIn(s.UserID, PastSignOuts)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return s.Issued <= past.Issued && s.Expires <= past.Expires, err
}

// SignIns returns the sign-ins of a user, newest first. Some may be expired or outdated.
func (r *ReadTx) SignIns(user uint64) (all []SignIn, err error) {
	for _, v := range r.rows(bucketSignIns, keySeq(user), idLen) {
		s, err := decodeSignIn(v)
		if err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketSignIns, err)
		}
		all = append(all, s)
	}
	slices.SortStableFunc(all, func(a, b SignIn) int { return cmp.Compare(b.Issued, a.Issued) })
	return all, nil
}

// PutSignIn stores a sign-in.
func (t *Tx) PutSignIn(s SignIn) error {
	if s.Ended {
		t.principals = nil
	}
	return t.put(bucketSignIns, keyPair(s.UserID, uint64(s.ID)), attendance.EncodeRow(s.fields()...))
}

// DeleteSignIn deletes a stored sign-in.
func (t *Tx) DeleteSignIn(s SignIn) error {
	return t.tx.Bucket(bucketSignIns).Delete(keyPair(s.UserID, uint64(s.ID)))
}

// HasTemporaryPassword reports whether another user has set the password of a user.
func (r *ReadTx) HasTemporaryPassword(user uint64) bool {
	return r.value(bucketTemporary, keySeq(user)) != nil
}

// SetTemporaryPassword stores whether the password of a user is temporary.
func (t *Tx) SetTemporaryPassword(user uint64, temporary bool) error {
	if temporary {
		return t.put(bucketTemporary, keySeq(user), []byte{1})
	}
	return t.delete(bucketTemporary, keySeq(user))
}
