package lessons

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/schooltest"
)

// entry returns the form of Matematika in some periods, such as "3-4", in which some pupils are present.
func entry(group uint64, day attendance.Day, periods string, present ...uint64) Entry {
	e := Entry{GroupID: group, Date: day.String(), Subject: "Matematika", Answers: make(map[uint64]Answer)}
	e.First, e.Last, _ = strings.Cut(periods, "-")
	for _, id := range present {
		e.Answers[id] = Present
	}
	return e
}

// enter saves a lesson as a user.
func (s *school) enter(user uint64, e Entry) {
	s.T.Helper()
	_, err := s.save(user, e)
	s.Must(err)
}

func (s *school) addHoliday(first, last attendance.Day, groups ...uint64) {
	s.Put(attendance.SpecialDay{Name: "Libur", Dates: attendance.Dates{First: first, Last: last}, Groups: groups})
}

func thirdPeriod() attendance.Lesson {
	l := inGroup(class7A)
	l.HasPeriods = true
	l.First, l.Last = 3, 4
	return l
}

func partOf(d Draft) string {
	var names []string
	for _, row := range d.Rows {
		if row.Answer != NotPart {
			names = append(names, row.Name)
		}
	}
	return strings.Join(names, " ")
}

func TestDraftContinuesItsWeeklySlot(t *testing.T) {
	type held struct {
		day     attendance.Day
		periods string
		pupils  []uint64
	}
	all := []uint64{ani, budi, citra}
	one, two := all[:1], all[1:]
	for name, c := range map[string]struct {
		earlier []held
		want    string
	}{
		"a remedial period":        {[]held{{14, "3-4", all}, {17, "8", one}}, "Ani Budi Citra"},
		"one in the weekly slot":   {[]held{{7, "3-4", all}, {14, "3-4", one}}, "Ani Budi Citra"},
		"the week after that":      {[]held{{0, "3-4", all}, {7, "3-4", one}, {14, "3-4", all}}, "Ani Budi Citra"},
		"a small group twice":      {[]held{{0, "3-4", all}, {7, "3-4", one}, {14, "3-4", one}}, "Ani"},
		"a new slot after it":      {[]held{{15, "1", all}, {17, "8", one}}, "Ani Budi Citra"},
		"a new slot of one group":  {[]held{{15, "1", two}, {17, "8", two}}, "Budi Citra"},
		"halves one after another": {[]held{{14, "3-4", one}, {14, "5-6", two}}, "Ani"},
		"halves that take turns":   {[]held{{7, "3-4", one}, {14, "3-4", two}}, "Ani"},
		"their next turn":          {[]held{{0, "3-4", two}, {7, "3-4", one}, {14, "3-4", two}}, "Ani"},
		"a turn before a week off": {[]held{{0, "3-4", two}, {7, "3-4", one}}, "Budi Citra"},
		"a class that was split":   {[]held{{7, "3-4", all}, {14, "4", two}}, "Budi Citra"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			for _, x := range c.earlier {
				s.At(monday+x.day, "14:00")
				s.teach(entry(class7A, monday+x.day, x.periods, x.pupils...))
			}
			s.At(monday+21, "09:00")
			if got := partOf(s.draft(thirdPeriod())); got != c.want {
				t.Errorf("the pupils are %s, want %s", got, c.want)
			}
		})
	}
}

func TestCourseContinuesThroughASubstitute(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "12:00")
	e := entry(class7A, monday, "3-4", ani, budi)
	e.Subject, e.Topic = "Agama", "Bab satu"
	s.teach(e)

	for _, day := range []attendance.Day{monday + 7, monday + 14} {
		s.At(day, "09:00")
		l := thirdPeriod()
		l.ForID = teacher
		d, err := schooltest.Read(s.School, coach, func(scope *access.Scope) (Draft, error) {
			return NewDraft(scope, l)
		})
		if err != nil || d.Title != "Agama" || partOf(d) != "Ani Budi" || d.LastTopic == "Bab satu" {
			t.Errorf("the substitute's draft is %+v: %v", d, err)
		}

		e.Date, e.Topic = day.String(), "Bab dua"
		e.ForID = teacher
		s.enter(coach, e)
		s.wantSuggestions(day)
	}

	s.At(monday+21, "09:00")
	s.wantSuggestions(monday+21, "08:45 Agama")
	if d := s.draft(thirdPeriod()); d.LastTopic != "Bab dua" || partOf(d) != "Ani Budi" {
		t.Errorf("the teacher's draft is %+v", d)
	}
}

func TestSubstituteDoesNotRenameACourse(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "12:00")
	s.teach(entry(class7A, monday, "3-4", ani, budi))
	s.At(monday+7, "12:00")
	e := entry(class7A, monday+7, "3-4", ani, budi, citra)
	e.Subject, e.ForID = "IPA", teacher
	s.enter(coach, e)

	s.At(monday+14, "09:00")
	s.wantSuggestions(monday+14, "08:45 Matematika")
	if d := s.draft(thirdPeriod()); d.Title != "Matematika" || partOf(d) != "Ani Budi" {
		t.Errorf("the teacher's draft is %+v", d)
	}
}

func TestSuggestionsCountSchoolWeeks(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "14:00")
	s.teach(entry(class7A, monday, "1", ani))
	other := entry(class7B, monday, "2", dewi)
	other.Subject = "Fisika"
	s.teach(other)
	s.At(monday+5, "14:00")
	scouts := entry(class7A, monday+5, "", ani)
	scouts.From, scouts.Until = "08:00", "10:00"
	s.teach(scouts)

	s.addHoliday(monday+7, monday+20)
	s.addHoliday(monday+21, monday+21, class7B)
	s.At(monday+35, "14:00")
	s.wantSuggestions(monday+28, "07:15 Matematika", "08:00 Fisika")
	s.wantSuggestions(monday+33, "08:00 Matematika")
	s.wantSuggestions(monday+35, "08:00 Fisika")
}

func TestEntriesAboutOneTimeAreOneSkippedLesson(t *testing.T) {
	for _, c := range []struct {
		missed, ticked []string // the periods of each teacher
		want           string
	}{
		{missed: []string{"1-2", "1-2"}, want: "1–2"},
		{missed: []string{"2", "1-3"}, want: "1–3"},
		{missed: []string{"1-2", "2-3"}, want: "1–2"},
		{missed: []string{"1-2", "3-4"}, want: "1–2 3–4"},
		{missed: []string{"1-2", "2-3", "3-4"}, want: "1–2 3–4"},
		{missed: []string{"1-2"}, ticked: []string{"1-2"}},
		{missed: []string{"1-3"}, ticked: []string{"3"}, want: "1–3"},
	} {
		s := newSchool(t)
		s.At(monday, "06:50")
		s.CheckIn(attendance.In, ani, budi)
		s.At(monday, "12:00")
		for i, periods := range slices.Concat(c.missed, c.ticked) {
			e := entry(class7A, monday, periods, ani, budi)
			if i < len(c.missed) {
				e.Answers[ani] = Missing
			}
			s.enter(homeroom+uint64(i), e)
		}

		skipped, err := schooltest.Read(s.School, ani, func(scope *access.Scope) ([]Marked, error) {
			return SkippedBy(scope, ani, monday.Only())
		})
		s.Must(err)
		truants, err := schooltest.Read(s.School, admin, func(scope *access.Scope) ([]Truant, error) {
			return Truants(scope, monday.Only())
		})
		s.Must(err)

		var got []string
		for _, m := range skipped {
			got = append(got, m.Periods())
		}
		counted := 0
		for _, truant := range truants {
			counted += truant.Skipped
		}
		if strings.Join(got, " ") != c.want || counted != len(got) {
			t.Errorf("%v: the pupil has skipped %v, and the counsellor counts %d", c, got, counted)
		}
	}
}

func TestTwoAbsentMarksInOneLessonCastNoDoubt(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "06:50")
	s.CheckIn(attendance.In, ani, budi)
	for i, step := range []struct {
		at, periods string
		want        bool
	}{{"07:20", "1-2", false}, {"08:10", "1-2", false}, {"08:50", "3", true}} {
		s.At(monday, step.at)
		e := entry(class7A, monday, step.periods, budi)
		e.Answers[ani] = Missing
		s.enter(homeroom+uint64(i), e)

		members, err := schooltest.Read(s.School, admin, func(scope *access.Scope) ([]register.Member, error) {
			return register.ReadMembers(scope, []uint64{ani})
		})
		s.Must(err)
		if got := members[0].IsDoubtful(); got != step.want {
			t.Errorf("at %s the doubt is %t", step.at, got)
		}
	}
}

// gapSchool has the class 8A of 12 pupils, who are all at school. On Monday, the teacher has had the first six in
// period 3, the homeroom teacher four more, and the coach the last two in an elective.
type gapSchool struct {
	*school
	class, elective uint64
	pupils          []uint64
}

func newGapSchool(t *testing.T) gapSchool {
	s := gapSchool{school: newSchool(t)}
	for i := range 12 {
		s.pupils = append(s.pupils, s.AddUser(fmt.Sprint("Siswa ", i), attendance.Student))
	}
	s.class = s.AddGroup("8A", attendance.Class, s.pupils)
	s.elective = s.AddGroup("Jerman", attendance.Department, s.pupils[10:], coach)
	s.At(monday, "09:00")
	s.enterPeriod(monday, teacher, homeroom, coach)
	return s
}

func (s gapSchool) enterPeriod(day attendance.Day, teachers ...uint64) {
	entries := map[uint64]Entry{
		teacher:  entry(s.class, day, "3", s.pupils[:6]...),
		homeroom: entry(s.class, day, "3", s.pupils[6:10]...),
		coach:    entry(s.elective, day, "3", s.pupils[10:]...),
	}
	for _, id := range teachers {
		s.enter(id, entries[id])
	}
}

// wantGaps returns the time at which the gaps may change.
func (s gapSchool) wantGaps(want string) (next attendance.Millis) {
	s.T.Helper()
	gaps, err := schooltest.Read(s.School, admin, func(scope *access.Scope) ([]Gap, error) {
		rolls, err := new(register.Rolls).All(scope)
		if err != nil {
			return nil, err
		}
		var gaps []Gap
		gaps, next, err = Gaps(scope, rolls)
		return gaps, err
	})
	s.Must(err)

	var got []string
	for _, g := range gaps {
		got = append(got, fmt.Sprint(g.Group.Name, " ", g.Waiting, " ", g.Teacher.Name, " ", g.Lesson.GroupID))
	}
	if strings.Join(got, ", ") != want {
		s.T.Errorf("the gaps are %q, want %q", got, want)
	}
	return next
}

func TestGapsAskAboutThePupils(t *testing.T) {
	const day = monday + 21
	begin := func(t *testing.T) gapSchool {
		s := newGapSchool(t)
		s.addHoliday(monday+1, day-1)
		s.At(day, "06:50")
		s.CheckIn(attendance.In, s.pupils...)
		s.At(day, "09:00")
		return s
	}

	t.Run("groups side by side", func(t *testing.T) {
		s := begin(t)
		s.wantGaps("8A 12 Guru 4")
		s.enterPeriod(day, teacher)
		s.wantGaps("8A 6 Wali 4")
		s.enterPeriod(day, homeroom)
		s.wantGaps("8A 2 Pembina 5")
		cancelled := entry(s.elective, day, "3")
		cancelled.State, cancelled.ForID = "cancelled", coach
		s.enter(teacher, cancelled)
		s.wantGaps("")
	})
	for until, want := range map[string]string{"09:05": "8A 12 Guru 4", "09:08": ""} {
		t.Run("a reading until "+until, func(t *testing.T) {
			s := begin(t)
			reading := entry(s.class, day, "", s.pupils...)
			reading.From, reading.Until = "08:30", until
			s.enter(teacher, reading)
			next := s.wantGaps("")
			s.At(day, until)
			if next != s.Now() {
				t.Errorf("the next change is at %d, want %d", next, s.Now())
			}
			s.wantGaps(want)
		})
	}
	t.Run("two are not part", func(t *testing.T) {
		s := begin(t)
		s.enter(teacher, entry(s.class, day, "3", s.pupils[2:]...))
		s.wantGaps("")
	})
	t.Run("a trip until 09:10", func(t *testing.T) {
		s := begin(t)
		for _, id := range s.pupils {
			trip := attendance.Note{UserID: id, Dates: attendance.Dates{First: day, Last: day}}
			trip.Code, trip.State = attendance.OnDuty, attendance.Approved
			trip.Until = attendance.Bound{Set: true, At: 9*60 + 10}
			s.Put(trip)
		}
		s.wantGaps("")
		s.At(day, "09:25")
		s.wantGaps("8A 12 Guru 4")
	})
	t.Run("all have gone home", func(t *testing.T) {
		s := begin(t)
		s.CheckIn(attendance.Out, s.pupils...)
		s.wantGaps("")
	})
}
