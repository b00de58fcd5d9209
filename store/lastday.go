package store

import "github.com/hadir-school/hadir/attendance"

// An account with a last day ends at the following midnight. The state machine stores that when the next day begins,
// which needs a quorum. Every read of a user therefore applies the last day itself, so that access also ends on time
// during an outage.

// SetNow sets the reader's time. The transaction judges last days by this time or by the replicated clock, whichever is
// later. The state machine never calls it.
func (r *ReadTx) SetNow(now attendance.Millis) { r.now = now }

// User returns a user, or ErrNotFound. A user whose last day has passed is inactive.
func (r *ReadTx) User(id uint64) (attendance.User, error) {
	return get(r.tx, bucketUsers, keySeq(id), r.decodeUser)
}

// StoredUser is like User, but returns Active as it is stored.
func (t *Tx) StoredUser(id uint64) (attendance.User, error) {
	return get(t.tx, bucketUsers, keySeq(id), attendance.DecodeUser)
}

func (r *ReadTx) decodeUser(b []byte) (attendance.User, error) {
	u, err := attendance.DecodeUser(b)
	if err != nil || u.LastDay == 0 {
		return u, err
	}
	u.Active = u.IsActiveOn(r.DayAt(r.now))
	return u, nil
}

// LosesLastAdmin reports whether changing the user old into u would leave the school without an administrator, now or
// after the planned departures.
func (r *ReadTx) LosesLastAdmin(old, u attendance.User) (bool, error) {
	stays := func(u attendance.User) bool { return u.IsAdmin() && u.LastDay == 0 }
	if !stays(old) || stays(u) {
		return false, nil
	}

	for other, err := range r.Staff() {
		if err != nil {
			return false, err
		}
		if other.ID != u.ID && stays(other) {
			return false, nil
		}
	}
	return true, nil
}
