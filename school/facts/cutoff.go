package facts

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
)

// The cut-off of a session is its time "absent from". This file contains the rule that all forms of hours share.
// ui/src/lib/hours.ts applies the same rule while the user types.

// MoveCutOff returns the cut-off for a session whose form showed it at a distance from the start, and whose user has
// left it unchanged. The cut-off keeps that distance: 07:00 and 08:00 become 08:30 and 09:30. If it would lie within
// the tolerance, it becomes the usual one, or else the first late minute. It is at most the end.
func MoveCutOff(h attendance.Hours, distance attendance.Minute) attendance.Minute {
	if distance > h.Tolerance {
		return min(h.Start+distance, h.End)
	}
	return min(max(attendance.NewHours(h.Start, h.End).AbsentFrom, h.LateFrom()), h.End)
}

// CheckFormHours is [attendance.Hours.Check] for a form. It also refuses hours in which a person is absent while an
// arrival would still be on time.
func CheckFormHours(h attendance.Hours) error {
	if err := h.Check(); err != nil {
		return err
	}
	if h.HasEarlyCutOff() {
		return invalid.New("absent_from", invalid.OutOfRange)
	}
	return nil
}

// EarlyCutOff returns the first session of a week that [CheckFormHours] would refuse for its cut-off, if there is one.
func EarlyCutOff(week attendance.Week) (_ attendance.Hours, ok bool) {
	for _, sessions := range week {
		for _, h := range sessions {
			if h.HasEarlyCutOff() {
				return h, true
			}
		}
	}
	return attendance.Hours{}, false
}
