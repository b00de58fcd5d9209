package attendance

import (
	"slices"
	"testing"
)

func TestSpecialHoursEndAtTheTimeOfTheirWeekday(t *testing.T) {
	two := shifts(7, 13)
	f := newPlan().site(weekOfShifts(7)).special(SpecialDay{Sessions: two, Ends: Ends{1: 18 * 60, 3: 13 * 60, 4: 450}})
	for weekday, want := range map[Day][]Hours{
		0: shifts(7, 13),
		1: {two[0], NewHours(13*60, 18*60)},
		3: {NewHours(7*60, 13*60)},
		4: {NewHours(7*60, 450)}, // A pupil is absent from 07:30, and not from 08:00.
	} {
		if got := f.Timetable(aMonday + weekday); !slices.Equal(got, want) {
			t.Errorf("weekday %d has %v, want %v", weekday, got, want)
		}
	}
	if f.HasNights() || !f.special(SpecialDay{Sessions: two, Ends: Ends{4: 25 * 60}}).HasNights() {
		t.Error("only the Friday that ends at 01:00 is a night")
	}
}

func TestEndsOfWeekdaysNeedLevel16AndFollowTheStart(t *testing.T) {
	for _, tt := range []struct {
		sessions []Hours
		end      Minute
		level    uint32
		isValid  bool
	}{
		{shifts(7), 0, SchoolDayLevel, true},
		{shifts(7), 7*60 + 1, 16, true},
		{shifts(7), 7 * 60, 16, false},
		{shifts(7), 31*60 + 1, 16, false},
		{nil, 11 * 60, 16, false},
	} {
		s := SpecialDay{Name: "Ramadan", Dates: Dates{aMonday, aSaturday}, Sessions: tt.sessions, Ends: Ends{4: tt.end}}
		level, err := Command{Body: PutFact{Content: s}}.Level(), s.check()
		if level != tt.level || (err == nil) != tt.isValid {
			t.Errorf("an end at %s of %v has level %d and the error %v", tt.end, tt.sessions, level, err)
		}
	}
}
