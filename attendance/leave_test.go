package attendance

import (
	"fmt"
	"strings"
	"testing"
)

// storyLeave returns the note of an event "leave" of a story.
func storyLeave(t *testing.T, session uint8, words []string) Note {
	t.Helper()
	n := Note{UserID: 1, Dates: Dates{storyDay, storyDay}, Session: session, Code: Excused, State: Approved}
	from, until, _ := strings.Cut(words[0], "-")
	n.From, _ = ParseBound(from)
	n.Until, _ = ParseBound(until)
	for _, word := range words[1:] {
		if reason, ok := ParseNoteReason(word); ok {
			n.Reason, n.Code = reason, reason.Code()
		} else if word == "yields" {
			n.Yields = true
		} else {
			n.Code, _ = ParseCode(word)
		}
	}
	if err := n.check(); err != nil {
		t.Fatalf("%v: %v", words, err)
	}
	return n
}

// toldAt returns the marks of the story's day at a time, such as "late +25 on_leave" or "not_yet until 11:00".
func toldAt(f EvalInput, now Millis) string {
	var all []string
	v := Evaluate(f, storyDay, now)
	for _, m := range v.Marks {
		words := []string{m.Code.String()}
		if m.Late != 0 {
			words = append(words, fmt.Sprintf("+%d", m.Late))
		}
		if m.LeftEarly != 0 {
			words = append(words, fmt.Sprintf("-%d", m.LeftEarly))
		}
		all = append(all, strings.Join(append(words, (m.Flags&^LeftEarly).Names()...), " "))
	}
	text := strings.Join(all, " / ")
	if v.NextChange != 0 {
		text += " until " + Minute((v.NextChange-f.Zone.Start(storyDay))/60_000).String()
	}
	return text
}

func TestLeaveForHoursStopsTheClocks(t *testing.T) {
	const dentist = "leave 0 07:00-10:00"
	lenient := []Hours{{Start: 7 * 60, AbsentFrom: 14 * 60, End: 14 * 60}}
	for _, c := range []struct {
		sessions          []Hours
		events, now, want string
	}{
		{oneSession, dentist, "10:59", "not_yet on_leave until 11:00"},
		{oneSession, dentist, "11:00", "absent on_leave"},
		{oneSession, dentist + ", in 06:55", "12:00", "present on_leave"},
		{oneSession, dentist + ", in 10:10", "12:00", "present on_leave"},
		{oneSession, dentist + ", in 10:11", "12:00", "late +11 on_leave"},
		{oneSession, dentist + ", fix 1 in=10:25", "12:00", "late +25 corrected on_leave"},
		{oneSession, dentist + ", fix 1 absent", "09:00", "absent corrected on_leave"},
		{oneSession, dentist + ", note 0", "12:00", "sick on_leave"},
		{oneSession, "leave 0 -10:00, in 10:00", "12:00", "present on_leave"},
		{oneSession, "leave 0 09:00-11:00, leave 0 -10:00, leave 0 11:00-12:00, in 12:05", "13:00", "present on_leave"},
		{oneSession, "leave 0 07:30-10:00, in 10:00", "12:00", "late +30 on_leave"},
		{oneSession, "leave 0 07:30-10:00", "08:00", "not_yet on_leave until 10:30"},
		{oneSession, "leave 0 15:00-16:00", "08:00", "absent"},

		{oneSession, "leave 0 06:00-15:00 on_duty", "06:00", "on_duty on_leave"},
		{oneSession, "leave 0 08:00- on_duty", "23:00", "on_duty on_leave"},
		{oneSession, "leave 0 08:01- on_duty", "08:00", "absent on_leave"},
		{oneSession, dentist + ", leave 0 10:00-14:00 sick", "23:00", "sick on_leave"},
		{lenient, dentist, "13:59", "not_yet on_leave until 14:00"},

		{oneSession, "in 06:55, leave 0 12:00-, out 12:00, missed 1 12:30", "23:00", "present on_leave"},
		{oneSession, "in 06:55, leave 0 12:00-, missed 1 12:30", "23:00", "present on_leave"},
		{oneSession, "in 06:55, leave 0 12:00-, out 11:30", "23:00", "present -30 on_leave"},
		{oneSession, "in 06:55, leave 0 09:00-10:00 permit, out 09:00", "09:59", "present on_leave"},
		{oneSession, "in 06:55, leave 0 09:00-10:00 permit, out 09:00", "10:00", "present -255 on_leave"},
		{oneSession, "in 06:55, leave 0 09:00-10:00 permit, out 09:00", "23:00", "present -255 on_leave"},
		{oneSession, "in 06:55, leave 0 12:00- permit, out 11:30", "13:00", "present -30 on_leave"},
		{oneSession, "in 06:55, leave 0 09:00-10:00 permit, missed 1 09:59", "12:00", "present on_leave"},
		{oneSession, "in 06:55, leave 0 09:00-10:00 permit, missed 1 10:00", "12:00", "present not_in_class on_leave"},

		{twoSessions, "leave 0 08:00-14:00", "12:00", "excused on_leave / not_yet on_leave until 15:00"},
		{twoSessions, "leave 1 08:00-14:00, in 14:00", "15:00", "excused on_leave / late +60"},
		{twoSessions, "in 07:55, leave 0 10:00- permit", "15:00", "present on_leave / excused on_leave"},
		{nightShift, "leave 0 22:00-25:00, in 25:05", "26:00", "present on_leave"},
		{nightShift, "leave 0 -01:00, in 25:20", "26:00", "late +20 on_leave"},
		{nightShift, "in 21:55, leave 0 00:00-, out 24:00", "31:00", "present on_leave"},
		{nightShift, "leave 0 05:00-23:00, in 23:00", "26:00", "present on_leave"},
	} {
		if got := toldAt(story(t, c.sessions, c.events), storyTime(t, c.now)); got != c.want {
			t.Errorf("%s, at %s:\n got %s\nwant %s", c.events, c.now, got, c.want)
		}
	}
}

func TestLeaveThatFillsASessionExcusesEveryMinute(t *testing.T) {
	const trip, travel = "leave 0 - on_duty", "leave 0 - official_travel"
	for _, c := range []storyCase{
		{oneSession, trip + ", in 10:37", "present came_although_excused"},
		{oneSession, trip + ", in 06:50, out 08:00", "present"},
		{oneSession, trip + ", in 06:50, missed 1 09:00", "present came_although_excused"},
		{oneSession, "in 07:30, " + trip, "present"},
		{oneSession, "leave 0 -, fix 1 in=10:00", "present came_although_excused corrected"},
		{oneSession, "leave 0 -, in 13:00, fix 1 late", "late corrected"},
		{oneSession, "leave 0 -13:15, in 14:00, out 14:05", "present on_leave"},
		{oneSession, "leave 0 08:00-, in 07:30", "present on_leave"},

		{oneSession, travel + ", in 10:00, out 14:30", "on_duty came_although_excused"},
		{oneSession, travel + ", in 06:50, out 08:00", "on_duty"},
		{oneSession, "leave 0 08:00- official_travel, in 06:50", "on_duty on_leave"},
		{oneSession, "leave 0 -10:00 official_travel, in 10:00, out 14:15", "present on_leave"},
		{oneSession, travel + ", in 06:50, fix 1 present", "present corrected"},

		{twoSessions, trip + ", in 14:00", "on_duty / present came_although_excused"},
		{twoSessions, "note 1, in 14:00, out 17:00", "sick / late +60"},
		{nightShift, trip + ", in 25:00", "present came_although_excused"},
	} {
		if got := toldAt(story(t, c.sessions, c.events), MaxMillis); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.events, got, c.want)
		}
	}
}

// wantByEdition checks the marks of a story in an open month, and in a month that 0.8.0 has closed.
func wantByEdition(t *testing.T, events, open, closed string) {
	t.Helper()
	f := story(t, oneSession, events)
	if got := toldAt(f, MaxMillis); got != open {
		t.Errorf("%s:\n got %s\nwant %s", events, got, open)
	}
	f.Closed = []ClosedMonth{{1, storyDay.Month(), RollHoursEdition}}
	if got := toldAt(f, MaxMillis); got != closed {
		t.Errorf("%s, in a closed month:\n got %s\nwant %s", events, got, closed)
	}
}

func TestShortVisitKeepsTheCodeOfLeaveForTheWholeSession(t *testing.T) {
	const came = "present came_although_excused"
	wantByEdition(t, "note 0, in 13:40", "sick", came)
	wantByEdition(t, "leave 0 -, in 10:38", "excused", came)
	wantByEdition(t, "leave 0 07:00-14:15, in 13:40", "excused on_leave", "present on_leave")
	wantByEdition(t, "note 0, in 10:37, in 13:40", came, came)
	wantByEdition(t, "note 0, in 13:40, fix 1 present", "present corrected", "present corrected")
}

func TestLaterNoteReplacesACorrectionToAbsent(t *testing.T) {
	const absent = "absent corrected"
	wantByEdition(t, "fix 1 absent, note 0", "sick corrected", absent)
	wantByEdition(t, "in 06:50, fix 1 absent, note 0", "sick corrected", absent)
	wantByEdition(t, "note 0, fix 1 absent", absent, absent)
	wantByEdition(t, "fix 1 absent, leave 0 - on_duty yields", absent, absent)
	wantByEdition(t, "fix 1 present, note 0", "present corrected", "present corrected")
}

func TestNotesWithMostMinutesDetermineTheCode(t *testing.T) {
	const trip = "leave 0 - on_duty yields"
	for events, want := range map[string]Code{
		"leave 0 -13:30 sick, leave 0 13:30- annual_leave":              Sick,
		"leave 0 -09:00 sick, leave 0 09:00-11:30 sick, leave 0 11:30-": Sick,
		"leave 0 07:00-14:15, leave 0 09:00- sick":                      Sick,
		"note 0, leave 0 08:00-15:00":                                   Sick,
		"note 0, leave 0 - on_duty":                                     OnDuty,
		"note 0, " + trip:                                               Sick,
		trip + ", note 0":                                               Sick,
		"leave 0 -13:30 sick, " + trip:                                  Sick,
		"leave 0 -08:00 sick, " + trip:                                  OnDuty,
		"leave 0 - sick yields, " + trip:                                Sick,
		"note 0, leave 0 10:00- sent_home excused yields":               Sick,
	} {
		if got := Evaluate(story(t, oneSession, events), storyDay, MaxMillis).Marks[0].Code; got != want {
			t.Errorf("%s: %s, want %s", events, got, want)
		}
	}
}

func TestContinuousLeaveHasItsTimesOnTheFirstAndTheLastDay(t *testing.T) {
	for _, c := range []struct {
		hours      string
		continuous bool
		want       string
	}{
		{"11:00-", false, "present absent absent"},
		{"11:00-", true, "present excused excused"},
		{"-09:00", false, "present absent absent"},
		{"-09:00", true, "present excused absent"},
		{"11:00-14:00", true, "present excused excused"},
	} {
		f, n := story(t, oneSession, "in 06:50"), storyLeave(t, 0, []string{c.hours})
		n.Last, n.Continuous = storyDay+2, c.continuous
		f.enter(n)

		var got []string
		for day := n.First; day <= n.Last; day++ {
			got = append(got, Evaluate(f, day, MaxMillis).Marks[0].Code.String())
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s, continuous %t: %v, want %s", c.hours, c.continuous, got, c.want)
		}
	}
}

func TestContinuousLeaveFollowsTheCalendarOverNights(t *testing.T) {
	for _, c := range []struct {
		days        Day // after the first
		from, until string
		want        string // minutes of leave in four nights, from the eve of the first day on
	}{
		{1, "23:00", "02:00", "0 180 0 0"},
		{2, "23:00", "02:00", "0 420 240 0"},
		{1, "23:00", "12:00", "0 420 0 0"},
		{1, "23:00", "23:00", "0 420 60 0"},
		{1, "", "02:00", "0 240 0 0"},
		{1, "02:00", "12:00", "240 480 0 0"},
		{2, "02:00", "", "240 480 all all"},
		{1, "26:00", "04:00", "0 120 0 0"},
		{1, "26:00", "01:00", "0 0 0 0"},
	} {
		f, n := story(t, nightShift, "in 21:55"), Note{UserID: 1, Code: Excused, State: Approved, Continuous: true}
		n.Dates = Dates{storyDay, storyDay + c.days}
		n.From, _ = ParseBound(c.from)
		n.Until, _ = ParseBound(c.until)
		f.enter(n)

		var got []string
		for day := storyDay - 1; day <= storyDay+2; day++ {
			m := Evaluate(f, day, MaxMillis).Marks[0]
			if m.Code == Excused && m.Leave == 0 {
				got = append(got, "all")
			} else {
				got = append(got, fmt.Sprint(int(m.Leave)))
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("from %q until %q, %d days later: %v, want %s", c.from, c.until, c.days, got, c.want)
		}
	}
}

func TestPersonWhoIsSentHomeGetsTheCodeOfTheNote(t *testing.T) {
	const home = "leave 0 09:00- sent_home"
	for _, c := range []storyCase{
		{oneSession, "in 07:30, " + home + ", missed 1 10:00", "sick sent_home"},
		{oneSession, "in 06:55, " + home + " excused, out 09:05", "excused sent_home"},
		{oneSession, home + ", in 09:05", "sick sent_home"},
		{oneSession, "in 06:40, leave 0 06:50- sent_home", "sick sent_home"},
		{oneSession, "fix 1 present, " + home, "sick corrected sent_home"},
		{oneSession, "in 06:55, " + home + ", fix 1 present", "present corrected on_leave"},
		{oneSession, "in 06:55, leave 0 14:15- sent_home, out 14:20", "present"},
		{twoSessions, "in 07:55, " + home, "sick sent_home / sick on_leave"},
		{twoSessions, "in 07:55, " + home + ", in 12:55", "sick sent_home / present on_leave"},
		{twoSessions, "in 07:55, out 12:00, in 12:55, leave 0 14:00- sent_home", "present / sick sent_home"},
		{nightShift, "in 21:55, leave 0 02:00- sent_home", "sick sent_home"},
	} {
		if got := toldAt(story(t, c.sessions, c.events), MaxMillis); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.events, got, c.want)
		}
	}

	f, n := story(t, oneSession, "in 06:55"), storyLeave(t, 0, []string{"09:00-", "sent_home"})
	n.Last++
	f.Entered = append(f.Entered, Fact{Content: n})
	if m := Evaluate(f, storyDay+1, MaxMillis).Marks[0]; m != (Mark{Code: Sick}) {
		t.Errorf("the next day of the note: %+v", m)
	}
}

func TestLateFromIsTheFirstMinuteOfALateArrival(t *testing.T) {
	for _, leave := range []string{"leave 0 07:00-10:00", "leave 0 07:10-09:00", "leave 0 07:11-09:00"} {
		f := story(t, oneSession, leave)
		l := f.Leave(DatedSession{storyDay, 1, oneSession[0]})
		for at, want := range map[Minute]Code{l.LateFrom() - 1: Present, l.LateFrom(): Late} {
			in := story(t, oneSession, leave+", in "+at.String())
			if got := Evaluate(in, storyDay, 0).Marks[0].Code; got != want {
				t.Errorf("%s, in %s: %s, want %s", leave, at, got, want)
			}
		}
	}
}

func TestPresenceNamesWhenLeaveBeginsOrEnds(t *testing.T) {
	f := story(t, oneSession, "in 06:55, leave 0 09:00-10:00 permit")
	begins, ends := storyTime(t, "09:00"), storyTime(t, "10:00")
	for now, want := range map[string]Millis{"08:00": begins, "09:00": ends, "10:00": 0} {
		if got := f.Presence(storyDay, storyTime(t, now)).NextChange; got != want {
			t.Errorf("at %s: %d, want %d", now, got, want)
		}
	}
}
