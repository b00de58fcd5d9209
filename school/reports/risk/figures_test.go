package risk

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/recap"
)

var codes = map[rune]attendance.Code{
	'H': attendance.Present, 'T': attendance.Late, 'S': attendance.Sick, 'I': attendance.Excused,
	'D': attendance.OnDuty, 'A': attendance.Absent, '?': attendance.NotYet, '-': attendance.NoSchool, '_': 0,
	'U': attendance.Unknown,
}

// parse returns the attendance codes in a text with one word for each day.
func parse(text string) (days []attendance.DayCodes) {
	for word := range strings.FieldsSeq(text) {
		var l attendance.DayCodes
		for i, letter := range word {
			l[i] = codes[letter]
		}
		days = append(days, l)
	}
	return days
}

func TestOrderByMissedPutsUnknownAfterNothingMissed(t *testing.T) {
	pupil := func(id uint64, days string) *Pupil {
		var p Pupil
		p.ID, p.Tally = id, recap.TallyOf(0, parse(days), nil)
		return &p
	}
	unknown, present := pupil(1, "U U"), pupil(2, "H H")
	if ByMissed.compare(present, unknown) >= 0 {
		t.Error("a pupil without a known day ranks with those who missed 0 %")
	}
}

func TestStreakSkipsDaysWithoutADecidedCode(t *testing.T) {
	for days, want := range map[string][2]int{ // the longest, and the running one
		"":                  {0, 0},
		"A A - - - A":       {3, 3},
		"A _ _ A ?":         {2, 2},
		"A A A H A":         {3, 1},
		"A S A I A D A T":   {1, 0},
		"AA AA AH AA":       {2, 1},
		"AA HA AA":          {1, 1},
		"AA AA A?":          {2, 2},
		"AA AA H?":          {2, 0},
		"AA A AA - AA ?? -": {4, 4},
	} {
		if f := figuresOf(BasicRule, parse(days)); [2]int{f.Streak, f.Running} != want {
			t.Errorf("%q has the streaks %d and %d, want %d", days, f.Streak, f.Running, want)
		}
	}
}

func TestReasonsBeginAtTheirLimits(t *testing.T) {
	present := func(n int) string { return strings.Repeat("H ", n) }
	for _, c := range []struct {
		days   string
		limits Limits
		want   string
	}{
		{"A H A H AH", Limits{AbsentDays: 3}, "[]"},
		{"A H A H AH HA", Limits{AbsentDays: 3}, "[absent]"},
		{"A A H A A", Limits{StreakDays: 3}, "[]"},
		{"A A - A H", Limits{StreakDays: 3}, "[streak]"},
		{"T TH", Limits{LateDays: 2}, "[]"},
		{"T TT", Limits{LateDays: 2}, "[late]"},
		{"S H H H", DefaultLimits, "[]"}, // one day is too little
		{"S I D " + present(17), DefaultLimits, "[missed]"},
		{"S I D " + present(19), DefaultLimits, "[]"},
		{present(40) + "S S - - S " + present(7) + "- ?", DefaultLimits, "[trend]"},
		{present(40) + "S S - - S " + present(8), DefaultLimits, "[]"},
		{present(9) + strings.Repeat("S ", 10), Limits{TrendPoints: 1}, "[]"}, // too few earlier days
		{strings.Repeat("S H ", 20), Limits{TrendPoints: 1}, "[]"},
		{present(20) + strings.Repeat("A ", 10), Limits{}, "[]"},
		{present(20) + "A A A", DefaultLimits, "[absent streak missed trend]"},
	} {
		if got, _ := c.limits.reasons(figuresOf(BasicRule, parse(c.days))); fmt.Sprint(got) != c.want {
			t.Errorf("%q with %+v has the reasons %v, want %s", c.days, c.limits, got, c.want)
		}
	}
}

func TestSchoolRuleSparesIllnessAndNeedsEnoughDays(t *testing.T) {
	days := func(letter string, n int) string { return strings.Repeat(letter+" ", n) }
	for _, c := range []struct {
		name, days, want string
	}{
		{"two sick days in the first week", "S S H H", "[]"},
		{"a long illness", days("H", 20) + days("S", 10), "[]"},
		{"a week of illness in a long semester", days("H", 60) + days("S", 5), "[]"},
		{"sent home on many days", days("HS", 20), "[]"},
		{"a new pupil with leave", "I I I I H", "[]"},
		{"most days are not taken", "I I I " + days("U", 30) + days("H", 16), "[]"},
		{"two days of leave in four weeks", "I I " + days("H", 18), "[]"},
		{"three days of leave in four weeks", "I I I " + days("H", 17), "[missed]"},
		{"illness beside two days with A", "A H A S S S " + days("H", 14), "[]"},
		{"illness beside three days with A", "A H A H A S S S", "[absent]"},
		{"leave after an illness", days("S", 30) + days("H", 7) + "I I I", "[trend]"},
	} {
		f := figuresOf(SchoolRule, parse(c.days))
		got, _ := DefaultLimits.reasons(f)
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: reasons %v", c.name, got)
		}

		healthy, _ := DefaultLimits.reasons(figuresOf(SchoolRule, parse(strings.ReplaceAll(c.days, "S", "H"))))
		if fmt.Sprint(healthy) != c.want {
			t.Errorf("%s: reasons %v without the illness", c.name, healthy)
		}
	}
}

// figuresOf returns the statistics of some days, without totals from a paper register.
func figuresOf(r Rule, days []attendance.DayCodes) Figures {
	return r.figuresOf(recap.TallyOf(first, days, nil), days)
}
