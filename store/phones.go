package store

import (
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
)

// This file remembers the phones from which each user checks in: the user's own phone, and the last other phone. The
// bucket phone_users indexes them by phone. That reveals a shared phone, as when a pupil checks in for a friend.

func phoneFields(p *attendance.Phones) []any {
	return []any{(*uint64)(&p.Own.ID), (*int32)(&p.Own.Day), (*uint64)(&p.Other.ID), (*int32)(&p.Other.Day)}
}

// Phones returns the phones of a user; zero for none.
func (r *ReadTx) Phones(user uint64) (p attendance.Phones, err error) {
	row := r.value(bucketPhones, keySeq(user))
	if row == nil {
		return p, nil
	}
	if err := attendance.DecodeRow(row, phoneFields(&p)...); err != nil {
		return p, fmt.Errorf("%w: %s: %w", ErrCorrupt, bucketPhones, err)
	}
	return p, nil
}

// OtherPhoneUser returns the lowest id of another user who owns the phone or has used it today, or 0.
func (r *ReadTx) OtherPhoneUser(id attendance.PhoneID, user uint64, today attendance.Day) (uint64, error) {
	for k := range r.rows(bucketPhoneUsers, keySeq(uint64(id)), idLen) {
		other := seqOf(k[idLen:])
		if other == user {
			continue
		}
		if p, err := r.Phones(other); err != nil || p.Holds(id, today) {
			return other, err
		}
	}
	return 0, nil
}

// PutPhones stores the phones of a user. The zero value deletes them.
func (t *Tx) PutPhones(user uint64, p attendance.Phones) error {
	old, err := t.Phones(user)
	if err != nil || p == old {
		return err
	}
	// Remove the dropped phones from the index, and add the new phones.
	for _, use := range []attendance.PhoneUse{old.Own, old.Other} {
		if use.ID != p.Own.ID && use.ID != p.Other.ID {
			err = errors.Join(err, t.delete(bucketPhoneUsers, keyPair(uint64(use.ID), user)))
		}
	}
	for _, use := range []attendance.PhoneUse{p.Own, p.Other} {
		if use.ID != 0 && use.ID != old.Own.ID && use.ID != old.Other.ID {
			err = errors.Join(err, t.put(bucketPhoneUsers, keyPair(uint64(use.ID), user), []byte{}))
		}
	}
	if p == (attendance.Phones{}) {
		return errors.Join(err, t.delete(bucketPhones, keySeq(user)))
	}
	return errors.Join(err, t.put(bucketPhones, keySeq(user), attendance.EncodeRow(phoneFields(&p)...)))
}
