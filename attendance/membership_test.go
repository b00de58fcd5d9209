package attendance

import (
	"testing"

	"pgregory.net/rapid"
)

func TestPeriodsAreASetOfDaysWithOneForm(t *testing.T) {
	property(t, func(t *rapid.T) {
		var set DaySet
		var days [12]bool
		day := rapid.Int32Range(0, int32(len(days)))
		for range 10 {
			p, add := DayRange{Day(day.Draw(t, "since")), Day(day.Draw(t, "until"))}, anyBool(t)
			if add {
				set = set.With(p)
			} else {
				set = set.Without(p)
			}
			for d := p.Since; d < p.Until; d++ {
				days[d] = add
			}
			for d, want := range days {
				if set.Overlaps(Day(d).Only()) != want {
					t.Fatalf("%v, want the days %v", set, days)
				}
			}
			for i, p := range set {
				if p.IsEmpty() || (i > 0 && p.Since <= set[i-1].Until) {
					t.Fatalf("%v has a shorter form", set)
				}
			}
		}
	})
}
