package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func lastDay(user uint64, day attendance.Day) attendance.PutUser {
	return attendance.PutUser{UserID: user, LastDay: &day}
}

func (c *client) localDay() attendance.Day {
	return query(c, func(r *store.ReadTx) (attendance.Day, error) { return r.DayAt(c.now), nil })
}

func (c *client) wantAccount(user uint64, isActive bool, last attendance.Day) {
	c.t.Helper()
	if u := c.user(user); u.Active != isActive || u.LastDay != last {
		c.t.Errorf("user %d: active %t until day %d, want %t until %d", user, u.Active, u.LastDay, isActive, last)
	}
}

func TestCheckInIsEvaluatedByItsOwnDay(t *testing.T) {
	c := newGate(t)
	last := c.localDay()
	c.done(identify(2, attendance.Card, aCard))
	c.done(lastDay(2, last))
	scanned := c.now

	c.now += attendance.DayMillis
	c.wantCard("from the last day", scanned, attendance.NoReason)
	c.wantCard("from the day after", c.now, attendance.InactiveUser)
	c.wantAccount(2, false, last)
}

func TestLastDayEndsSignInsAndTokensOnce(t *testing.T) {
	c := newScripts(t)
	c.done(attendance.PutGroup{Name: "X", Kind: attendance.Class})
	last := c.localDay()
	c.done(lastDay(2, last))
	epoch, seq := c.user(2).SignInEpoch, c.meta().Seq

	for range 2 {
		c.now += attendance.DayMillis
		c.done(attendance.BeginDay{})
	}
	c.wantEventsAfter(seq, "token.revoked user.deactivated")
	if by := c.last().Principal.Kind; by != attendance.SystemPrincipal {
		t.Errorf("the account was ended by %v", by)
	}
	if c.revokedTokens() != [3]bool{false, true, false} || c.user(2).SignInEpoch != epoch+1 || c.meta().Admins != 1 {
		t.Errorf("revoked %v, %+v, %d administrators", c.revokedTokens(), c.user(2), c.meta().Admins)
	}
}

func TestLeaversCommandIsRefusedBeforeTheDayBegins(t *testing.T) {
	c := newScripts(t)
	c.done(lastDay(1, c.localDay()))
	c.now += attendance.DayMillis

	bySignIn := command(attendance.Audit{Action: "backup.taken"})
	bySignIn.Sender = attendance.Sender{Role: attendance.Admin, SignIn: 7}
	if got := c.send(bySignIn).Reason; got != attendance.SignInEnded {
		t.Errorf("a session's command has the reason %q", got)
	}
	if got := c.send(viaToken(1, attendance.Audit{Action: "backup.taken"})).Reason; got != attendance.RevokedToken {
		t.Errorf("a token's command has the reason %q", got)
	}
}

func TestReturnRevivesNoSignInAndKeepsTheGap(t *testing.T) {
	c := newGate(t)
	last, epoch := c.localDay(), c.user(2).SignInEpoch
	c.done(lastDay(2, last))
	c.now += 3 * attendance.DayMillis

	c.done(attendance.PutUser{UserID: 2, Active: new(true)})
	c.wantAccount(2, true, 0)
	u := c.user(2)
	days := query(c, func(r *store.ReadTx) (attendance.DaySet, error) { return r.InactiveDays(u) })
	if len(days) != 1 || days[0] != (attendance.DayRange{Since: last + 1, Until: last + 3}) || u.SignInEpoch == epoch {
		t.Errorf("inactive on %v, with the epoch %d", days, u.SignInEpoch)
	}
}

func TestBackdatedReturnEndsTheGapOnItsDay(t *testing.T) {
	c := newGate(t)
	last := c.localDay()
	c.done(lastDay(2, last))
	c.now += 5 * attendance.DayMillis

	c.done(attendance.PutUser{UserID: 2, Active: new(true), ActiveSince: last + 2})
	u := c.user(2)
	days := query(c, func(r *store.ReadTx) (attendance.DaySet, error) { return r.InactiveDays(u) })
	if len(days) != 1 || days[0] != (last+1).Only() {
		t.Errorf("inactive on %v", days)
	}
}

func TestDepartureDropsThePlannedLastDay(t *testing.T) {
	c := newGate(t)
	c.done(lastDay(2, c.localDay()+5))
	seq := c.meta().Seq

	c.done(attendance.PutUser{UserID: 2, Active: new(false), LastDay: new(attendance.Day)})
	c.wantEventsAfter(seq, "user.deactivated")
	c.done(attendance.PutUser{UserID: 2, Active: new(true)})
	c.wantAccount(2, true, 0)
}

func TestClockSetBackRestoresAPlannedLastDay(t *testing.T) {
	c := newGate(t)
	last := c.localDay() + 5
	c.done(lastDay(2, last))
	c.done(lastDay(3, last))
	c.done(attendance.DeactivateUser{UserID: 3})
	c.now += 30 * attendance.DayMillis
	c.done(attendance.BeginDay{})
	c.wantAccount(2, false, last)

	c.now -= 30 * attendance.DayMillis
	c.done(attendance.SetClock{Clock: c.now})
	c.done(attendance.BeginDay{})
	c.wantAccount(2, true, last)
	c.wantAccount(3, false, 0)
	u := c.user(2)
	days := query(c, func(r *store.ReadTx) (attendance.DaySet, error) { return r.InactiveDays(u) })
	if len(days) > 0 {
		t.Errorf("inactive on %v", days)
	}
}

func TestActivationRestoresALastDayThatLiesAhead(t *testing.T) {
	c := newGate(t)
	last := c.localDay() + 5
	for _, user := range []uint64{2, 3} {
		c.done(lastDay(user, last))
		c.done(attendance.DeactivateUser{UserID: user})
	}

	c.now += 5 * attendance.DayMillis
	c.done(attendance.BeginDay{})
	c.wantAccount(2, false, 0)
	c.done(attendance.PutUser{UserID: 2, Active: new(true)})
	c.wantAccount(2, true, last)

	c.now += attendance.DayMillis
	c.done(attendance.PutUser{UserID: 3, Active: new(true)})
	c.wantAccount(2, false, last)
	c.wantAccount(3, true, 0)
}

func TestLockedPupilsLastDayFollowsHerClass(t *testing.T) {
	for name, cancel := range map[string]func(classes, attendance.Day){
		"graduation": nil,
		"undone":     func(c classes, _ attendance.Day) { c.done(attendance.UndoPromotion{From: 1}) },
		"moved": func(c classes, on attendance.Day) {
			c.done(attendance.Join{GroupID: 2, Users: []uint64{1}, DayRange: on.Onwards()})
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClasses(t, attendance.Level)
			on := c.today() + 9
			c.done(attendance.DeactivateUser{UserID: 1})
			c.done(attendance.Promote{From: 1, On: on})
			want := on - 1
			if cancel != nil {
				cancel(c, on)
				want = 0
			}
			c.wantAccount(1, false, 0)
			c.done(attendance.PutUser{UserID: 1, Active: new(true)})
			c.wantAccount(1, true, want)
		})
	}
}

func TestOneAdministratorHasNoLastDay(t *testing.T) {
	c := newScripts(t)
	later := c.localDay() + 100
	c.done(lastDay(2, later))

	c.refused(lastDay(1, later+100), attendance.LastAdmin)
	c.refused(attendance.DeactivateUser{UserID: 1}, attendance.LastAdmin)
	c.refused(attendance.PutUser{UserID: 1, Role: attendance.Teacher}, attendance.LastAdmin)

	c.done(lastDay(2, 0))
	c.done(lastDay(1, later))
}

func TestGraduationSetsTheLastDayUntilItIsUndone(t *testing.T) {
	c := newClasses(t, attendance.Level)
	on := c.today() + 2
	c.done(attendance.Join{GroupID: 2, Users: []uint64{2}, DayRange: (on + 9).Onwards()})
	c.done(attendance.Promote{From: 1, On: on})
	c.wantAccount(1, true, on-1)
	c.wantAccount(2, true, 0) // She has a later class.

	c.nextDay()
	c.nextDay()
	c.wantAccount(1, false, on-1)
	c.done(attendance.UndoPromotion{From: 1})
	c.wantAccount(1, true, 0)
}

func TestBackdatedGraduationEndsTheAccountFromToday(t *testing.T) {
	c := newClasses(t, attendance.Level)
	for range 5 {
		c.nextDay()
	}
	c.done(attendance.Promote{From: 1, On: c.today() - 3})
	c.wantAccount(1, false, c.today()-1)
	c.done(attendance.UndoPromotion{From: 1})
	c.wantAccount(1, true, 0)
}

func TestOnlyAMoveBeyondTheLastDayCancelsIt(t *testing.T) {
	c := newClasses(t, attendance.Level)
	last := c.today() + 9
	club := c.done(attendance.PutGroup{Name: "Club", Kind: attendance.Department})
	c.done(lastDay(1, last))
	c.done(lastDay(7, last))

	c.done(attendance.Join{GroupID: club, Users: []uint64{1}, DayRange: c.today().Onwards()})
	c.done(attendance.Join{GroupID: 2, Users: []uint64{1}, DayRange: attendance.DayRange{Since: last, Until: last + 1}})
	c.done(attendance.Join{GroupID: 2, Users: []uint64{7}, AsTeachers: true, DayRange: c.today().Onwards()})
	c.wantAccount(1, true, last)
	c.wantAccount(7, true, last)

	c.done(attendance.Join{GroupID: 3, Users: []uint64{1}, DayRange: last.Onwards()})
	c.wantAccount(1, true, 0)
}

func TestStoredLogKeepsGraduatesActive(t *testing.T) {
	wantRuleChange(t, attendance.LastDayLevel, "false", "true", func(level uint32) any {
		c := newGateAt(t, level)
		c.done(attendance.Promote{From: 1, On: c.localDay() + 9})
		return c.user(2).LastDay != 0
	})
}

func TestStoredLogNotesEarlierLeaversOnceWhenItReachesLastDays(t *testing.T) {
	const level = attendance.LastDayLevel
	isNoted := func(from, to uint32) bool {
		c := newGateAt(t, from)
		c.done(attendance.Promote{From: 1, On: c.localDay() + 9})
		c.raise(to)
		return query(c, func(r *store.ReadTx) (bool, error) {
			return r.ItemVersion(attendance.EarlierLeaversItem) != 0, nil
		})
	}
	wantRuleChange(t, level, "false", "true", func(to uint32) any { return isNoted(level-2, to) })
	wantRuleChange(t, level, "true", "false", func(from uint32) any { return isNoted(from, level) })
}
