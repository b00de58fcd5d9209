package attendance

import (
	"testing"
	"time"
)

func TestZoneAtAChangeOfTheClocks(t *testing.T) {
	for _, tt := range []struct{ zone, wall, at, instant string }{
		{"America/Santiago", "2026-09-05 23:30", "09-06 03:30", "09-06 03:30"},
		{"America/Santiago", "2026-09-06 00:00", "09-06 04:00", "09-06 04:00"}, // skipped
		{"America/Santiago", "2026-09-06 00:30", "09-06 04:00", "09-06 04:30"},
		{"America/Santiago", "2026-09-06 01:00", "09-06 04:00", "09-06 04:00"},
		{"America/Santiago", "2026-04-04 23:30", "04-05 02:30", "04-05 02:30"}, // shown twice
		{"America/Santiago", "2026-04-05 00:00", "04-05 04:00", "04-05 04:00"},
		{"America/Havana", "2026-11-01 00:00", "11-01 04:00", "11-01 04:00"}, // shown twice
		{"Asia/Amman", "2021-10-29 00:00", "10-28 21:00", "10-28 21:00"},     // shown twice
		{"Asia/Beirut", "2026-03-29 00:00", "03-28 22:00", "03-28 22:00"},    // skipped
		{"America/Nuuk", "2026-03-28 23:30", "03-29 01:00", "03-29 01:30"},   // skipped
		{"Europe/Berlin", "2026-03-29 02:30", "03-29 01:00", "03-29 01:30"},  // skipped
		{"Europe/Berlin", "2026-10-25 02:30", "10-25 00:30", "10-25 00:30"},  // shown twice
	} {
		z, _ := zoneOf(t, tt.zone, 2020, 2030)
		wall, err := time.Parse("2006-01-02 15:04", tt.wall)
		if err != nil {
			t.Fatal(err)
		}
		utc := func(m Millis) string { return m.Time().Format("01-02 15:04") }
		at, instant := z.At(DateOf(wall), Minute(wall.Hour()*60+wall.Minute())), z.Instant(MillisOf(wall))
		if utc(at) != tt.at || utc(instant) != tt.instant {
			t.Errorf("%s in %s: At %s and Instant %s, want %s and %s",
				tt.wall, tt.zone, utc(at), utc(instant), tt.at, tt.instant)
		}
	}
}

func TestEveryTimeIsWithinTheBoundsOfItsDay(t *testing.T) {
	const step = 15 * 60_000
	for _, name := range []string{
		"America/Santiago", "America/Havana", "America/Asuncion", "America/Nuuk", "Atlantic/Azores", "Asia/Amman",
		"Asia/Beirut", "Africa/Cairo", "Australia/Lord_Howe", "Europe/Berlin", "Pacific/Apia",
	} {
		z, _ := zoneOf(t, name, 2011, 2030)
		for _, c := range z.Changes[1:] {
			for at := c.From - 2*DayMillis; at < c.From+2*DayMillis; at += step {
				day, minute := z.Day(at)
				from, until := z.Bounds(day.Only())
				before, _ := z.Day(from - 1)
				if at < from || at >= until || before >= day || z.At(day, Minute(minute)) > at {
					t.Fatalf("%s: %s is on %s, which lasts from %s to %s",
						name, at.Time(), day, from.Time(), until.Time())
				}
			}
		}
	}
}
