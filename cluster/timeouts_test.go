package cluster

import (
	"testing"
	"time"
)

func TestTimeoutsFollowTheHardware(t *testing.T) {
	const ms = time.Millisecond
	links := func(a, b time.Duration, isFollower bool) conditions {
		trips := []time.Duration{a, b}
		return conditions{voters: 3, slowestTrip: max(a, b), typicalTrips: trips, isFollower: isFollower}
	}
	for name, c := range map[string]struct {
		conditions
		heartbeat, election time.Duration
	}{
		"nothing measured":       {conditions{voters: 3, isFollower: true}, 500 * ms, 500 * ms},
		"fast links":             {links(ms, 5*ms, true), 500 * ms, 500 * ms},
		"one slow link":          {links(300*ms, ms, true), 500 * ms, 1800 * ms},
		"slow links":             {links(300*ms, 300*ms, true), 1800 * ms, 1800 * ms},
		"leader with slow links": {links(300*ms, 300*ms, false), 500 * ms, 1800 * ms},
		"slow disk":              {conditions{slowestSync: 300 * ms, isFollower: true}, 500 * ms, 2400 * ms},
		"disk that has hung":     {conditions{slowestSync: 20 * time.Second}, 500 * ms, 8 * time.Second},
		"first round":            {conditions{newTerms: 1}, 500 * ms, 500 * ms},
		"two failed rounds":      {conditions{newTerms: 3}, 500 * ms, 2 * time.Second},
		"many failed rounds":     {conditions{newTerms: 100}, 500 * ms, 8 * time.Second},
	} {
		if got := c.timeouts(baseTimeout); got.heartbeat != c.heartbeat || got.election != c.election {
			t.Errorf("%s: heartbeat %s, election %s, want %s and %s",
				name, got.heartbeat, got.election, c.heartbeat, c.election)
		}
	}
}
