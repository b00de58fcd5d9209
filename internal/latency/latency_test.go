package latency

import (
	"testing"
	"time"
)

func TestEstimate(t *testing.T) {
	const fast, slow = time.Millisecond, time.Second
	type series []time.Duration
	for name, c := range map[string]struct {
		took series
		idle time.Duration
		want Estimate
	}{
		"empty":           {},
		"too few samples": {took: series{slow, slow, slow}, want: Estimate{0, slow}},
		"three outliers":  {took: series{fast, fast, fast, fast, slow, slow, slow}, want: Estimate{fast, slow}},
		"slowed down":     {took: series{fast, fast, slow, slow, slow, slow, fast}, want: Estimate{slow, fast}},
		"recovered":       {took: series{slow, slow, slow, fast, fast, fast, fast}, want: Estimate{fast, fast}},
		"overnight":       {took: series{slow, slow, slow, slow}, idle: 8 * time.Hour},
		"old outlier":     {took: series{fast, fast, fast, slow}, idle: time.Minute, want: Estimate{fast, 0}},
		"coarse clock":    {took: series{0, 0, 0, 0}, want: Estimate{time.Microsecond, time.Microsecond}},
	} {
		var w Window
		now := time.Unix(0, 0)
		for _, took := range c.took {
			now = now.Add(took)
			w.Add(now, took)
		}
		if got := w.Estimate(now.Add(c.idle)); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestOnePauseCountsOnce(t *testing.T) {
	var w Window
	now := time.Unix(0, 0)
	for range samples {
		now = now.Add(time.Millisecond)
		w.Add(now, 5*time.Second)
	}
	if got := w.Estimate(now).Typical; got != 0 {
		t.Errorf("overlapping operations give a typical duration of %s, want none", got)
	}
}
