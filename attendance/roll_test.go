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

// A node of 0.7.0 cannot decode the list.
func TestUnmentionedPeopleNeedTheirLevel(t *testing.T) {
	ids := []uint64{1}
	for _, body := range []Body{
		PutRoll{Call: RollCall{IsObserved: true, Missing: ids, Unmentioned: ids}},
		PutFact{Content: Lesson{Missing: ids, Unmentioned: ids}},
	} {
		if got := (Command{Body: body}).Level(); got != MentionLevel {
			t.Errorf("%+v has level %d, want %d", body, got, MentionLevel)
		}
	}
}
