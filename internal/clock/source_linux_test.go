package clock

import (
	"testing"
	"time"
)

func TestContactVouchesUntilTheClockIsSet(t *testing.T) {
	var c lastContact
	start := time.Now()
	touched, later := start.Round(0), start.Add(20*time.Minute)
	set := Step(later, -30*time.Minute)
	for i, step := range []struct {
		touched, now time.Time
		want         bool
	}{
		{touched, start, true},
		{touched, later, true},
		{touched, start.Add(2 * time.Hour), false},
		{touched, set, false},
		{set.Round(0), set, true},
	} {
		if got := c.vouches(step.touched, step.now); got != step.want {
			t.Errorf("step %d: %t, want %t", i, got, step.want)
		}
	}
}
