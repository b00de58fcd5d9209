package facts

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestAnyMinuteOutsideTheOldSessionsLengthensADay(t *testing.T) {
	const day = schooltest.Monday
	hours := func(start, end attendance.Minute) attendance.Hours { return attendance.NewHours(start*60, end*60) }
	site := func(sessions []attendance.Hours) *attendance.EvalInput {
		week := attendance.Schedule{Versions: []attendance.Version{{Since: day, Week: attendance.Week{sessions}}}}
		assigned := attendance.Assignment{ScheduleID: 1, DayRange: day.Onwards()}
		return &attendance.EvalInput{Entered: []attendance.Fact{{ID: 1, Content: week}, {ID: 2, Content: assigned}}}
	}

	split := []attendance.Hours{hours(7, 11), hours(15, 17)}
	for name, tt := range map[string]struct {
		before, after []attendance.Hours
		want          bool
	}{
		"into the gap":      {split, []attendance.Hours{hours(8, 13)}, true},
		"across the gap":    {split, []attendance.Hours{hours(8, 16)}, true},
		"earlier":           {split, []attendance.Hours{hours(6, 10)}, true},
		"second is earlier": {split, []attendance.Hours{hours(7, 11), hours(14, 16)}, true},
		"both are shorter":  {split, []attendance.Hours{hours(8, 11), hours(15, 16)}, false},
		"only the second":   {split, split[1:], false},
		"adjacent sessions": {[]attendance.Hours{hours(7, 11), hours(11, 14)}, []attendance.Hours{hours(8, 13)}, false},
		"was off":           {nil, split, true},
		"is off":            {split, nil, false},
	} {
		if _, got := lengthens(site(tt.before), site(tt.after), day); got != tt.want {
			t.Errorf("%s: longer is %v, want %v", name, got, tt.want)
		}
	}
}
