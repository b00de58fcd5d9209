package store

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// tracedIndex is an index that records the calls of its follower.
type tracedIndex struct {
	EventFollower
	Indexer
	t     *testing.T
	state *State
	calls []string

	replays    uint64           // the number of events that Rebuild leaves to Apply
	errRebuild error            // of Rebuild
	errApply   map[uint64]error // of Apply, by seq
}

// newTracedIndex returns an index that has been built from a state with three events.
func newTracedIndex(t *testing.T) *tracedIndex {
	x := &tracedIndex{t: t, state: newState(t)}
	x.Rebuild = func(tx *ReadTx) (uint64, error) {
		x.calls = append(x.calls, "rebuild")
		return tx.Meta().Seq - x.replays, x.errRebuild
	}
	x.Apply = func(_ *ReadTx, e attendance.Event) error {
		x.calls = append(x.calls, fmt.Sprint(e.Seq))
		return x.errApply[e.Seq]
	}

	x.add("a", "b", "c")
	x.want("rebuild", 3)
	return x
}

// add appends an audit event for each action.
func (x *tracedIndex) add(actions ...string) {
	update(x.t, x.state, func(tx *Tx) error {
		for _, action := range actions {
			e := attendance.Event{
				At: testClock, Type: attendance.AuditNoted, Node: "n1", Detail: attendance.AuditNote{Action: action},
				Principal: attendance.Principal{Kind: attendance.SystemPrincipal},
			}
			if _, err := tx.Append(e); err != nil {
				return err
			}
		}
		return nil
	})
}

func (x *tracedIndex) prune(through uint64) {
	update(x.t, x.state, func(tx *Tx) error {
		tx.SetMeta(func(m *Meta) {
			m.PruneThrough = through
			m.KeyFloor = testClock
		})
		return tx.DropEvents(MaxPage)
	})
}

func (x *tracedIndex) follow() error {
	x.calls = nil
	return x.state.View(func(tx *ReadTx) error { return x.Follow(tx, x.Indexer) })
}

// want follows the present state, and checks the calls and the position.
func (x *tracedIndex) want(calls string, seq uint64) {
	x.t.Helper()
	if err := x.follow(); err != nil {
		x.t.Fatal(err)
	}
	if got := strings.Join(x.calls, " "); got != calls || x.Seq() != seq {
		x.t.Errorf("calls %q up to event %d, want %q up to %d", got, x.Seq(), calls, seq)
	}
}

func TestFollowerAppliesEachNewEventOnce(t *testing.T) {
	x := newTracedIndex(t)
	x.want("", 3)
	x.add("d", "e")
	x.want("4 5", 5)
	x.want("", 5)
}

func TestFollowerRebuildsAfterReset(t *testing.T) {
	x := newTracedIndex(t)
	x.Reset()
	x.want("rebuild", 3)
}

func TestFollowerRebuildsForAnotherHistory(t *testing.T) {
	for name, change := range map[string]func(*Meta){
		"epoch":   func(m *Meta) { m.Epoch++ },
		"cluster": func(m *Meta) { m.Cluster[15]++ },
	} {
		t.Run(name, func(t *testing.T) {
			x := newTracedIndex(t)
			x.state = newState(t) // The backup has fewer events than the index.
			x.add("a")
			update(t, x.state, func(tx *Tx) error {
				tx.SetMeta(change)
				return nil
			})
			x.want("rebuild", 1)

			x.add("b")
			x.want("2", 2)
		})
	}
}

func TestFollowerRebuildsOnlyIfUnreadEventsWerePruned(t *testing.T) {
	x := newTracedIndex(t)
	x.add("d")
	x.prune(3)
	x.want("4", 4)

	x.add("e", "f")
	x.prune(5)
	x.want("rebuild", 6)

	x.add("g")
	x.prune(7) // No event is left.
	x.want("rebuild", 7)
	x.want("", 7)
}

func TestFollowerIgnoresAnOlderState(t *testing.T) {
	x := newTracedIndex(t)
	x.MaxLag = 2
	view(t, x.state, func(older *ReadTx) {
		x.add("d", "e")
		x.want("4 5", 5)

		x.calls = nil
		if err := x.Follow(older, x.Indexer); err != nil || len(x.calls) > 0 || x.Seq() != 5 {
			t.Errorf("calls %q up to event %d: %v", x.calls, x.Seq(), err)
		}
	})
	x.add("f")
	x.want("6", 6)
}

func TestFollowerRebuildsWhenItIsTooFarBehind(t *testing.T) {
	x := newTracedIndex(t)
	x.MaxLag = 2
	x.add("d", "e")
	x.want("4 5", 5)
	x.add("f", "g", "h")
	x.want("rebuild", 8)
}

func TestFollowerStopsAfterAStep(t *testing.T) {
	x := newTracedIndex(t)
	x.MaxStep = 2
	x.add("d", "e", "f")
	x.want("4 5", 5)
	x.want("6", 6)
}

func TestFollowerRebuildsAfterATimeCorrection(t *testing.T) {
	x := newTracedIndex(t)
	x.add("d", attendance.ShiftedAction, "f")
	x.want("4 rebuild", 6)
	x.want("", 6)
}

func TestFollowerRebuildsAtTheRequestOfTheIndex(t *testing.T) {
	x := newTracedIndex(t)
	x.errApply = map[uint64]error{4: ErrRebuild}
	x.add("d", "e")
	x.want("4 rebuild", 5)
}

// The events that Rebuild leaves to Apply cause no further rebuild, and no limit holds for them.
func TestFollowerCompletesARebuildFromEarlierEvents(t *testing.T) {
	x := newTracedIndex(t)
	x.MaxLag, x.MaxStep = 2, 1
	x.replays = 4
	x.add(attendance.ShiftedAction, "e")
	x.want("rebuild 2 3 4 5", 5)
	x.want("", 5)
}

func TestFollowerRebuildsAfterAnError(t *testing.T) {
	x := newTracedIndex(t)
	failure := errors.New("failure")
	x.errApply = map[uint64]error{5: failure}
	x.add("d", "e")
	if err := x.follow(); !errors.Is(err, failure) {
		t.Errorf("an error of Apply: %v", err)
	}

	x.errRebuild = failure
	if err := x.follow(); !errors.Is(err, failure) {
		t.Errorf("an error of Rebuild: %v", err)
	}

	x.errRebuild = nil
	x.want("rebuild", 5)
}

func TestFollowerReportsAGapAsDamage(t *testing.T) {
	x := newTracedIndex(t)
	x.add("d", "e")
	update(t, x.state, func(tx *Tx) error { return tx.delete(bucketEvents, keySeq(4)) })
	if err := x.follow(); !errors.Is(err, ErrCorrupt) || errors.Is(err, ErrNotFound) {
		t.Errorf("got %v, want ErrCorrupt", err)
	}
}
