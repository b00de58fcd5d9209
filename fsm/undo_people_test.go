package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

var (
	anImport   = attendance.NameAct(attendance.ImportAct, "job")
	aDeparture = attendance.NameAct(attendance.DepartureAct, "key")
)

// newRunningSchool returns classes on their eighth day. The teacher 7 has class 1, and pupil 2 has a guardian.
func newRunningSchool(t *testing.T) classes {
	c := newClasses(t, attendance.Level)
	c.done(attendance.SetLevel{Level: attendance.Level})
	c.done(attendance.PutGroup{GroupID: 1, AddTeachers: []uint64{7}})
	c.done(guardianOf(2, "Ibu", "628123456789"))
	c.done(identify(2, attendance.NIS, "2601"))
	c.skipTo(c.today() + 7)
	return c
}

func moveTo(group uint64, since attendance.Day, users ...uint64) attendance.Join {
	return attendance.Join{GroupID: group, Users: users, DayRange: since.Onwards()}
}

func takeOut(group uint64, since attendance.Day, user uint64) attendance.Join {
	never := attendance.DayRange{Since: since, Until: since}
	return attendance.Join{GroupID: group, Users: []uint64{user}, AsTeachers: user == 7, DayRange: never}
}

func newPupil(name string) attendance.PutUser {
	return attendance.PutUser{Name: name, Role: student, Active: new(true)}
}

func TestUndoOfADepartureRestoresEveryDay(t *testing.T) {
	for _, ahead := range []attendance.Day{-3, 0, 1, 3} {
		for _, later := range []attendance.Day{0, 7} {
			c := newRunningSchool(t)
			duty := attendance.Duty{UserID: 7, Post: attendance.FrontDeskDuty}
			duty.Dates = attendance.Dates{First: c.today(), Last: attendance.NoEnd}
			dutySeq := c.entered(attendance.PutFact{Content: duty})
			before, since := c.school(), c.today()+ahead

			seq := c.inAct(aDeparture, takeOut(1, since, 2), takeOut(1, since, 7),
				attendance.DeleteFact{Kind: attendance.DutyFact, ID: 1, Seq: dutySeq})
			for _, user := range []uint64{2, 7} {
				var end attendance.Body = attendance.DeactivateUser{UserID: user}
				if ahead > 1 {
					end = lastDay(user, since-1)
				}
				c.inAct(aDeparture, end)
			}
			c.skipTo(c.today() + later)

			epoch := c.user(2).SignInEpoch
			c.wantUndo(seq, "")
			c.wantSchool(before)
			c.want(c.today(), firstLists)
			if c.user(2).SignInEpoch != epoch {
				t.Error("the undo has revived an ended session")
			}
		}
	}
}

func TestUndoOfADepartureFillsTheGapBeforeAReturn(t *testing.T) {
	c := newRunningSchool(t)
	left := c.today()
	seq := c.inAct(aDeparture, takeOut(1, left, 2), attendance.DeactivateUser{UserID: 2})
	c.skipTo(left + 7)
	c.done(moveTo(1, left+7, 2))
	c.done(attendance.PutUser{UserID: 2, Active: new(true)})

	c.wantUndo(seq, "")
	c.want(left+3, firstLists)
	if p := query(c.client, func(r *store.ReadTx) (store.Person, error) { return r.Person(2) }); len(p.Inactive) > 0 {
		t.Errorf("she is inactive on %v", p.Inactive)
	}
}

func TestUndoKeepsATeachersSuccessor(t *testing.T) {
	c := newRunningSchool(t)
	left := c.today()
	seq := c.inAct(aDeparture, takeOut(1, left, 7), attendance.DeactivateUser{UserID: 7})
	c.nextDay()
	c.done(attendance.PutGroup{GroupID: 1, AddTeachers: []uint64{c.done(person(0, "new@x", teacher, true))}})

	c.wantUndo(seq, "memberships 7")
	if got := c.lists(store.Responsible, left) + c.lists(store.Responsible, left+1); got != "[[7] [] []][[8] [] []]" {
		t.Errorf("teachers: %s", got)
	}
}

// importLastYear makes one change of each kind. It creates pupil 8 and class 4, and returns the seq of an event.
func (c classes) importLastYear() uint64 {
	added := newPupil("Lulus")
	added.SetIdentifier(attendance.Identifier{Kind: attendance.NIS, Value: "2601"})
	guardian := guardianOf(2, "Ibu", "628999999999")
	guardian.ID = 1
	guardian.Seq = query(c.client, func(r *store.ReadTx) (attendance.Fact, error) {
		return r.Fact(attendance.GuardianFact, 1)
	}).Seq
	return c.inAct(anImport,
		identify(2, attendance.NIS, "2501"), added, guardian, guardianOf(8, "Ayah", ""),
		attendance.PutUser{UserID: 3, Name: "Lama", Sex: attendance.Male}, identify(4, attendance.Card, "0000000004"),
		attendance.PutGroup{Name: "Old", Kind: attendance.Class}, moveTo(4, c.today(), 3, 8),
		moveTo(1, c.today()-2, 4, 5), takeOut(3, c.today(), 6), attendance.DeactivateUser{UserID: 6},
	)
}

func TestUndoOfAnImportRestoresTheSchool(t *testing.T) {
	c := newRunningSchool(t)
	c.done(moveTo(3, c.today(), 4)) // The import rewrites this list change.
	before := c.school()
	seq := c.importLastYear()
	if act := c.actOf(seq); act.Kind != attendance.ImportAct || c.actOf(act.ID).ID != act.ID {
		t.Fatalf("the act is %+v", act)
	}

	for range 2 {
		c.wantUndo(seq, "")
		c.wantSchool(before)
	}
	if !c.user(8).Removed || !c.actOf(seq).IsUndone() {
		t.Errorf("the new pupil is %+v, the act %+v", c.user(8), c.actOf(seq))
	}
	if again := c.inAct(anImport, newPupil("Baru")); c.actOf(again).ID != again {
		t.Error("a later command has joined the undone act")
	}
}

func TestUndoOfAnImportKeepsWhatHasChangedSince(t *testing.T) {
	c := newRunningSchool(t)
	imported, seq := c.today(), c.importLastYear()
	c.nextDay()
	c.done(attendance.PutUser{UserID: 3, Name: "Benar"})
	c.done(moveTo(2, c.today(), 5))
	c.do(arrivalOf(8))

	c.wantUndo(seq, "person 8, memberships 5, account 3, account 2, group 4")
	if c.user(3).Name != "Benar" || c.user(3).Sex != 0 || c.user(2).NIS != "2501" || !c.user(8).Active {
		t.Errorf("users: %+v, %+v, %+v", c.user(2), c.user(3), c.user(8))
	}
	got := c.lists(store.Member, imported) + c.lists(store.Member, imported+1)
	if got != firstLists+"[[1 2] [3 4 5] [6]]" {
		t.Errorf("members: %s", got)
	}
}

func TestImportsAreUndoneInReverseOrder(t *testing.T) {
	c := newRunningSchool(t)
	before, first := c.school(), c.importLastYear()
	c.nextDay()
	second := c.inAct(attendance.NameAct(attendance.ImportAct, "second job"),
		attendance.PutUser{UserID: 8, Name: "Lain"}, attendance.PutUser{UserID: 6, Active: new(true)},
		moveTo(2, c.today(), 5, 6, 8))

	c.wantUndo(second, "")
	c.wantUndo(first, "")
	c.wantSchool(before)
}

func TestLargeUndoResumesAfterARestart(t *testing.T) {
	c := newRunningSchool(t)
	before := c.school()
	cmd := command(newPupil("N"))
	cmd.Act = anImport
	seq := c.send(slices.Repeat([]attendance.Command{cmd}, 120)...).Seq

	step := c.event(c.entered(attendance.Undo{Seq: seq})).Detail.(attendance.UndoStep)
	if step.IsLast || step.Reverted == 0 || c.actOf(seq).IsUndone() {
		t.Fatalf("the first step is %+v", step)
	}
	c.restart(t)
	c.wantUndo(seq, "")
	c.wantSchool(before)
}

func TestUndoOfARemoval(t *testing.T) {
	c := newRunningSchool(t)
	before := c.school()
	for _, user := range []uint64{2, 7} {
		c.wantUndo(c.entered(attendance.RemoveUser{UserID: user}), "")
		c.wantSchool(before)
	}

	seq := c.entered(attendance.RemoveUser{UserID: 2})
	c.done(identify(3, attendance.NIS, "2601"))
	c.wantUndo(seq, "account 2")
	if u := c.user(2); u.Removed || !u.Active || u.NIS != "" {
		t.Errorf("she returns as %+v", u)
	}
}

func TestUndoLeavesARemovedOrErasedPersonAlone(t *testing.T) {
	c := newRunningSchool(t)
	seq := c.inAct(anImport, moveTo(3, c.today(), 2, 3))
	c.done(attendance.RemoveUser{UserID: 3})
	c.erase(2)
	before := c.school()

	c.wantUndo(seq, "account 3, account 2")
	c.wantSchool(before)
}

func TestUndoKeepsTheLastAdministrator(t *testing.T) {
	c := newScripts(t)
	c.done(person(0, "d@x.id", teacher, true))
	seq := c.inAct(anImport, attendance.PutUser{UserID: 3, Role: admin}, attendance.PutUser{UserID: 4, Role: admin})
	if got := c.send(viaToken(1, attendance.Undo{Seq: seq})).Reason; got != attendance.NeedsSignIn {
		t.Errorf("a token that changes an administrator gets the reason %q", got)
	}
	c.do(attendance.PutUser{UserID: 1, Role: teacher}, attendance.PutUser{UserID: 2, Role: teacher})

	c.wantUndo(seq, "account 3")
	if c.meta().Admins != 1 {
		t.Errorf("%d administrators remain", c.meta().Admins)
	}
}

func TestErasureAndRetentionDeleteReplacedValues(t *testing.T) {
	c := newRunningSchool(t)
	c.wantUndo(c.importLastYear(), "")
	c.wantValidBackup()
	for user := uint64(2); user <= 8; user++ {
		if !c.user(user).Removed {
			c.done(attendance.DeactivateUser{UserID: user})
		}
		c.done(attendance.EraseUser{UserID: user})
	}
	if n := c.rowsIn("replaced"); n != 0 {
		t.Errorf("%d replaced values outlast the erasure", n)
	}

	c.inAct(anImport, attendance.PutUser{UserID: 1, Name: "Lama"})
	c.keep(1, 30)
	c.pruneAfter(3 * 365 * attendance.DayMillis)
	c.pruneAfter(noticeDays * attendance.DayMillis)
	var rows []int
	for _, bucket := range []string{"acts", "act_names", "act_commands", "act_rows", "replaced", "undone"} {
		rows = append(rows, c.rowsIn(bucket))
	}
	if fmt.Sprint(rows) != "[0 0 0 0 0 0]" {
		t.Errorf("rows after the retention: %v", rows)
	}
}

func TestUndoOfAnImportHidesNoAttendance(t *testing.T) {
	for _, wasActive := range []bool{false, true} {
		c := newRunningSchool(t)
		c.done(takeOut(1, c.today(), 2))
		c.done(attendance.PutUser{UserID: 2, Active: &wasActive})
		c.nextDay()
		readmit := attendance.PutUser{UserID: 2, Name: "Lama", Active: new(true)}
		seq := c.inAct(anImport, readmit, moveTo(1, c.today(), 2))
		c.nextDay()
		c.do(arrivalOf(2))

		stays := "account 2, memberships 2"
		if wasActive {
			stays = "memberships 2"
		}
		c.wantUndo(seq, stays)
		c.want(c.today(), firstLists)
		if u := c.user(2); !u.Active || u.Name == "Lama" {
			t.Errorf("she is %+v", u)
		}
	}
}

func TestNewPupilStaysIfHerGuardianWasCorrected(t *testing.T) {
	c := newRunningSchool(t)
	seq := c.inAct(anImport, newPupil("Baru"), guardianOf(8, "Ayah", "628111111111"))
	corrected := guardianOf(8, "Ayah", "628222222222")
	corrected.ID, corrected.Seq = 2, seq
	c.done(corrected)
	before := c.school()

	c.wantUndo(seq, "person 8")
	c.wantSchool(before)
}

func TestNewPupilStaysIfHerCheckInAwaitsAReview(t *testing.T) {
	c := newGate(t)
	seq := c.inAct(anImport, newPupil("Baru"), identify(4, attendance.Card, aCard))
	if o := c.readCard(2, "scan", aCard); o.Reason != attendance.OtherGroup {
		t.Fatalf("the scan gets %+v", o)
	}
	c.wantUndo(seq, "person 4")
}

// leaveSoon plans that a user of class 1 leaves the school, and returns the act and the first day without her.
func (c classes) leaveSoon(user uint64) (seq uint64, end attendance.Day) {
	end = c.today() + 10
	return c.inAct(aDeparture, lastDay(user, end-1), takeOut(1, end, user)), end
}

func TestUndoOfADepartureKeepsAnEarlierHandover(t *testing.T) {
	c := newRunningSchool(t)
	seq, end := c.leaveSoon(7)
	successor := moveTo(1, end-3, c.done(person(0, "new@x", teacher, true)))
	successor.AsTeachers = true
	c.done(successor)
	c.done(takeOut(1, end-3, 7))

	c.wantUndo(seq, "memberships 7")
	if got := c.lists(store.Responsible, end); got != "[[8] [] []]" {
		t.Errorf("teachers: %s", got)
	}
}

func TestStoredLogUndoesADepartureIntoTheClassThatWasLeftSince(t *testing.T) {
	wantRuleChange(t, attendance.ResumptionLevel, "[[1 2] [3 4] [5 6]]", "[[1] [2 3 4] [5 6]]", func(level uint32) any {
		c := newClasses(t, level)
		c.raise(level)
		seq, end := c.leaveSoon(2)
		move := moveTo(2, end-3, 2)
		move.Until = end // An import ends the new class with the last day.
		c.done(move)

		c.undo(seq)
		return c.lists(store.Member, end)
	})
}
