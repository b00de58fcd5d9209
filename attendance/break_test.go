package attendance

import (
	"slices"
	"testing"
)

func TestBreakIsDeductedOnce(t *testing.T) {
	noon, small := Break{12 * 60, 13 * 60}, Break{25 * 60, 25*60 + 30}
	short := []Hours{NewHours(7*60, 12*60+30)}
	for _, c := range []struct {
		sessions     []Hours
		pause        Break
		events, want string
	}{
		{oneSession, noon, "in 07:00, out 14:00", "06:00"},
		{oneSession, noon, "in 07:00, in 13:40", "05:40 out?"},
		{oneSession, noon, "in 07:00, out 11:00", "04:00"},
		{oneSession, noon, "in 07:00, out 12:20", "05:00"},
		{oneSession, noon, "in 12:45, out 14:00", "01:00"},
		{oneSession, noon, "in 07:00, out 12:00, in 13:00, out 14:00", "06:00"},
		{oneSession, noon, "in 07:00, out 12:10, in 12:30, out 14:00", "06:00"},
		{oneSession, noon, "in 07:00, out 12:30, in 13:30, out 14:00", "06:00"},
		{oneSession, noon, "in 07:00, out 11:30, in 13:30, out 14:00", "05:00"},
		{oneSession, noon, "in 07:00, out 09:00, in 10:00, out 14:00", "05:00"},
		{oneSession, noon, "in 07:00", "00:00 missing"},
		{twoSessions, noon, "in 08:00, out 17:00", "04:00 / 04:00"},
		{twoSessions, noon, "in 08:00, out 12:00, in 13:00, out 17:00", "04:00 / 04:00"},
		{nightShift, small, "in 22:00, out 30:00", "07:30"},
		{short, noon, "in 07:00, out 14:00", "07:00"},
		{nil, noon, "in 07:00, out 14:00", "07:00"},
	} {
		f := story(t, c.sessions, c.events) // Its sessions are special hours.
		without := Evaluate(f, storyDay, MaxMillis)

		v := Version{Since: storyDay}
		v.Breaks[storyDay.Weekday()] = c.pause
		f.Entered = append(f.Entered, Fact{ID: 1, Content: Schedule{Versions: []Version{v}}},
			Fact{Content: Assignment{ScheduleID: 1, DayRange: storyDay.Only()}})
		if got := toldWork(f, storyDay, MaxMillis); got != c.want {
			t.Errorf("%s: got %s, want %s", c.events, got, c.want)
		}
		if !slices.Equal(Evaluate(f, storyDay, MaxMillis).Marks, without.Marks) {
			t.Errorf("%s: the break changes a mark", c.events)
		}
	}
}
