package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// These tests guard stored data about accounts and groups; see storedlog_test.go.

func TestStoredLogMakesNoPasswordTemporary(t *testing.T) {
	wantRuleChange(t, attendance.AccountsLevel, "false", "true", func(level uint32) any {
		c := newGateAt(t, level)
		c.done(attendance.SetPassword{UserID: 2, PasswordHash: "x"})
		return query(c, func(r *store.ReadTx) (bool, error) { return r.HasTemporaryPassword(2), nil })
	})
}

func TestStoredLogExtendsNoSignIn(t *testing.T) {
	wantRuleChange(t, attendance.ExtensionLevel, "false", "true", func(level uint32) any {
		c := newGateAt(t, level)
		first := c.signIn(1)
		c.done(attendance.ListSignIn(first))
		c.now += aDay
		c.done(attendance.ListSignIn(c.signIn(1)))
		stored := query(c, func(r *store.ReadTx) (store.SignIn, error) { return r.SignIn(1, first.ID) })
		return stored.Expires > first.Expires
	})
}

func TestStoredLogForgetsAnExpiredSignOut(t *testing.T) {
	wantRuleChange(t, attendance.SignOutLevel, "false", "true", func(level uint32) any {
		c := newGateAt(t, level)
		return c.isSignedOut(c.signOutAheadOfTime())
	})
}

func TestStoredLogReservesNoSignInID(t *testing.T) {
	wantRuleChange(t, attendance.SignOutLevel, "false", "true", func(level uint32) any {
		c := newGateAt(t, level)
		ended := c.signIn(1)
		ended.ID = store.PastSignOuts
		c.done(attendance.EndSignIn(ended))
		c.now += 60 * aDay
		c.done(attendance.ListSignIn(c.signIn(2)))
		return c.isSignedOut(ended)
	})
}

func TestStoredLogLetsAnAPITokenEraseAnAdministrator(t *testing.T) {
	wantRuleChange(t, attendance.ReplaceLevel, "done", "rejected", func(level uint32) any {
		c := newScripts(t)
		former := c.done(person(0, "former@x.id", attendance.Admin, false))
		c.level = level
		return c.send(viaToken(1, attendance.EraseUser{UserID: former})).Status
	})
}

func TestStoredLogForgetsTheDaysOfADeactivation(t *testing.T) {
	wantRuleChange(t, attendance.SchoolDayLevel, "0", "1", func(level uint32) any {
		c := newGateAt(t, level)
		c.done(attendance.DeactivateUser{UserID: 2})
		c.now += 9 * aDay
		c.done(person(2, "ani@x", student, true))
		u := c.user(2)
		return len(query(c, func(r *store.ReadTx) (attendance.DaySet, error) { return r.InactiveDays(u) }))
	})
}

func TestStoredLogKeepsMemberListsWithoutDays(t *testing.T) {
	wantRuleChange(t, attendance.PeopleLevel, "false", "true", func(level uint32) any {
		return query(newGateAt(t, level), func(r *store.ReadTx) (bool, error) {
			_, isDated := r.Day()
			return isDated, nil
		})
	})
}

// Pupil 1 leaves, and class 2 is promoted, while the clock is 40 days ahead.
func TestStoredLogKeepsAChangeInEffectWhenTheClockIsSetBack(t *testing.T) {
	const before, since = "[[2] [] [3 4 5 6]] [[2] [3 4] [5 6]]", firstLists + " " + firstLists
	wantRuleChange(t, attendance.ClockLevel, before, since, func(level uint32) any {
		c := newClasses(t, level)
		c.level = level
		right := c.now
		c.now += 40 * aDay
		c.done(attendance.PutGroup{GroupID: 1, RemoveMembers: []uint64{1}})
		c.done(attendance.Promote{From: 2, To: 3, On: c.today()})
		c.done(attendance.SetClock{Clock: right})
		c.now = right
		c.nextDay()

		promoted := c.lists(store.Member, c.today())
		c.nextDay()
		c.done(attendance.UndoPromotion{From: 2})
		return promoted + " " + c.lists(store.Member, c.today())
	})
}

func TestStoredLogBringsBackAPupilWhoLeftBeforeAnUndonePromotion(t *testing.T) {
	wantRuleChange(t, attendance.LeaverLevel, firstLists, "[[2] [3 4] [5 6]]", func(level uint32) any {
		c := newClasses(t, level)
		c.level = level
		on := c.today() + 9
		c.done(attendance.Promote{From: 1, On: on})
		never := attendance.DayRange{Since: on - 1, Until: on - 1}
		c.done(attendance.Join{GroupID: 1, Users: []uint64{1}, DayRange: never})
		c.done(attendance.UndoPromotion{From: 1})
		return c.lists(store.Member, on)
	})
}

func TestStoredLogRecordsNoPreviousGroupsOrKinds(t *testing.T) {
	for name, tt := range map[string]struct {
		change attendance.Body
		bucket string
	}{
		"membership": {attendance.PutGroup{GroupID: 1, RemoveMembers: []uint64{2}}, "list_changes"},
		"account":    {attendance.DeactivateUser{UserID: 2}, "list_changes"},
		"kind":       {attendance.PutGroup{GroupID: 1, Kind: attendance.Department}, "other_kinds"},
	} {
		t.Run(name, func(t *testing.T) {
			wantRuleChange(t, attendance.ListsLevel, "0", "1", func(level uint32) any {
				c := newGateAt(t, level)
				c.now += aDay
				before := c.rowsIn(tt.bucket)
				c.done(tt.change)
				return c.rowsIn(tt.bucket) - before
			})
		})
	}
}

func TestStoredLogDeletesAGroupWithItsHistory(t *testing.T) {
	wantRuleChange(t, attendance.ListsLevel, "[false 0]", "[true 1]", func(level uint32) any {
		c := newGateAt(t, level)
		c.now += aDay
		c.done(attendance.DeleteGroup{GroupID: 1})
		c.wantValidBackup()
		isArchived, days := c.history()
		return []any{isArchived, len(days)}
	})
}

// The result is by how many days the stored current day is behind.
func TestStoredLogDeletesAGroupWithoutBeginningTheDay(t *testing.T) {
	wantRuleChange(t, attendance.ListsLevel, "1", "0", func(level uint32) any {
		c := newGateAt(t, level)
		c.now += aDay
		c.done(attendance.DeleteGroup{GroupID: 1})
		return query(c, func(r *store.ReadTx) (int, error) {
			day, _ := r.Day()
			return int(r.DayAt(c.now) - day), nil
		})
	})
}
