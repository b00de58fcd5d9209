package attendance

import (
	"slices"
	"strings"
	"testing"
)

// exitStory is like story, with two more kinds of events:
//
//	scan 09:05    a card scan, whose direction is inferred from the events before it
//	close 09:00   staff cancel school for the day, or for three days with "close 09:00 long"
func exitStory(t *testing.T, sessions []Hours, events string) EvalInput {
	t.Helper()
	var plain []string
	var guesses []uint64
	var closedAt Millis
	closure := Dates{storyDay, storyDay}
	build := func() EvalInput {
		f := story(t, sessions, strings.Join(plain, ", "))
		for i, x := range f.Records {
			f.Records[i].IsGuess = slices.Contains(guesses, x.Seq)
		}
		if closedAt != 0 {
			off := SpecialDay{Dates: closure, Groups: []uint64{1}}
			f.Entered = append(f.Entered, Fact{Content: off})
		}
		return f
	}

	for event := range strings.SplitSeq(events, ", ") {
		switch verb, clock, _ := strings.Cut(event, " "); verb {
		case "close":
			clock, isLong := strings.CutSuffix(clock, " long")
			closedAt = storyTime(t, clock)
			if isLong {
				closure.Last += 2
			}
		case "scan":
			f, at := build(), storyTime(t, clock)
			kind := f.reopened(storyDay).Direction(at) // A story has no weekly schedule.
			if f.IsLeaving(at, closedAt) {
				kind = Out
			}
			guesses = append(guesses, uint64(len(plain)+2))
			plain = append(plain, kind.String()+" "+clock)
		default:
			plain = append(plain, event)
		}
	}
	return build()
}

const (
	timedPass = "in 06:55, leave 0 09:00-10:00 permit"
	openPass  = "in 06:55, leave 0 09:00- permit"
	wentHome  = "in 06:55, leave 0 09:00- sent_home"
)

func TestScanOnTheWayOutIsADeparture(t *testing.T) {
	for _, c := range []struct {
		sessions []Hours
		events   string
		want     Kind
	}{
		{oneSession, timedPass + ", scan 08:59", In},
		{oneSession, timedPass + ", scan 09:00", Out},
		{oneSession, timedPass + ", scan 09:29", Out},
		{oneSession, timedPass + ", scan 09:30", In},
		{oneSession, timedPass + ", in 09:10, scan 09:11", In},
		{oneSession, openPass + ", scan 13:00", Out},
		{oneSession, openPass + ", scan 09:15, scan 09:16", Out},
		{oneSession, openPass + ", in 10:00, scan 10:01", In},
		{oneSession, wentHome + ", scan 11:00", Out},
		{oneSession, "tick 1 07:20, leave 0 09:00- permit, scan 09:15", Out},
		{oneSession, "fix 1 present, leave 0 09:00- permit, scan 09:15", Out},
		{oneSession, "in 06:55, leave 0 09:00-10:00, scan 09:15", In},
		{oneSession, "leave 0 07:00-12:00 permit, scan 08:00", In},
		{oneSession, "leave 0 07:00-12:00 permit, scan 08:00, scan 08:01", In},
		{twoSessions, "in 07:55, leave 0 09:00- sent_home, scan 12:55", In},
		{twoSessions, "in 07:55, leave 0 14:00- sent_home, scan 14:20", Out},
		{nightShift, "in 21:55, leave 0 02:00- sent_home, scan 26:20", Out},

		{oneSession, "in 07:59, close 08:00, scan 08:01", Out},
		{oneSession, "tick 1 07:20, close 08:00, scan 08:01", Out},
		{oneSession, "in 06:55, close 08:00, scan 07:30", In},
		{oneSession, "miss 1 07:20, close 08:00, scan 08:10, scan 08:11", In},
		{oneSession, "miss 1 07:20, close 08:00, scan 08:10, scan 08:20", Out},
	} {
		records := exitStory(t, c.sessions, c.events).Records
		if got := records[len(records)-1].Kind; got != c.want {
			t.Errorf("%s: %s, want %s", c.events, got, c.want)
		}
	}
}

// describe returns whereabouts in words, such as "unsure, permit, due".
func describe(p Presence) string {
	var words []string
	switch {
	case p.AtSchool:
		words = append(words, "at school")
	case p.MayHaveLeft:
		words = append(words, "unsure")
	case p.IsOut():
		words = append(words, "out")
	default:
		words = append(words, "not come")
	}
	if p.Exit.Reason != 0 {
		words = append(words, p.Exit.Reason.String())
	}
	if p.IsAwaited() {
		words = append(words, "due")
	}
	return strings.Join(words, ", ")
}

func TestPresenceFollowsLeave(t *testing.T) {
	for _, c := range []struct {
		sessions          []Hours
		events, now, want string
	}{
		{oneSession, timedPass, "08:59", "at school"},
		{oneSession, timedPass, "09:00", "out, permit, due"},
		{oneSession, timedPass, "10:00", "unsure, permit, due"},
		{oneSession, timedPass + ", out 09:00", "10:30", "unsure, permit, due"},
		{oneSession, timedPass + ", out 10:05", "10:30", "out, permit, due"},
		{oneSession, timedPass + ", scan 09:05", "09:50", "out, permit, due"},
		{oneSession, timedPass + ", scan 09:05", "10:20", "unsure, permit, due"},
		{oneSession, timedPass + ", scan 09:05, scan 09:40", "09:45", "at school"},
		{oneSession, timedPass + ", scan 10:20", "10:30", "at school"},
		{oneSession, timedPass + ", scan 10:20, out 11:00", "11:30", "out"},
		{oneSession, timedPass + ", scan 14:15", "14:30", "out"},
		{oneSession, timedPass + ", leave 0 11:00- permit", "11:00", "out, permit"},
		{oneSession, "in 06:55, leave 0 09:00-14:15 permit", "14:30", "out, permit"},
		{oneSession, "leave 0 09:00-10:00 permit", "10:30", "not come"},
		{oneSession, "leave 0 07:00-12:00 permit, scan 08:00", "12:30", "at school"},
		{oneSession, openPass, "09:30", "out, permit"},
		{oneSession, openPass + ", scan 09:15", "09:30", "out, permit"},

		// Staff take precedence over a guess, in any order of storage.
		{oneSession, timedPass + ", in 09:02", "10:30", "at school"},
		{oneSession, timedPass + ", tick 1 09:10", "10:30", "at school"},
		{oneSession, timedPass + ", in 09:10, scan 09:11", "10:30", "at school"},
		{oneSession, timedPass + ", scan 09:11, in 09:10", "10:30", "at school"},
		{oneSession, "in 06:55, in 09:10, leave 0 09:00-10:00 permit", "10:30", "at school"},
		{oneSession, openPass + ", in 10:00, scan 14:15", "14:30", "out"},

		// A scan that may be a return keeps the pupil on the evacuation list.
		{oneSession, timedPass + ", scan 09:05, scan 09:25", "09:40", "unsure, permit, due"},
		{oneSession, timedPass + ", out 09:05, scan 09:25", "09:40", "unsure, permit, due"},
		{oneSession, "in 06:55, scan 09:05, leave 0 09:00-10:00 permit", "09:40", "unsure, permit, due"},
		{oneSession, "in 06:55, leave 0 12:00-14:00 permit, scan 13:50", "13:55", "unsure, permit, due"},
		{oneSession, wentHome + ", scan 09:15, scan 11:00", "11:30", "unsure, sent_home"},
		{oneSession, openPass + ", scan 09:30", "11:30", "out, permit"},
		{oneSession, openPass + ", scan 09:31", "11:30", "unsure, permit"},
		{oneSession, openPass + ", out 11:00", "11:30", "out, permit"},
		{oneSession, "in 06:55, leave 0 09:00-13:00 permit, scan 10:30", "11:30", "unsure, permit, due"},
		{oneSession, "in 06:55, close 09:00, scan 09:10, scan 09:40", "09:45", "unsure"},
		{oneSession, "in 06:55, close 09:00, scan 09:10, out 09:40", "09:45", "out"},

		{oneSession, wentHome, "20:00", "out, sent_home"},
		{oneSession, wentHome, "24:00", "not come"},
		{oneSession, wentHome + ", in 11:00", "11:00", "at school"},
		{oneSession, wentHome + ", fix 1 present", "11:00", "unsure"},
		{oneSession, "in 09:00, leave 0 09:00- sent_home", "09:00", "out, sent_home"},
		{oneSession, "fix 1 present, leave 0 09:00- sent_home", "09:00", "out, sent_home"},
		{twoSessions, "in 07:55, leave 0 09:00- sent_home", "15:00", "out, sent_home"},
		{twoSessions, "in 07:55, leave 0 09:00- sent_home, fix 2 present", "15:00", "unsure"},
		{nightShift, "in 21:55, leave 0 02:00- sent_home", "25:59", "at school"},
		{nightShift, "in 21:55, leave 0 02:00- sent_home", "26:00", "out, sent_home"},

		{oneSession, "in 06:55, leave 0 09:00-10:00", "09:30", "unsure"},
		{oneSession, "in 06:55, leave 0 09:00-10:00", "10:00", "at school"},
		{oneSession, "leave 0 07:00-10:00", "09:00", "not come"},
		{oneSession, "leave 0 07:00-10:00, in 07:00", "09:00", "at school"},

		// Closing the school moves no one.
		{oneSession, "tick 1 07:20, close 10:00", "10:05", "at school"},
		{oneSession, wentHome + ", close 10:00", "10:05", "out, sent_home"},
		{oneSession, "in 06:55, close 10:00, scan 10:02", "10:05", "out"},
		{oneSession, "tick 1 07:20, close 10:00 long", "10:05", "at school"},
		{oneSession, wentHome + ", close 10:00 long", "10:05", "out, sent_home"},
	} {
		f, now := exitStory(t, c.sessions, c.events), storyTime(t, c.now)
		today, _ := f.Zone.Day(now)
		for _, day := range []Day{today, f.Running(now).Day} {
			if got := describe(f.Presence(day, now)); got != c.want {
				t.Errorf("%s, at %s: %s, want %s", c.events, c.now, got, c.want)
			}
		}
	}
}

func TestRepeatedTickEndsNoExit(t *testing.T) {
	for _, c := range []struct {
		leave, saved string
		want         bool
	}{
		{"10:00- sent_home", "10:20", false},
		{"10:00-11:00 permit", "10:20", false},
		{"08:50-09:00 permit", "09:10", false},
		{"10:16- sent_home", "10:20", true},
		{"07:30-08:00 permit, tick 1 08:05", "10:20", true},
	} {
		f := story(t, oneSession, "tick 1 07:19, leave 0 "+c.leave)
		look, _ := f.LookAtLesson(storyLesson("08:45-10:15").Slot, storyTime(t, c.saved))
		if got := f.NeedsRepeatedTick(look); got != c.want {
			t.Errorf("leave %s, saved at %s: %t, want %t", c.leave, c.saved, got, c.want)
		}
	}
}
