package schoolday

import "time"

// Hours are the times of a session: the part of a day for which a person gets one attendance code, such as present. An
// arrival is late from LateFrom on, and a person who has not come is absent from AbsentFrom on. The date of the times
// has no meaning.
type Hours struct{ Start, LateFrom, AbsentFrom, End time.Time }

// EndsNextDay reports whether the session lasts until midnight or longer.
func (h Hours) EndsNextDay() bool { return h.End.Day() != h.Start.Day() }

// LateAfterCutOff reports whether a person counts as absent while an arrival is still on time, as with AbsentFrom 07:10
// and LateFrom 07:16.
func (h Hours) LateAfterCutOff() bool { return h.LateFrom.After(h.AbsentFrom) }

// OnTimeUntil returns the last minute in which an arrival is on time.
func (h Hours) OnTimeUntil() time.Time {
	if h.LateFrom.After(h.End) {
		return h.End
	}
	return h.LateFrom.Add(-time.Minute)
}

// MomentLayout is the time layout of an HTML input of the type datetime-local.
const MomentLayout = "2006-01-02T15:04"
