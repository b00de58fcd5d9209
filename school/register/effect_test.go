package register

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/longtest"
)

type userDay struct {
	user uint64
	day  attendance.Day
}

// evaluation contains the marks of a user's day, and the attendance codes, which also depend on the classmates.
type evaluation struct {
	marks []attendance.Mark
	codes attendance.DayCodes
}

// evaluateAll computes all pupils' attendance on some days, as of a fixed time.
func (x *indexes) evaluateAll(
	tx *store.ReadTx, days attendance.DayRange, asOf attendance.Millis,
) map[userDay]evaluation {
	evaluated, err := tx.Turnouts(days, asOf).Codes([]uint64{2, 3, 4, 5, 6, 7, 8, 9})
	x.Must(err)
	all := make(map[userDay]evaluation)
	for _, j := range evaluated {
		for i, codes := range j.Codes {
			day := days.Since + attendance.Day(i)
			marks := attendance.Evaluate(j.Facts, day, asOf).Marks
			for i := range marks {
				marks[i].Flags &^= attendance.ClaimPending
			}
			all[userDay{j.User.ID, day}] = evaluation{marks, codes}
		}
	}
	return all
}

// rareEvent returns a change of people or groups that the other generators lack.
func (x *indexes) rareEvent() attendance.Body {
	day := x.Today() - attendance.Day(x.IntN(8))
	leaving := attendance.DayRange{Since: day, Until: day}
	return pick[attendance.Body](x.school,
		attendance.PutUser{UserID: x.pupil(), Role: pick(x.school, attendance.Student, attendance.Teacher)},
		attendance.PutGroup{GroupID: x.class(), Kind: pick(x.school, attendance.Class, attendance.Department)},
		attendance.PutGroup{Name: "New", Kind: attendance.Class, AddMembers: []uint64{x.pupil()}},
		attendance.Join{GroupID: x.class(), Users: []uint64{x.pupil()}, DayRange: day.Onwards()},
		attendance.Join{GroupID: x.class(), Users: []uint64{x.pupil()}, DayRange: leaving},
		attendance.Promote{From: 2, To: 3, On: day}, attendance.UndoPromotion{From: 2},
	)
}

// checkEffects applies a command, and fails if a computed result changes outside the effects of its events.
func (x *indexes) checkEffects(body attendance.Body) {
	days := attendance.DayRange{Since: x.Today() - 18, Until: x.Today() + 3}
	asOf := x.Now()
	var before map[userDay]evaluation
	var seq uint64
	x.Must(x.State.View(func(tx *store.ReadTx) error {
		before, seq = x.evaluateAll(tx, days, asOf), tx.Meta().Seq
		return nil
	}))

	x.Try(body)
	x.Must(x.State.View(func(tx *store.ReadTx) error {
		var effects []attendance.Effect
		for seq++; seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			x.Must(err)
			effect := e.Effect(x.zone)
			effect.Users, err = tx.UsersOf(effect)
			x.Must(err)
			effects = append(effects, effect)
		}

		for at, after := range x.evaluateAll(tx, days, asOf) {
			isOwn := !reflect.DeepEqual(after.marks, before[at].marks)
			if !isOwn && after.codes == before[at].codes {
				continue
			}
			x.seen[fmt.Sprintf("own %t", isOwn)]++
			if !slices.ContainsFunc(effects, func(e attendance.Effect) bool {
				return e.Codes && e.Days.Has(at.day) && (!isOwn || e.Everyone || slices.Contains(e.Users, at.user))
			}) {
				x.T.Fatalf("%T %+[1]v has the effects %+v, and changes %+v\nfrom %+v\n  to %+v",
					body, effects, at, before[at], after)
			}
		}
		return nil
	}))
}

func TestNoAttendanceCodeChangesOutsideTheEffectOfAnEvent(t *testing.T) {
	t.Parallel()
	schools := uint64(4)
	if longtest.Enabled(t) {
		schools = 60
	}
	seen := make(map[string]int)
	for seed := range schools {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			x := newIndexes(t, seed)
			x.seen = seen
			x.Do(attendance.PutGroup{GroupID: 1, AddMembers: []uint64{2, 3, 4, 5, 6, 7}})
			for range 200 {
				x.Clock.Advance(time.Duration(x.IntN(240)) * time.Minute)
				x.checkEffects(pick(x.school, x.event, x.event, x.lateEvent, x.lateEvent, x.lateEvent, x.rareEvent)())
			}
		})
	}
	if seen["own true"] == 0 || seen["own false"] == 0 {
		t.Errorf("the schools must change a pupil's own letter and that of a classmate: %v", seen)
	}
}
