package past

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// A property test in package register checks that the cached attendance codes are correct.
func TestEventDiscardsOnlyTheDaysThatItMayChange(t *testing.T) {
	s := schooltest.NewAt(t, attendance.DefaultParams().Zone.At(schooltest.Monday-1, 12*60).Time())
	first := s.Today()
	today := first + 30
	s.AddGroup("7A", attendance.Class, []uint64{s.AddUser("Ani", attendance.Student)})
	s.AddSchedule(0, facts.UsualWeek())
	s.At(today, "18:00")

	var x Index
	// read returns the number of days that the events have left.
	read := func() (kept int) {
		t.Helper()
		s.Must(s.State.View(func(tx *store.ReadTx) error {
			if err := x.follow(tx); err != nil {
				return err
			}
			kept = len(x.people[1].Letters)
			_, err := x.Read(tx, []uint64{1}, attendance.DayRange{Since: first, Until: today + 1}, s.Now())
			return err
		}))
		return kept
	}
	note := func(id uint64, day attendance.Day, state attendance.NoteState) attendance.Body {
		dates := attendance.Dates{First: day, Last: day}
		return attendance.PutFact{ID: id, Content: attendance.Note{
			UserID: 1, Dates: dates, Code: attendance.Sick, State: state,
		}}
	}

	read()
	var last attendance.Outcome
	for _, step := range []struct {
		name string
		body attendance.Body
		kept int
	}{
		{"an arrival", attendance.CheckIn{UserID: 1, Kind: attendance.In}, 28},
		{"a departure", attendance.CheckIn{UserID: 1, Kind: attendance.Out}, 28},
		{"a request for today", note(0, today, attendance.Requested), 28},
		{"its approval", note(1, today, attendance.Approved), 28},
		{"a note for last week", note(0, today-7, attendance.Approved), 22},
		{"its move to today", note(2, today, attendance.Approved), 21},
		{"a new name", attendance.PutUser{UserID: 1, Name: "Ani Lestari"}, 28},
		{"a new role", attendance.PutUser{UserID: 1, Role: attendance.Teacher}, 0},
		{"a name after that", attendance.PutUser{UserID: 1, Name: "Ani"}, 28},
		{"a name with the old role", attendance.PutUser{UserID: 1, Name: "Anita", Role: attendance.Student}, 0},
		{"a deactivation", attendance.DeactivateUser{UserID: 1}, 0},
		{"an activation", attendance.PutUser{UserID: 1, Active: new(true)}, 0},
	} {
		if put, ok := step.body.(attendance.PutFact); ok && put.ID != 0 {
			put.Seq = last.Seq
			step.body = put
		}
		last = s.Do(step.body)
		if kept := read(); kept != step.kept {
			t.Errorf("%s leaves %d days, want %d", step.name, kept, step.kept)
		}
	}
}
