package attendance

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// toldWork returns the work of a day, such as "05:05 / 00:00 missing".
func toldWork(f EvalInput, day Day, asOf Millis) string {
	var all []string
	for _, w := range Worked(f, day, asOf) {
		text := w.Minutes().String()
		if w.NoCheckOut {
			text += " missing"
		}
		if w.Running {
			text += " running"
		}
		for _, x := range w.Inferred {
			text += " " + x.Kind.String() + "?"
		}
		all = append(all, text)
	}
	return strings.Join(all, " / ")
}

func TestHoursWorkedAreTheStaysThatACheckOutEnds(t *testing.T) {
	for _, c := range []storyCase{
		{oneSession, "in 06:55, out 14:20", "07:25"},
		{oneSession, "in 06:55, out 09:00, in 10:00, out 14:00", "06:05"},
		{oneSession, "in 06:55, in 09:30, out 14:00", "07:05"},
		{oneSession, "in 07:00, out 12:00, out 14:00", "07:00"},
		{oneSession, "in 06:55", "00:00 missing"},
		{oneSession, "in 07:00, out 09:00, in 10:00", "02:00 missing"},
		{oneSession, "in 07:00, out 27:00", "00:00 missing"},
		{oneSession, "in 07:00, in 31:00, out 38:00", "00:00 missing"},
		{oneSession, "out 14:00", "00:00"},
		{oneSession, "in 14:16, out 16:00", "01:44"},
		{oneSession, "in 07:00, out 11:00, in 19:00, out 25:00", "10:00"},
		{nightShift, "in 21:55, out 30:05", "08:10"},

		{oneSession, "in 07:00, fix 1 out=14:00", "07:00"},
		{oneSession, "in 07:30, out 15:00, fix 1 in=07:00 out=14:00", "07:00"},
		{oneSession, "in 06:00, out 14:00, fix 1 in=07:00", "07:00"},
		{oneSession, "in 07:00, out 14:00, fix 1 !07:00", "00:00"},
		{oneSession, "in 07:00, out 14:00, fix 1 ^14:00", "00:00 missing"},
		{oneSession, "in 07:00, out 09:00, fix 1 sick", "02:00"},
		{oneSession, "in 07:00, out 14:00, fix 1 absent", "00:00"},
		{oneSession, "fix 1 present", "00:00"},
		{oneSession, "in 07:00, whole 1 out=12:00, in 13:00, out 15:00", "05:00"},
		{oneSession, "in 07:00, out 15:00, whole 1 in=none", "00:00"},

		{twoSessions, "in 08:00, out 12:00, in 13:00, out 17:00", "04:00 / 04:00"},
		{twoSessions, "in 08:00, out 17:00", "05:00 / 04:00"},
		{twoSessions, "in 08:00, out 13:10", "05:10 / 00:00"},
		{twoSessions, "in 08:00, in 13:20, out 17:00", "00:00 missing / 03:40"},
		{twoSessions, "in 08:00, out 11:00, in 11:40, out 17:00", "04:20 / 04:00"},
		{twoSessions, "in 08:00, out 12:00, out 17:00", "04:00 / 00:00"},
		{twoSessions, "in 08:00, out 17:00, fix 1 ^17:00", "00:00 missing / 04:00"},
		{twoSessions, "in 08:00, in 11:45, out 17:00, fix 1 out=12:00", "04:00 / 05:00"},

		{nil, "in 08:00, out 09:00, in 10:00, out 12:00", "03:00"},
		{nil, "in 22:00, out 30:00", "08:00"},
		{nil, "in 08:00, out 38:00", "00:00 missing"},
		{nil, "in 08:00, in 32:00, out 34:00", "00:00 missing"},
		{nil, "out 06:00", "00:00"},
		{nil, "in 08:00, fix 1 out=11:00", "03:00"},
		{nil, "out 14:00, fix 1 in=09:00", "05:00"},
		{nil, "in 08:00, out 09:00, out 12:00, fix 1 ^12:00", "01:00"},
	} {
		if got := toldWork(story(t, c.sessions, c.events), storyDay, MaxMillis); got != c.want {
			t.Errorf("%s: got %s, want %s", c.events, got, c.want)
		}
	}
}

func TestCheckInsAtBothEndsOfAStayCountWhateverTheirDirection(t *testing.T) {
	for _, c := range []storyCase{
		{oneSession, "in 06:55, in 13:40", "06:45 out?"},
		{oneSession, "in 06:55, in 07:05, in 12:00", "05:05 out?"},
		{oneSession, "in 06:55, in 14:20", "07:25 out?"},
		{oneSession, "in 06:55, in 08:00", "01:05 out?"},
		{oneSession, "in 06:55, in 07:59", "00:00 missing"},
		{oneSession, "in 05:40, in 06:55", "00:00 missing"},
		{oneSession, "in 07:00, out 09:00, in 10:00, in 13:00", "05:00 out?"},
		{oneSession, "out 14:00, out 17:00", "03:00 in?"},
		{oneSession, "out 14:00, out 14:20", "00:00"},
		{oneSession, "in 06:55, in 13:40, fix 1 out=13:40", "06:45"},
		{oneSession, "in 06:55, in 12:00, fix 1 out=14:15", "07:20"},
		{oneSession, "in 06:55, in 12:00, fix 1 !12:00", "00:00 missing"},
		{oneSession, "in 13:40, fix 1 in=07:00", "06:40 out?"},
		{nightShift, "in 21:55, in 29:00", "07:05 out?"},
		{nightShift, "in 21:55, in 30:05, in 45:55", "08:10 out?"},
		{twoSessions, "in 08:00, in 11:00, in 13:00, in 16:00", "03:00 out? / 03:00 out?"},
		{twoSessions, "in 08:00, in 12:05, in 13:00, in 17:05", "04:05 out? / 04:05 out?"},
		{twoSessions, "in 08:00, in 16:00", "05:00 / 03:00 out?"},
		{twoSessions, "in 08:00, in 13:20", "00:00 missing / 00:00 missing"},
		{nil, "in 08:00, in 11:00", "03:00 out?"},
		{nil, "in 08:00, in 08:10", "00:00 missing"},
		{nil, "out 14:00, out 17:00", "03:00 in?"},
		{nil, "out 20:00, out 25:00", "05:00 in?"},
		{nil, "in 08:00, in 11:00, fix 1 out=11:00", "03:00"},
	} {
		if got := toldWork(story(t, c.sessions, c.events), storyDay, MaxMillis); got != c.want {
			t.Errorf("%s: got %s, want %s", c.events, got, c.want)
		}
	}
}

func TestStayThatIsRunningCountsNothingYet(t *testing.T) {
	for _, c := range []struct{ events, now, want string }{
		{"in 07:00, out 09:00, in 10:00", "11:00", "02:00 running"},
		{"in 07:00, in 12:00", "14:14", "00:00 running"},
		{"in 07:00, in 12:00", "14:15", "05:00 out?"},
		{"in 07:00", "18:15", "00:00 running"},
		{"in 07:00", "18:16", "00:00 missing"},
		{"in 07:00, fix 1 out=14:00", "13:59", "00:00 running"},
	} {
		if got := toldWork(story(t, oneSession, c.events), storyDay, storyTime(t, c.now)); got != c.want {
			t.Errorf("%s at %s: got %s, want %s", c.events, c.now, got, c.want)
		}
	}
}

func TestHoursWorkedAreRealTimeWithoutSeconds(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	for date, want := range map[string]string{"2026-03-28": "07:00", "2026-06-30": "08:00", "2026-10-24": "09:00"} {
		day, errDay := ParseDay(date)
		zone, err := SiteZone(berlin, day.Time())
		if errDay != nil || err != nil {
			t.Fatal(errDay, err)
		}
		f := EvalInput{
			Zone: zone, Entered: []Fact{{Content: SpecialDay{Dates: Dates{day, day}, Sessions: nightShift}}},
			Records: []Sighting{{Kind: In, At: zone.At(day, 22*60) + 59_000}, {Kind: Out, At: zone.At(day, 30*60)}},
		}
		if got, next := toldWork(f, day, MaxMillis), toldWork(f, day+1, MaxMillis); got != want || next != "00:00" {
			t.Errorf("%s: got %s and %s on the next day, want %s", date, got, next, want)
		}
	}
}

func TestNoMinuteIsWorkedTwice(t *testing.T) {
	dayAndNight := []Hours{NewHours(7*60, 12*60), NewHours(19*60, 30*60)}
	anyDay := rapid.SampledFrom([][]Hours{nil, oneSession, twoSessions, nightShift, dayAndNight})
	rapid.Check(t, func(t *rapid.T) {
		f := EvalInput{Zone: DefaultParams().Zone, Groups: map[uint64]DaySet{1: {Always()}}}
		for day := storyDay - 1; day <= storyDay+2; day++ {
			sessions := anyDay.Draw(t, "hours")
			f.Entered = append(f.Entered, Fact{Content: SpecialDay{Dates: Dates{day, day}, Sessions: sessions}})
		}
		for i, n := range rapid.SliceOfNDistinct(rapid.IntRange(0, 95), 0, 8, rapid.ID).Draw(t, "times") {
			kind := rapid.SampledFrom([]Kind{In, Out}).Draw(t, "kind")
			at := f.Zone.At(storyDay, Minute(n*30))
			f.Records = append(f.Records, Sighting{Seq: uint64(i + 1), Kind: kind, At: at})
		}
		var stays []Span
		for day := storyDay - 1; day <= storyDay+2; day++ {
			for _, w := range Worked(f, day, MaxMillis) {
				stays = append(stays, w.Stays...)
				if m := w.Mark; (m.Code == Present || m.Code == Late) && w.NoCheckOut != (m.Flags&NoCheckOut != 0) {
					t.Fatalf("work %+v disagrees with mark %+v", w, m)
				}
			}
		}
		slices.SortFunc(stays, func(a, b Span) int { return int(a.From - b.From) })
		for i := 1; i < len(stays); i++ {
			if stays[i].From < stays[i-1].Until {
				t.Fatalf("stays overlap: %v", stays)
			}
		}
	})
}
