package clock

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestLoopsWakeAtTheSameTicks(t *testing.T) {
	const ms = time.Millisecond
	defer func(saved time.Time) { origin = saved }(origin)
	for _, tc := range []struct {
		name                  string
		clock                 Clock
		start, interval, work time.Duration
		want                  []int64
	}{
		{"from a tick", System{}, 0, 250 * ms, 0, []int64{250, 500, 750}},
		{"from between two ticks", System{}, 130 * ms, 250 * ms, 7 * ms, []int64{250, 500, 750}},
		{"longer interval", System{}, 499 * ms, 500 * ms, 7 * ms, []int64{500, 1000, 1500}},
		{"slow work skips ticks", System{}, 0, 250 * ms, 600 * ms, []int64{250, 1000, 1750}},
		{"clock without ticks", struct{ Clock }{System{}}, 130 * ms, 250 * ms, 7 * ms, []int64{380, 637, 894}},
	} {
		synctest.Test(t, func(t *testing.T) {
			origin = time.Now()
			time.Sleep(tc.start) // Under synctest, Sleep only advances the virtual clock.
			var got []int64
			for range tc.want {
				if err := AwaitTick(t.Context(), tc.clock, tc.interval, nil); err != nil {
					t.Fatal(err)
				}
				got = append(got, time.Since(origin).Milliseconds())
				time.Sleep(tc.work)
			}
			if !slices.Equal(got, tc.want) {
				t.Errorf("%s: woke at %v ms, want %v", tc.name, got, tc.want)
			}
		})
	}
}
