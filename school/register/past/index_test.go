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
			kept = len(x.people[1].Codes)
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

func TestReadThatAnEventOvertakesIsNotCached(t *testing.T) {
	s := schooltest.NewAt(t, attendance.DefaultParams().Zone.At(schooltest.Monday-1, 12*60).Time())
	days := attendance.DayRange{Since: s.Today(), Until: s.Today() + 31}
	users := []uint64{s.AddUser("Ani", attendance.Student)}
	s.AddGroup("7A", attendance.Class, users)
	s.AddSchedule(0, facts.UsualWeek())
	s.At(days.Until-1, "18:00")
	sick := attendance.Note{
		UserID: users[0], Dates: attendance.Dates{First: days.Since + 2, Last: days.Since + 2},
		Code: attendance.Sick, State: attendance.Approved,
	}

	for _, c := range []struct {
		name string
		body attendance.Body
		kept int
	}{
		{"an arrival", attendance.CheckIn{UserID: users[0], Kind: attendance.In}, 28},
		{"a note for a past day", attendance.PutFact{Content: sick}, 0},
	} {
		var x Index
		var p readPlan
		var evaluated []store.UserCodes
		s.Must(s.State.View(func(tx *store.ReadTx) (err error) {
			p, err = x.plan(tx, users, days, s.Now())
			if err != nil {
				return err
			}
			evaluated, err = tx.Turnouts(p.open, s.Now()).Codes(users)
			return err
		}))

		s.Do(c.body)
		s.Must(s.State.View(x.follow))
		x.complete(p, evaluated, days)
		if kept := len(x.people[users[0]].Codes); kept != c.kept {
			t.Errorf("%s leaves %d days in the cache, want %d", c.name, kept, c.kept)
		}
	}
}
