package attendance

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestGateHasWorkedIfAtMostAQuarterLackACheckIn(t *testing.T) {
	for turnout, want := range map[Turnout]bool{
		{Members: 32}: false, {Members: 32, CheckedIn: 23}: false, {Members: 32, CheckedIn: 24}: true,
		{Members: 30, CheckedIn: 22}: true, {Members: 4, CheckedIn: 2}: false, {Members: 4, CheckedIn: 3}: true,
		{Members: 2, CheckedIn: 1}: true, {Members: 1}: false,
	} {
		if got := turnout.GateWorked(); got != want {
			t.Errorf("%+v: %t", turnout, got)
		}
	}
}

func TestTurnoutCountsOnlyRecordedPunctualCheckIns(t *testing.T) {
	for events, want := range map[string]string{
		"in 07:55":                      "1 0",
		"in 09:00":                      "1 0",
		"in 09:01":                      "0 0",
		"in 07:55, out 17:05":           "1 1",
		"in 12:55":                      "0 1",
		"in 07:55, fix 1 !07:55 absent": "1 0",
		"fix 1 in=07:55":                "0 0",
		"tick 1 08:05, out 12:05":       "0 0",
		"in 09:30, leave 0 08:00-10:00": "0 0",
	} {
		f := story(t, twoSessions, events)
		own := f.OwnTurnouts(storyDay)
		if got := fmt.Sprint(own[0].CheckedIn, own[1].CheckedIn); got != want || own[0].Members != 1 {
			t.Errorf("%s: %s, want %s", events, got, want)
		}
	}
}

func TestTurnoutsKeepOtherHoursApart(t *testing.T) {
	early, late := story(t, oneSession, "in 06:50"), story(t, nightShift, "out 06:50")
	var all Turnouts
	for _, f := range []EvalInput{early, late, early, late, late} {
		all.Add(f.OwnTurnouts(storyDay))
	}

	byDay, atNight := all.Of(DatedSession{storyDay, 1, oneSession[0]}), all.Of(DatedSession{storyDay, 1, nightShift[0]})
	if byDay.Members != 2 || !byDay.GateWorked() || atNight.Members != 3 || atNight.GateWorked() {
		t.Errorf("the turnouts are %+v", all)
	}
}

func TestAbsenceHasWhatTeachersAndGatesKnow(t *testing.T) {
	for _, c := range []struct {
		session      uint8
		events, want string
	}{
		{1, "miss 1 08:19", "stated"},
		{1, "missed 1 09:00", "stated confirmed"},
		{1, "miss 1 08:19, leave 0 08:00-09:00", ""},
		{1, "miss 1 09:30, leave 0 08:00-09:00", "stated"},
		{1, "miss 2 14:00", ""},
		{1, "fix 1 absent", "stated confirmed"},
		{1, "fix 1 absent, fix 1 -code", ""},
		{1, "in 07:55, fix 1 !07:55", "stated confirmed"},
		{1, "out 07:52", "trace"},
		{1, "out 12:05", "trace"},
		{1, "out 12:05, fix 1 ^12:05", ""},
		{1, "in 12:50, out 15:00", ""},
		{2, "in 07:55", "trace"},
		{2, "in 07:55, out 12:05", ""},
		{2, "in 07:55, out 12:05, out 17:05", "trace"},
		{2, "in 07:55, out 12:05, out 12:50", "trace"},
		{2, "in 17:01", ""},
	} {
		f := story(t, twoSessions, c.events)
		a := f.Absence(storyDay, c.session)
		var words []string
		for i, is := range []bool{a.IsStated, a.IsConfirmed, a.HasTrace} {
			if is {
				words = append(words, []string{"stated", "confirmed", "trace"}[i])
			}
		}
		if got := strings.Join(words, " "); got != c.want {
			t.Errorf("session %d after %q: %q, want %q", c.session, c.events, got, c.want)
		}
	}
}

func TestRollCallWithoutObservationsStatesAbsences(t *testing.T) {
	const listed, other = 1, 2
	for _, c := range []struct {
		call RollCall
		user uint64
		want string
	}{
		{RollCall{}, listed, "absent true"},
		{RollCall{}, other, " true"},
		{RollCall{ByName: true}, listed, "absent true"},
		{RollCall{ByName: true}, other, " false"},
		{RollCall{ByName: true, IsObserved: true}, listed, "absent false"},
	} {
		c.call.Missing = []uint64{listed}
		o, ok := c.call.Observation(c.user)
		if got := fmt.Sprintf("%s %t", o.Saw, ok); got != c.want {
			t.Errorf("%+v about %d: %q, want %q", c.call, c.user, got, c.want)
		}
	}
}

func TestDepartmentIsNoClassOnItsDays(t *testing.T) {
	f := EvalInput{
		Groups:      map[uint64]DaySet{1: {{10, 20}}, 2: {{20, 30}}, 3: {{10, 30}}},
		Departments: []uint64{3},
		OtherKind:   map[uint64]DaySet{3: {{0, 12}}},
	}
	for day, want := range map[Day][]uint64{9: nil, 11: {1, 3}, 19: {1}, 20: {2}} {
		if got := f.Classes(day); !slices.Equal(got, want) || f.InClass(day, 3) != slices.Contains(want, 3) {
			t.Errorf("day %d: classes = %v, want %v", day, got, want)
		}
	}
}

func TestUnknownAbsenceIsLeftOutOfTheRate(t *testing.T) {
	var totals Totals
	totals.Add(DayResult{Marks: []Mark{{Code: Present}, {Code: Unknown}}}.Codes(), DayCodes{Absent})
	if totals[Unknown].Days() != 0.5 || totals.Absences().Days() != 1 || totals.Rate(100) != 67 {
		t.Errorf("totals = %v, with a rate of %d", totals, totals.Rate(100))
	}
}
