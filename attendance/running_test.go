package attendance

import (
	"fmt"
	"testing"
	"time"
)

// siteWithHours returns the facts of a site whose days all have the sessions from one full hour to another.
func siteWithHours(zone Zone, hours ...Minute) EvalInput {
	var v Version
	for day := range v.Week {
		for i := 0; i < len(hours); i += 2 {
			v.Week[day] = append(v.Week[day], NewHours(hours[i]*60, hours[i+1]*60))
		}
	}
	return EvalInput{Zone: zone, Entered: []Fact{
		{ID: 1, Content: Schedule{Versions: []Version{v}}},
		{ID: 1, Content: Assignment{ScheduleID: 1, DayRange: Always()}},
	}}
}

func TestRunningSession(t *testing.T) {
	const today Day = 20_780
	zone := DefaultParams().Zone
	off := func(f EvalInput, day Day) EvalInput {
		holiday := SpecialDay{Dates: Dates{First: day, Last: day}}
		f.Entered = append(f.Entered, Fact{Content: holiday})
		return f
	}
	joined := siteWithHours(zone, 22, 30)
	joined.Groups = map[uint64]DaySet{1: {today.Onwards()}}
	type times map[string]string // by time: days after today, and the number
	for name, tc := range map[string]struct {
		facts EvalInput
		want  times
	}{
		"day":            {siteWithHours(zone, 7, 14), times{"00:00": "0/1", "09:00": "0/1", "23:59": "0/1"}},
		"two":            {siteWithHours(zone, 7, 12, 15, 17), times{"11:59": "0/1", "12:00": "0/2", "23:59": "0/2"}},
		"night":          {siteWithHours(zone, 22, 30), times{"00:00": "-1/1", "10:00": "-1/1", "10:01": "0/1"}},
		"day and night":  {siteWithHours(zone, 7, 12, 22, 30), times{"05:59": "-1/2", "06:00": "0/1"}},
		"overlap":        {siteWithHours(zone, 7, 12, 22, 32), times{"06:59": "-1/2", "07:00": "0/1"}},
		"from midnight":  {siteWithHours(zone, 0, 8), times{"22:29": "0/1", "22:30": "1/1"}},
		"into a day off": {off(siteWithHours(zone, 22, 30), today), times{"00:30": "-1/1", "10:01": "0/0"}},
		"after one":      {off(siteWithHours(zone, 22, 30), today-1), times{"00:30": "0/1"}},
		"joined today":   {joined, map[string]string{"00:30": "0/1"}},
		"no schedule":    {EvalInput{Zone: zone}, map[string]string{"00:30": "0/0"}},
	} {
		for clock, want := range tc.want {
			minute, _ := ParseMinute(clock)
			s := tc.facts.Running(zone.At(today, minute))
			if got := fmt.Sprintf("%d/%d", s.Day-today, s.Number); got != want {
				t.Errorf("%s at %s: %s, want %s", name, clock, got, want)
			}
		}
	}
}

func TestNightRunsAcrossAChangeOfTheClocks(t *testing.T) {
	for name, evenings := range map[string][]string{
		"Europe/Berlin":    {"2027-03-27", "2027-10-30"},
		"America/Santiago": {"2027-04-03", "2027-09-04"}, // at midnight
	} {
		location, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		from := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
		zone, err := NewZone(location, from, from.AddDate(1, 0, 0))
		if err != nil {
			t.Fatal(err)
		}
		f := siteWithHours(zone, 22, 30)
		for _, evening := range evenings {
			day, _ := ParseDay(evening)
			y, m, d := day.Time().Date()
			closed := time.Date(y, m, d+1, 10, 1, 0, 0, location)
			for at := time.Date(y, m, d, 22, 0, 0, 0, location); !at.After(closed); at = at.Add(time.Minute) {
				if s := f.Running(MillisOf(at)); s.Is(day, 1) != at.Before(closed) {
					t.Fatalf("%s: the session of %s is running", at, s.Day)
				}
			}
		}
	}
}
