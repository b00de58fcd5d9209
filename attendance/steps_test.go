package attendance

import (
	"fmt"
	"strings"
	"testing"
)

// toldSteps returns the sequence of a story, such as "in 07:55 1+2, out 17:05* 2". A star marks a corrected time, and
// the numbers are the sessions: 1 is the first one of the story's day.
func toldSteps(f EvalInput) string {
	j := newEvaluator(&f, storyDay, MaxMillis, nil)
	var all []string
	for _, x := range j.sequence(f.Records, nil) {
		var numbers []string
		for i := range j.near {
			if x.of.has(i) {
				numbers = append(numbers, fmt.Sprint(i-j.first+1))
			}
		}

		text := fmt.Sprint(x.Kind, " ", x.minute)
		if x.corrected != 0 {
			text += "*"
		}
		all = append(all, strings.TrimSpace(text+" "+strings.Join(numbers, "+")))
	}
	return strings.Join(all, ", ")
}

func TestStepsCountForTheirSessions(t *testing.T) {
	longDay := []Hours{NewHours(7*60, 20*60)}
	for _, c := range []storyCase{
		// Arrivals.
		{twoSessions, "in 05:00", "in 05:00 1"},
		{twoSessions, "in 11:29", "in 11:29 1"},
		{twoSessions, "in 11:30", "in 11:30 2"},
		{twoSessions, "in 11:40", "in 11:40 2"},
		{twoSessions, "in 07:55, in 11:40", "in 07:55 1, in 11:40 1+2"},
		{twoSessions, "in 17:30", "in 17:30 2"},

		// Stays.
		{twoSessions, "in 07:55", "in 07:55 1"},
		{twoSessions, "in 07:55, out 17:05", "in 07:55 1+2, out 17:05 1+2"},
		{twoSessions, "in 07:55, out 13:10", "in 07:55 1, out 13:10 1"},
		{twoSessions, "in 07:55, out 13:11", "in 07:55 1+2, out 13:11 1+2"},
		{twoSessions, "in 11:40, out 12:05", "in 11:40 1, out 12:05 1"},
		{twoSessions, "in 11:40, fix 1 out=12:05", "in 11:40 1, out 12:05* 1"},
		{twoSessions, "in 11:40, fix 2 out=12:05", "in 11:40 2, out 12:05* 2"},
		{twoSessions, "in 07:55, in 11:40, fix 1 out=12:05", "in 07:55 1, in 11:40 1+2, out 12:05* 1+2"},
		{twoSessions, "in 13:00, out 36:00", "in 13:00 2, out 36:00 4"},

		// Departures that end no stay.
		{twoSessions, "in 07:55, out 12:05, out 17:05", "in 07:55 1, out 12:05 1, out 17:05 2"},
		{twoSessions, "in 07:55, out 12:05, out 14:00", "in 07:55 1, out 12:05 1, out 14:00 1"},
		{twoSessions, "out 14:00", "out 14:00 2"},

		// The last departure.
		{shortFriday, "in 06:55, out 26:59", "in 06:55 1, out 26:59 1"},
		{shortFriday, "in 06:55, out 27:00", "in 06:55 1, out 27:00"},
		{twoSessions, "out 29:00", "out 29:00 2"},
		{twoSessions, "out 29:01", "out 29:01"},
		{longDay, "in 06:55, out 29:29", "in 06:55 1, out 29:29 1"},
		{longDay, "in 06:55, out 29:30", "in 06:55 1, out 29:30 2"},

		// Corrections.
		{twoSessions, "in 07:55, out 17:05, fix 1 !07:55", "out 17:05 2"},
		{twoSessions, "in 07:55, out 17:05, fix 2 !07:55", "in 07:55 1, out 17:05 1+2"},
		{twoSessions, "in 07:55, out 17:05, fix 1 ^17:05", "in 07:55 1+2, out 17:05 2"},
		{twoSessions, "in 07:50, in 10:00, fix 1 in=08:30", "in 08:30* 1, in 10:00 1"},
		{twoSessions, "in 07:50, whole 1 in=none, in 10:00", "in 10:00 1"},
		{twoSessions, "out 09:00, whole 1 out=none, out 10:00", "out 10:00 1"},
		{
			twoSessions, "in 07:55, out 09:00, in 10:00, out 11:30, fix 1 out=11:00",
			"in 07:55 1, out 09:00 1, in 10:00 1, out 11:00* 1",
		},
	} {
		got := toldSteps(story(t, c.sessions, c.events))
		if got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.events, got, c.want)
		}
	}
}

func TestOnlyACorrectedArrivalCountsAfterTheEnd(t *testing.T) {
	checkStories(t, []storyCase{
		{twoSessions, "in 17:30", "absent / absent"},
		{twoSessions, "fix 2 in=17:30", "absent / late 17:30–"},
	})
}

func TestCorrectedDepartureFollowsTheCheckInsOfItsMinute(t *testing.T) {
	f := story(t, twoSessions, "in 11:00, fix 1 out=11:00")
	f.Records[0].At += 30_000

	got := toldSteps(f)
	if got != "in 11:00 1, out 11:00* 1" {
		t.Error(got)
	}
}

func TestCheckInsLeaveOutReplacedArrivals(t *testing.T) {
	f := story(t, twoSessions, "in 07:50, in 10:00, fix 1 in=08:30")

	got := f.CheckIns(storyDay, 1)
	if len(got) != 1 || got[0].At != storyTime(t, "10:00") {
		t.Errorf("%+v, want the check-in at 10:00 alone", got)
	}
}
