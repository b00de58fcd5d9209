package harness

import "slices"

// Median returns the middle one of the values, or the mean of the two in the middle. It panics if there are none.
func Median[T ~int64 | ~float64](values []T) T {
	v := slices.Sorted(slices.Values(values))
	return (v[(len(v)-1)/2] + v[len(v)/2]) / 2
}
