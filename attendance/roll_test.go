package attendance

import "testing"

func TestOnlyAMemberOfBothListsNeedsItsLevel(t *testing.T) {
	for present, want := range map[uint64]uint32{2: ObservationLevel, 3: BothListsLevel} {
		call := RollCall{IsObserved: true, Missing: []uint64{1, 3}, Present: []uint64{present}}
		if got := (Command{Body: PutRoll{Call: call}}).Level(); got != want {
			t.Errorf("%+v has level %d, want %d", call, got, want)
		}
	}
}
