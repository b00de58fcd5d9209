package lessons

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// setSessions replaces the sessions of the school on Monday.
func (s *school) setSessions(sessions ...attendance.Hours) {
	s.T.Helper()
	dates := attendance.Dates{First: monday, Last: monday}
	s.Put(attendance.SpecialDay{Name: "Kemah", Dates: dates, Sessions: sessions})
}

// approveRequests approves all requests of a pupil.
func (s *school) approveRequests(user uint64) {
	s.T.Helper()
	all, err := schooltest.Read(s.School, admin, func(scope *access.Scope) ([]attendance.Fact, error) {
		scope.MarkChecked()
		return unchecked.Tx(scope).FactsAbout(user, attendance.Always())
	})
	s.Must(err)

	for _, f := range all {
		if n, ok := f.Content.(attendance.Note); ok && n.State == attendance.Requested {
			n.State = attendance.Approved
			s.Do(attendance.PutFact{ID: f.ID, Seq: f.Seq, Content: n})
		}
	}
}

// wantMarks checks the marks of a lesson, by user.
func (s *school) wantMarks(id uint64, want ...attendance.Code) {
	s.T.Helper()
	m, err := schooltest.Read(s.School, admin, func(scope *access.Scope) (Marked, error) { return Find(scope, id) })
	s.Must(err)

	var got []attendance.Code
	for _, mark := range m.Marks {
		got = append(got, mark.Code)
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("the marks are %v, want %v", got, want)
	}
}

// wantRefused checks that the teacher's form is refused for a field.
func (s *school) wantRefused(e Entry, field string) {
	s.T.Helper()
	_, err := s.save(teacher, e)
	if err == nil || !strings.Contains(fmt.Sprint(problem.Of(err).Fields), field) {
		s.T.Errorf("the error is %v, want one for %s", err, field)
	}
}

func TestRequestAfterMidnightIsForTheNight(t *testing.T) {
	s := newSchool(t)
	s.setSessions(attendance.NewHours(22*60, 28*60))
	s.At(monday, "21:55")
	s.CheckIn(attendance.In, ani, citra)

	s.At(monday+1, "01:30")
	e := maths(monday + 1)
	e.First, e.Last = "", ""
	e.From, e.Until = "01:00", "02:00"
	e.Answers = map[uint64]Answer{ani: Excused, budi: Sick, citra: Missing}
	saved := s.teach(e)
	s.wantMarks(saved.ID, attendance.Skipped, attendance.Absent, attendance.Skipped)

	s.approveRequests(ani)
	s.approveRequests(budi)
	s.wantMarks(saved.ID, attendance.Excused, attendance.Sick, attendance.Skipped)

	s.At(monday+1, "09:00")
	wantSeats(t, s.draft(inGroup(class7A)), "Ani unknown:, Budi unknown:, Citra unknown:")
}

func TestNoteForTheOtherSessionReplacesNoRequest(t *testing.T) {
	s := newSchool(t)
	s.setSessions(attendance.NewHours(7*60, 12*60), attendance.NewHours(13*60, 17*60))
	afternoon := attendance.Note{UserID: ani, Dates: attendance.Dates{First: monday, Last: monday}, Session: 2}
	afternoon.Code, afternoon.State = attendance.Excused, attendance.Approved
	s.Put(afternoon)

	s.At(monday, "09:00")
	e := maths(monday)
	e.Answers = map[uint64]Answer{ani: Sick}
	saved := s.teach(e)

	s.approveRequests(ani)
	s.wantMarks(saved.ID, attendance.Sick)
}

func TestPresentMarkInAnotherRoomOverridesAnAbsentMark(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "07:20")
	choir := Entry{GroupID: class7A, Date: monday.String(), First: "1", Subject: "Paduan suara"}
	choir.Answers = map[uint64]Answer{ani: Present}
	_, err := s.save(coach, choir)
	s.Must(err)

	e := maths(monday)
	e.First, e.Last = "1", ""
	e.Answers = map[uint64]Answer{ani: Missing, budi: Missing, citra: Present}
	s.teach(e)

	s.At(monday, "09:00")
	wantSeats(t, s.draft(inGroup(class7A)), "Ani present:present, Budi absent:missing, Citra present:present")
}

func TestChangeToAPeriodWithoutBellsNeedsTimes(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "12:00")
	first, e := s.teach(maths(monday)), maths(monday)
	e.ID, e.Seq = first.ID, first.Seq

	e.Last = "9"
	s.wantRefused(e, "from")
	e.From = "08:45"
	s.wantRefused(e, "until")
}

func TestErasedPeopleStayInLessonsAndJoinNone(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "12:00")
	e := maths(monday)
	e.ForID = coach
	first := s.teach(e)

	s.At(monday+2, "12:00")
	for _, user := range []uint64{budi, coach} {
		s.Do(attendance.DeactivateUser{UserID: user})
		s.Do(attendance.EraseUser{UserID: user})
	}
	e.ID, e.Seq = first.ID, first.Seq
	s.teach(e)

	e = maths(monday + 1)
	e.ForID = coach
	s.wantRefused(e, "for_id")
	e.ForID = 0
	if skipped := e.Skipped(s.teach(e).Lesson); !slices.Equal(skipped, []uint64{budi}) {
		t.Errorf("the lesson has skipped %v, want Budi", skipped)
	}
}

// wantCodes checks the attendance codes of Ani, Budi and Citra on Monday.
func (s *school) wantCodes(want string) {
	s.T.Helper()
	evaluated, err := schooltest.Read(s.School, admin, func(scope *access.Scope) ([]store.UserCodes, error) {
		scope.MarkChecked()
		return unchecked.Tx(scope).Turnouts(monday.Only(), attendance.MaxMillis).Codes([]uint64{ani, budi, citra})
	})
	s.Must(err)
	if got := fmt.Sprint(evaluated[0].Codes[0][0], evaluated[1].Codes[0][0], evaluated[2].Codes[0][0]); got != want {
		s.T.Errorf("the letters are %s, want %s", got, want)
	}
}

func TestAttendanceCodesFollowALessonThatIsChangedMovedAndDeleted(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "08:49")
	e := maths(monday)
	e.Answers[budi] = Missing
	saved := s.teach(e)
	s.wantCodes("present absent present")

	e.ID, e.Seq = saved.ID, saved.Seq
	e.Answers = map[uint64]Answer{ani: Missing, budi: Late, citra: NotPart}
	saved = s.teach(e)
	s.wantCodes("absent late unknown")

	s.At(monday+1, "08:49")
	for _, step := range []struct {
		day  attendance.Day
		want string
	}{{monday + 1, "unknown unknown unknown"}, {monday, "absent late unknown"}} {
		e.Seq, e.Date = saved.Seq, step.day.String()
		saved = s.teach(e)
		s.wantCodes(step.want)
	}

	s.Must(Delete(t.Context(), s.Caller(teacher), "delete", saved.ID))
	s.wantCodes("unknown unknown unknown")
}

func TestMovedLessonLeavesWhatAnotherLessonSaw(t *testing.T) {
	for name, move := range map[string]func(*Entry){
		"to later hours": func(e *Entry) { e.First, e.Last = "7", "8" },
		"to the evening": func(e *Entry) { e.From, e.Until = "18:00", "18:30" },
		"to another day": func(e *Entry) { e.Date = (monday + 1).String() },
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			first, second := maths(monday), maths(monday)
			first.First, first.Last = "1", "2"
			first.Answers[budi], second.Answers[budi] = Missing, Missing
			s.At(monday, "08:05")
			saved := s.teach(first)
			s.At(monday, "08:49")
			s.teach(second)

			s.At(monday+1, "08:49")
			first.ID, first.Seq = saved.ID, saved.Seq
			move(&first)
			s.teach(first)
			s.wantCodes("present absent present")
		})
	}
}

func TestTakingBackAPresentMarkRemovesItsEvidence(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "08:47")
	e := maths(monday)
	saved := s.teach(e)

	s.At(monday, "08:49")
	draft, err := schooltest.Read(s.School, teacher, func(scope *access.Scope) (Draft, error) {
		return ReadDraft(scope, saved.ID)
	})
	s.Must(err)
	if got := draft.Rows[0].Mark.Code; got != attendance.Absent {
		t.Errorf("the form offers %s, want absent", got)
	}

	e.ID, e.Seq = saved.ID, saved.Seq
	e.Answers[ani], e.Answers[budi] = Missing, Sick
	s.teach(e)
	s.approveRequests(budi)
	s.wantMarks(saved.ID, attendance.Absent, attendance.Sick, attendance.Present)
	s.wantCodes("absent sick present")
}

func TestLessonKeepsTheAttendanceCodesOfAClosedMonth(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "08:49")
	e := maths(monday)
	e.Answers = map[uint64]Answer{ani: Present, budi: Missing}
	first := s.teach(e)

	s.At(monday+1, "09:00")
	s.Put(attendance.Closing{GroupID: class7A, Month: monday.Month().Since, Revision: 1, Name: "7A"})
	e.First, e.Last = "5", ""
	e.Answers = map[uint64]Answer{budi: Present, citra: Missing}
	s.teach(e)
	s.Must(Delete(t.Context(), s.Caller(teacher), "delete", first.ID))
	s.wantCodes("present absent unknown")
}

func TestLessonThatWaitedBeyondTheClosingOfItsMonthIsRefused(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "08:49")
	e := maths(monday)
	e.TakenAt = s.Now()

	s.At(monday+1, "09:00")
	s.Put(attendance.Closing{GroupID: class7A, Month: monday.Month().Since, Revision: 1, Name: "7A"})
	if _, err := Save(t.Context(), s.Caller(teacher), "waited", e); !problem.IsCode(err, problem.CodeMonthClosed) {
		t.Errorf("the error is %v, want month_closed", err)
	}
	e.TakenAt = s.Now()
	s.teach(e)
}
