package facts

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

func TestEveryKindOfFactHasOneRow(t *testing.T) {
	for _, of := range attendance.FactKinds() {
		if _, err := kindOf(of); err != nil {
			t.Error(err)
		}
	}
	if got, want := len(kinds), len(attendance.FactKinds()); got != want {
		t.Errorf("kinds has %d rows, want %d", got, want)
	}
}

func TestKindHasWhatItsRoutesNeed(t *testing.T) {
	var none access.Access
	var collections []string
	for _, k := range kinds {
		if k.Permissions != (Permissions{}) && (k.Collection == "" || slices.Contains(collections, k.Collection)) {
			t.Errorf("a %s needs a collection of its own, not %q", k.Of, k.Collection)
		}
		collections = append(collections, k.Collection)
		if (k.Permissions.Create != none || k.Permissions.Change != none) && k.read == nil {
			t.Errorf("a %s can be sent and has no reader", k.Of)
		}
		for _, filter := range k.filters {
			if !slices.Contains([]string{"date", "from", "to", "user_id", "group_id", "state"}, filter) {
				t.Errorf("a %s has the filter %s, which ReadList would ignore", k.Of, filter)
			}
		}
	}
}
