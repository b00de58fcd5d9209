package attendance

import (
	"cmp"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Params are the replicated parameters. Only a SetParams command changes them: the configuration of
// a single node must not influence a decision.
type Params struct {
	Window       Millis // minimum time between two accepted arrivals, or two departures, of one user
	Skew         Millis // how far a check-in's time may be ahead of the cluster's replicated clock
	Deferral     Millis // maximum age of a delayed check-in that is decided without a review by staff
	KeyRetention Millis // lifetime of an idempotency key; at least Deferral + Window + Skew
	ExportMargin uint64 // number of exported events that are kept, counted from the slowest export target
	Zone         Zone
	School       string // name on pages and prints; "" for none
	KeepYears    uint32 // finished school years to keep; 0 until an administrator chooses, see [Params.Years]
	NoRequests   bool   // pupils cannot request leave themselves

	// CoordinateDays is for how many days the coordinates of a check-in are kept. It is 0 until an administrator
	// chooses a value; see [Params.LocationDays].
	CoordinateDays uint32

	CountsFrom Day // first day on which attendance counts; 0 for all days, or Undecided
}

// Undecided is the value of Params.CountsFrom until the school chooses a start date. Until then, attendance counts on
// no day.
const Undecided = Forever

// The names of the values of Params.CountsFrom that are no dates.
const alwaysName, undecidedName = "always", "undecided"

// FormatCountsFrom returns a value of Params.CountsFrom as in the API.
func FormatCountsFrom(d Day) string {
	switch d {
	case 0:
		return alwaysName
	case Undecided:
		return undecidedName
	}
	return d.String()
}

// ParseCountsFrom is the inverse of FormatCountsFrom.
func ParseCountsFrom(s string) (d Day, ok bool) {
	switch s {
	case alwaysName:
		return 0, true
	case undecidedName:
		return Undecided, true
	}
	d, err := ParseDay(s)
	return d, err == nil && CheckDay("", d) == nil
}

// LocationDays returns for how many days a check-in's coordinates are kept, including the day of its decision.
func (p Params) LocationDays() uint32 { return cmp.Or(p.CoordinateDays, CoordinateDays) }

// FirstLocatedDay returns the first day whose check-ins keep their coordinates.
func (p Params) FirstLocatedDay(today Day) Day { return today - Day(p.LocationDays()) + 1 }

// Years returns how many finished school years are kept besides the current one. While KeepYears is 0, it returns
// the usual number. From [KeepYearsLevel] on, that number deletes nothing, and only decides when the school is asked.
func (p Params) Years() uint32 { return cmp.Or(p.KeepYears, defaultKeepYears) }

// FirstKeptDay returns the first day of the oldest school year that is kept.
func (p Params) FirstKeptDay(today Day) Day {
	return DateOf(today.FirstOfSchoolYear().Time().AddDate(-int(p.Years()), 0, 0))
}

// FirstOfSchoolYear returns the most recent 1 July on or before d.
func (d Day) FirstOfSchoolYear() Day {
	year, month, _ := d.Time().Date()
	if month < time.July {
		year--
	}
	return DateOf(time.Date(year, time.July, 1, 0, 0, 0, 0, time.UTC))
}

const defaultKeepYears = 3

// DefaultWindow is the duplicate window of a new cluster.
const DefaultWindow Millis = 300_000

// DefaultParams returns the parameters of a new cluster.
func DefaultParams() Params {
	return Params{
		Window:       DefaultWindow,
		Skew:         2_000,
		Deferral:     7 * DayMillis,
		KeyRetention: 8 * DayMillis,
		ExportMargin: 10_000,
		Zone:         Zone{Name: "Asia/Jakarta", Changes: []ZoneChange{{From: 0, OffsetS: 7 * 3600}}},
	}
}

// Bounds of the parameters. The window is shorter than a day, because the search for duplicates of a check-in reads
// only its own UTC day and the two adjacent days.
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
	case p.CountsFrom < 0 || p.CountsFrom > Undecided:
		return invalid.New("counts_from", invalid.OutOfRange)
	}
	if err := CheckText("school_name", p.School, MaxName); err != nil {
		return err
	}
	return p.Zone.validate()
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

// floorDiv divides and rounds down, also for a time before 1970.
func floorDiv(a, b Millis) Millis {
	q := a / b
	if a%b < 0 {
		q--
	}
	return q
}
