package clock

import (
	"testing"
	"time"
)

func TestStepKeepsDurations(t *testing.T) {
	now := time.Now()
	for _, d := range []time.Duration{0, time.Second, -7 * time.Hour, 17 * 365 * 24 * time.Hour} {
		shown := Step(now, d)
		if got := shown.Round(0).Sub(now.Round(0)); got != d {
			t.Errorf("%s: the clock shows %s more", d, got)
		}
		if passed := shown.Add(time.Minute).Sub(now); passed != time.Minute {
			t.Errorf("%s: %s have passed, want a minute", d, passed)
		}
	}
}
