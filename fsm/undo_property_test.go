package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// anyChange returns a random change of a person or a membership. It may be refused.
func (c classes) anyChange(r *rand.Rand) attendance.Body {
	user, group := 2+r.Uint64N(c.meta().NextUser-2), 1+r.Uint64N(c.meta().NextGroup-1)
	day := c.today() - 3 + attendance.Day(r.IntN(7))
	all := []attendance.Body{
		moveTo(group, day, user), takeOut(group, day, user),
		attendance.Join{GroupID: group, Users: []uint64{user}, DayRange: day.Only(), KeepsClasses: true},
		attendance.PutGroup{GroupID: group, AddMembers: []uint64{user}},
		attendance.PutGroup{Name: fmt.Sprint("G", c.index), Kind: attendance.GroupKind(1 + r.IntN(2))},
		newPupil("N"), guardianOf(user, "Ibu", ""),
		attendance.PutUser{UserID: user, Name: fmt.Sprint("N", r.IntN(3))},
		identify(user, attendance.Card, fmt.Sprintf("%09d%d", user, r.IntN(3))),
		attendance.DeactivateUser{UserID: user}, attendance.PutUser{UserID: user, Active: new(true)},
		lastDay(user, c.today()+attendance.Day(r.IntN(3))), attendance.RemoveUser{UserID: user},
	}
	return all[r.IntN(len(all))]
}

// anyAct applies random commands as one act, and returns the seq of one of them.
func (c classes) anyAct(r *rand.Rand) uint64 {
	name := attendance.NameAct(attendance.ImportAct, fmt.Sprint(c.index))
	for range r.IntN(12) {
		cmd := command(c.anyChange(r))
		cmd.Act = name
		c.send(cmd)
	}
	return c.inAct(name, attendance.Audit{Action: "import"})
}

// After any past, undoing random acts in reverse order restores the school. In any other order, and with other changes
// in between, the steps still do what their preview has shown.
func TestRandomActsAreUndone(t *testing.T) {
	first := number(t, "HADIR_SEED")
	for seed := first; seed < first+max(20, number(t, "HADIR_CASES")/50); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r, c := rand.New(rand.NewPCG(uint64(seed), 7)), newRunningSchool(t)
			acts := []uint64{c.anyAct(r), c.anyAct(r)}
			before := c.school()
			for _, seq := range slices.Backward([]uint64{c.anyAct(r), c.anyAct(r)}) {
				c.wantUndo(seq, "")
			}
			c.wantSchool(before)

			for _, seq := range acts {
				c.skipTo(c.today() + attendance.Day(r.IntN(4)))
				c.do(c.anyChange(r), c.anyChange(r))
				c.undo(seq)
			}
		})
	}
}
