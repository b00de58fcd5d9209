package attendance

import (
	"fmt"
	"strings"
	"testing"
)

const gateMonday Day = 20_780

// gateFacts returns a site with a week, and further facts.
func gateFacts(week Week, more ...Content) EvalInput {
	f := EvalInput{Zone: DefaultParams().Zone, Entered: []Fact{
		{ID: 1, Content: Schedule{Versions: []Version{{Week: week}}}},
		{ID: 1, Content: Assignment{ScheduleID: 1, DayRange: Always()}},
	}}
	for _, c := range more {
		f.Entered = append(f.Entered, Fact{ID: 2, Content: c})
	}
	return f
}

func weekdays(h ...Hours) Week { return Week{h, h, h, h, h} }

// turnsOn returns the direction at the start of a day, and each minute in which it turns.
func turnsOn(f EvalInput, day Day) string {
	last := f.Direction(f.Zone.Start(day))
	turns := []string{last.String()}
	for m := range DayMinutes {
		if now := f.Direction(f.Zone.At(day, m)); now != last {
			turns, last = append(turns, m.String()), now
		}
	}
	return strings.Join(turns, " ")
}

func TestCardIsADepartureUntilTheNextSessionDrawsNear(t *testing.T) {
	const tuesday, saturday = gateMonday + 1, gateMonday + 5
	usual, night := NewHours(420, 855), NewHours(1320, 1800)
	shortFriday := weekdays(usual)
	shortFriday[4] = []Hours{NewHours(420, 660)}
	rotating := Week{{night}, {usual}}
	special := func(day Day, h ...Hours) SpecialDay { return SpecialDay{Dates: Dates{day, day}, Sessions: h} }
	for name, tt := range map[string]struct {
		facts EvalInput
		day   Day
		want  string
	}{
		"morning":          {gateFacts(weekdays(usual)), tuesday, "out 03:00 13:45"},
		"afternoon":        {gateFacts(weekdays(NewHours(795, 1065))), tuesday, "out 03:30 17:15"},
		"before dawn":      {gateFacts(weekdays(NewHours(240, 600))), tuesday, "out 02:30 09:30"},
		"night":            {gateFacts(weekdays(night)), tuesday, "in 05:30 14:00"},
		"after the nights": {gateFacts(weekdays(night)), saturday, "in 05:30 14:00"},
		"short break": {
			gateFacts(weekdays(NewHours(420, 720), NewHours(780, 1020))), tuesday, "out 03:00 11:30 12:30 16:30",
		},
		"long break": {
			gateFacts(weekdays(NewHours(420, 600), NewHours(900, 1020))), tuesday, "out 03:00 09:30 13:30 16:30",
		},
		"short Friday": {gateFacts(shortFriday), gateMonday + 4, "out 03:00 10:30"},
		"Saturday":     {gateFacts(shortFriday), saturday, "out 03:00 13:45"},
		"Monday":       {gateFacts(shortFriday), gateMonday, "out 03:00 13:45"},
		"holiday":      {gateFacts(weekdays(usual), special(tuesday)), tuesday, "out 03:00 13:45"},
		"special hours": {
			gateFacts(weekdays(usual), special(tuesday, NewHours(480, 720))), tuesday, "out 03:00 11:30",
		},
		"after a night off": {gateFacts(rotating, special(gateMonday)), tuesday, "in 13:45"},
		"night, then off":   {gateFacts(rotating, special(tuesday)), tuesday, "in 05:30 10:01 13:45"},
		"after a lone day":  {gateFacts(Week{}, special(gateMonday, usual)), tuesday, "out 03:00"},
		"no hours":          {gateFacts(Week{}), tuesday, "in"},
	} {
		if got := turnsOn(tt.facts, tt.day); got != tt.want {
			t.Errorf("%s: %s, want %s", name, got, tt.want)
		}
		tt.facts.CountsFrom = Undecided
		if got := turnsOn(tt.facts, tt.day); got != tt.want {
			t.Errorf("%s, before attendance counts: %s, want %s", name, got, tt.want)
		}
	}
}

func TestDeparturesLeaveOutTheArrivalsOfOtherClasses(t *testing.T) {
	f := gateFacts(weekdays(NewHours(420, 720)),
		Schedule{Versions: []Version{{Week: weekdays(NewHours(795, 1065))}}},
		Assignment{ScheduleID: 2, GroupID: 7, DayRange: Always()})
	for _, f.CountsFrom = range []Day{0, Undecided} {
		var got []Minute
		for _, span := range f.Departures(gateMonday.Only(), 6, 7) {
			for _, at := range span {
				got = append(got, Minute((at-f.Zone.Start(gateMonday))/60_000))
			}
		}
		if want := "[11:30 11:45 14:15 16:01]"; fmt.Sprint(got) != want {
			t.Errorf("counting from %s: %v, want %s", FormatCountsFrom(f.CountsFrom), got, want)
		}
	}
}
