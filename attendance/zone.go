package attendance

import (
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Zone is a time zone as a table of its offsets. The table is replicated, because nodes may have
// different versions of the time zone database, and the local day of a record is part of the state.
type Zone struct {
	Name    string
	Changes []ZoneChange // ascending by From; the first also applies to all earlier times
}

// ZoneChange is the offset from UTC that applies from a time on.
type ZoneChange struct {
	From    Millis
	OffsetS int32 // seconds east of UTC
}

// The span of years that a school's Zone covers. It reaches back far enough for queued check-ins, and further ahead
// than any version of the time zone database stays correct.
const (
	zoneYearsBack  = 2
	zoneYearsAhead = 30
)

// SiteZone returns the changes of loc that a school needs from now on, for a SetParams command.
func SiteZone(loc *time.Location, now time.Time) (Zone, error) {
	return NewZone(loc, now.AddDate(-zoneYearsBack, 0, 0), now.AddDate(zoneYearsAhead, 0, 0))
}

// NewZone returns the changes of loc between from and to. Only the proposer of a SetParams command
// calls it; the state machine reads the table.
func NewZone(loc *time.Location, from, to time.Time) (Zone, error) {
	z := Zone{Name: loc.String()}
	for at := from; !at.After(to); {
		_, offset := at.In(loc).Zone()
		// ZoneBounds also returns bounds at which only the name changes, or nothing does.
		if n := len(z.Changes); n == 0 || z.Changes[n-1].OffsetS != int32(offset) {
			if n == MaxZoneChanges {
				return Zone{}, fmt.Errorf("time zone %s changes more than %d times in that span", z.Name, MaxZoneChanges)
			}
			z.Changes = append(z.Changes, ZoneChange{From: MillisOf(at), OffsetS: int32(offset)})
		}
		_, end := at.In(loc).ZoneBounds()
		if end.IsZero() {
			break
		}
		if !end.After(at) {
			// For some dates after the last transition in the database, ZoneBounds returns an end that is not after at.
			end = at.Add(24 * time.Hour)
		}
		at = end
	}
	return z, z.validate()
}

// Offset returns the offset from UTC at t.
func (z Zone) Offset(t Millis) Millis {
	offset := z.Changes[0].OffsetS
	for _, c := range z.Changes[1:] {
		if c.From > t {
			break
		}
		offset = c.OffsetS
	}
	return Millis(offset) * 1000
}

// Day returns the local calendar day of t and the minute of that day.
func (z Zone) Day(t Millis) (Day, int) {
	local := t + z.Offset(t)
	day := floorDiv(local, DayMillis)
	return Day(day), int((local - day*DayMillis) / 60_000)
}

// Start returns the time at which a local day begins.
func (z Zone) Start(d Day) Millis { return z.At(d, 0) }

// Bounds returns the times at which a range of days begins and ends.
func (z Zone) Bounds(p DayRange) (from, until Millis) { return z.Start(p.Since), z.Start(p.Until) }

// At returns the first time at which the wall clock has reached a minute of a local day. For a minute that the clock
// skips, that is the time of the change. So a later minute never has an earlier time.
func (z Zone) At(d Day, m Minute) Millis {
	reached, _ := z.resolve(Millis(d)*DayMillis + Millis(m)*60_000)
	return reached
}

// Instant converts a local date and time, encoded as if it were UTC, to an instant. If the time occurs twice, it
// returns the first occurrence. A time that the zone skips is assumed to come from a clock that has not been put
// forward yet.
func (z Zone) Instant(wall Millis) Millis {
	_, shown := z.resolve(wall)
	return shown
}

// resolve converts a local time, encoded as if it were UTC, and returns the results of At and Instant. They differ only
// for a skipped time. If clocks jump from 02:00 to 03:00, then for 02:30, reached is the moment of the jump, and shown
// is half an hour later.
func (z Zone) resolve(wall Millis) (reached, shown Millis) {
	t := wall - Millis(z.Changes[0].OffsetS)*1000
	for _, c := range z.Changes[1:] {
		if t < c.From {
			break
		}
		after := wall - Millis(c.OffsetS)*1000
		if after < c.From {
			// By the old offset, the time is after the change, and by the new offset before it. So it is skipped.
			return c.From, t
		}
		t = after
	}
	return t, t
}

// InstantFor is like [Zone.Instant], by the rule of a command level (see [Level]), so that replaying an old log entry
// has the same result. Below ZoneLevel, a time that is skipped or shown twice may be off by the size of the change.
func (z Zone) InstantFor(level uint32, wall Millis) Millis {
	if level < ZoneLevel {
		return wall - z.Offset(wall-z.Offset(wall))
	}
	return z.Instant(wall)
}

// StartFor returns the instant at which a day begins, by the rule of a command level. See InstantFor.
func (z Zone) StartFor(level uint32, d Day) Millis {
	if level < ZoneLevel {
		return z.InstantFor(level, Millis(d)*DayMillis)
	}
	return z.Start(d)
}

func (z Zone) validate() error {
	if z.Name == "" || len(z.Name) > maxZoneName || !printable(z.Name) {
		return invalid.New("time_zone", invalid.Malformed)
	}
	if len(z.Changes) == 0 || len(z.Changes) > MaxZoneChanges {
		return fmt.Errorf("time zone %s needs 1 … %d changes, has %d", z.Name, MaxZoneChanges, len(z.Changes))
	}
	for i, c := range z.Changes {
		if c.From < 0 || c.From > MaxMillis || (i > 0 && c.From <= z.Changes[i-1].From) {
			return fmt.Errorf("time zone %s: change %d is out of order or range", z.Name, i)
		}
		if c.OffsetS < -maxOffsetS || c.OffsetS > maxOffsetS {
			return fmt.Errorf("time zone %s: offset %d s is out of range", z.Name, c.OffsetS)
		}
	}
	return nil
}
