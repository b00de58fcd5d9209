package register

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file determines who is at school at this moment, regardless of attendance codes. For example, a pupil who
// arrived at 07:00 and checked out at 10:00 has the code Present, but is not inside. A remote check-in came from the
// internet, with no evidence that the person was at school; see attendance.Evidence.IsRemote.
//
// A queued check-in has been received by a server, and still waits for the cluster's decision. It must count already,
// because the list of people inside is used in an evacuation.

// OnNoRoll returns the users who are on none of the given class lists, but may be at school: those without a group, or
// whose group is archived. A user who was deactivated over three days ago is included only if something since then
// refers to the user: an attendance record, a queued check-in, or a stored fact such as a sick note.
func OnNoRoll(
	tx *store.ReadTx, rolls []Roll, today attendance.Day, queued map[uint64]attendance.Sighting,
) (users []uint64, _ error) {
	onRoll := make([]bool, tx.Meta().NextUser)
	for _, roll := range rolls {
		for i := range roll.Members {
			onRoll[roll.Members[i].ID] = true
		}
	}

	since := today - 3
	isRecorded, start := tx.RecordedSince(since), tx.Params().Zone.Start(since)
	for u, err := range tx.AllUsers() {
		if err != nil {
			return nil, err
		}
		if onRoll[u.ID] {
			continue
		}
		_, isQueued := queued[u.ID]
		if u.Active || u.UpdatedAt >= start || isRecorded[u.ID] || isQueued || tx.CountFacts(u.ID, since) > 0 {
			users = append(users, u.ID)
		}
	}
	return users, nil
}

// Inside reports whether the person is or may be at school now, whatever the attendance code is. queued is a check-in
// that waits for its decision, or zero.
func (m Member) Inside(queued attendance.Sighting) bool {
	if queued.At > m.presence.Since {
		return queued.Kind == attendance.In
	}
	return m.presence.AtSchool || m.presence.MayHaveLeft
}

// MayHaveLeft reports whether the person counts as inside only for lack of a check-out. See Inside for queued.
func (m Member) MayHaveLeft(queued attendance.Sighting) bool {
	return m.presence.MayHaveLeft && queued.At <= m.presence.Since
}

// RemoteCheckIn returns the remote check-in that determines the result of Inside, or zero if the result would be the
// same without remote check-ins. See Inside for queued.
func (m Member) RemoteCheckIn(queued attendance.Sighting) attendance.Sighting {
	if queued.At <= m.presence.Since {
		return m.remote
	}

	// The queued check-in is the newest evidence. m.remote is set only if remote check-ins reverse the stored result,
	// so this is the result without the queued check-in and without any remote check-in.
	isInsideOtherwise := m.Inside(attendance.Sighting{}) != (m.remote.At != 0)
	if queued.Remoteness == 0 || m.Inside(queued) == isInsideOtherwise {
		return attendance.Sighting{}
	}
	return queued
}

// decidingRemote returns the last remote check-in up to now, if the remote check-ins decide whether the person is
// inside. Otherwise it returns zero. f is the person's attendance data, and p the whereabouts that follow from it.
func decidingRemote(
	f *attendance.JudgeInput, day attendance.Day, now attendance.Millis, p attendance.Presence,
) (last attendance.Sighting) {
	for _, x := range f.RemoteCheckIns() {
		if last.At < x.At && x.At <= p.Since {
			last = x
		}
	}
	if last.At == 0 {
		return last
	}

	// The remote check-ins decide nothing if the person is equally inside or outside without them.
	rest := f.WithoutRemote(attendance.In, attendance.Out)
	if other := rest.Presence(day, now); (other.AtSchool || other.MayHaveLeft) == (p.AtSchool || p.MayHaveLeft) {
		return attendance.Sighting{}
	}
	return last
}

// LastTick returns the teacher's mark that shows the person at school, if it is newer than any check-in. Otherwise it
// returns zero.
func (m Member) LastTick() attendance.Observation { return m.presence.Tick }

// IsOnLeave reports whether the person came to school, and is now on leave for part of the day.
func (m Member) IsOnLeave() bool { return m.presence.OnLeave }

// IsAwaited reports whether the person has left with a permit, and has not checked in again. Only a permit with a
// return time counts, such as leave to see the dentist until 11:00. See Inside for queued.
func (m Member) IsAwaited(queued attendance.Sighting) bool {
	if !m.Arrived() {
		return false
	}
	if m.Inside(queued) && !m.MayHaveLeft(queued) { // The person is back.
		return false
	}
	if m.LeftAt != 0 && m.LeftEarly == 0 { // The person has gone home at the usual time.
		return false
	}
	return slices.ContainsFunc(m.Notes, func(f attendance.Fact) bool {
		n, _ := f.Content.(attendance.Note)
		return n.Reason == attendance.Permit && n.State == attendance.Approved && n.Until.Set
	})
}
