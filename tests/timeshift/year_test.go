package timeshift

import (
	"testing"
	"time"
)

func TestFutureYearAlwaysHasTheSameCalendar(t *testing.T) {
	// 2052 also begins on a Monday, but it is a leap year.
	for now, want := range map[int]int{2026: 2029, 2027: 2029, 2028: 2035, 2045: 2057} {
		if got := FutureYear(time.Date(now, time.June, 1, 0, 0, 0, 0, time.UTC)); got != want {
			t.Errorf("in %d: got %d, want %d", now, got, want)
		}
	}
}
