package notices

import "github.com/hadir-school/hadir/attendance"

// A restore from a backup loses what happened after the backup, including check-ins and the record of sent messages.
// This file keeps that loss from causing a wrong or repeated retraction, which is a message that corrects an earlier
// message to a guardian. An observation is a teacher's statement that a pupil was present or missing.

// isUnknownAfterRestore reports whether there is too little evidence to call a pupil absent, and a restore may have
// lost the pupil's check-in.
func (p plan) isUnknownAfterRestore(session uint8) bool {
	return p.isUnknown(session) && p.lost.Overlap(p.facts.Absence(p.day, session).Session.Arrivals(p.facts.Zone))
}

// mayRepeatRetraction reports whether the old server may already have sent a retraction, in an interval whose data a
// restore has lost. That is so if the pupil's arrival or latest observation lies in such an interval, and the original
// message precedes the interval's end. A leave note or a correction may have been entered again after the restore, so
// it always counts as lying in the interval.
//
// For example, an absence is reported at 08:00, a backup is made at 08:10, and the pupil arrives at 08:20. After a
// restore at 09:00, the kiosk resends that check-in. The state does not show whether the old server was still running
// at 08:20.
func (p plan) mayRepeatRetraction(key attendance.NoticeKey) bool {
	m := p.mark(key.Session)
	// Staff have corrected the code, or it is one of the codes for leave, from Sick to OnDuty.
	isEntered := m.Flags&attendance.Corrected != 0 || (attendance.Sick <= m.Code && m.Code <= attendance.OnDuty)
	cause := m.ArrivedAt
	for _, o := range p.facts.Observations.In(p.day, key.Session) {
		cause = max(cause, o.At)
	}

	for _, lost := range p.lost {
		if (isEntered || lost.Has(cause)) && p.find(key.Original()).At < lost.Until {
			return true
		}
	}
	return false
}
