package attendance

import (
	"slices"
	"testing"
)

func TestCoverageBeginsWithTheLatestStart(t *testing.T) {
	const sunday, tuesday = aMonday - 1, aMonday + 1
	const nextMonday = aMonday + 7
	period := DayRange{sunday, aMonday + 14}
	holidays := SpecialDay{Dates: Dates{aMonday, aSaturday}}
	for name, tt := range map[string]struct {
		counts, member, hours Day
		special               []SpecialDay
		want                  Day
	}{
		"all began earlier":       {0, 1, 1, nil, sunday},
		"counting begins":         {tuesday, 1, 1, nil, tuesday},
		"the membership begins":   {aMonday, tuesday, 1, nil, tuesday},
		"the hours begin":         {aMonday, aMonday, tuesday, nil, tuesday},
		"only a Sunday precedes":  {aMonday, aMonday, aMonday, nil, sunday},
		"only holidays precede":   {nextMonday, nextMonday, nextMonday, []SpecialDay{holidays}, sunday},
		"a school day after them": {nextMonday + 1, 1, 1, []SpecialDay{holidays}, nextMonday + 1},
		"counting is undecided":   {Undecided, 1, 1, nil, period.Until},
		"the hours begin later":   {0, 1, period.Until, nil, period.Until},
	} {
		p := newPlan().enter(Schedule{Versions: []Version{{Since: tt.hours, Week: weekOfShifts(7)}}})
		p.enter(Assignment{ScheduleID: 1, DayRange: Always()})
		for _, s := range tt.special {
			p.enter(s)
		}
		p.CountsFrom, p.Groups = tt.counts, map[uint64]DaySet{aClass: {tt.member.Onwards()}}

		got := p.Coverage(period, 0)
		if got != (Coverage{period, tt.want}) {
			t.Errorf("%s: %v, want the days since %v", name, got, tt.want)
		}
		if got.IsPartial() != (tt.want != sunday) || got.IsEmpty() != (tt.want == period.Until) {
			t.Errorf("%s: IsPartial = %t, IsEmpty = %t", name, got.IsPartial(), got.IsEmpty())
		}
	}
}

func TestCoverageOfAGroupOmitsTheDaysInOtherGroups(t *testing.T) {
	period := DayRange{aMonday, aSaturday}
	p := newPlan().site(weekOfShifts(7))
	p.Groups[aClass] = DaySet{(aMonday + 2).Onwards()}

	whole, late := p.Coverage(period, 0), p.Coverage(period, aClass)
	none := p.Coverage(period, 99)
	if whole.IsPartial() || late.Since != aMonday+2 || none != (Coverage{}) {
		t.Errorf("all groups: %v, the class: %v, another group: %v", whole, late, none)
	}
	if late.With(whole) != whole || whole.With(late) != whole || none.With(late) != late || late.With(none) != late {
		t.Error("a report must begin with the earliest of its people")
	}
}

func TestCoverageOmitsTheDaysInClubsAlone(t *testing.T) {
	const wednesday = aMonday + 2
	period := DayRange{aMonday, aSaturday}
	p := newPlan().site(weekOfShifts(7))
	p.Groups[aClass] = DaySet{wednesday.Onwards()}
	p.Classless = DaySet{{aMonday, wednesday}}

	if got := p.Lacking(period, EarlierTotals{}); got != p.Classless[0] {
		t.Errorf("the pupil lacks %v, want %v", got, p.Classless[0])
	}
	if got := p.Coverage(p.Classless[0], 0); !got.IsEmpty() {
		t.Errorf("the days before the class have the coverage %v", got)
	}
	if got := p.Coverage(period, aClub); got.IsPartial() {
		t.Errorf("the club has the coverage %v", got)
	}
}

func TestGapsLieBetweenCountedDays(t *testing.T) {
	const wednesday, nextMonday = aMonday + 2, aMonday + 7
	period := DayRange{aMonday, aMonday + 14}
	away := DayRange{wednesday, nextMonday}
	totals := []EarlierTotals{{Dates: Dates{aMonday, wednesday}}}
	for name, tt := range map[string]struct {
		away    DayRange
		counts  Day
		earlier []EarlierTotals
		want    DaySet
	}{
		"school days":          {away, 0, nil, DaySet{away}},
		"only a Sunday":        {(nextMonday - 1).Only(), 0, nil, nil},
		"at the start":         {DayRange{aMonday, wednesday}, 0, nil, nil},
		"at the end":           {wednesday.Onwards(), 0, nil, nil},
		"before counting":      {away, wednesday, nil, nil},
		"counting never began": {away, Undecided, nil, nil},
		"partly in totals":     {away, 0, totals, DaySet{{wednesday + 1, nextMonday}}},
	} {
		p := newPlan().site(weekOfShifts(7))
		p.CountsFrom, p.Classless = tt.counts, DaySet{tt.away}
		p.Groups[aClass] = p.Groups[aClass].Without(tt.away)
		for _, group := range []uint64{0, aClass} {
			if got := p.Gaps(period, group, tt.earlier); !slices.Equal(got, tt.want) {
				t.Errorf("%s, group %d: %v, want %v", name, group, got, tt.want)
			}
		}
	}
}
