package register

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file determines whether a group's roll call has been taken in its current session, a scheduled part of the
// school day. All pages use these functions. A gate is the place where people check in on arrival, such as a card
// reader at the entrance. A member is unknown if neither a check-in nor a teacher has shown whether they have come; see
// [Member.IsUnknown].

// readCall sets the fields that describe the stored roll call of the running session.
func (r *Roll) readCall(tx *store.ReadTx) error {
	session := r.Session()
	if session.Number == 0 {
		return nil
	}

	f, err := tx.RollCall(r.Group.ID, session.Day, session.Number)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	call, _ := f.Content.(attendance.RollCall)
	r.CalledAt, r.listsPresent = call.At, len(call.Present) > 0
	return nil
}

// TakenAt returns when the roll call was taken, or 0. A roll call from 07:12 stays taken if a pupil joins at 10:00.
//
// The result is the time of the first mark, even if the roll call reached the server later or was saved again.
//
// If no roll call was saved, lesson attendance counts as one once teachers have marked at least three times as many
// members as remain unknown. A first lesson with the whole class therefore serves as its roll call, but a lesson with
// half the class does not. The same test applies to a roll call that lists no member as present, such as an API request
// that reports one sick pupil.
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
	if !r.listsPresent && observed < 3*r.count((*Member).IsUnknown) {
		return 0
	}
	return first
}

// IsWanted reports whether a teacher still needs to take the roll call. If the school has a gate, an untaken roll call
// is needed while any member is unknown. A class without a gate needs one as soon as the session opens, even if pupils
// have checked in by phone, unless all members are on leave. A club never needs one.
func (r Roll) IsWanted() bool { return r.WantedSession().Number != 0 }

// WantedSession returns the session whose roll call is wanted, or zero.
func (r Roll) WantedSession() attendance.DatedSession {
	for i := range r.Members {
		m := &r.Members[i]
		// Without a gate, even a member who has checked in needs the teacher's mark. Only leave makes it unnecessary.
		needsTeacher := m.IsUnknown() || (r.dependsOnRoll() && (m.Arrived() || m.Missing()))
		if m.Session.Number == 0 || m.IsLater || !needsTeacher || !r.Calls(*m) {
			continue
		}
		if r.TakenAt() != 0 {
			break
		}
		return m.Session
	}
	return attendance.DatedSession{}
}

// Calls reports whether the group's roll call includes a member. It omits a pupil for whom the group is only a club.
func (r Roll) Calls(m Member) bool { return !slices.Contains(m.clubs, r.Group.ID) }

// IsUntaken reports whether pages show "not taken" in place of the group's totals. If a gate has seen most members,
// pages show the totals even though the roll call is wanted.
func (r Roll) IsUntaken() bool {
	return r.IsWanted() && (r.dependsOnRoll() || r.count((*Member).IsUnknown) > r.count((*Member).Arrived))
}

// dependsOnRoll reports whether the group is a class without a gate, so that only a roll call shows who has come. Staff
// count as present when they save a roll call or a lesson.
func (r Roll) dependsOnRoll() bool { return r.NoGate && r.Group.Kind == attendance.Class }

// IsDue reports whether the session of at least one member has opened, or the roll call was saved before it opened.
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
func (m Member) IsUnknown() bool { return m.ShowsUnknown() && !m.IsLater }
