package attendance

import "testing"

func TestClosedMonthKeepsTheOldestEditionOfThePersonsGroups(t *testing.T) {
	t.Parallel()
	month, _ := ParseMonth("2026-11")
	joined := month.Since + 10
	f := EvalInput{
		Groups: map[uint64]DaySet{1: {Always()}, 2: {joined.Onwards()}},
		Closed: []ClosedMonth{{1, month, RollHoursEdition}, {2, month, firstEdition}, {3, month, 0}},
	}
	for day, want := range map[Day]uint32{
		month.Since - 1: Edition, month.Since: RollHoursEdition, joined: firstEdition, month.Until: Edition,
	} {
		if got := f.Edition(day); got != want {
			t.Errorf("edition on %s: %d, want %d", day, got, want)
		}
	}
}
