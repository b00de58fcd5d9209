package facts

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
)

// Its cut-off (AbsentFrom) is the time from which a person who has not arrived counts as absent. This file contains the
// rules for the cut-off that all forms for editing hours share. ui/src/lib/hours.ts applies the same rule while the
// user types.

// MoveCutOff returns the new cut-off for a session whose times the user has edited without touching the cut-off.
// distance is the previous time from the start to the cut-off, and is kept: if the start moves from 07:00 to 08:30, a
// cut-off at 08:00 moves to 09:30. If an arrival at that time would still be on time, the result is the default cut-off
// or the first late minute, whichever is later. The result is never after the end of the session.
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
