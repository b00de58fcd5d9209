package attendance

import (
	"errors"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// storyLesson returns a lesson of the story's day, with hours such as 08:45-10:15. The user 1 is missing.
func storyLesson(hours string) Lesson {
	from, until, _ := strings.Cut(hours, "-")
	l := Lesson{Slot: Slot{GroupID: 1, TeacherID: 9, Day: storyDay}, Title: "IPA", State: LessonHeld}
	l.From, _ = ParseMinute(from)
	l.Until, _ = ParseMinute(until)
	if l.From >= DayMinutes {
		l.Day++
		l.From, l.Until = l.From-DayMinutes, l.Until-DayMinutes
	}
	l.Missing, l.At = []uint64{1}, DefaultParams().Zone.At(l.Day, l.Until) // It is entered from paper.
	return l
}

func toldMark(m LessonMark) string {
	if m.Unsure {
		return m.Code.String() + "?"
	}
	return m.Code.String()
}

func TestMarkOfAMissingPupil(t *testing.T) {
	const maths, prayer = "08:45-10:15", "18:00-18:20"
	const nothing = "missed 1 07:15"
	for _, c := range []struct {
		sessions            []Hours
		hours, events, want string
	}{
		{oneSession, maths, nothing, "absent"},
		{oneSession, maths, "in 06:55", "skipped"},
		{oneSession, maths, "in 08:55", "skipped"},
		{oneSession, maths, "in 08:56", "absent"},
		{oneSession, maths, "in 09:30", "absent"},
		{oneSession, "08:45-08:50", "in 08:50", "absent"},
		{oneSession, maths, "in 06:55, out 10:14", "skipped"},
		{oneSession, maths, "in 06:55, out 08:00, in 11:00", "skipped"},

		{oneSession, maths, "in 06:55, leave 0 09:00-11:00 permit", "excused"},
		{oneSession, maths, "in 06:55, leave 0 10:15-11:00 permit", "skipped"},
		{oneSession, maths, "in 06:55, leave 0 07:30-08:45", "skipped"},
		{oneSession, maths, "in 06:55, leave 0 07:30-08:00 permit", "skipped"},
		{oneSession, maths, "in 06:55, leave 0 07:30-09:29", "skipped"},
		{oneSession, maths, "in 06:55, leave 0 07:30-09:30", "excused"},
		{oneSession, maths, "note 0", "sick"},
		{oneSession, maths, "note 0, in 06:55", "sick"},
		{oneSession, maths, "note 0, fix 1 on_duty", "on_duty"},
		{oneSession, maths, "in 06:55, leave 0 11:00- sent_home", "skipped"},
		{oneSession, maths, "in 06:55, leave 0 -09:30 on_duty, leave 0 11:00- sent_home", "on_duty"},

		{oneSession, maths, "fix 1 present", "skipped"},
		{oneSession, maths, "tick 1 07:19", "skipped"},
		{oneSession, maths, "tick 1 11:00", "absent"},
		{oneSession, maths, "fix 1 present, in 09:30", "absent"},
		{oneSession, maths, "fix 1 late", "absent"},
		{oneSession, maths, "fix 1 in=07:30", "skipped"},
		{oneSession, maths, "in 06:55, fix 1 absent", "absent"},
		{oneSession, maths, "in 06:55, fix 1 !06:55", "absent"},
		{oneSession, maths, "in 06:55, fix 1 out=09:00", "skipped"},

		{oneSession, prayer, "in 06:55", "absent"},
		{oneSession, prayer, "note 0", "sick"},
		{oneSession, prayer, "fix 1 sick", "sick"},
		{oneSession, prayer, "in 06:55, leave 0 17:00-19:00", "excused"},
		{nil, maths, "in 06:55", "absent"},
		{nil, maths, "note 0", "sick"},
		{nil, maths, "leave 0 09:00-12:00 on_duty", "on_duty"},
		{nil, maths, "leave 0 11:00-12:00", "absent"},

		{twoSessions, maths, "note 2, in 07:55", "skipped"},
		{twoSessions, "13:00-14:00", "note 2, in 07:55", "sick"},
		{twoSessions, "13:00-14:00", "in 07:55, out 12:05", "absent"},
		{twoSessions, "13:00-14:00", "in 07:55, out 17:05", "skipped"},
		{nightShift, "25:00-26:00", "in 21:55", "skipped"},
		{nightShift, "25:00-26:00", "in 21:55, leave 0 25:30-27:00", "excused"},
	} {
		got := EvaluateLesson(story(t, c.sessions, c.events), 1, storyLesson(c.hours), nil)
		if toldMark(got) != c.want {
			t.Errorf("%s after %q: %s, want %s", c.hours, c.events, toldMark(got), c.want)
		}
	}
}

func TestListsOfALessonComeBeforeAllFacts(t *testing.T) {
	f := story(t, oneSession, "note 0")
	l := storyLesson("08:45-10:15")
	club, before := storyLesson("09:30-11:00"), storyLesson("08:00-09:29")
	l.Present, l.Late = []uint64{2}, []uint64{3}
	l.Missing = []uint64{4, 5, 6}
	club.Present, club.Late = []uint64{1, 4}, []uint64{5}
	before.Present = []uint64{5, 6}

	for user, want := range map[uint64]Code{1: 0, 2: Present, 3: Late, 4: Present, 5: Late, 6: Sick} {
		if got := EvaluateLesson(f, user, l, []Lesson{before, club}); got != (LessonMark{Code: want}) {
			t.Errorf("user %d: %q, want %q", user, toldMark(got), want)
		}
	}
}

func TestUndecidedClaimMakesAMarkUnsure(t *testing.T) {
	f := story(t, oneSession, "missed 1 07:15")
	f.Claims = []Claim{{Seq: 5, Kind: In, At: storyTime(t, "06:55"), Delivered: storyTime(t, "12:00")}}

	if got := toldMark(EvaluateLesson(f, 1, storyLesson("08:45-10:15"), nil)); got != "absent?" {
		t.Errorf("the mark is %s", got)
	}
}

func TestMarkDependsOnWhenTheTeacherLooked(t *testing.T) {
	for _, c := range []struct{ events, looked, want string }{
		{"in 07:09", "07:19", "skipped"},
		{"in 07:12", "07:19", "absent"},
		{"in 07:21", "07:17", "absent"},
		{"in 07:12, miss 1 07:40", "07:17", "skipped"},
		{"in 06:55, leave 0 07:00-07:25", "07:19", "excused"},
		{"in 06:55, leave 0 07:00-07:25", "07:25", "skipped"},
	} {
		l := storyLesson("07:15-08:45")
		l.At = storyTime(t, c.looked)
		if got := toldMark(EvaluateLesson(story(t, oneSession, c.events), 1, l, nil)); got != c.want {
			t.Errorf("%s, saved at %s: %s, want %s", c.events, c.looked, got, c.want)
		}
	}
}

func TestMonthOfAnEarlierEditionNeedsTwoPresentMarksForACertainSkip(t *testing.T) {
	later := storyLesson("10:30-12:00")
	later.Present, later.Missing = []uint64{1}, nil
	f := story(t, oneSession, "fix 1 present")
	f.Closed = []ClosedMonth{{GroupID: 1, Days: storyDay.Month(), Edition: RollHoursEdition}}

	for want, others := range map[string][]Lesson{"skipped?": nil, "skipped": {later}} {
		if got := toldMark(EvaluateLesson(f, 1, storyLesson("08:45-10:15"), others)); got != want {
			t.Errorf("the mark is %s, want %s", got, want)
		}
	}
}

func TestRetractionsChangeNoHashOfALesson(t *testing.T) {
	l := storyLesson("08:45-10:15")
	l.Missing, l.Reports = []uint64{1, 2}, []LeaveReport{{UserID: 1, Code: Absent}, {UserID: 2, Code: Sick}}
	c := Command{Body: PutFact{Content: l}}

	l.Reports = l.Reports[1:]
	if (Command{Body: PutFact{Content: l}}).BodyHash() != c.BodyHash() {
		t.Error("a retraction changes the hash of the body")
	}
}

func TestInvalidLessonNamesItsField(t *testing.T) {
	many := make([]uint64, MaxLessonPupils)
	for i := range many {
		many[i] = uint64(i + 2)
	}

	for want, change := range map[string]func(*Lesson){
		"":                        func(l *Lesson) { l.Topic = strings.Repeat("ض", MaxTopic) },
		"topic many_characters":   func(l *Lesson) { l.Topic = strings.Repeat("a", MaxTopic+1) },
		"subject many_characters": func(l *Lesson) { l.Title = strings.Repeat("a", MaxSubject+1) },
		"subject missing":         func(l *Lesson) { l.Title = "" },
		"until range":             func(l *Lesson) { l.Until = l.From },
		"from range":              func(l *Lesson) { l.From = DayMinutes },
		"last range":              func(l *Lesson) { l.HasPeriods, l.First = true, 3 },
		"for_id conflict":         func(l *Lesson) { l.ForID = l.TeacherID },
		"missing overlap":         func(l *Lesson) { l.Late = []uint64{1} },
		"late overlap":            func(l *Lesson) { l.Present, l.Late = []uint64{2}, []uint64{2} },
		"present too_many":        func(l *Lesson) { l.Present = many },
		"present missing":         func(l *Lesson) { l.Missing = nil },
		"state conflict":          func(l *Lesson) { l.State = LessonCancelled },
	} {
		l := storyLesson("08:45-10:15")
		l.At = 0
		change(&l)
		field, _ := errors.AsType[invalid.Field](l.check())
		if got := strings.TrimSpace(field.Name + " " + string(field.Code)); got != want {
			t.Errorf("the error is %q, want %q", got, want)
		}
	}
}

func TestSlotIsReadWithoutAnAllocation(t *testing.T) {
	l := storyLesson("08:45-10:15")
	stored := Fact{ID: 300, Seq: 70_000, Content: l}.Encode()

	allocations := testing.AllocsPerRun(10, func() {
		if got, err := DecodeSlot(stored); got != l.Slot || err != nil {
			t.Errorf("the slot is %+v: %v", got, err)
		}
	})
	if allocations != 0 {
		t.Errorf("%v allocations", allocations)
	}
	if _, err := DecodeSlot(Fact{Content: RollCall{}}.Encode()); !errors.Is(err, ErrCanon) {
		t.Errorf("a roll call has a slot: %v", err)
	}
}

func TestWasAttendedFindsOnlyPresentAndLatePupils(t *testing.T) {
	l := storyLesson("08:45-10:15")
	l.Present, l.Late = []uint64{5, 128, 20_000}, []uint64{3_000_000}
	l.Missing = []uint64{200}
	stored := Fact{ID: 300, Seq: 70_000, Content: l}.Encode()

	// The ids 1, 200 and 300 occur in the bytes: within 128, as a missing pupil, and as the id of the fact.
	for user, want := range map[uint64]bool{
		5: true, 128: true, 20_000: true, 3_000_000: true, 1: false, 200: false, 300: false, 20_001: false,
	} {
		users := []uint64{999_999, user}
		allocations := testing.AllocsPerRun(1, func() {
			if got, err := WasAttended(stored, users); got != want || err != nil {
				t.Errorf("user %d: attended is %t, want %t: %v", user, got, want, err)
			}
		})
		if allocations != 0 {
			t.Errorf("user %d: %v allocations", user, allocations)
		}
	}
}
