package register

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file answers whether the roll of a group is taken in its running session. All pages ask here.

// readCalledAt returns when the roll call of the running session was saved; 0 for none.
func (r Roll) readCalledAt(tx *store.ReadTx) (attendance.Millis, error) {
	session := r.Session()
	if session.Number == 0 {
		return 0, nil
	}

	f, err := tx.RollCall(r.Group.ID, session.Day, session.Number)
	if errors.Is(err, store.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	call, _ := f.Content.(attendance.RollCall)
	return call.At, nil
}

// TakenAt returns when the roll was taken, or 0. A pupil who joins at 10:00 leaves the roll of 07:12 taken.
//
// The time is that of the first tick or miss, even if the roll call reached the server later or was saved again.
//
// Without a roll call, lessons count once teachers have ticked or missed three members for each unknown one. So a
// first lesson of the whole class is its roll, and one of half the class is not.
func (r Roll) TakenAt() attendance.Millis {
	first := r.CalledAt
	observed := 0
	for i := range r.Members {
		at := r.Members[i].observedAt
		if at == 0 {
			continue
		}
		observed++
		if first == 0 || at < first {
			first = at
		}
	}
	if r.CalledAt == 0 && observed < 3*r.count((*Member).IsUnknown) {
		return 0
	}
	return first
}

// IsWanted reports whether a teacher has yet to take the roll. With a gate, it is wanted while a member is unknown.
// Without one, it is wanted from the opening of the session, unless all have leave, even after check-ins by phone.
func (r Roll) IsWanted() bool { return r.WantedSession().Number != 0 }

// WantedSession returns the session whose roll is wanted, or zero.
func (r Roll) WantedSession() attendance.DatedSession {
	for i := range r.Members {
		m := &r.Members[i]
		needsTeacher := m.IsUnknown() || (r.dependsOnRoll() && (m.Arrived() || m.Missing()))
		if m.Session.Number == 0 || m.IsLater || !needsTeacher {
			continue
		}
		if r.TakenAt() != 0 {
			break
		}
		return m.Session
	}
	return attendance.DatedSession{}
}

// IsUntaken reports whether pages show "not taken" in place of the group's figures. If a gate has seen most members,
// pages show the figures although the roll is wanted.
func (r Roll) IsUntaken() bool {
	return r.IsWanted() && (r.dependsOnRoll() || r.count((*Member).IsUnknown) > r.count((*Member).Arrived))
}

// dependsOnRoll reports whether the group is a class without a gate, so that only a roll shows who has come. Staff
// count as present when they save a roll or a lesson.
func (r Roll) dependsOnRoll() bool { return r.NoGate && r.Group.Kind == attendance.Class }

// IsDue reports whether the session of a member has opened, or the roll is taken ahead of that.
func (r Roll) IsDue() bool {
	isDue := func(m Member) bool { return m.Session.Number != 0 && m.Code != attendance.NoSchool && !m.IsLater }
	return r.CalledAt != 0 || slices.ContainsFunc(r.Members, isDue)
}

func (r Roll) count(counts func(*Member) bool) (n int) {
	for i := range r.Members {
		if counts(&r.Members[i]) {
			n++
		}
	}
	return n
}

// IsUnknown reports whether the session has opened, and neither a teacher nor a gate has shown if the person has come.
func (m Member) IsUnknown() bool { return m.Flags&attendance.NotTaken != 0 && !m.IsLater }
