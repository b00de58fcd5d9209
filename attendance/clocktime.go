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

// ArrivalAt returns an arrival that was given as on a clock, on the day on which it is nearest to the session. One from
// before the midnight that begins the day is that midnight, since a corrected time is never negative.
func (h Hours) ArrivalAt(m Minute) Minute {
	opens, next := h.Start+h.Opens, m+DayMinutes
	switch {
	case m > h.End && m < DayMinutes && m-DayMinutes >= opens:
		return 0
	case m < opens && next-h.End < opens-m:
		return next
	}
	return m
}

// DepartureAt returns a departure that was given as on a clock. It is on the next day if the session has it only then,
// or nearer to its end.
func (h Hours) DepartureAt(m Minute) Minute {
	next := m + DayMinutes
	onlyThen := m < h.Start+h.Opens && next < h.End+maxOvertime
	nearer := next <= h.End+h.Closes && next-h.End < h.End-m
	if m < DayMinutes && (onlyThen || nearer) {
		return next
	}
	return m
}
