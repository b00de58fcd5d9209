package attendance

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The groups of settledAfter.
const oldClass, newClass, club, otherClub uint64 = 1, 2, 3, 4

// settledAfter returns the groups that count after a story, whose lists change at a time. The first list is that of
// the morning. The old class has the story's sessions, and all others follow the site.
func settledAfter(f EvalInput, site []Hours, at Millis, stood int, lists ...[]uint64) []uint64 {
	facts := f.Entered[1:min(1+stood, len(f.Entered))]
	f.Entered = slices.Concat(gateFacts(weekdays(site...)).Entered, f.Entered)
	f.Departments, f.Groups = []uint64{club, otherClub}, WithGroups(nil, storyDay, lists[len(lists)-1])
	var changes []ListChange
	for _, before := range lists[:len(lists)-1] {
		changes = append(changes, ListChange{Day: storyDay, At: at, Before: before, Stood: facts})
	}
	return f.Settle(changes).Groups
}

var afternoon = []Hours{NewHours(13*60, 17*60)}

func TestLaterFactLeavesTheDayWithItsClass(t *testing.T) {
	for _, events := range []string{"note 1", "fix 1 in=06:55", "fix 1 present", "whole 1 sick"} {
		for stood, want := range []uint64{newClass, oldClass} {
			f := story(t, oneSession, events)
			got := settledAfter(f, afternoon, storyTime(t, "06:00"), stood, []uint64{oldClass}, []uint64{newClass})
			if !slices.Equal(got, []uint64{want}) {
				t.Errorf("%s, %d before the move: groups %v, want %d", events, stood, got, want)
			}
		}
	}
}

func TestGroupThatIsLeftKeepsTheDayOfAClubsMember(t *testing.T) {
	both := []uint64{oldClass, club}
	for _, c := range []struct {
		site       []Hours
		events, at string
		lists      [][]uint64
		want       []uint64
	}{
		{oneSession, "in 06:55", "10:00", [][]uint64{{club}}, both},
		{oneSession, "in 11:00", "10:00", [][]uint64{{club}}, both},
		{afternoon, "in 12:55", "10:00", [][]uint64{{club}}, both},
		{oneSession, "in 06:55", "06:00", [][]uint64{{club}}, []uint64{club}},
		{oneSession, "in 06:55", "10:00", [][]uint64{{oldClass}}, both},
		{oneSession, "in 06:55", "10:00", [][]uint64{{oldClass, otherClub}}, []uint64{oldClass, otherClub}},
		{oneSession, "in 06:55", "10:00", [][]uint64{{club}, {newClass, club}}, []uint64{newClass, club}},
		{oneSession, "in 06:55", "10:00", [][]uint64{{oldClass}, {newClass}}, []uint64{newClass, club}},
		{oneSession, "in 06:55", "10:00",
			[][]uint64{{oldClass, newClass, club}, {newClass, club}}, []uint64{newClass, club}},
	} {
		lists := slices.Insert(c.lists, 0, both)
		got := settledAfter(story(t, oneSession, c.events), c.site, storyTime(t, c.at), 0, lists...)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s, lists %v at %s: groups %v, want %v", c.events, lists, c.at, got, c.want)
		}
	}
}

// A phone claims 07:55 at 09:00, under a note for the morning. Up to level 14 that was H in place of T, so the claim
// awaited a person, and the afternoon had not begun for a pupil who left all groups at 13:45.
func TestSettleKeepsTheRulesOfLevel14(t *testing.T) {
	f, at := story(t, twoSessions, "note 1, out 13:30"), storyTime(t, "13:45")
	f.Claims = []Claim{{Seq: 9, Kind: In, At: storyTime(t, "07:55"), Delivered: storyTime(t, "09:00")}}
	if got := Evaluate(f, storyDay, at).Codes(); got != (DayCodes{Present, Present}) {
		t.Errorf("letters %v: the claim gains nothing, and counts", got)
	}

	f.Groups = nil
	got := f.Settle([]ListChange{{Day: storyDay, At: at, Before: []uint64{oldClass}, Stood: f.Entered[1:]}})
	if got.Sessions != 1 {
		t.Errorf("%+v: a replay would turn a card at 14:30 otherwise", got)
	}
}

// The state machine turns a card by the hours of the groups that count. Each line of the file has them for a move in
// every second hour from 00:30 on: 1 for the old class, and 2 for the new one.
func TestSettledGroupsKeepTheirGoldenData(t *testing.T) {
	const path = "testdata/settled.golden"
	names := []string{"none", "day", "afternoon", "two", "night"}
	hours := [][]Hours{nil, oneSession, afternoon, twoSessions, nightShift}
	var got strings.Builder
	for _, events := range []string{
		"out 06:00", "in 03:00", "in 06:55", "in 11:40", "in 11:40, out 12:05", "in 07:55, out 17:05", "in 14:16",
		"in 21:55", "note 1", "note 2", "fix 1 absent", "fix 1 in=09:00", "in 06:55, fix 1 !06:55",
	} {
		for i, from := range hours {
			f := story(t, from, events)
			fmt.Fprintf(&got, "%s, from %s:", events, names[i])
			for k, to := range hours {
				fmt.Fprintf(&got, " %s ", names[k])
				for m := Minute(30); m < DayMinutes; m += 120 {
					at := f.Zone.At(storyDay, m)
					fmt.Fprint(&got, settledAfter(f, to, at, 1, []uint64{oldClass}, []uint64{newClass})[0])
				}
			}
			fmt.Fprintln(&got)
		}
	}
	if *update {
		if err := os.WriteFile(path, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if diff := cmp.Diff(string(want), got.String()); err != nil || diff != "" {
		t.Errorf("a replay would turn cards otherwise, so this needs a command level: %v\n%s", err, diff)
	}
}
