package attendance

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

const storyDay Day = 20_780

var (
	oneSession  = []Hours{NewHours(7*60, 14*60+15)}
	shortFriday = []Hours{NewHours(7*60, 11*60)}
	twoSessions = []Hours{NewHours(8*60, 12*60), NewHours(13*60, 17*60)}
	nightShift  = []Hours{NewHours(22*60, 30*60)}
)

// story returns the facts after some events, which commas separate:
//
//	in 07:00, out 14:15     a check-in
//	missed 1 10:00          missing at the roll call of a session
//	tick 1 07:19            present in a lesson; also late, and miss
//	note 2                  an approved sick note for a session
//	leave 0 07:00-10:00     approved leave for hours, either of which may be empty; also with a reason or a code
//	fix 1 in=07:00 sick     a partial correction; also -in (takes a part back)
//	fix 1 !07:00 ^14:15     a partial correction that discards an arrival and a departure
//	whole 1 in=none         a whole correction
func story(t *testing.T, sessions []Hours, events string) EvalInput {
	t.Helper()
	f := EvalInput{Zone: DefaultParams().Zone, Groups: map[uint64]DaySet{1: {Always()}}}
	hours := SpecialDay{Dates: Dates{storyDay - 3, storyDay + 3}, Groups: []uint64{1}, Sessions: sessions}
	f.Entered = []Fact{{Content: hours}}
	for i, event := range strings.Split(events, ", ") {
		words, seq := strings.Fields(event), uint64(i+2)
		number := words[1][0] - '0'
		if kind, ok := ParseKind(words[0]); ok {
			f.Records = append(f.Records, Sighting{Seq: seq, Kind: kind, At: storyTime(t, words[1])})
			continue
		}
		switch words[0] {
		case "missed", "miss", "tick", "late":
			o := Observation{Day: storyDay, Session: number, At: storyTime(t, words[2]), GroupID: 1, LessonID: 1}
			o.Saw = map[string]Code{"missed": Absent, "miss": Absent, "tick": Present, "late": Late}[words[0]]
			if words[0] == "missed" {
				o.LessonID = 0
			}
			f.Observations = append(f.Observations, Observed{ID: seq, Seq: seq, Observation: o})
			f.Observations.Sort()
		case "note":
			note := Note{Dates: Dates{storyDay, storyDay}, Session: number, Code: Sick, State: Approved}
			f.Entered = append(f.Entered, Fact{Seq: seq, Content: note})
		case "leave":
			f.Entered = append(f.Entered, Fact{Seq: seq, Content: storyLeave(t, number, words[2:])})
		default:
			c := storyCorrection(t, words[2:])
			if c.Session = number; words[0] == "fix" {
				c.After = seq - 1
			}
			f.Entered = append(f.Entered, Fact{Seq: seq, Content: c})
		}
	}
	return f
}

func storyTime(t *testing.T, clock string) Millis {
	t.Helper()
	m, ok := ParseMinute(clock)
	if !ok {
		t.Fatalf("%q is no time", clock)
	}
	return DefaultParams().Zone.At(storyDay, m)
}

func storyCorrection(t *testing.T, words []string) Correction {
	t.Helper()
	c := Correction{Day: storyDay}
	for _, word := range words {
		ok := true
		switch name, value, _ := strings.Cut(word, "="); {
		case name == "in":
			c.In, ok = ParseOverride(value)
		case name == "out":
			c.Out, ok = ParseOverride(value)
		case word[0] == '-':
			c.Clears, ok = ParsePart(word[1:])
		case word[0] == '!':
			c.Discards = append(c.Discards, Discard{In, storyTime(t, word[1:])})
		case word[0] == '^':
			c.Discards = append(c.Discards, Discard{Out, storyTime(t, word[1:])})
		default:
			c.Code, ok = ParseCode(word)
		}
		if !ok {
			t.Fatalf("%q is no part of a correction", word)
		}
	}
	return c
}

// told returns the marks of a day, such as "present 06:55–11:00 -195 / absent". It omits frequent flags.
func told(f EvalInput, day Day) string {
	clock := func(t Millis) string {
		if t == 0 {
			return ""
		}
		return Minute((t - f.Zone.Start(day)) / 60_000).String()
	}
	var all []string
	for _, m := range Evaluate(f, day, MaxMillis).Marks {
		words := []string{m.Code.String()}
		if m.ArrivedAt != 0 || m.LeftAt != 0 {
			words = append(words, clock(m.ArrivedAt)+"–"+clock(m.LeftAt))
		}
		if m.LeftEarly != 0 {
			words = append(words, fmt.Sprint(-int(m.LeftEarly)))
		}
		words = append(words, (m.Flags & (NotInClass | CameAlthoughExcused)).Names()...)
		all = append(all, strings.Join(words, " "))
	}
	return strings.Join(all, " / ")
}

type storyCase struct {
	sessions     []Hours
	events, want string
}

func checkStories(t *testing.T, cases []storyCase) {
	t.Helper()
	for _, c := range cases {
		if got := told(story(t, c.sessions, c.events), storyDay); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.events, got, c.want)
		}
	}
}

func TestDepartureFollowsFromTheWholeSequence(t *testing.T) {
	checkStories(t, []storyCase{
		{oneSession, "in 06:55, out 18:30", "present 06:55–18:30"},
		{shortFriday, "in 06:55, out 23:50", "present 06:55–23:50"},
		{shortFriday, "in 06:55, out 26:59", "present 06:55–26:59"},
		{oneSession, "in 06:55, out 27:00", "present 06:55–"},
		{nightShift, "in 21:55, out 35:00", "present 21:55–35:00"},
		{nightShift, "in 21:55, out 30:05, in 45:55", "present 21:55–30:05"},
		{oneSession, "in 06:55, out 09:00, in 10:00", "present 06:55–"},
		{oneSession, "in 10:00, out 09:00, in 06:55", "present 06:55–"},
		{oneSession, "in 06:55, out 09:00, in 10:00, out 13:15", "present 06:55–13:15 -60"},
		{oneSession, "in 06:55, out 14:20, in 16:00", "present 06:55–"},
		{oneSession, "in 06:55, out 11:00, in 19:00, out 21:00", "present 06:55–21:00 -195"},
		{oneSession, "out 06:50, in 06:51", "present 06:51–"},
		{oneSession, "in 05:00, out 05:10", "present 05:00–05:10 -545"},
		{oneSession, "in 14:16, out 19:00", "absent –19:00"},
		{nil, "in 08:00, out 09:00, in 10:00", "no_school 08:00–"},

		{oneSession, "in 06:55, out 09:00, missed 1 09:30, in 10:00, out 14:20", "present 06:55–14:20"},
		{oneSession, "in 06:55, out 09:00, in 10:00, missed 1 10:30", "present 06:55– not_in_class"},
	})
}

func TestStayThatACheckOutProvesIsPresentInBothSessions(t *testing.T) {
	checkStories(t, []storyCase{
		{twoSessions, "in 07:55, out 17:05", "present 07:55–17:05 / present 07:55–17:05"},
		{twoSessions, "in 11:20, out 22:00", "late 11:20–22:00 / present 11:20–22:00"},
		{twoSessions, "in 07:55, out 14:00", "present 07:55–14:00 / present 07:55–14:00 -180"},
		{twoSessions, "in 07:55, fix 2 out=17:00", "present 07:55–17:00 / present 07:55–17:00"},
		{twoSessions, "in 07:55, missed 2 13:30, out 17:05", "present 07:55–17:05 / present 07:55–17:05 not_in_class"},
		{twoSessions, "in 07:55", "present 07:55– / absent"},
		{twoSessions, "in 07:55, out 13:10", "present 07:55–13:10 / absent"},
		{twoSessions, "in 07:55, out 12:05, out 17:05", "present 07:55–12:05 / absent –17:05"},
		{twoSessions, "in 07:55, in 13:20, out 17:05", "present 07:55– / late 13:20–17:05"},
		{twoSessions, "in 11:40, out 17:05", "absent / present 11:40–17:05"},
		{twoSessions, "in 11:40, out 12:05", "late 11:40–12:05 / absent"},
		{twoSessions, "in 11:40, in 12:10, out 12:20", "late 11:40–12:20 / absent"},
		{twoSessions, "in 11:40, out 12:05, in 12:55", "late 11:40–12:05 / present 12:55–"},
		{twoSessions, "in 11:40, out 12:05, fix 1 out=12:00", "late 11:40–12:00 / absent"},
		{twoSessions, "fix 2 in=11:40, out 12:05", "absent / present 11:40–12:05 -295"},
		{twoSessions, "in 07:55, out 11:00, in 11:40, in 12:10, out 12:20", "present 07:55–12:20 / absent"},
		{twoSessions, "in 07:55, out 11:00, in 11:40, out 12:00", "present 07:55–12:00 / absent"},
		{twoSessions, "in 07:55, out 11:00, in 11:40, out 17:05", "present 07:55–17:05 / present 11:40–17:05"},
		{twoSessions, "in 07:55, in 11:45, out 17:05, fix 1 out=12:00", "present 07:55–12:00 / present 11:45–17:05"},
	})
	for _, c := range []storyCase{
		{oneSession, "in 06:55, out 38:20", "absent"},
		{nightShift, "in 21:55, out 47:00", "absent"},
		{[]Hours{NewHours(7*60, 12*60), NewHours(19*60, 30*60)}, "in 18:55, out 36:05", "present"},
	} {
		got := Evaluate(story(t, c.sessions, c.events), storyDay+1, MaxMillis).Marks[0].Code.String()
		if got != c.want {
			t.Errorf("the day after %s: %s, want %s", c.events, got, c.want)
		}
	}
}

func TestCorrectionChangesOnlyWhatItNames(t *testing.T) {
	checkStories(t, []storyCase{
		{oneSession, "fix 1 in=06:55, fix 1 out=11:30", "present 06:55–11:30 -165"},
		{oneSession, "fix 1 sick, fix 1 out=11:30", "sick –11:30"},
		{oneSession, "fix 1 present, fix 1 out=11:30", "present –11:30 -165"},
		{oneSession, "fix 1 absent, fix 1 in=07:30", "late 07:30–"},
		{oneSession, "fix 1 in=07:30 sick, fix 1 in=07:30", "sick 07:30–"},
		{oneSession, "in 07:30, fix 1 in=06:55 out=12:00, fix 1 -in", "late 07:30–12:00 -135"},
		{oneSession, "in 06:55, fix 1 sick, fix 1 -code", "present 06:55–"},
		{oneSession, "in 06:55, out 14:20, fix 1 out=11:00", "present 06:55–11:00 -195"},
		{oneSession, "in 06:55, fix 1 out=09:00, in 10:00, out 14:20", "present 06:55–14:20"},
		{oneSession, "in 06:50, fix 1 in=08:30", "late 08:30–"},

		{oneSession, "in 06:50, fix 1 in=none !06:50", "absent"},
		{oneSession, "in 06:50, fix 1 in=none !06:50, in 12:00", "late 12:00–"},
		{oneSession, "in 06:50, fix 1 in=none !06:50, in 06:30", "present 06:30–"},
		{oneSession, "in 06:50, fix 1 !06:50, fix 1 -discards", "present 06:50–"},
		{twoSessions, "in 07:55, out 17:05, fix 1 !07:55", "absent / absent –17:05"},
		{twoSessions, "in 07:55, out 17:05, fix 2 in=none !07:55", "present 07:55–17:05 / absent –17:05"},
		{twoSessions, "fix 1 in=07:55, out 17:05, fix 2 in=none !07:55", "present 07:55–17:05 / absent –17:05"},
		{twoSessions, "in 07:55, out 17:05, fix 1 out=none ^17:05", "present 07:55– / present 07:55–17:05"},
		{twoSessions, "in 07:55, out 17:05, fix 2 out=none ^17:05", "present 07:55– / absent"},
		{twoSessions, "in 07:55, out 12:05, out 17:05, fix 1 ^12:05", "present 07:55–17:05 / present 07:55–17:05"},
	})
}

func TestCheckOutAfterMidnightStaysVisibleOnADayOff(t *testing.T) {
	const dayOff = storyDay + 1
	for events, want := range map[string]Millis{
		"in 07:00, out 24:30, fix 1 out=14:00":           0,
		"in 07:00, in 18:30, out 24:30, fix 1 out=14:00": storyTime(t, "24:30"),
	} {
		f := story(t, oneSession, events)
		f.Entered[0].Content = SpecialDay{Dates: Dates{storyDay, storyDay}, Groups: []uint64{1}, Sessions: oneSession}

		if m := Evaluate(f, dayOff, 0).Marks[0]; m.Code != NoSchool || m.LeftAt != want {
			t.Errorf("%s: %+v, want a day off with the departure %d", events, m, want)
		}
		if reach := f.Reach(dayOff.Only()); !reach.Has(storyDay) {
			t.Errorf("%s: the reach %v lacks the corrected day", events, reach)
		}
	}
}

func TestWholeCorrectionsKeepTheirEffect(t *testing.T) {
	checkStories(t, []storyCase{
		{oneSession, "whole 1 in=06:55, whole 1 out=11:30", "absent –11:30"},
		{oneSession, "in 06:50, whole 1 in=none, in 12:00", "absent"},
		{oneSession, "in 06:50, whole 1 out=none, out 12:00", "present 06:50–"},
		{oneSession, "in 06:55, whole 1 out=09:00, in 10:00", "present 06:55–09:00 -315"},
		{twoSessions, "in 07:55, out 17:05, whole 2 in=none", "present 07:55–17:05 / absent –17:05"},
		{oneSession, "whole 1 in=06:55, fix 1 out=11:30", "present 06:55–11:30 -165"},
		{oneSession, "in 06:50, whole 1 in=none, fix 1 -in", "present 06:50–"},
	})
}

func TestPupilWhoIsSentHomeDidNotComeAlthoughExcused(t *testing.T) {
	checkStories(t, []storyCase{
		{oneSession, "note 1, in 06:55", "present 06:55– came_although_excused"},
		{oneSession, "in 06:55, note 1", "present 06:55–"},
		{oneSession, "in 07:25, note 1, fix 1 in=06:55", "present 06:55–"},
		{oneSession, "note 1, in 06:55, out 09:00", "present 06:55–09:00"},
	})
}

func TestPresenceFollowsTheSequence(t *testing.T) {
	for _, c := range []struct {
		sessions          []Hours
		events, now, want string
	}{
		{oneSession, "in 06:55, out 09:00", "09:30", "away"},
		{oneSession, "in 06:55, out 09:00, in 10:00", "10:30", "at school"},
		{oneSession, "in 19:00", "23:59", "at school"},
		{oneSession, "in 06:55", "24:00", "away"},
		{nightShift, "in 21:55", "34:00", "at school"},
		{nightShift, "in 21:55", "34:01", "away"},
		{nil, "in 09:00", "10:00", "at school"},

		{oneSession, "in 06:55, fix 1 sick", "09:00", "may have left"},
		{oneSession, "in 06:55, fix 1 sick out=09:00", "09:00", "away"},
		{oneSession, "in 06:55, fix 1 sick, out 09:00", "09:30", "away"},
		{oneSession, "fix 1 sick, in 09:00", "09:30", "at school"},
		{oneSession, "in 06:55, note 1", "09:30", "at school"},
		{oneSession, "note 1, in 06:50, fix 1 !06:50", "09:00", "away"},
		{oneSession, "in 06:50, fix 1 !06:50, in 09:00", "09:00", "at school"},
		{oneSession, "in 06:50, whole 1 in=none", "09:00", "away"},
		{oneSession, "in 06:50, whole 1 in=none, in 09:00", "09:00", "at school"},
		{oneSession, "in 06:50, fix 1 absent", "09:00", "away"},
		{twoSessions, "in 07:55, fix 2 absent", "12:00", "at school"},
		{twoSessions, "in 07:55, fix 2 absent", "13:30", "may have left"},

		{oneSession, "in 06:55, fix 1 out=11:00", "10:59", "at school"},
		{oneSession, "in 06:55, fix 1 out=11:00", "11:00", "away"},
		{oneSession, "in 06:55, fix 1 out=11:00, out 10:00", "10:30", "away"},
		{oneSession, "in 06:55, in 10:00, fix 1 out=09:00", "11:00", "at school"},
		{oneSession, "fix 1 in=10:00", "09:00", "away"},
		{oneSession, "fix 1 present", "09:00", "at school"},
		{oneSession, "out 06:55, fix 1 present", "07:20", "at school"},
		{oneSession, "fix 1 present, out 11:00", "11:30", "away"},
		{nightShift, "fix 1 present", "26:00", "at school"},
	} {
		f, now := story(t, c.sessions, c.events), storyTime(t, c.now)
		today, _ := f.Zone.Day(now)
		for _, day := range []Day{today, f.Running(now).Day} {
			got, p := "away", f.Presence(day, now)
			if p.AtSchool {
				got = "at school"
			} else if p.MayHaveLeft {
				got = "may have left"
			}
			if got != c.want {
				t.Errorf("%s, at %s: %s, want %s", c.events, c.now, got, c.want)
			}
		}
	}
}

func TestPersonWhoCameHasEitherLeftOrIsAtSchool(t *testing.T) {
	base := story(t, oneSession, "in 06:55")
	rapid.Check(t, func(t *rapid.T) {
		f := base
		for _, m := range rapid.SliceOfN(rapid.IntRange(7*60, 23*60), 0, 6).Draw(t, "minutes") {
			kind := rapid.SampledFrom([]Kind{In, Out}).Draw(t, "kind")
			f.Records = append(slices.Clip(f.Records), Sighting{Kind: kind, At: f.Zone.At(storyDay, Minute(m))})
		}
		now := f.Zone.At(storyDay, 23*60)
		m, p := Evaluate(f, storyDay, now).Marks[0], f.Presence(storyDay, now)
		if m.Code != Present || p.AtSchool != (m.LeftAt == 0) {
			t.Fatalf("%+v and %+v", m, p)
		}
	})
}

func TestEvaluateAllocatesOnlyItsMarks(t *testing.T) {
	f := story(t, twoSessions, "in 07:55, out 12:05, in 12:55, out 17:05")
	if n := testing.AllocsPerRun(10, func() { Evaluate(f, storyDay, 0) }); n > 1 {
		t.Errorf("%v allocations", n)
	}
}

func TestTypedTimeIsPlacedInItsSession(t *testing.T) {
	day, night, early, whole := oneSession[0], nightShift[0], NewHours(0, 8*60), NewHours(7*60, 31*60)
	for _, c := range []struct {
		Hours
		typed, arrival, departure string
	}{
		{day, "06:55", "06:55", "06:55"},
		{day, "20:00", "20:00", "20:00"},
		{day, "00:30", "00:30", "24:30"},
		{night, "21:55", "21:55", "21:55"},
		{night, "00:20", "24:20", "24:20"},
		{night, "06:00", "30:00", "30:00"},
		{night, "11:00", "35:00", "35:00"},
		{night, "19:00", "19:00", "19:00"},
		{night, "30:00", "30:00", "30:00"},
		{early, "23:55", "00:00", "23:55"},
		{whole, "06:55", "06:55", "30:55"},
	} {
		m, _ := ParseMinute(c.typed)
		if in, out := c.ArrivalAt(m).String(), c.DepartureAt(m).String(); in != c.arrival || out != c.departure {
			t.Errorf("%s in %s–%s: arrival %s, departure %s", c.typed, c.Start, c.End, in, out)
		}
	}
}
