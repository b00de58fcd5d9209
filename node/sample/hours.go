package sample

import (
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// A visitor may start the demo at any time of day, and should be able to check in on time. This file therefore derives
// today's school hours from the clock. The site, which is the whole school, starts within 15 minutes. A few early
// classes have started already. A sample day has only one session.

const (
	// startsIn is the time from now until school starts. It lets a visitor look around, and then simulate the morning's
	// arrivals before they would be late.
	startsIn attendance.Minute = 15
	// earlyBy is how much earlier the early classes begin. It is long enough for their missing pupils to count as
	// absent.
	earlyBy   attendance.Minute = 90
	dayLength attendance.Minute = 7 * 60 // the usual length of the sample day
	minLength attendance.Minute = 90     // a shorter day continues past midnight instead

	// earlySchedule is the name of the early classes' schedule, "period zero". Only a school with a history has it.
	earlySchedule = "Jam ke-0"
)

// MaxTimeToStart is the longest time between [School.BeginDay] and the start of school.
const MaxTimeToStart = time.Duration(startsIn) * time.Minute

// hoursAt returns the hours of the site and of the early classes, for a day that begins now. At 14:02, they start at
// 14:15 and 12:45.
//
// Just after midnight, school starts sooner: at most as long after now as midnight was before now. The reason is that a
// check-in counts for the session whose start is nearest. If yesterday's session started at 23:55 and today's at 00:15,
// a check-in at 00:02 would count for yesterday.
func hoursAt(zone attendance.Zone, now attendance.Millis) (site, early attendance.Version) {
	today, m := zone.Day(now)
	minute := attendance.Minute(m)
	start := min(minute+min(startsIn, minute), attendance.DayMinutes-1)
	start -= start % 5 // round down to five minutes
	return everyDay(today, start), everyDay(today, max(start-earlyBy, 0))
}

// everyDay returns a schedule version with the same hours on all seven days. School ends by midnight, unless it would
// then last less than minLength. Check-in opens at midnight at the earliest, so that no check-in from the day before
// counts.
func everyDay(since attendance.Day, start attendance.Minute) attendance.Version {
	end := min(start+dayLength, attendance.DayMinutes-1)
	if end-start < minLength {
		end = start + dayLength
	}
	hours := attendance.NewHours(start, end)
	hours.Opens = max(hours.Opens, -start)

	v := attendance.Version{Since: since}
	for i := range v.Week {
		v.Week[i] = []attendance.Hours{hours}
	}
	return v
}

// sessionsOn returns the sessions of a schedule on a day.
func sessionsOn(s attendance.Schedule, day attendance.Day) []attendance.Hours {
	if v := s.On(day); v != nil {
		return v.Week[day.Weekday()]
	}
	return nil
}
