package recap

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestPaperTotalsReplaceTheirDaysAndStayOutOfPercentages(t *testing.T) {
	const since = attendance.Day(20_000)
	days := slices.Repeat([]attendance.Letters{{attendance.Present}}, 31)
	days[2], days[3] = attendance.Letters{attendance.Absent}, attendance.Letters{attendance.Unknown}
	days[10], days[11] = attendance.Letters{attendance.Absent}, attendance.Letters{attendance.Unknown}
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
	if percent, isKnown := TallyOf(since, days[:5], paper).Absent(100); isKnown {
		t.Errorf("got %d %% from paper totals alone, want no percentage", percent)
	}
}
