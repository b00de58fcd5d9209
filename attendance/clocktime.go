package attendance

import (
	"fmt"
	"regexp"
	"strings"
)

// People type a time as a clock shows it, from 00:00 to 23:59. A Minute continues past midnight: 06:00 on the next
// morning is 30:00. The functions of this file parse a typed time, and decide which of the two days it means.
//
// It opens for arrivals at Start + Opens, where Opens is negative or 0, and closes for departures at End + Closes.

// typedTime matches the hour and the minute of a typed time. A phone's number pad may have a comma and no colon.
var typedTime = regexp.MustCompile(`^(\d\d?)[:.,]?(\d\d)$`)

// ParseTypedMinute parses a time of day that a person has typed on the 24-hour clock. Besides 07:30 it accepts 7:30,
// 07.30, 7,30 and 730. It refuses a time for which [MayBeAfternoon] is true.
func ParseTypedMinute(s string) (Minute, bool) {
	match := typedTime.FindStringSubmatch(strings.TrimSpace(s))
	if match == nil || MayBeAfternoon(s) {
		return 0, false
	}
	return ParseMinute(fmt.Sprintf("%02s:%s", match[1], match[2]))
}

// MayBeAfternoon reports whether s is a typed time with a one-digit hour from 1 to 5. Such a time is ambiguous: most
// people mean 13:30 by 1.30, but a night worker means 01:30. A time at night must be typed as 01.30.
func MayBeAfternoon(s string) bool {
	match := typedTime.FindStringSubmatch(strings.TrimSpace(s))
	return match != nil && len(match[1]) == 1 && "1" <= match[1] && match[1] <= "5"
}

// OnClock returns the time that a clock shows, such as 06:00 for 30:00.
func (m Minute) OnClock() Minute { return m % DayMinutes }

// EndAfter converts a clock time that a user entered to the end of a session. An end before the start moves to the next
// day in two cases:
//
//   - The session then lasts at most 12 hours. 14:00–02:00 ends at 26:00.
//   - The session starts at 15:00 or later, and ends by noon. 16:00–07:00 ends at 31:00.
//
// Any other end is returned unchanged, so that [Hours.Check] rejects 07:00–02:15, a likely typo for 14:15.
func EndAfter(start, end Minute) Minute {
	const noon, evening = 12 * 60, 15 * 60
	next := end + DayMinutes
	if 0 <= end && end < start && (next-start <= noon || (start >= evening && end <= noon)) {
		return next
	}
	return end
}

// During converts a clock time to a minute of the session. A time before the start moves to the next day if it then
// falls within the session. In a session from 22:00 to 06:00, 00:30 becomes 24:30, and 21:00 stays 21:00.
func (h Hours) During(m Minute) Minute {
	if 0 <= m && m < h.Start && m+DayMinutes <= h.End {
		return m + DayMinutes
	}
	return m
}

// ArrivalAt converts a clock time to an arrival time, choosing the day that puts it nearest to the session. In a
// session from 22:00 to 06:00, 00:20 becomes 24:20, and 19:00 stays 19:00.
//
// A corrected time cannot be negative, so in a session from 00:00 to 08:00, 23:55 of the previous evening becomes
// 00:00.
func (h Hours) ArrivalAt(m Minute) Minute {
	opens, next := h.Start+h.Opens, m+DayMinutes
	switch {
	case m > h.End && m < DayMinutes && m-DayMinutes >= opens:
		// The session has already opened at this time of the previous evening.
		return 0
	case m < opens && next-h.End < opens-m:
		// The time is before the opening. On the next day, it is within the session or nearer to it.
		return next
	}
	return m
}

// DepartureAt converts a clock time to a departure time. The time moves to the next day in two cases:
//
//   - It is before the session opens, and on the next day it is less than 12 hours after the end. In a session from
//     07:00 to 14:15, 00:30 becomes 24:30.
//   - On the next day it is nearer to the end, and the session has not closed. In a 24-hour session from 07:00, 06:55
//     becomes 30:55.
func (h Hours) DepartureAt(m Minute) Minute {
	next := m + DayMinutes
	beforeOpening := m < h.Start+h.Opens && next < h.End+maxOvertime
	nearer := next <= h.End+h.Closes && next-h.End < h.End-m
	if m < DayMinutes && (beforeOpening || nearer) {
		return next
	}
	return m
}
