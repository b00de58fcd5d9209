package records

import "hadir/attendance"

// WholeDay is the number of halves of a day. Each of two sessions is one half.
const WholeDay = 2

// Totals are the sums of some days.
type Totals struct {
	Halves [attendance.NoSchool + 1]int // by code
	Late   attendance.Minute
}

// Sum returns the totals of some days.
func Sum(days ...attendance.Verdict) (t Totals) {
	for _, day := range days {
		for _, m := range day.Marks {
			t.Halves[m.Code] += WholeDay / len(day.Marks)
			t.Late += m.Late
		}
	}
	return t
}
