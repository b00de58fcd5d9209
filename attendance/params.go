package attendance

import (
	"cmp"
	"fmt"
	"time"

	"hadir/attendance/invalid"
)

// Params are the replicated parameters. Only a SetParams command changes them: the configuration of
// a single node must not influence a decision.
type Params struct {
	Window       Millis // W: minimum distance between accepted check-ins of one (user, type)
	Skew         Millis // S: maximum lead of a wall clock over the replicated clock
	Deferral     Millis // D: maximum age of a check-in that is decided without a person
	KeyRetention Millis // K: lifetime of an idempotency key; D + W + S ≤ K
	ExportMargin uint64 // number of events kept behind the slowest export target
	Zone         Zone
	School       string // name on pages and prints; "" for none
	KeepYears    uint32 // 0 for the default; see [Params.Years]
	NoRequests   bool   // pupils cannot request leave themselves

	CoordinateDays uint32 // 0 until an administrator chooses; see [Params.LocationDays]
}

// LocationDays returns for how many days the coordinates of a check-in are kept, including that of its decision.
func (p Params) LocationDays() uint32 { return cmp.Or(p.CoordinateDays, CoordinateDays) }

// FirstLocatedDay returns the first day whose check-ins keep their coordinates.
func (p Params) FirstLocatedDay(today Day) Day { return today - Day(p.LocationDays()) + 1 }

// Years returns how many finished school years are kept besides the current one.
func (p Params) Years() uint32 { return cmp.Or(p.KeepYears, defaultKeepYears) }

// FirstKeptDay returns the first day of the oldest school year that is kept. A school year begins on 1 July.
func (p Params) FirstKeptDay(today Day) Day {
	year, month, _ := today.Time().Date()
	if month < time.July {
		year--
	}
	return DateOf(time.Date(year-int(p.Years()), time.July, 1, 0, 0, 0, 0, time.UTC))
}

const defaultKeepYears = 3

// DefaultParams returns the parameters of a new cluster.
func DefaultParams() Params {
	return Params{
		Window:       300_000,
		Skew:         2_000,
		Deferral:     7 * DayMillis,
		KeyRetention: 8 * DayMillis,
		ExportMargin: 10_000,
		Zone:         Zone{Name: "Asia/Jakarta", Changes: []ZoneChange{{From: 0, OffsetS: 7 * 3600}}},
	}
}

// Bounds of the parameters. The window is shorter than a day because the neighbours of a time are
// read from its own UTC day and the two adjacent ones.
const (
	MinWindow       Millis = 1_000
	MaxWindow       Millis = 12 * 3_600_000
	MaxSkew         Millis = 60_000
	MaxDeferral     Millis = 60 * DayMillis
	MaxKeyRetention Millis = 90 * DayMillis
	MaxExportMargin        = 1 << 32
	MaxKeepYears           = 50
	MaxZoneChanges         = 160
	maxZoneName            = 64
	maxOffsetS             = 18 * 3600
)

// MaxCoordinateDays is ten years.
const MaxCoordinateDays = 3650

// Validate returns an error that names the first invalid parameter.
func (p Params) Validate() error {
	switch {
	case p.Window < MinWindow || p.Window > MaxWindow:
		return invalid.New("window", invalid.Range, MinWindow.Duration(), MaxWindow.Duration())
	case p.Skew < 0 || p.Skew > MaxSkew:
		return invalid.New("skew", invalid.Range, 0, MaxSkew.Duration())
	case p.Deferral < p.Window || p.Deferral > MaxDeferral:
		return invalid.New("deferral", invalid.Range, p.Window.Duration(), MaxDeferral.Duration())
	case p.KeyRetention < p.Deferral+p.Window+p.Skew || p.KeyRetention > MaxKeyRetention:
		return invalid.New("key_retention", invalid.Range, (p.Deferral + p.Window + p.Skew).Duration(), MaxKeyRetention.Duration())
	case p.ExportMargin > MaxExportMargin:
		return invalid.New("export_margin", invalid.Range, 0, uint64(MaxExportMargin))
	case p.KeepYears > MaxKeepYears:
		return invalid.New("keep_years", invalid.Range, 1, MaxKeepYears)
	case p.CoordinateDays > MaxCoordinateDays:
		return invalid.New("coordinate_days", invalid.Range, 1, MaxCoordinateDays)
	}
	if err := CheckText("school_name", p.School, MaxName); err != nil {
		return err
	}
	return p.Zone.validate()
}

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

// The span of a site's zone: back far enough for check-ins from an outbox, and ahead for longer
// than any version of the time zone database is right.
const (
	zoneYearsBack  = 2
	zoneYearsAhead = 30
)

// SiteZone returns the changes of loc that a site needs from now on, for a SetParams command.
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
			// Beyond its table, the standard library returns on some days a bound that is not later.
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

// Bounds returns the times at which a period begins and ends.
func (z Zone) Bounds(p Period) (from, until Millis) { return z.Start(p.Since), z.Start(p.Until) }

// At returns the time at which the wall clock shows a minute of a local day.
func (z Zone) At(d Day, m Minute) Millis { return z.Instant(Millis(d)*DayMillis + Millis(m)*60_000) }

// Instant returns the time at which the wall clock shows a date and a time, which are read as UTC.
func (z Zone) Instant(wall Millis) Millis { return wall - z.Offset(wall-z.Offset(wall)) }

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

// Day is a local calendar day, counted from 1970-01-01.
type Day int32

// String returns the date, such as "2026-11-23".
func (d Day) String() string { return d.Time().Format(time.DateOnly) }

// Time returns midnight UTC of the date, for formatting.
func (d Day) Time() time.Time { return (Millis(d) * DayMillis).Time() }

// DateOf is the inverse of Time.
func DateOf(t time.Time) Day { return UTCDay(MillisOf(t)) }

// ParseDay is the inverse of String.
func ParseDay(s string) (Day, error) {
	t, err := time.Parse(time.DateOnly, s)
	if err != nil {
		return 0, fmt.Errorf("day %q is not of the form 2006-01-02", s)
	}
	return DateOf(t), nil
}

// UTCDay returns the UTC day of t, for partitions that must not depend on the time zone.
func UTCDay(t Millis) Day { return Day(floorDiv(t, DayMillis)) }

func floorDiv(a, b Millis) Millis {
	q := a / b
	if a%b < 0 {
		q--
	}
	return q
}
