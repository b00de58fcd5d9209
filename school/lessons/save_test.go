package lessons

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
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
		return scope.FactsAbout(user, attendance.Always())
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
	wantSeats(t, s.draft(inGroup(class7A)), "Ani absent:missing, Budi absent:missing, Citra absent:missing")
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

func TestRollCallOfALessonCountsThoseInAnotherRoom(t *testing.T) {
	s := newSchool(t)
	s.At(monday, "07:20")
	choir := Entry{GroupID: club, Date: monday.String(), First: "1", Subject: "Paduan suara"}
	choir.Answers = map[uint64]Answer{ani: Present}
	_, err := s.save(coach, choir)
	s.Must(err)

	e := maths(monday)
	e.First, e.Last = "1", ""
	e.Answers = map[uint64]Answer{ani: Missing, budi: Missing, citra: Present}
	e.AsRoll = true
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
	s.wantRefused(e, "present")
	e.ForID, e.Answers[budi] = coach, NotPart
	s.wantRefused(e, "for_id")
}
