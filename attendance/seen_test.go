package attendance

import (
	"fmt"
	"strings"
	"testing"
)

func TestFirstSightingDeterminesTheCode(t *testing.T) {
	for events, want := range map[string]string{
		"tick 1 08:49":                                      "present",
		"late 1 07:30":                                      "late",
		"late 1 07:10":                                      "present",
		"miss 1 07:19, tick 1 08:49":                        "late",
		"miss 1 07:08, tick 1 08:49":                        "present",
		"tick 1 07:19, in 10:20":                            "present",
		"in 07:30, tick 1 08:35":                            "late 30",
		"late 1 07:30, in 10:20":                            "late",
		"late 1 09:50, leave 0 07:00-10:00":                 "present",
		"miss 1 07:19, tick 1 10:30, leave 0 07:00-10:00":   "present",
		"tick 1 07:05, note 0":                              "sick",
		"tick 1 07:05, leave 0 07:00-14:15":                 "excused",
		"tick 1 07:19, fix 1 in=08:30":                      "late 90 corrected",
		"tick 1 07:19, in 07:40, fix 1 late":                "late 40 corrected",
		"tick 1 07:05, fix 1 absent":                        "absent corrected",
		"tick 1 07:05, leave 0 09:00- sent_home":            "sick",
		"tick 1 07:05, missed 1 11:00":                      "present not_in_class",
		"tick 1 07:05, miss 1 11:00":                        "present",
		"missed 1 07:05, tick 1 11:00":                      "present",
		"tick 1 07:05, missed 1 09:30, leave 0 09:00-10:00": "present",
	} {
		m := Evaluate(story(t, oneSession, events), storyDay, storyTime(t, "23:00")).Marks[0]
		words := []string{m.Code.String()}
		if m.Late != 0 {
			words = append(words, fmt.Sprint(int(m.Late)))
		}
		words = append(words, (m.Flags & (Corrected | NotInClass)).Names()...)
		if got := strings.Join(words, " "); got != want {
			t.Errorf("%s: %s, want %s", events, got, want)
		}
	}
}

func TestPresentMarkRequiresNoCheckOut(t *testing.T) {
	m := Evaluate(story(t, oneSession, "tick 1 07:20"), storyDay, storyTime(t, "23:00")).Marks[0]
	if m != (Mark{Code: Present}) {
		t.Errorf("the mark is %+v", m)
	}
}

func TestLastSightingDecidesWhoIsInside(t *testing.T) {
	for events, want := range map[string]string{
		"tick 1 07:19":                           "inside, ticked",
		"tick 1 07:19, miss 1 08:49":             "inside, ticked",
		"tick 1 07:19, in 09:00":                 "inside",
		"tick 1 07:19, out 09:00":                "away",
		"in 06:50, out 08:00, tick 1 08:49":      "inside, ticked",
		"tick 1 07:19, note 0":                   "away",
		"tick 1 07:19, fix 1 absent":             "away",
		"tick 1 07:19, leave 0 09:00- sent_home": "away",
	} {
		f := story(t, oneSession, events)
		got, p := "away", f.Presence(storyDay, storyTime(t, "11:00"))
		if p.AtSchool {
			got = "inside"
		}
		if p.AtSchool && p.Tick.IsTick() {
			got += ", ticked"
		}
		if got != want {
			t.Errorf("%s: %s, want %s", events, got, want)
		}
	}
}

func TestRowBeginsWithWhatIsKnown(t *testing.T) {
	for _, c := range []struct {
		events, saved string
		want          Expectation
	}{
		{"tick 1 10:34", "15:00", ExpectUnknown},
		{"in 10:20", "15:00", ExpectUnknown},
		{"leave 0 12:00-13:00", "08:49", ExpectUnknown},
		{"in 06:55", "08:35", ExpectInside},
		{"tick 1 07:19", "08:49", ExpectInside},
		{"in 06:55, miss 1 07:19", "08:49", ExpectInside},
		{"in 06:55, out 14:20", "15:00", ExpectInside},
		{"note 0, in 06:55", "08:49", ExpectInside},
		{"in 06:55, leave 0 07:30-08:30 permit", "08:49", ExpectAway},
		{"in 06:55, leave 0 10:10-11:00 permit", "15:00", ExpectInside},
		{"in 06:55, leave 0 10:20- sent_home", "15:00", ExpectInside},
		{"in 06:55, leave 0 08:20- sent_home", "08:49", ExpectAway},
		{"in 06:55, fix 1 sick", "08:49", ExpectAway},
		{"in 06:55, leave 0 08:45-10:15 permit", "08:35", ExpectAway},
		{"in 06:55, out 08:30", "08:49", ExpectAway},
		{"miss 1 07:19", "08:49", ExpectAway},
		{"leave 0 07:00-10:00", "08:49", ExpectAway},
		{"tick 1 07:19, note 0", "08:49", ExpectAway},
		{"fix 1 absent", "08:49", ExpectAway},
	} {
		f := story(t, oneSession, c.events)
		look, ok := f.LookAtLesson(storyLesson("08:45-10:15").Slot, storyTime(t, c.saved))
		if got := f.Expect(look); got != c.want || !ok {
			t.Errorf("%s, saved at %s: %d, want %d", c.events, c.saved, got, c.want)
		}
	}
}

func TestTeacherIsSeenOnceOnTheDayOfHerRollCall(t *testing.T) {
	for _, c := range []struct {
		events, saved, arrived string
		daysBack               Day
		atSchool               bool
		want                   Code
	}{
		{"out 05:00", "07:20", "07:20", 0, true, Present},
		{"out 05:00", "05:29", "05:29", 0, true, Unknown},
		{"out 05:00", "05:30", "05:30", 0, true, Present},
		{"out 05:00", "04:00", "07:00", 0, true, Unknown},
		{"out 05:00", "18:15", "18:15", 0, true, Present},
		{"out 05:00", "18:16", "18:16", 0, true, Unknown},
		{"out 05:00", "14:20", "14:20", 0, true, Present},
		{"out 05:00", "07:20", "15:30", 0, true, Present},
		{"out 05:00", "07:20", "19:00", 0, true, Unknown},
		{"out 05:00", "07:20", "07:20", 0, false, Unknown},
		{"out 05:00", "07:20", "31:00", 0, true, Unknown},
		{"out 05:00", "07:20", "07:20", 1, true, 0},
		{"in 06:50", "07:20", "07:20", 0, true, 0},
		{"in 07:40", "07:05", "08:00", 0, true, 0},
		{"tick 1 07:10", "07:20", "07:20", 0, true, Present},
		{"tick 1 07:10", "07:20", "07:20", 0, false, 0},
	} {
		f, saved := story(t, oneSession, c.events), storyTime(t, c.saved)
		day, _ := f.Zone.Day(saved)
		roll := DatedSession{day - c.daysBack, 1, oneSession[0]}.Slot(4)
		save := Save{UserID: 1, Of: roll, At: saved, AtSchool: c.atSchool}
		o, ok := f.AtWork(save, storyTime(t, c.arrived))
		if ok != (c.want != 0) || ok && (o.Saw != c.want || o.SavedFor != 4 || o.check() != nil) {
			t.Errorf("%+v: %t, %+v", c, ok, o)
		}

		f.Observations = ObservationChanges{Added: []Observation{o}}.Apply(1, f.Observations)
		if _, again := f.AtWork(save, storyTime(t, c.arrived)); again {
			t.Errorf("%+v: a second save adds an observation", c)
		}
	}
}

func TestTeacherIsSeenInTheSessionOfHerRollCall(t *testing.T) {
	for _, c := range []struct {
		sessions []Hours
		number   uint8
		saved    string
	}{{twoSessions, 1, "12:10"}, {twoSessions, 1, "13:30"}, {twoSessions, 2, "11:45"}, {nightShift, 1, "25:00"}} {
		f, saved := story(t, c.sessions, "out 05:00"), storyTime(t, c.saved)
		roll := DatedSession{storyDay, c.number, c.sessions[c.number-1]}.Slot(4)
		o, ok := f.AtWork(Save{UserID: 1, Of: roll, At: saved, AtSchool: true}, saved)
		if !ok || o.Saw != Present || o.Day != storyDay || o.Session != c.number {
			t.Errorf("%+v: %t, %+v", c, ok, o)
		}
	}
}

func TestMorningRollCallIsATraceForTheAfternoon(t *testing.T) {
	for events, want := range map[string]bool{"out 05:00": true, "out 12:05": false} {
		f, saved := story(t, twoSessions, events), storyTime(t, "07:20")
		day, _ := f.Zone.Day(saved)
		roll := DatedSession{day, 1, twoSessions[0]}.Slot(4)
		o, _ := f.AtWork(Save{UserID: 1, Of: roll, At: saved, AtSchool: true}, saved)
		f.Observations = Observations{{Observation: o}}
		if got := f.Absence(day, 2).HasTrace; got != want {
			t.Errorf("%s: %t", events, got)
		}
	}
}

func TestFormAsksAboutMoreThanAQuarter(t *testing.T) {
	for rows, want := range map[Rows]bool{
		{All: 30, Missed: 8}: false, {All: 30, Missed: 9}: true, {All: 4, Missed: 1}: false, {All: 1, Missed: 1}: true,
		{}: false,
	} {
		if got := rows.MissesMany(); got != want {
			t.Errorf("%+v: %t", rows, got)
		}
	}
}
