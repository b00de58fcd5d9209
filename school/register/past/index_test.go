package past

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/exporttest"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/store"
)

// That the kept letters are right is a property in package register.
func TestEventDiscardsOnlyTheDaysThatItMayChange(t *testing.T) {
	s, err := exporttest.New(t.TempDir(), "n1")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	var last attendance.Outcome
	do := func(bodies ...attendance.Body) {
		t.Helper()
		outcomes, err := s.Do(bodies...)
		if err != nil || outcomes[len(bodies)-1].Status == attendance.RejectedStatus {
			t.Fatalf("%+v: %v", outcomes, err)
		}
		last = outcomes[0]
	}
	first := attendance.UTCDay(s.Now())
	today := first + 30
	do(attendance.SetLevel{Level: attendance.Level},
		attendance.PutUser{Name: "Ani", Role: attendance.Student, Active: new(true)},
		attendance.PutGroup{Name: "7A", Kind: attendance.Class, AddMembers: []uint64{1}},
		attendance.PutFact{Content: facts.NewSiteSchedule(attendance.Version{Since: first, Week: facts.UsualWeek()})},
		attendance.PutFact{Content: facts.SiteAssignment(1)})
	s.Advance(30*24*time.Hour - 12*time.Hour)
	do(attendance.BeginDay{})

	var x Index
	// read returns the number of days that the events have left.
	read := func() (kept int) {
		t.Helper()
		if _, err := s.Read(t.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
			if err := x.follow(tx); err != nil {
				return err
			}
			kept = len(x.people[1].Letters)
			_, err := x.Read(tx, []uint64{1}, attendance.Period{Since: first, Until: today + 1}, s.Now())
			return err
		}); err != nil {
			t.Fatal(err)
		}
		return kept
	}
	note := func(id uint64, day attendance.Day, state attendance.NoteState) attendance.Body {
		dates := attendance.Dates{First: day, Last: day}
		return attendance.PutFact{ID: id, Content: attendance.Note{
			UserID: 1, Dates: dates, Code: attendance.Sick, State: state,
		}}
	}

	read()
	for _, step := range []struct {
		name string
		body attendance.Body
		kept int
	}{
		{"an arrival", attendance.CheckIn{UserID: 1, Kind: attendance.In}, 28},
		{"a departure", attendance.CheckIn{UserID: 1, Kind: attendance.Out}, 28},
		{"a request for today", note(0, today, attendance.Requested), 28},
		{"its approval", note(1, today, attendance.Approved), 28},
		{"a note for last week", note(0, today-7, attendance.Approved), 21},
		{"its move to today", note(2, today, attendance.Approved), 21},
		{"a change of the pupil", attendance.PutUser{UserID: 1, Role: attendance.Teacher}, 0},
	} {
		if put, ok := step.body.(attendance.PutFact); ok && put.ID != 0 {
			put.Seq = last.Seq
			step.body = put
		}
		do(step.body)
		if kept := read(); kept != step.kept {
			t.Errorf("%s leaves %d days, want %d", step.name, kept, step.kept)
		}
	}
}
