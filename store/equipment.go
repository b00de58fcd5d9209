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

// equippedSince is a cached [ReadTx.EquippedSince] that also counts a pupil's number, if kiosks accept it.
func (t *Turnouts) equippedSince(user uint64) (attendance.Millis, error) {
	if since, ok := t.equipped[user]; ok {
		return since, nil
	}

	u, err := t.tx.User(user)
	if err != nil {
		return 0, err
	}
	since := t.tx.EquippedSince(u)
	if since != 0 && (u.NIS != "" || u.NISN != "") {
		accepted, err := t.tx.barcodesSince()
		if err != nil {
			return 0, err
		}
		since = min(since, max(accepted, u.CreatedAt))
	}
	t.equipped[user] = since
	return since, nil
}

// barcodesSince returns since when kiosks accept a pupil's number as a card, or MaxMillis if they do not.
func (r *ReadTx) barcodesSince() (attendance.Millis, error) {
	item, err := r.Item(attendance.BarcodesItem)
	if err != nil || string(item.Value) != "true" {
		return attendance.MaxMillis, err
	}
	if item.Version < r.meta.FirstSeq { // The event is older than all kept days.
		return 0, nil
	}

	e, err := r.Event(item.Version)
	if err != nil {
		return 0, err
	}
	return e.At, nil
}
