package notices

import "github.com/hadir-school/hadir/attendance"

// isUnknownAfterRestore reports whether an absence is unknown, and a restore may have lost the pupil's check-in.
func (p plan) isUnknownAfterRestore(session uint8) bool {
	return p.isUnknown(session) && p.lost.Overlap(p.facts.Absence(p.day, session).Session.Arrivals(p.facts.Zone))
}

// mayRepeatRetraction reports whether the server may have sent a retraction before a restore: the pupil's arrival or
// the latest observation is from a lost interval, and the message is from before the end of that interval. A note or a
// correction may have been entered a second time, so it counts as from that interval.
//
// An absence is reported at 08:00, the backup is of 08:10, and the pupil arrives at 08:20. The kiosk resends that card
// after the restore at 09:00. The state does not show whether the old server still ran at 08:20.
func (p plan) mayRepeatRetraction(key attendance.NoticeKey) bool {
	m := p.mark(key.Session)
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
