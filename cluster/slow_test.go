package cluster

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/internal/latency"
)

func millis(typical, latest time.Duration) latency.Estimate {
	return latency.Estimate{Typical: typical * time.Millisecond, Latest: latest * time.Millisecond}
}

func TestOnlyAMuchFasterVoterReplacesASlowLeader(t *testing.T) {
	for name, c := range map[string]struct {
		leader, voter, link latency.Estimate
		want                bool
	}{
		"slow leader":                {millis(700, 700), millis(2, 2), millis(1, 1), true},
		"hard disk beside an SSD":    {millis(30, 30), millis(1, 1), millis(1, 1), false},
		"one slow write":             {millis(2, 1500), millis(2, 2), millis(1, 1), false},
		"leader has recovered":       {millis(700, 2), millis(2, 2), millis(1, 1), false},
		"all are slow":               {millis(300, 300), millis(100, 100), millis(1, 1), false},
		"all are becoming slow":      {millis(300, 300), millis(2, 300), millis(1, 1), false},
		"voter's speed is unknown":   {millis(700, 700), millis(0, 0), millis(1, 1), false},
		"voter's link is even worse": {millis(150, 150), millis(2, 2), millis(300, 300), false},
	} {
		voter := peerProbe{probe: probe{logWrite: c.voter}, roundTrip: c.link}
		if got := voter.outpaces(c.leader); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestLatencyInAProbe(t *testing.T) {
	want := millis(3, 700)
	if got, err := decodeLatency(encodeLatency(want)); got != want || err != nil {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}
