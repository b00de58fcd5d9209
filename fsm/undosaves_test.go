package fsm

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// saveMarks saves the roll call of group 1 as a node would derive it: each mark replaces the pupil's earlier one.
func (c *client) saveMarks(day attendance.Day, marks map[uint64]attendance.Code) uint64 {
	c.t.Helper()
	roll := c.rollOf(day)
	roll.Call.IsObserved = true
	for _, user := range []uint64{2, 3} {
		stored, saw := c.marksOf(user, day), marks[user]
		if saw != 0 {
			for _, o := range stored {
				roll.Observations.Deleted = attendance.Union(roll.Observations.Deleted, []uint64{o.ID})
			}
			o := attendance.Observation{UserID: user, Day: day, Session: 1, Saw: saw, At: c.now, GroupID: 1}
			roll.Observations.Added = append(roll.Observations.Added, o)
		} else if len(stored) > 0 {
			saw = stored[0].Saw
		}
		if saw == attendance.Absent {
			roll.Call.Missing = append(roll.Call.Missing, user)
		} else if saw != 0 {
			roll.Call.Present = append(roll.Call.Present, user)
		}
	}
	return c.entered(roll)
}

func (c *client) marksOf(user uint64, day attendance.Day) attendance.Observations {
	c.t.Helper()
	return query(c, func(r *store.ReadTx) (attendance.Observations, error) { return r.Observations(user, day.Only()) })
}

// undoSave undoes one save, and reports whether that has reverted anything.
func (c *client) undoSave(seq uint64) bool {
	c.t.Helper()
	step := c.event(c.entered(attendance.Undo{Seq: seq, OneSave: true})).Detail.(attendance.UndoStep)
	if step.Act != seq || step.Kind != attendance.SaveAct {
		c.t.Errorf("the undo of save %d is %+v", seq, step)
	}
	return step.Reverted > 0
}

// wantMarks checks the marks of pupils 2 and 3, and that the roll call lists them accordingly.
func (c *client) wantMarks(day attendance.Day, want map[uint64]attendance.Code) {
	c.t.Helper()
	var call attendance.RollCall
	for _, f := range query(c, func(r *store.ReadTx) ([]attendance.Fact, error) { return r.RollCalls(1, day.Only()) }) {
		call = f.Content.(attendance.RollCall)
	}
	for _, user := range []uint64{2, 3} {
		marks := c.marksOf(user, day)
		if len(marks) != min(1, int(want[user])) || len(marks) == 1 && marks[0].Saw != want[user] {
			c.t.Fatalf("pupil %d has the marks %+v, want %s", user, marks, want[user])
		}
		if slices.Contains(call.Missing, user) != (want[user] == attendance.Absent) ||
			slices.Contains(call.Present, user) != want[user].IsAttending() {
			c.t.Fatalf("pupil %d is %s, but the roll call is %+v", user, want[user], call)
		}
	}
}

// Saves and their undos alternate at random. Each pupil then has the mark of the newest save about her that is not
// undone, and the undo of the whole roll call leaves nothing.
func TestRandomSavesAreUndoneInAnyOrder(t *testing.T) {
	type save struct {
		seq   uint64
		marks map[uint64]attendance.Code
	}
	codes := []attendance.Code{0, 0, attendance.Present, attendance.Late, attendance.Absent}
	first := number(t, "HADIR_SEED")
	for seed := first; seed < first+max(60, number(t, "HADIR_CASES")/50); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(uint64(seed), 8))
			c, day := newTrip(t)
			before := c.school()
			var saves []save
			want := make(map[uint64]attendance.Code)
			for range 14 {
				if i := r.IntN(2*len(saves) + 1); i >= len(saves) {
					marks := map[uint64]attendance.Code{2: codes[r.IntN(len(codes))], 3: codes[r.IntN(len(codes))]}
					seq := c.saveMarks(day, marks)
					if marks[2] == 0 && marks[3] == 0 { // The save confirms those who are present.
						marks = maps.Clone(want)
						maps.DeleteFunc(marks, func(_ uint64, code attendance.Code) bool { return !code.IsAttending() })
					}
					saves = append(saves, save{seq, marks})
				} else if c.undoSave(saves[i].seq) {
					saves = slices.Delete(saves, i, i+1)
				}

				clear(want)
				for _, s := range saves {
					for user, code := range s.marks {
						if code != 0 {
							want[user] = code
						}
					}
				}
				c.wantMarks(day, want)
			}

			if len(saves) > 0 {
				c.wantUndo(saves[r.IntN(len(saves))].seq, "")
			}
			c.wantSchool(before)
		})
	}
}

func TestUndoOfTheLastSaveRestoresTheVersionBefore(t *testing.T) {
	c, day := newTrip(t)
	c.saveMarks(day, map[uint64]attendance.Code{2: attendance.Present, 3: attendance.Absent})
	before := c.school()
	c.undoSave(c.saveMarks(day, map[uint64]attendance.Code{2: attendance.Absent}))
	c.wantSchool(before)
	c.refused(attendance.Undo{Seq: c.meta().Seq - 1}, attendance.UnknownSeq) // The restored version is not an act.
	c.wantValidBackup()
}

func TestTimeCorrectionSkipsASaveThatWasUndoneAlone(t *testing.T) {
	w := newWeek(t, 2)
	w.setClock(w.zone.At(w.monday, 6*60+50))
	wrong := w.saveMarks(w.monday, map[uint64]attendance.Code{2: attendance.Absent})
	kept := w.saveMarks(w.monday, map[uint64]attendance.Code{3: attendance.Present})
	w.undoSave(wrong)
	w.misdateTuesday(func() { w.saveMarks(w.monday, map[uint64]attendance.Code{2: attendance.Late}) }).carryOut()

	if marks := w.marksOf(2, w.monday); len(marks) > 0 {
		t.Errorf("the undone mark is back: %+v", marks)
	}
	w.refused(attendance.Undo{Seq: kept, OneSave: true}, attendance.UnknownSeq)
}

func TestTimeCorrectionMovesNoMarkThatASaveRepeatsFromAnUndoneOne(t *testing.T) {
	w := newWeek(t, 2)
	w.misdateTuesday(func() {
		wrong := w.saveMarks(w.monday, map[uint64]attendance.Code{2: attendance.Absent})
		w.saveMarks(w.monday, map[uint64]attendance.Code{3: attendance.Present})
		w.undoSave(wrong)
	}).carryOut()
	w.wantMarks(w.monday+1, map[uint64]attendance.Code{3: attendance.Present})
}

// A time correction stores notes without a key, and so does this entry. Release 0.9.0 refuses the undo of such a note
// if the sender's next event follows in the same entry.
func TestStoredLogRefusesTheUndoOfAKeylessNoteWithinAnEntry(t *testing.T) {
	c, day := newTrip(t)
	c.level = attendance.UndoLevel
	first := c.meta().Seq + 1
	c.do(sickOn(2, day, attendance.Approved), sickOn(3, day, attendance.Approved))
	if a, b := c.event(first), c.event(first+1); a.Index != b.Index || a.Key != "" {
		t.Fatalf("the events are %+v and %+v, want one entry without keys", a, b)
	}
	c.refused(attendance.Undo{Seq: first}, attendance.UnknownSeq)
	c.wantUndo(first+1, "")
}
