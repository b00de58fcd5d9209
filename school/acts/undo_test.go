package acts

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/undo"
)

func TestResumedImportAndItsUndoAreOneRowEach(t *testing.T) {
	s := newSchool(t)
	for _, clock := range []string{"07:00", "08:00"} { // Each run of the job has keys of its own.
		s.At(schooltest.Monday, clock)
		c := s.caller(ratna)
		c.BeginAct(attendance.ImportAct, "job")
		for i := range 30 {
			s.step(c, attendance.PutUser{Name: fmt.Sprint(clock, i), Role: attendance.Student, Active: new(true)})
		}
	}
	const imported = "Ratna imported the data of 60 people | added 60 people"
	s.want(changes, imported)

	seq := s.page(Query{Kind: Changes, Limit: 1}).Rows[0].Undo
	_, err := undo.Run(t.Context(), s.Caller(ratna), "undo", undo.Request{Seq: seq})
	s.Must(err)
	s.want(Query{Kind: People}, imported, "Ratna undid an import | by Ratna on 23 Nov | 60 changes")
	rows := s.page(Query{Kind: Changes, Limit: 2}).Rows
	if rows[0].Undo != 0 || rows[1].Undo != 0 || !rows[1].IsUndone {
		t.Errorf("the rows offer the undos %d and %d, want none, and an undone import", rows[0].Undo, rows[1].Undo)
	}
}

func TestUndoneCheckInIsOneRow(t *testing.T) {
	s := newSchool(t)
	teacher := attendance.Principal{Kind: attendance.UserPrincipal, ID: agus}
	entry := s.DoAs(teacher, attendance.CheckIn{UserID: ani, Kind: attendance.In})
	s.begin = s.Meta().Seq
	s.do(ratna, attendance.Undo{Seq: entry.Seq, Reason: "wrong pupil"})
	s.want(changes, "Ratna undid an entry | Ani | by Agus on 23 Nov | 1 change | “wrong pupil”")
}
