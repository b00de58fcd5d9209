package store

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestSimultaneousRollCallsAreOrderedByGroup(t *testing.T) {
	const day = attendance.Day(20647)
	want := []uint64{1, 2, 3, 4, 5, 6, 7, 8}
	view(t, newState(t), func(tx *ReadTx) {
		g, err := tx.Register(day.Only())
		if err != nil {
			t.Fatal(err)
		}
		groups := map[uint64]attendance.DaySet{}
		for _, id := range slices.Backward(want) {
			groups[id] = attendance.DaySet{day.Only()}
			g.rollCalls[id] = []attendance.RollCall{{GroupID: id, Day: day, Session: 1}}
		}

		all, err := g.observations(1, groups)
		if err != nil {
			t.Fatal(err)
		}
		var got []uint64
		for _, o := range all {
			got = append(got, o.GroupID)
		}
		if !slices.Equal(got, want) {
			t.Errorf("groups %v, want %v", got, want)
		}
	})
}
