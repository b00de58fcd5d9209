package attendance

import "strings"

// ParseTypedMinute is ParseMinute for a time that a person has typed. It also accepts 7:30 and 07.30.
func ParseTypedMinute(s string) (Minute, bool) {
	s = strings.Replace(strings.TrimSpace(s), ".", ":", 1)
	if len(s) == len("7:30") {
		s = "0" + s
	}
	return ParseMinute(s)
}

// OnClock returns the time that a clock shows, such as 06:00 for 30:00.
func (m Minute) OnClock() Minute { return m % DayMinutes }

// EndAfter returns the end of a session that was given as on a clock. An end before the start is on the next day if
// the session then lasts 12 hours at most, or from 15:00 or later until noon at most. Any other end stays as it is, so
// that Hours.Check refuses 07:00–02:15, which means 14:15.
func EndAfter(start, end Minute) Minute {
	const noon, evening = 12 * 60, 15 * 60
	next := end + DayMinutes
	if 0 <= end && end < start && (next-start <= noon || (start >= evening && end <= noon)) {
		return next
	}
	return end
}

// During returns a time that was given as on a clock. It is on the next day if the session has it only then.
func (h Hours) During(m Minute) Minute {
	if 0 <= m && m < h.Start && m+DayMinutes <= h.End {
		return m + DayMinutes
	}
	return m
}
