package recap

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestPaperTotalsReplaceTheirDaysAndStayOutOfPercentages(t *testing.T) {
	const since = attendance.Day(20_000)
	days := slices.Repeat([]attendance.DayCodes{{attendance.Present}}, 31)
	copy(days, slices.Repeat([]attendance.DayCodes{{attendance.Unknown}}, 10))
	days[10], days[11] = attendance.DayCodes{attendance.Absent}, attendance.DayCodes{attendance.Unknown}
	paper := []attendance.EarlierTotals{{
		Dates: attendance.Dates{First: since, Last: since + 9}, Missed: attendance.Missed{Absent: 5},
	}}

	got := TallyOf(since, days, paper)
	if absent, present := got.Totals[attendance.Absent].Days(), got.Totals[attendance.Present].Days(); absent != 6 ||
		present != 19 {
		t.Errorf("got %v days absent and %v present, want 6 and 19", absent, present)
	}
	if percent, isKnown := got.Absent(100); percent != 5 || !isKnown {
		t.Errorf("got %d %% (known: %t), want 5 %%", percent, isKnown)
	}
	if want := (NotTaken{{since + 11, 1}}); !slices.Equal(got.NotTaken, want) {
		t.Errorf("got %v not taken, want %v", got.NotTaken, want)
	}
	days[0] = attendance.DayCodes{attendance.Sick} // The school has since entered a day that the paper covers.
	if sick := TallyOf(since, days, paper).Totals[attendance.Sick]; sick != 0 {
		t.Errorf("got %v days sick, want those of the paper register", sick.Days())
	}
	if percent, isKnown := TallyOf(since+1, days[1:5], paper).Absent(100); isKnown {
		t.Errorf("got %d %% from paper totals alone, want no percentage", percent)
	}
}

func TestUnknownShareRanksApartFromNoAbsences(t *testing.T) {
	rank := func(code attendance.Code) int { return TallyOf(0, []attendance.DayCodes{{code}}, nil).Rank() }
	unknown := rank(attendance.Unknown)
	present, sick := rank(attendance.Present), rank(attendance.Sick)
	if unknown >= present || present >= sick {
		t.Errorf("the ranks of unknown, present and sick are %d, %d and %d", unknown, present, sick)
	}
}
