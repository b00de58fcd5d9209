package notices

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// recentChange is an event that may have changed a pupil's attendance codes. Its time decides when a new message is
// due: if a teacher deletes an excuse at 11:00, the absence is due at 11:00 and not at 08:00.
type recentChange struct {
	at          attendance.Millis // when the event was stored
	from, until attendance.Millis // the interval that the event is about; until is exclusive
}

// recentChanges contains the changes from about the last hour, by pupil, oldest first.
type recentChanges map[uint64][]recentChange

// addTap records a check-in that affects a pupil. It may be the check-in of a classmate.
func (ts recentChanges) addTap(at attendance.Millis, pupil uint64, tap attendance.Tap) {
	ts[pupil] = append(ts[pupil], recentChange{at, tap.At, tap.At + 1})
}

// addDays records an event about whole days.
func (ts recentChanges) addDays(at attendance.Millis, pupil uint64, zone attendance.Zone, days attendance.DayRange) {
	from, until := zone.Bounds(days)
	ts[pupil] = append(ts[pupil], recentChange{at, from, until})
}

// has reports whether a recent change was about a day of a pupil.
func (ts recentChanges) has(pupil uint64, zone attendance.Zone, day attendance.Day) bool {
	if len(ts[pupil]) == 0 {
		return false
	}
	from, until := zone.Bounds(day.Only())
	return slices.ContainsFunc(ts[pupil], func(t recentChange) bool { return t.from < until && from < t.until })
}

// forget drops the changes from before a time.
func (ts recentChanges) forget(before attendance.Millis) {
	for pupil, all := range ts {
		ts[pupil] = slices.DeleteFunc(all, func(t recentChange) bool { return t.at < before })
		if len(ts[pupil]) == 0 {
			delete(ts, pupil)
		}
	}
}

// lastChange returns the time of the last recent event that may have changed the attendance code of a session (counted
// from 1); 0 for none.
//
// An event counts if it concerns any time from the first moment at which the day accepts check-ins to the end of this
// session. A check-out of 10:00 can make a pupil absent from 13:00 to 16:00. An arrival at 12:50 cannot change the
// morning, nor can a sick note for tomorrow.
func (p plan) lastChange(session uint8) attendance.Millis {
	first := p.hours[0]
	from, until := p.at(first.Start+first.Opens), p.at(p.hours[session-1].End)
	for _, t := range slices.Backward(p.recent) {
		if t.from < until && from < t.until {
			return t.at
		}
	}
	return 0
}
