package store

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Session is a session that is listed or has ended.
type Session struct {
	attendance.Session
	Ended bool
}

func (s *Session) fields() []any {
	return []any{&s.UserID, (*uint64)(&s.ID), &s.Epoch, &s.Global, &s.Issued, &s.Expires, &s.Device, &s.Ended}
}

func decodeSession(b []byte) (s Session, err error) {
	err = attendance.DecodeRow(b, s.fields()...)
	return s, err
}

// Session returns a session of a user, or ErrNotFound.
func (r *ReadTx) Session(user uint64, id attendance.SessionID) (Session, error) {
	if r.tx.Bucket(bucketSessions) == nil {
		return Session{}, ErrNotFound
	}
	return get(r.tx, bucketSessions, keyPair(user, uint64(id)), decodeSession)
}

// Sessions returns the sessions of a user, newest first. Some may be expired or outdated.
func (r *ReadTx) Sessions(user uint64) (all []Session, err error) {
	for _, v := range r.rows(bucketSessions, keySeq(user), idLen) {
		s, err := decodeSession(v)
		if err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketSessions, err)
		}
		all = append(all, s)
	}
	slices.SortStableFunc(all, func(a, b Session) int { return cmp.Compare(b.Issued, a.Issued) })
	return all, nil
}

// PutSession stores a session.
func (t *Tx) PutSession(s Session) error {
	if s.Ended {
		t.principals = nil
	}
	return t.put(bucketSessions, keyPair(s.UserID, uint64(s.ID)), attendance.EncodeRow(s.fields()...))
}

// DeleteSession deletes a stored session.
func (t *Tx) DeleteSession(s Session) error {
	return t.tx.Bucket(bucketSessions).Delete(keyPair(s.UserID, uint64(s.ID)))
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
