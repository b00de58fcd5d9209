package simulation

import (
	"fmt"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// The leader and the followers sync at the same time, and a decision waits for the leader and one follower.
func TestCheckInWaitsForExactlyOneSync(t *testing.T) {
	const sync = 80 * time.Millisecond
	for name, disks := range map[string][]time.Duration{
		"all nodes":     {sync, sync, sync},
		"the leader":    {sync, 0, 0},
		"the followers": {0, sync, sync},
		"a single node": {sync},
	} {
		runStory(t, name, len(disks), func(w *world, machines []*machine) error {
			if err := w.passMidnight(); err != nil {
				return err
			}
			w.idleUntil.Store(new(time.Now().Add(5 * time.Second)))
			sleep(w.ctx, 3*time.Second)
			for i, m := range machines {
				m.disk.setDelay(disks[i])
			}

			checkIn := w.command(user(head), attendance.CheckIn{UserID: head, Kind: attendance.In})
			began := time.Now()
			_, err := w.send(machines[0].running(), checkIn)
			if syncs := time.Since(began) / sync; err == nil && syncs != 1 {
				return fmt.Errorf("the check-in has waited for %d syncs, want 1", syncs)
			}
			return err
		})
	}
}

// A commit for each entry would take the follower longer than the entries take to arrive.
func TestFollowerWithASlowDiskKeepsUp(t *testing.T) {
	runStory(t, "700 ms per sync", 3, func(w *world, machines []*machine) error {
		leader, slow := machines[0], machines[1]
		slow.disk.setDelay(700 * time.Millisecond)
		for range 60 {
			if !w.decides(leader) {
				return errNoProgress
			}
			sleep(w.ctx, 500*time.Millisecond)
		}
		if fresh := slow.running().node.Freshness(); fresh.Stale && !fresh.Lags {
			return fmt.Errorf("%w: the follower would queue its check-ins: %+v", errNoProgress, fresh)
		}
		index := leader.running().node.Applied()
		return w.awaitRecovery("the follower has caught up", func() bool {
			return slow.running().node.Applied() >= index
		})
	})
}
