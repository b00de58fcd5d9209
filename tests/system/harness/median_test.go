package harness

import (
	"slices"
	"testing"
)

func TestMedianOfUnsortedValues(t *testing.T) {
	for want, values := range map[float64][]float64{7: {7}, 2: {9, 1, 2}, 2.5: {3, 9, 1, 2}} {
		before := slices.Clone(values)
		if got := Median(values); got != want || !slices.Equal(values, before) {
			t.Errorf("Median(%v) = %v and leaves %v, want %v and the same order", before, got, values, want)
		}
	}
}
