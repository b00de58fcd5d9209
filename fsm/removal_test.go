package fsm

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// closeMonth closes a group's month with a line for each of the users.
func (c classes) closeMonth(group uint64, day attendance.Day, users ...uint64) {
	c.t.Helper()
	x := attendance.Closing{GroupID: group, Month: day.Month().Since, Revision: 1, Name: "Class"}
	for _, id := range users {
		x.Lines = append(x.Lines, attendance.Line{UserID: id, Days: make([]attendance.DayCodes, day.Month().Len())})
	}
	c.done(attendance.PutFact{Content: x})
}

// skipTo begins a later day.
func (c classes) skipTo(day attendance.Day) {
	c.t.Helper()
	c.now += attendance.Millis(day-c.today()-1) * attendance.DayMillis
	c.nextDay()
}

func TestRemovalEndsTheMembershipsOutsideClosedMonths(t *testing.T) {
	c, first := newDepartment(t)
	second := first.Month().Until
	c.done(attendance.PutGroup{GroupID: 4, AddMembers: []uint64{2}})
	c.done(attendance.PutGroup{GroupID: 1, AddTeachers: []uint64{7}})
	c.skipTo(second.Month().Until + 2)
	c.closeMonth(1, second, 1, 2)
	c.closeMonth(2, second, 3) // Pupil 4 was added to this month after it was closed.

	for _, id := range []uint64{2, 4, 7} {
		c.done(attendance.RemoveUser{UserID: id})
	}
	for day, want := range map[attendance.Day]string{
		first: "[[1] [3] [5 6]] [[] [] []]", second: "[[1 2] [3] [5 6]] [[7] [] []]",
		c.today(): "[[1] [3] [5 6]] [[] [] []]",
	} {
		if got := c.lists(store.Member, day) + " " + c.lists(store.Responsible, day); got != want {
			t.Errorf("members and teachers on %v: %s, want %s", day, got, want)
		}
	}
	c.wantCounted(2, second-1, "-xx") // The club may decide her code in the closed month.
	c.wantCounted(7, second-1, "---")
	c.wantValidBackup()
}

func TestRemovalIgnoresTheListChangesOfOpenDays(t *testing.T) {
	c, day := newClass(t)
	c.now += attendance.HourMillis
	c.done(attendance.PutGroup{GroupID: 1, RemoveMembers: []uint64{2}})
	if len(c.marks(day)) == 0 {
		t.Fatal("the day on which she left the class does not count")
	}

	c.done(attendance.RemoveUser{UserID: 2})
	members := query(c, func(r *store.ReadTx) ([]uint64, error) { return r.MembersDuring(1, day.Only()) })
	if marks := c.marks(day); len(marks) != 0 || fmt.Sprint(members) != "[1]" {
		t.Errorf("marks %v, members %v", marks, members)
	}
	if len(c.arrivals(2)) != 1 {
		t.Error("her check-in is lost")
	}
}

func TestRemovedUserIsUnlistedAndFreesHerIdentifiers(t *testing.T) {
	c := newClasses(t, attendance.Level)
	c.done(identify(2, attendance.NIS, "2601"))
	c.done(lastDay(2, c.today()+5))
	for range 2 {
		c.done(attendance.RemoveUser{UserID: 2})
	}
	c.done(identify(3, attendance.NIS, "2601"))

	page := query(c.client, func(r *store.ReadTx) ([]attendance.User, error) { return r.Users(1, 2) })
	if len(page) != 2 || page[0].ID != 3 || c.meta().Users != 6 {
		t.Errorf("%d users, after the first: %+v", c.meta().Users, page)
	}
	c.wantAccount(2, false, 0)
	c.refused(attendance.PutUser{UserID: 2, Active: new(true)}, attendance.UnknownUser)
	c.refused(attendance.SetPassword{UserID: 2, PasswordHash: "x"}, attendance.UnknownUser)
	c.refused(attendance.PutGroup{GroupID: 2, AddMembers: []uint64{2}}, attendance.UnknownUser)

	c.done(attendance.EraseUser{UserID: 2})
	holder := query(c.client, func(r *store.ReadTx) (attendance.User, error) {
		return r.Holder(attendance.Identifier{Kind: attendance.NIS, Value: "2601"})
	})
	if u := c.user(2); !u.Erased || !u.Removed || holder.ID != 3 || c.meta().Users != 6 {
		t.Errorf("after the erasure: %+v, and user %d has her number", u, holder.ID)
	}
	c.wantValidBackup()
}

func TestUndoingAPromotionLeavesARemovedPupilOut(t *testing.T) {
	c := newClasses(t, attendance.Level)
	first := c.today()
	c.skipTo(first.Month().Until)
	c.closeMonth(1, first, 1, 2)
	c.done(attendance.Promote{From: 1, On: c.today()})
	c.done(attendance.RemoveUser{UserID: 2})

	c.done(attendance.UndoPromotion{From: 1})
	c.want(c.today(), "[[1] [3 4] [5 6]]")
}

func TestSenderAndLastAdministratorAreNotRemoved(t *testing.T) {
	c := newScripts(t)
	c.refused(attendance.RemoveUser{UserID: 1}, attendance.OwnCase)
	c.refused(attendance.RemoveUser{UserID: 9}, attendance.UnknownUser)
	if got := c.send(viaToken(1, attendance.RemoveUser{UserID: 2})).Reason; got != attendance.NeedsSignIn {
		t.Errorf("a token that removes an administrator gets the reason %q", got)
	}

	c.done(attendance.RemoveUser{UserID: 2})
	if c.revokedTokens() != [3]bool{false, true, false} {
		t.Errorf("revoked tokens: %v", c.revokedTokens())
	}
	c.refused(attendance.RemoveUser{UserID: 1}, attendance.LastAdmin)
}
