package cluster

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/store"
)

func TestStateIsStaleTwoSecondsAfterItsLastProof(t *testing.T) {
	t.Parallel()
	clock := clocktest.New()
	n := &Node{clock: clock, replica: &replica{}, membership: &membership{}}
	if !n.Freshness().Stale {
		t.Error("fresh without a proof")
	}

	n.fresh.prove(clock.Now())
	clock.Advance(2 * time.Second)
	if got := n.Freshness(); got.Stale {
		t.Errorf("after two seconds: %+v", got)
	}
	clock.Advance(time.Millisecond)
	if got := n.Freshness(); !got.Stale {
		t.Errorf("a millisecond later: %+v", got)
	}
}

func TestReadBeyondTheAppliedIndexIsBehind(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 1, noSeeds)
	g.startAll()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	_, err := g.nodes[0].Read(ctx, Read{MinIndex: 1 << 40}, func(*store.ReadTx) error {
		t.Error("read an earlier state")
		return nil
	})
	if !errors.Is(err, ErrBehind) {
		t.Errorf("got %v, want ErrBehind", err)
	}
}
