package browser_test

// This file has the helpers that make the leader fail through the Servers page.

import (
	"fmt"
	"testing"
	"time"
)

// failLeader presses a button, such as "Kill", on the card of the leader, and returns the name of that node once
// another one leads.
//
// On a busy machine the leader may change just before the press. The fault then hits a follower, and there is no
// failover for the page to show. If the nodes report that, failLeader presses the remedy, such as "Start", and tries
// again.
func (s *demo) failLeader(t *testing.T, p *tab, button, remedy string) string {
	t.Helper()
	const attempts = 3
	for range attempts {
		s.healthy(t)
		p.await(fmt.Sprintf("%s === 'healthy' && (window.leader = document.querySelector(%q)?.dataset.end)",
			verdict, leaderCard))
		node, before := value[string](p, "window.leader"), time.Now()
		p.press(button + " " + node)

		fault := s.awaitFault(t, before).Truncate(time.Millisecond)
		won := s.awaitOtherLeader(t, node)
		if won.Former == node && !won.Called.Before(fault) {
			return node
		}
		t.Logf("the fault of %s at %v did not cause the last election: %+v", node, fault, won)
		p.press(remedy + " " + node)
	}
	t.Fatalf("in %d attempts, the node that the page showed as the leader did not lead", attempts)
	return ""
}

// awaitFault waits until the last fault of the demo is later than after, and returns its time.
func (s *demo) awaitFault(t *testing.T, after time.Time) (at time.Time) {
	t.Helper()
	eventually(t, func() error {
		var morning struct{ Faults []struct{ At time.Time } }
		if err := s.admin.Get(within(t, patience), "/demo/morning", &morning); err != nil {
			return err
		}
		if n := len(morning.Faults); n > 0 {
			at = morning.Faults[n-1].At
		}
		if !at.After(after) {
			return fmt.Errorf("no fault after %v", after)
		}
		return nil
	})
	return at
}

// election is a change of leader, as its winner reports it.
type election struct {
	Term           uint64
	Leader, Former string
	Called         time.Time `json:"called_at"`
}

// awaitOtherLeader waits until a node other than failed leads, and returns the election that it has won.
func (s *demo) awaitOtherLeader(t *testing.T, failed string) (won election) {
	t.Helper()
	eventually(t, func() error {
		for _, node := range s.info.Nodes {
			if node.ID == failed {
				continue
			}
			var view struct {
				Term      uint64
				Elections []election // newest first
			}
			if err := s.admin.At(node.URL).Get(within(t, patience), "/api/v1/cluster", &view); err != nil {
				return err
			}
			if e := view.Elections; len(e) > 0 && e[0].Term == view.Term && e[0].Leader == node.ID {
				won = e[0]
				return nil
			}
		}
		return fmt.Errorf("no node other than %s leads", failed)
	})
	return won
}
