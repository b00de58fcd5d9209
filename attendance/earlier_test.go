package attendance

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance/invalid"
)

func TestEarlierTotalsMustFitTheirDays(t *testing.T) {
	for _, tt := range []struct {
		missed Missed
		field  string // "" if the totals are valid
	}{
		{Missed{}, ""},
		{Missed{Sick: 5, Excused: 3, Absent: 2}, ""},
		{Missed{Sick: 5, Excused: 3, Absent: 3}, "totals"},
		{Missed{Sick: 11, Excused: -1}, "excused"},
		{Missed{Absent: MaxDates + 1}, "absent"},
	} {
		err := EarlierTotals{UserID: 1, Dates: Dates{101, 110}, Missed: tt.missed}.check()
		field, _ := errors.AsType[invalid.Field](err)
		if field.Name != tt.field || (err == nil) != (tt.field == "") {
			t.Errorf("%+v in ten days: got %v, want an error about %q", tt.missed, err, tt.field)
		}
	}
}

func TestPlannedDaysIncludeThoseBeforeTheSchoolHours(t *testing.T) {
	const start = aMonday + 14
	before := DayRange{aMonday, start}
	day := shifts(7)
	p := newPlan().enter(Schedule{Versions: []Version{{Since: start, Week: Week{day, day, day, day, day}}}})
	p.enter(Assignment{ScheduleID: 1, DayRange: Always()})
	p.enter(SpecialDay{Dates: Dates{aMonday, aMonday + 1}, Groups: []uint64{aClass}})
	p.CountsFrom, p.Groups = start, map[uint64]DaySet{aClass: {start.Onwards()}}

	if got := p.PlannedDays(before, start); got != 8 {
		t.Errorf("two weeks with two holidays have %d school days, want 8", got)
	}
	if got := p.PlannedDays(before, aMonday); got != 12 {
		t.Errorf("without any schedule they have %d possible days, want 12", got)
	}
}
