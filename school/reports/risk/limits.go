package risk

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
)

// Limits are the thresholds for a semester at which a pupil is at risk, and appears on the school's warning list.
// Reaching one limit is enough, such as 3 days absent. Zero turns a limit off.
type Limits struct {
	AbsentDays    int `json:"absent_days"`    // days absent without an excuse (code A)
	MissedPercent int `json:"missed_percent"` // share of the school days that the Rule counts as missed
	StreakDays    int `json:"streak_days"`    // school days in a row with A
	LateDays      int `json:"late_days"`      // days late (code T)
	TrendPoints   int `json:"trend_points"`   // rise of the missed share in recent weeks, in percentage points
}

// DefaultLimits apply until a school sets its own.
var DefaultLimits = Limits{AbsentDays: 3, MissedPercent: 10, StreakDays: 3, LateDays: 10, TrendPoints: 25}

// Limit is one field of Limits.
type Limit struct {
	Name  string // in the API and in forms
	Value *int
	Max   int
}

// Fields returns the fields of the limits.
func (l *Limits) Fields() []Limit {
	return []Limit{
		{"absent_days", &l.AbsentDays, attendance.MaxDates},
		{"missed_percent", &l.MissedPercent, 100},
		{"streak_days", &l.StreakDays, attendance.MaxDates},
		{"late_days", &l.LateDays, attendance.MaxDates},
		{"trend_points", &l.TrendPoints, 100},
	}
}

func (l *Limits) check() error {
	for _, f := range l.Fields() {
		if *f.Value < 0 || *f.Value > f.Max {
			return invalid.New(f.Name, invalid.Range, 0, f.Max)
		}
	}
	return nil
}

// LimitsItem stores the limits that a school has set.
var LimitsItem = items.Plain[Limits]("risk-limits")

// ReadLimits returns the limits of the school, or DefaultLimits if it has set none.
func ReadLimits(tx structure.Reader) (Limits, error) {
	l, version, err := LimitsItem.Get(unchecked.Tx(tx))
	if err != nil {
		return Limits{}, err
	}
	if version == 0 {
		return DefaultLimits, nil
	}
	return l, nil
}

// SetLimits replaces the limits, or returns an invalid.Field. The caller must be an administrator.
func SetLimits(ctx context.Context, c *access.Caller, key string, l Limits) error {
	if err := l.check(); err != nil {
		return err
	}
	put, err := LimitsItem.Put(l)
	if err == nil {
		_, err = c.Change(ctx, key, put)
	}
	return err
}

// Reached returns the limits that the totals of a semester have reached under SchoolRule, which does not count sick
// days as missed. It ignores the limits for streaks and trends, which cannot be computed from totals.
func (l Limits) Reached(t attendance.Totals) []Reason {
	all, _ := l.reasons(Figures{Tally: recap.Tally{Totals: t, Rated: t}, rule: SchoolRule})
	return all
}
