package risk

import (
	"testing"

	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

func TestLimitsAreTheDefaultsUntilTheyAreSet(t *testing.T) {
	node := schooltest.New(t).Items()
	want := func(want Limits) {
		t.Helper()
		if err := node.View(t.Context(), func(tx *store.ReadTx) error {
			got, err := ReadLimits(tx)
			if got != want {
				t.Errorf("limits are %+v, want %+v", got, want)
			}
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
	want(DefaultLimits)

	// Limits that are all off differ from none.
	if err := LimitsItem.Update(t.Context(), node, func(*Limits) error { return nil }); err != nil {
		t.Fatal(err)
	}
	want(Limits{})
}
