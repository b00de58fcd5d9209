package attendance

import (
	"slices"
	"testing"
)

func noteFor(days ...Day) Note {
	n := Note{UserID: 7, Code: Sick, State: Approved}
	n.Dates, n.Gaps = DatesOf(days...)
	return n
}

func TestNoteCoversOnlyItsChosenDays(t *testing.T) {
	const day = Day(20_800)
	chosen := []Day{day + 6, day, day + 1, day + 1, day + 3}
	n := noteFor(chosen...)
	for d := day - 1; d < day+8; d++ {
		if got := n.Covers(d, 1); got != slices.Contains(chosen, d) {
			t.Errorf("day %d is covered: %t", d-day, got)
		}
	}
	if got, want := n.Runs(), (DaySet{{day, day + 2}, (day + 3).Only(), (day + 6).Only()}); !slices.Equal(got, want) {
		t.Errorf("the runs are %v, want %v", got, want)
	}

	n = n.WithDates(Dates{day, day + 2})
	if got, want := n.Runs(), (DaySet{{day, day + 2}}); !slices.Equal(got, want) {
		t.Errorf("the runs of the shortened note are %v, want %v", got, want)
	}
	if consecutive := noteFor(day, day+1); consecutive.Gaps != "" {
		t.Errorf("consecutive days have the gaps %q", consecutive.Gaps)
	}
}

func TestNoteWithGapsIsStored(t *testing.T) {
	n := noteFor(20_800, 20_803)
	decoded, err := DecodeFact(Fact{ID: 1, Seq: 2, Content: n}.Encode())
	if err != nil || decoded.Content != n {
		t.Errorf("decoded %+v, %v", decoded, err)
	}
}

func TestInvalidGapsAreRefused(t *testing.T) {
	valid := noteFor(20_800, 20_803)
	if err := valid.check(); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*Note){
		"cut off":  func(n *Note) { n.Gaps = n.Gaps[1:] },
		"repeated": func(n *Note) { n.Gaps += n.Gaps },
		"reversed": func(n *Note) { n.Gaps = n.Gaps[gapLen/2:] + n.Gaps[:gapLen/2] },
		"no day":   func(n *Note) { n.Dates = Dates{20_801, 20_802} },
	} {
		n := valid
		change(&n)
		if n.check() == nil {
			t.Errorf("%s: the note is accepted", name)
		}
	}
}

func TestNoteIncludesEachDayThatItGains(t *testing.T) {
	const monday = Day(20_003)
	n := noteFor(monday, monday+3)
	shortened := n.WithDates(Dates{monday, monday})
	if !n.MovesOnlyEnd(shortened) || n.RankAfter(shortened, 5, 9) != 5 {
		t.Error("dropping a gap with the last day changes more than the end")
	}

	part, _ := n.Within(monday.Only())
	for _, short := range []Note{shortened, part} {
		if got := short.WithDates(Dates{monday, monday + 1}); got != noteFor(monday, monday+1) {
			t.Errorf("the extended note has the days %v", got.Runs())
		}
	}
	if got := n.WithDates(Dates{monday, monday + 4}); got != noteFor(monday, monday+3, monday+4) {
		t.Errorf("the note that keeps its gap has the days %v", got.Runs())
	}
}
