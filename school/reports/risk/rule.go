package risk

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
)

// Rule determines which days count as missed when a pupil's missed share of school days is computed, and how many days
// that share needs. The minimum keeps a pupil who misses one day of the first week from being flagged as at risk.
type Rule uint8

const (
	// BasicRule counts sick (S), excused (I) and absent (A) days as missed. A share needs at least two missed days. It
	// is the default of the API.
	BasicRule Rule = iota
	// SchoolRule is the rule that all pages use. A sick day counts like a day at school, so illness never puts a pupil
	// at risk. A share needs at least 20 school days with known attendance, and three missed days.
	SchoolRule
)

// String returns the name in the API.
func (r Rule) String() string { return [...]string{"basic", "school"}[r] }

// ReadRule reads the parameter rule.
func ReadRule(q *input.Query) Rule {
	name := q.Text("rule")
	if name == SchoolRule.String() {
		return SchoolRule
	}
	if name != "" && name != BasicRule.String() {
		q.Wrong("rule", invalid.Choice, "basic, school")
	}
	return BasicRule
}

// counted returns the totals, with the sick days moved to the days present under SchoolRule.
func (r Rule) counted(t attendance.Totals) attendance.Totals {
	if r == SchoolRule {
		t[attendance.Present] += t[attendance.Sick]
		t[attendance.Sick] = 0
	}
	return t
}

// Share returns the missed share in percent, or 0 if the totals have too few days for one.
func (r Rule) Share(t attendance.Totals) int {
	minMissed, minDays := 2*attendance.WholeDay, attendance.Halves(0)
	if r == SchoolRule {
		minMissed, minDays = 3*attendance.WholeDay, 20*attendance.WholeDay
	}

	t = r.counted(t)
	if t.Absences() < minMissed || t.SchoolDays() < minDays {
		return 0
	}
	return t.Rate(100)
}
