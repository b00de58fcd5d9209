package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// history returns whether group 1 is archived, and the days of user 2 in it.
func (c *client) history() (archived bool, days attendance.DaySet) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		all, err := r.DaysIn(2, attendance.Always())
		if err != nil {
			c.t.Fatal(err)
		}
		archived, days = r.IsArchived(1), all[1]
	})
	return archived, days
}

func TestGroupIsArchivedOnlyWithAHistory(t *testing.T) {
	for _, tt := range []struct {
		since    attendance.Day // after today
		archived bool
	}{{-1, true}, {1, false}} {
		c := newPupils(t, attendance.Level)
		c.done(attendance.PutGroup{Name: "X", Kind: attendance.Class})
		c.done(attendance.Join{GroupID: 1, Users: []uint64{2}, DayRange: (c.tap(3).Day + tt.since).Onwards()})
		c.done(attendance.DeleteGroup{GroupID: 1})
		if archived, days := c.history(); archived != tt.archived || (len(days) > 0) != tt.archived {
			t.Errorf("%+v: archived %v with the days %v", tt, archived, days)
		}
		c.refused(attendance.PutGroup{GroupID: 1, Name: "Y"}, attendance.UnknownGroup)
		c.wantValidBackup()
	}
}

func TestArchivedGroupGoesWithItsLastSchoolYear(t *testing.T) {
	c, day := newClass(t)
	c.keepYears(3)
	c.now += year
	c.done(attendance.DeleteGroup{GroupID: 1})
	for years, want := range []bool{true, false} {
		c.pruneAfter(attendance.Millis(3-2*years) * year)
		c.pruneAfter(noticeDays * attendance.DayMillis)
		c.pruneAfter(attendance.DefaultParams().KeyRetention)
		if archived, days := c.history(); archived != want || (len(days) > 0) != want || len(c.marks(day)) > 0 {
			t.Errorf("after %d years: archived %v with the days %v", 4+years, archived, days)
		}
		c.wantValidBackup()
	}
	view(t, c.Machine, func(r *store.ReadTx) {
		if former := r.FormerMembers(1, attendance.Always()); len(former) > 0 {
			t.Errorf("former members %v", former)
		}
	})
}

func TestEarlierDayTakesAPupilOutOfAnArchivedClass(t *testing.T) {
	c := newClasses(t, attendance.Level)
	c.nextDay()
	promoted := c.today()
	c.done(attendance.Promote{From: 1, To: 2, On: promoted})
	c.nextDay()
	c.done(attendance.DeleteGroup{GroupID: 2})
	c.want(promoted, "[[] [1 2 3 4] [5 6]]")

	c.done(attendance.Join{GroupID: 3, Users: []uint64{3}, DayRange: promoted.Onwards()})
	c.done(attendance.UndoPromotion{From: 1})
	c.want(promoted, "[[1 2] [4] [3 5 6]]")
	c.want(c.today(), "[[1 2] [] [3 5 6]]")
}
