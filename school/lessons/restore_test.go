package lessons

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestOnlyALessonAfterARestoreConfirmsAnEarlierAbsence(t *testing.T) {
	s := newSchool(t)
	missBudi := func(period string, isUnsure bool) {
		t.Helper()
		e := maths(monday)
		e.First, e.Last = period, period
		e.Answers[budi] = Missing
		want := attendance.LessonMark{Code: attendance.Absent, Unsure: isUnsure}
		if got := s.teach(e).Marks[1].LessonMark; got != want {
			t.Errorf("period %s: got %+v, want %+v", period, got, want)
		}
	}

	s.At(monday, "08:10")
	missBudi("2", false)
	backup := s.Entries()
	s.At(monday, "10:20")
	s.Restore(backup)
	missBudi("3", true) // It has ended at 09:30.
	missBudi("5", false)
}
