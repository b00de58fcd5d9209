package store

import "github.com/hadir-school/hadir/attendance"

// An account with a last day ends at the following midnight. The state machine stores that when the next day begins,
// which needs a quorum. Every read of a user therefore applies the last day itself, so that access also ends on time
// during an outage.

// SetNow sets the reader's time. The transaction evaluates last days by this time or by the replicated clock, whichever
// is later. The state machine never calls it.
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
	return r.losesLastAdmin(old, u, nil)
}

func isLastingAdmin(u attendance.User) bool { return u.IsAdmin() && u.LastDay == 0 }

// losesLastAdmin is like LosesLastAdmin, but does not count the administrators in ignored.
func (r *ReadTx) losesLastAdmin(old, u attendance.User, ignored map[uint64]bool) (bool, error) {
	if !isLastingAdmin(old) || isLastingAdmin(u) {
		return false, nil
	}

	for other, err := range r.Staff() {
		if err != nil {
			return false, err
		}
		if other.ID != u.ID && isLastingAdmin(other) && !ignored[other.ID] {
			return false, nil
		}
	}
	return true, nil
}

// MayCheckIn reports whether the account of a user admits a check-in at a time. It does on the days on which it is
// active, and for the rest of a night session that began on its last day.
func (r *ReadTx) MayCheckIn(u attendance.User, at attendance.Millis) (bool, error) {
	if day, _ := r.params.Zone.Day(at); u.IsActiveOn(day) {
		return true, nil
	}
	_, isOpen, err := r.lastNight(u, at)
	return isOpen, err
}

// lastNight reports whether at is after a user's last day, but a session of that day still accepts check-outs. If so,
// leaves is the time from which a scan is a departure from that session.
func (r *ReadTx) lastNight(u attendance.User, at attendance.Millis) (leaves attendance.Millis, isOpen bool, _ error) {
	zone := r.params.Zone
	if day, _ := zone.Day(at); u.LastDay == 0 || day != u.LastDay+1 {
		return 0, false, nil
	}
	f, err := r.ScheduleOf(u, u.LastDay.Only())
	if err != nil {
		return 0, false, err
	}
	for _, h := range f.Timetable(u.LastDay) {
		if at < zone.At(u.LastDay, h.End+h.Closes+1) {
			return zone.At(u.LastDay, h.LeavesFrom()), true, nil
		}
	}
	return 0, false, nil
}
