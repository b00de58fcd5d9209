package lessons

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/schooltest"
)

func (s *school) draft(l attendance.Lesson) Draft {
	s.T.Helper()
	d, err := schooltest.Read(s.School, teacher, func(scope *access.Scope) (Draft, error) { return NewDraft(scope, l) })
	s.Must(err)
	return d
}

func inGroup(group uint64) attendance.Lesson {
	return attendance.Lesson{Slot: attendance.Slot{GroupID: group}}
}

// wantSeats checks the attendance code and the answer of each row.
func wantSeats(t *testing.T, d Draft, want string) {
	t.Helper()
	var got []string
	for _, row := range d.Rows {
		got = append(got, fmt.Sprintf("%s %s:%s", row.Name, row.SessionCode, row.Answer))
	}
	if strings.Join(got, ", ") != want {
		t.Errorf("the rows are %q, want %q", got, want)
	}
}

func TestDraftMarksPupilsAtSchoolPresent(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "06:55")
	s.CheckIn(attendance.In, ani, citra)
	s.At(monday, "08:30")
	s.CheckIn(attendance.Out, citra)

	s.At(monday, "08:58")
	d := s.draft(inGroup(class7A))
	wantSeats(t, d, "Ani present:present, Budi absent:, Citra present:missing")
	if d.First != 3 || d.From.String() != "08:45" || d.Until.String() != "09:30" || d.OffersAll() {
		t.Errorf("the draft is %+v", d)
	}

	s.CheckIn(attendance.In, budi)
	permit := attendance.Note{UserID: ani, Dates: attendance.Dates{First: monday, Last: monday}}
	permit.Code, permit.State = attendance.Excused, attendance.Approved
	permit.From = attendance.Bound{Set: true, At: 8*60 + 50}
	s.Put(permit)
	wantSeats(t, s.draft(inGroup(class7A)), "Ani present:missing, Budi late:present, Citra present:missing")

	s.At(monday+5, "08:00")
	wantSeats(t, s.draft(inGroup(class7B)), "Dewi no_school:")
}

func TestDraftBeginsWithWhatTheLastLessonHasSeen(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "07:20")
	d := s.draft(inGroup(class7A))
	wantSeats(t, d, "Ani not_yet:, Budi not_yet:, Citra not_yet:")
	if !d.OffersAll() {
		t.Error("the first lesson lacks all present")
	}

	e := maths(monday)
	e.First, e.Last = "1", ""
	e.Answers[budi] = Sick
	s.teach(e)

	s.At(monday, "08:00")
	d = s.draft(inGroup(class7A))
	wantSeats(t, d, "Ani present:present, Budi absent:missing, Citra present:present")
	want := register.Seen{Code: attendance.Present, Group: "7A", Subject: "Matematika", Periods: "1"}
	want.At = s.Now() - 40*60_000
	if d.OffersAll() || d.Rows[0].Seen != want {
		t.Errorf("the second lesson offers all: %t, and has seen %+v", d.OffersAll(), d.Rows[0].Seen)
	}
}

func TestDraftNamesASkippedLesson(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "06:55")
	s.CheckIn(attendance.In, ani, budi, citra)
	s.At(monday, "08:49")
	e := maths(monday)
	e.Answers[ani] = Missing
	s.teach(e)

	s.At(monday, "10:20")
	rows := s.draft(inGroup(class7A)).Rows
	if seen := rows[0].Seen; seen.Code != attendance.Skipped || seen.Periods != "3–4" || rows[1].Seen.Code != 0 {
		t.Errorf("the rows are %+v", rows)
	}
}

func TestDraftFollowsTheLastLessonOfItsSubject(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "12:00")
	e := maths(monday)
	e.Topic, e.Answers = "Pecahan", map[uint64]Answer{ani: Missing, budi: Present, citra: NotPart}
	first := s.teach(e)
	s.teach(Entry{GroupID: class7B, Date: e.Date, First: "5", Subject: "Fisika", State: "cancelled"})
	e.Subject = "Agama"
	_, err := s.save(homeroom, e)
	s.Must(err)

	again := inGroup(class7A)
	again.HasPeriods = true
	again.First, again.Last = 4, 5
	if d := s.draft(again); d.Existing != first.ID {
		t.Errorf("the existing lesson is %d", d.Existing)
	}

	s.At(monday+1, "06:55")
	s.Do(attendance.Join{GroupID: class7A, Users: []uint64{dewi}, DayRange: (monday + 1).Onwards()})
	s.CheckIn(attendance.In, ani, budi, citra, dewi)
	d := s.draft(inGroup(class7A))
	wantSeats(t, d, "Ani present:present, Budi present:present, Citra present:not_part, Dewi present:present")
	if got := fmt.Sprintln(d.Title, d.LastTopic, d.Subjects); got != "Matematika Pecahan [Matematika Fisika Agama]\n" {
		t.Errorf("the draft has %s", got)
	}

	d, err = schooltest.Read(s.School, teacher, func(scope *access.Scope) (Draft, error) {
		return ReadDraft(scope, first.ID)
	})
	s.Must(err)
	wantSeats(t, d, "Ani absent:missing, Budi present:present, Citra unknown:not_part")
}

func TestFormOfAnOlderVersionIsRefused(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "12:00")
	first, e := s.teach(maths(monday)), maths(monday)
	e.ID, e.Seq = first.ID, first.Seq
	e.First, e.Last = "", ""
	e.From, e.Until = "8.30", "9:00"

	changed := s.teach(e)
	if changed.HasPeriods || changed.From.String() != "08:30" || changed.At != first.At {
		t.Errorf("the lesson is %+v", changed)
	}
	if _, err := s.save(admin, e); !problem.IsCode(err, "fact_changed") {
		t.Errorf("the older form: %v", err)
	}
}

func TestInvalidFormNamesItsField(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "12:00")
	for want, change := range map[string]func(*Entry){
		"date":  func(e *Entry) { e.Date = "besok" },
		"first": func(e *Entry) { e.First, e.Last = "tiga", "" },
		"last":  func(e *Entry) { e.Last = "2" },
		"from":  func(e *Entry) { e.Last = "9" },
		"seq":   func(e *Entry) { e.ID = 1 },
		"marks": func(e *Entry) { e.Answers[ani] = Unknown },
	} {
		e := maths(monday)
		change(&e)
		_, err := s.save(teacher, e)
		if got := fmt.Sprint(problem.Of(err).Fields); !strings.Contains(got, want) {
			t.Errorf("the fields are %s, want %s", got, want)
		}
	}
}

func (s *school) wantSuggestions(day attendance.Day, want ...string) {
	s.T.Helper()
	all, err := schooltest.Read(s.School, teacher, func(scope *access.Scope) ([]attendance.Lesson, error) {
		return Suggestions(scope, day)
	})
	s.Must(err)

	var got []string
	for _, l := range all {
		got = append(got, fmt.Sprint(l.From, " ", l.Title))
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("the suggestions for %s are %q, want %q", day, got, want)
	}
}

func TestLastTwoWeeksAreTheSuggestions(t *testing.T) {
	s := newSchool(t)
	task := func(day attendance.Day, period, subject string) Entry {
		return Entry{GroupID: class7B, Date: day.String(), First: period, Subject: subject, State: "task"}
	}
	s.At(monday, "12:00")
	s.teach(task(monday, "1", "Fisika"))
	s.teach(task(monday, "4", "Kimia"))

	s.At(monday+7, "12:00")
	s.teach(maths(monday + 7))
	substitute := task(monday+7, "6", "Agama")
	substitute.ForID = homeroom
	s.teach(substitute)

	s.At(monday+14, "09:00")
	s.wantSuggestions(monday + 11)
	s.wantSuggestions(monday+14, "07:15 Fisika", "08:45 Matematika")

	short := attendance.SpecialDay{Name: "Rapat", Dates: attendance.Dates{First: monday + 14, Last: monday + 14}}
	short.Sessions = []attendance.Hours{attendance.NewHours(7*60, 11*60)}
	s.Put(short)
	s.teach(task(monday+14, "1", "Fisika"))
	s.wantSuggestions(monday+14, "08:15 Matematika")

	short.Sessions, short.Groups = nil, []uint64{class7A}
	s.Put(short)
	s.wantSuggestions(monday + 14)
}

func TestTeacherPicksAnyClassAndAnElectiveAsASubstitute(t *testing.T) {
	s := newSchool(t)
	s.AddGroup("Guru", attendance.Department, []uint64{teacher}, coach) // It has no pupil to teach.
	s.AddGroup("Konseling", attendance.Department, []uint64{budi}, homeroom)
	s.At(monday, "09:00")
	s.enter(coach, entry(club, monday, "1", ani))
	for user, want := range map[uint64]string{
		teacher: "[{{1 7A} 0} {{2 7B} 0} {{3 Pramuka} 4}]",
		coach:   "[{{1 7A} 0} {{2 7B} 0} {{3 Pramuka} 0}]",
		admin:   "[{{1 7A} 0} {{2 7B} 0} {{5 Konseling} 0} {{3 Pramuka} 0}]",
		ani:     "[]",
	} {
		got, err := schooltest.Read(s.School, user, func(scope *access.Scope) ([]Offered, error) {
			return Groups(scope, monday)
		})
		if err != nil || fmt.Sprint(got) != want {
			t.Errorf("user %d has %v, want %s: %v", user, got, want, err)
		}
	}
}

func TestLessonsOfAPupilHaveNoOtherPupil(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "06:55")
	s.CheckIn(attendance.In, ani)
	s.At(monday, "12:00")
	e := maths(monday)
	e.Answers[ani] = Missing
	s.teach(e)

	ofAni := func(scope *access.Scope) ([]Marked, error) { return OfPupil(scope, ani, monday.Only().Widen(3)) }
	for _, user := range []uint64{ani, homeroom} {
		all, err := schooltest.Read(s.School, user, ofAni)
		want := []Mark{{ani, attendance.LessonMark{Code: attendance.Skipped}}}
		if err != nil || len(all) != 1 || len(all[0].Pupils()) != 0 || !slices.Equal(all[0].Marks, want) {
			t.Errorf("user %d has %+v: %v", user, all, err)
		}
	}
	for _, user := range []uint64{budi, teacher} {
		if _, err := schooltest.Read(s.School, user, ofAni); !problem.IsCode(err, problem.CodeForbidden) {
			t.Errorf("user %d: %v", user, err)
		}
	}
}
