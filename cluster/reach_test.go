package cluster

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

func TestUnreachableLeaderResignsAndStaysOut(t *testing.T) {
	t.Parallel()
	w := watchdog{patience: defaultPatience, abstainFor: defaultPatience}
	s := progressSample{term: 2, leads: true, leaderKnown: true, othersHaveLeader: true, yieldsAsUnreachable: true}
	for i := 1; i <= 5; i++ {
		if got := w.evaluate(s); got != (stallFinding{resign: i == 5, abstain: true}) {
			t.Fatalf("sample %d: %+v", i, got)
		}
	}
	s.leads, s.leaderKnown = false, false
	for range time.Hour / watchEvery {
		if got := w.evaluate(s); got != (stallFinding{abstain: true}) {
			t.Fatalf("while another node leads: %+v", got)
		}
	}
	s.yieldsAsUnreachable = false
	if w.evaluate(s).abstain {
		t.Error("abstains after the fault has ended")
	}
}

func TestUnreachableLeaderBacksOffIfNoOtherWins(t *testing.T) {
	t.Parallel()
	w := watchdog{patience: defaultPatience, abstainFor: defaultPatience}
	s := progressSample{term: 2, leads: true, leaderKnown: true, yieldsAsUnreachable: true}
	resignations := 0
	for range time.Hour / watchEvery {
		switch got := w.evaluate(s); {
		case got.resign:
			resignations++
			s.leads, s.leaderKnown = false, false
		case !s.leads && !got.abstain:
			s.term++
			s.leads, s.leaderKnown = true, true
		}
	}
	if resignations != 6 || !s.leads {
		t.Errorf("%d resignations in an hour, want 6; leads in the end: %t", resignations, s.leads)
	}
}

func TestPeerWithoutRequestsMustConfirmThatItIsBlocked(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		response probe
		want     bool
	}{
		"it confirms":      {probe{role: Follower, reach: reportSent | reportBlocked}, true},
		"it has not tried": {probe{role: Follower, reach: reportSent}, false},
	} {
		m := newMembership(clock.System{})
		m.peers.put("n2", peerProbe{probe: c.response})
		for range oneWayRounds {
			m.peers.contacts.note("n2", outbound)
			m.peers.contacts.endRound()
		}
		if got := m.blockedFrom("n2"); got != c.want {
			t.Errorf("%s: blocked is %t", name, got)
		}
	}
}
