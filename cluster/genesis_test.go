package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// The first leader stops after 20 days of the history, when the keys of the first days have expired.
func TestPastOfANewClusterIsAppliedOnceAndBeforeOtherCommands(t *testing.T) {
	t.Parallel()
	const days, interruptedAfter = 30, 20
	first := attendance.MillisOf(time.Now()) - (days+1)*attendance.DayMillis
	var times []attendance.Millis
	for day := range attendance.Millis(days) {
		times = append(times, first+day*attendance.DayMillis+1, first+day*attendance.DayMillis+600_000) // one entry
	}
	var resumed atomic.Bool
	g := newGroup(t, 3, func(_ int, c *Config) {
		usual := c.Genesis
		c.Genesis = func() ([]Dated, error) {
			all, err := usual()
			if err != nil {
				return nil, err
			}
			out, secret := slices.Clone(all[:len(all)-1]), all[len(all)-1]
			for i := range out {
				out[i].At = first
			}
			for i, at := range times {
				if i == 2*interruptedAfter && !resumed.Load() {
					return out, nil
				}
				out = append(out, Dated{At: at, Command: checkIn(1, fmt.Sprint("past-", i)).Command})
				out[len(out)-1].Node = "receiver"
			}
			return append(out, secret), nil
		}
	})
	for i := range g.nodes {
		g.start(i)
	}
	g.await("a part of the history", func() bool {
		m, err := g.nodes[0].meta()
		return err == nil && m.Records == 2*interruptedAfter
	})
	old := g.leader()
	ctx, cancel := context.WithTimeout(g.ctx(), 100*time.Millisecond)
	defer cancel()
	if r, err := g.nodes[old].Propose(ctx, checkIn(2, "live")); !errors.Is(err, ErrNoLeader) && !errors.Is(err, ErrUnknown) {
		t.Fatalf("a check-in during the setup: %+v, %v", r, err)
	}

	resumed.Store(true)
	g.stop(old)
	next := (old + 1) % len(g.nodes)
	live := g.checkIn(next, 2, "live")
	if _, err := g.nodes[next].Read(g.ctx(), Read{MinIndex: live.Index}, func(tx *store.ReadTx) error {
		var got []attendance.Millis
		for seq := uint64(1); seq < live.Outcome.Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			if tap, ok := e.Detail.(attendance.Tap); ok && e.Type == attendance.TapAccepted && e.Node == "receiver" {
				got = append(got, tap.At)
			}
		}
		if diff := cmp.Diff(times, got); diff != "" {
			t.Errorf("times of the records: %s", diff)
		}
		if want := uint64(9 + len(times) + 2); live.Outcome.Seq != want {
			t.Errorf("the live check-in is event %d, want %d: after the users, the history and the secret", live.Outcome.Seq, want)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

func TestFoundingGoesOnAfterARestart(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1)
	genesis := g.configs[0].Genesis
	g.configs[0].Genesis = func() ([]Dated, error) { return nil, nil }
	g.start(0)
	g.await("the level is raised", func() bool { return g.nodes[0].level() == attendance.Level })
	g.stop(0)

	g.configs[0].Genesis = genesis
	g.start(0)
	g.checkIn(0, 1, "after the founding")
}
