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

func TestEndsOfWeekdaysFollowTheStart(t *testing.T) {
	for _, tt := range []struct {
		sessions []Hours
		end      Minute
		isValid  bool
	}{
		{shifts(7), 0, true},
		{shifts(7), 7*60 + 1, true},
		{shifts(7), 7 * 60, false},
		{shifts(7), 31*60 + 1, false},
		{nil, 11 * 60, false},
	} {
		s := SpecialDay{Name: "Ramadan", Dates: Dates{aMonday, aSaturday}, Sessions: tt.sessions, Ends: Ends{4: tt.end}}
		if err := s.check(); (err == nil) != tt.isValid {
			t.Errorf("an end at %s of %v: %v", tt.end, tt.sessions, err)
		}
	}
}
