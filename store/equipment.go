package store

import (
	"encoding/binary"

	"github.com/hadir-school/hadir/attendance"
)

// A person is equipped from the first moment at which she has a card, a PIN or a password. Until then, she cannot check
// in by herself. She stays equipped if she loses them, so that replacing a card changes no earlier day.

// EquippedSince returns when a user was first equipped, or MaxMillis if that has not happened. It returns 0 for a user
// who was equipped before that time was recorded; see [attendance.EquipmentLevel].
func (r *ReadTx) EquippedSince(u attendance.User) attendance.Millis {
	if row := r.value(bucketEquipped, keySeq(u.ID)); row != nil {
		since, _ := binary.Varint(row)
		return attendance.Millis(since)
	}
	if u.HasBadge() || r.PasswordHash(u.ID) != "" {
		return 0
	}
	return attendance.MaxMillis
}

// PutEquippedSince stores the result of EquippedSince.
func (t *Tx) PutEquippedSince(user uint64, since attendance.Millis) error {
	return t.put(bucketEquipped, keySeq(user), binary.AppendVarint(nil, int64(since)))
}

// couldNotCheckIn reports whether a user was not equipped in time for a session, although most members of one of the
// absence's groups were. If most were not, the school needs no equipment, as with a reader that uses the API.
func (t *Turnouts) couldNotCheckIn(user uint64, a attendance.Absence) (bool, error) {
	deadline := a.Session.OnTime(t.tx.params.Zone).Until
	since, err := t.equippedSince(user)
	if err != nil || since < deadline {
		return false, err
	}

	for _, group := range a.Groups {
		members, err := t.membersDuring(group, a.Session.Day.Only())
		if err != nil {
			return false, err
		}
		equipped := 0
		for _, member := range members {
			since, err := t.equippedSince(member)
			if err != nil {
				return false, err
			}
			if since < deadline {
				equipped++
			}
		}
		if 2*equipped >= len(members) {
			return true, nil
		}
	}
	return false, nil
}

// equippedSince is a cached [ReadTx.EquippedSince].
func (t *Turnouts) equippedSince(user uint64) (attendance.Millis, error) {
	if since, ok := t.equipped[user]; ok {
		return since, nil
	}

	u, err := t.tx.User(user)
	if err != nil {
		return 0, err
	}
	t.equipped[user] = t.tx.EquippedSince(u)
	return t.equipped[user], nil
}
