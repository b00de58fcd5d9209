package simulation

import (
	"fmt"
	"testing"
	"time"
)

// The outages differ in length, so that they end at different points of raft's pause between attempts.
func TestFollowerCatchesUpSoonAfterAnOutage(t *testing.T) {
	const caughtUpWithin = 3 * time.Second
	for _, outage := range []time.Duration{60 * time.Second, 64 * time.Second, 68 * time.Second} {
		runStory(t, outage.String(), 3, func(w *world, machines []*machine) error {
			if err := w.passMidnight(); err != nil {
				return err
			}
			machines[2].isolate()
			if err := w.checkProgress(machines[:2]); err != nil {
				return err
			}
			w.idle(outage)

			missed, began := machines[0].running().node.Applied(), time.Now()
			machines[2].heal()
			if err := w.awaitEach(machines[2:], "the follower has caught up", func(p *process) bool {
				return p.node.Applied() >= missed
			}); err != nil {
				return err
			}
			if took := time.Since(began); took > caughtUpWithin {
				return fmt.Errorf("%w: the follower was behind for %s", errNoProgress, took)
			}
			return nil
		})
	}
}
