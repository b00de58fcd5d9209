package sample

import (
	"time"

	"github.com/hadir-school/hadir/attendance"
)

const (
	// startsIn is the time until today's lessons: enough to look at the demo before a morning is started.
	startsIn attendance.Minute = 15
	// earlyBy is how much earlier some classes begin: enough for their missing pupils to be absent.
	earlyBy   attendance.Minute = 90
	dayLength attendance.Minute = 7 * 60
	minLength attendance.Minute = 90

	// earlySchedule is the name of the early classes' schedule. Only a school with a history has it.
	earlySchedule = "Jam ke-0"
)

// MaxTimeToStart is the longest time between [School.BeginDay] and the start of school.
const MaxTimeToStart = time.Duration(startsIn) * time.Minute

// hoursAt returns the hours of the site and of the early classes, for a day that begins now. At 14:02, they start at
// 14:15 and 12:45.
//
// Just after midnight, the start is no further away than midnight, because a check-in counts for the session with the
// nearer start. For example, 00:02 would count for yesterday's session from 23:55 if today's started at 00:15.
func hoursAt(zone attendance.Zone, now attendance.Millis) (site, early attendance.Version) {
	today, m := zone.Day(now)
	minute := attendance.Minute(m)
	start := min(minute+min(startsIn, minute), attendance.DayMinutes-1)
	start -= start % 5
	return everyDay(today, start), everyDay(today, max(start-earlyBy, 0))
}

// everyDay returns a week whose seven days have the same start. Lessons end with the day, unless that leaves too
// little of them. A session opens at midnight at the earliest, so it takes no check-in from the day before.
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
