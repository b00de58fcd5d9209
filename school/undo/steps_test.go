package undo_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/undo"
	"github.com/hadir-school/hadir/store"
)

// lastMonday is the last day of November.
const lastMonday = monday + 7

// anisNote returns Ani's sick note for some days from lastMonday on.
func anisNote(length attendance.Day) attendance.Note {
	days := attendance.Dates{First: lastMonday, Last: lastMonday + length - 1}
	return attendance.Note{UserID: ani, Dates: days, Code: attendance.Sick, State: attendance.Approved}
}

// edit replaces the note that a decision has stored.
func (s school) edit(user uint64, stored attendance.Outcome, n attendance.Note) attendance.Outcome {
	return s.DoAs(by(user), attendance.PutFact{ID: stored.ID, Seq: stored.Seq, Content: n})
}

func (s school) hasNote(id uint64) bool {
	s.T.Helper()
	err := s.State.View(func(tx *store.ReadTx) error {
		_, err := tx.Fact(attendance.NoteFact, id)
		return err
	})
	if errors.Is(err, store.ErrNotFound) {
		return false
	}
	s.Must(err)
	return true
}

// The note reaches from the closed November into December, where the teacher has extended it.
func TestTwoUndosAtOnceLeaveAClosedMonthAlone(t *testing.T) {
	s := setUp(schooltest.New(t))
	note := s.DoAs(by(teacher), attendance.PutFact{Content: anisNote(3)})
	s.closeNovember()
	extension := s.edit(teacher, note, anisNote(4))

	s.Meanwhile(func() { t.Error("the undo of a changed note has proposed a command") })
	done, err := s.carryOut(teacher, note.Seq, "")
	if err != nil || done.IsUndone() || done.Reverted() != 0 {
		t.Fatalf("got %+v, %v, want a note that stays", done, err)
	}

	var second error
	s.Meanwhile(func() { second = s.run(teacher, note.Seq, "") })
	s.Must(errors.Join(s.run(teacher, extension.Seq, ""), second))
	if err := s.run(teacher, note.Seq, ""); !problem.IsCode(err, problem.CodeMonthClosed) || !s.hasNote(note.ID) {
		t.Errorf("got %v, want month_closed and a stored note", err)
	}
}

func TestUndoIsCheckedAgainAfterItsMonthIsClosed(t *testing.T) {
	s := setUp(schooltest.New(t))
	note := s.DoAs(by(teacher), attendance.PutFact{Content: anisNote(3)})
	s.At(monday+9, "06:00")

	s.Meanwhile(s.closeNovember)
	if err := s.run(teacher, note.Seq, ""); !problem.IsCode(err, problem.CodeMonthClosed) || !s.hasNote(note.ID) {
		t.Errorf("got %v, want month_closed and a stored note", err)
	}
}

func TestNoteIsCheckedAgainAfterItsMonthIsClosed(t *testing.T) {
	s := setUp(schooltest.New(t))
	s.At(monday+9, "06:00")

	s.Meanwhile(s.closeNovember)
	_, err := facts.Replace(t.Context(), s.Caller(teacher), "key", 0, anisNote(1))
	if !problem.IsCode(err, problem.CodeMonthClosed) {
		t.Errorf("got %v, want month_closed", err)
	}
}

func TestGroupLeaveIsCheckedAgainAfterItsMonthIsClosed(t *testing.T) {
	s := setUp(schooltest.New(t))
	s.At(monday+9, "06:00")
	body := input.ParseBody([]byte(`{"user_ids":[4,5],"first":"2026-11-30","code":"on_duty"}`), nil)

	s.Meanwhile(s.closeNovember)
	_, err := facts.PutBatch(t.Context(), s.Caller(teacher), "key", 0, body)
	if !problem.IsCode(err, problem.CodeMonthClosed) {
		t.Errorf("got %v, want month_closed", err)
	}
}

func TestUndoAboutAnErasedPupilRevisesHerMonth(t *testing.T) {
	s := setUp(schooltest.New(t))
	note := s.DoAs(by(teacher), attendance.PutFact{Content: anisNote(1)})
	s.closeNovember()
	s.Do(attendance.DeactivateUser{UserID: ani}, attendance.EraseUser{UserID: ani})

	s.Must(s.run(admin, note.Seq, "wrong pupil"))
	if all := s.revisions(classA); len(all) != 2 {
		t.Errorf("got %d revisions, want 2", len(all))
	}
}

func TestClosingContainsANoteThatHasComeFirst(t *testing.T) {
	s := setUp(schooltest.New(t))
	s.Meanwhile(func() { s.Put(anisNote(1)) })
	s.closeNovember()
	if all := s.revisions(classA); len(all) != 1 {
		t.Errorf("got %d revisions, want 1", len(all))
	}
}

func TestUndoReportsANoteThatAnEditHasKept(t *testing.T) {
	s := setUp(schooltest.New(t))
	note := s.DoAs(by(teacher), attendance.PutFact{Content: anisNote(1)})

	s.Meanwhile(func() { s.edit(admin, note, anisNote(2)) })
	done, err := s.carryOut(teacher, note.Seq, "")
	want := undo.Change{What: undo.Note, UserID: ani, Stays: true}
	if err != nil || done.IsUndone() || len(done.Changes) != 1 || done.Changes[0] != want || !s.hasNote(note.ID) {
		t.Errorf("got %+v, %v, want a note that stays", done, err)
	}
}

// importPeople imports an administrator and so many pupils that the undo reaches her in its third step.
func (s school) importPeople() (seq uint64) {
	c := s.Caller(admin)
	c.IsSelf(admin)
	c.BeginAct(attendance.ImportAct, "job")
	for i := range 120 {
		put := attendance.PutUser{Name: fmt.Sprint("Person ", i), Role: attendance.Student, Active: new(true)}
		if i == 0 {
			put.Role = attendance.Admin
		}
		result, err := c.Step(s.T.Context(), put)
		s.Must(err)
		seq = result.Outcome.Seq
	}
	return seq
}

// withAPIToken returns the caller with a new API token of the administrator.
func (s school) withAPIToken() *access.Caller {
	secret, hash, err := access.NewDeviceSecret(rand.Reader)
	s.Must(err)
	s.DoAs(by(admin), attendance.PutToken{Name: "Script", Hash: hash[:], Scope: attendance.APIScope})

	callers := access.Callers{Cluster: s.Cluster}
	c, err := callers.ByToken(s.T.Context(), secret, access.Purpose{Access: access.Admins}, s.Now())
	s.Must(err)
	return c
}

func TestUndoReportsTheChangesOfAllSteps(t *testing.T) {
	s := setUp(schooltest.New(t))
	done, err := s.carryOut(admin, s.importPeople(), "")
	if err != nil || !done.IsUndone() || done.Reverted() != 120 {
		t.Errorf("got %d reverted changes, undone: %t, %v", done.Reverted(), done.IsUndone(), err)
	}
}

func TestAPITokenIsRefusedBeforeTheFirstStep(t *testing.T) {
	s := setUp(schooltest.New(t))
	seq := s.importPeople()
	c := s.withAPIToken()

	before := s.Entries()
	_, err := undo.Run(t.Context(), c, "key", undo.Request{Seq: seq})
	if !problem.IsCode(err, problem.Of(access.ErrNeedsSignIn).Code) || s.Entries() != before {
		t.Errorf("got %v and %d log entries, want needs_session and none", err, s.Entries()-before)
	}
}

func TestErasureReachesTheReasonOfAnUndo(t *testing.T) {
	const reason = "Ani was in hospital"
	trip := attendance.Note{Dates: anisNote(1).Dates, Code: attendance.OnDuty, State: attendance.Approved}
	for name, act := range map[string]attendance.Body{
		"note":        attendance.PutFact{Content: anisNote(1)},
		"group leave": attendance.PutBatch{Note: trip, Users: []uint64{ani}},
	} {
		s := setUp(schooltest.New(t))
		seq := s.DoAs(by(teacher), act).Seq
		s.closeNovember()
		s.Must(s.run(admin, seq, reason))
		if got := s.newestReason(); got != reason {
			t.Errorf("%s: the revision shows the reason %q", name, got)
		}

		s.Do(attendance.DeactivateUser{UserID: ani}, attendance.EraseUser{UserID: ani})
		s.Must(s.State.View(func(tx *store.ReadTx) error {
			for seq := uint64(1); seq <= tx.Meta().Seq; seq++ {
				stored, err := tx.EventBytes(seq)
				s.Must(err)
				if bytes.Contains(stored, []byte(reason)) {
					t.Errorf("%s: event %d still has the reason", name, seq)
				}
			}
			return nil
		}))
	}
}
