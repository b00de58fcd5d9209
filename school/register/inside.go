package register

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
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
	s *access.Scope, rolls []Roll, today attendance.Day, queued map[uint64]attendance.Sighting,
) (users []uint64, _ error) {
	if err := s.NeedEveryoneToday(); err != nil {
		return nil, err
	}
	tx := unchecked.Tx(s)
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

// Where returns the person's whereabouts now. Every page that shows them uses this method. queued is a check-in that
// waits for its decision, or zero.
func (m Member) Where(queued attendance.Sighting) attendance.Presence {
	p := m.withQueued(queued)
	// A check-out over the internet does not show that the person has left the building.
	remote := m.RemoteCheckIn(queued)
	if remote.Kind == attendance.Out && remote.Remoteness == attendance.OverInternet {
		p.AtSchool, p.MayHaveLeft = false, true
	}
	return p
}

// withQueued returns the whereabouts after a queued check-in, if that is the newest evidence.
func (m Member) withQueued(queued attendance.Sighting) attendance.Presence {
	if queued.At <= m.presence.Since {
		return m.presence
	}
	p := attendance.Presence{AtSchool: queued.Kind == attendance.In, Since: queued.At}
	p.HasCome = p.AtSchool || (m.presence.HasCome && !m.Missing())
	if !p.AtSchool && m.presence.Exit.Reason != 0 { // The scan may also be an early return.
		p.Exit, p.OnLeave = m.presence.Exit, m.presence.OnLeave
		p.HasCome, p.MayHaveLeft = true, true
	}
	return p
}

// IsUnaccounted reports whether staff have discarded the person's last arrival, and nothing else shows where she is. A
// discard means only that the scan was not hers: whether her card was lent or misread, she may still have walked in.
// where is the result of [Member.Where].
func (m Member) IsUnaccounted(where attendance.Presence) bool {
	return m.discarded > where.Since && !m.Excused()
}

// lastDiscarded returns the time of the last discarded arrival of a day, up to the session s. It returns 0 if staff
// have also said that the person is away: by a corrected code or departure, or by an absent mark after that arrival.
func lastDiscarded(f *attendance.EvalInput, s attendance.DatedSession) (at attendance.Millis) {
	isMissedSince := func(o attendance.Observed) bool { return o.Saw == attendance.Absent && o.At >= at }
	for number := uint8(1); number <= max(s.Number, 1); number++ {
		fix := f.Corrections(s.Day, number)
		for _, d := range fix.Discards {
			if d.Kind == attendance.In {
				at = max(at, d.At)
			}
		}
		if at == 0 {
			continue
		}
		hasLeft := fix.Out().Set && fix.Out().At != attendance.NoTime
		if fix.Code != 0 || hasLeft || slices.ContainsFunc(f.Observations.In(s.Day, number), isMissedSince) {
			at = 0
		}
	}
	return at
}

// Left reports whether the person has come and is out, according to the decided check-ins.
func (m Member) Left() bool { return m.Where(attendance.Sighting{}).IsOut() }

// Where returns the person's whereabouts now, without regard to queued and remote check-ins; see [Member.Where].
func (a Attendee) Where() attendance.Presence { return a.Facts.Presence(a.Session.Day, a.now) }

// RemoteCheckIn returns the remote check-in that decides whether the person is inside, or zero if the result would be
// the same without remote check-ins. See Where for queued.
func (m Member) RemoteCheckIn(queued attendance.Sighting) attendance.Sighting {
	if queued.At <= m.presence.Since {
		return m.remote
	}

	// The queued check-in is the newest evidence. m.remote is set only if remote check-ins reverse the stored result,
	// so this is the result without the queued check-in and without any remote check-in.
	isInsideOtherwise := m.presence.MayBeInside() != (m.remote.At != 0)
	if queued.Remoteness == 0 || m.withQueued(queued).MayBeInside() == isInsideOtherwise {
		return attendance.Sighting{}
	}
	return queued
}

// decidingRemote returns the last remote check-in up to now, if the remote check-ins decide whether the person is
// inside. Otherwise it returns zero. f is the person's attendance data, and p the whereabouts that follow from it.
func decidingRemote(
	f *attendance.EvalInput, day attendance.Day, now attendance.Millis, p attendance.Presence,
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
	if rest.Presence(day, now).MayBeInside() == p.MayBeInside() {
		return attendance.Sighting{}
	}
	return last
}

// IsOnLeave reports whether the person came to school, and is now on leave for part of the day.
func (m Member) IsOnLeave() bool { return m.presence.OnLeave }
