package fsm

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestClockThatIsSetBackChangesNoStoredDay(t *testing.T) {
	c := newClasses(t, attendance.Level)
	first, right := c.today(), c.now
	c.done(attendance.Join{GroupID: 2, Users: []uint64{1}, DayRange: (first + 1).Onwards()})
	c.done(attendance.Promote{From: 3, On: first + 40})
	wantAll := func() {
		t.Helper()
		c.want(first, firstLists)
		c.want(first+39, "[[2] [1 3 4] [5 6]]")
		c.want(first+40, "[[2] [1 3 4] []]")
	}

	for _, days := range []attendance.Millis{60, -6_000, 2} {
		to := right + days*attendance.DayMillis
		if to < c.now {
			c.done(attendance.SetClock{Clock: to})
		}
		c.now = to
		if days < 0 {
			c.done(attendance.SetClock{Clock: to - 1})
		}
		c.done(attendance.BeginDay{})
		wantAll()
	}
}

func TestTimeCorrectionRedatesChangesOfTheWrongDay(t *testing.T) {
	c := newClasses(t, attendance.Level)
	today := c.today()
	c.done(attendance.Join{GroupID: 1, Users: []uint64{5}, DayRange: (today + 40).Onwards()}) // planned
	w := c.setClockWrong(40 * attendance.DayMillis)
	c.keyed("removal", attendance.PutGroup{GroupID: 1, RemoveMembers: []uint64{1}})
	c.keyed("promotion", attendance.Promote{From: 2, To: 3, On: c.today()})
	w.correct()
	w.carryOut()

	c.want(today, "[[2] [] [3 4 5 6]]")
	c.want(today+40, "[[2 5] [] [3 4 6]]")
	c.done(attendance.UndoPromotion{From: 2})
	c.want(today, "[[2] [3 4] [5 6]]")
}

func TestTimeCorrectionMovesOnlyWhatTheWrongDayHasChanged(t *testing.T) {
	removal := attendance.PutGroup{GroupID: 1, RemoveMembers: []uint64{1}}
	deletion := attendance.DeleteGroup{GroupID: 1}
	club := attendance.PutGroup{GroupID: 4, AddMembers: []uint64{1}}
	const removed, promoted = "[[2] [3 4] [5 6]]", "[[] [1 2 3 4] [5 6]]"
	for name, tt := range map[string]struct {
		promotion        attendance.Day // of the first class, in days from today
		ahead, waits     attendance.Millis
		change           attendance.Body
		yesterday, today string
	}{
		"a day behind":               {99, -aDay, 0, removal, firstLists, removed},
		"answered three days later":  {99, 40 * aDay, 3 * aDay, removal, firstLists, removed},
		"a deleted class":            {99, 5 * aDay, 0, deletion, firstLists, "[[] [3 4] [5 6]]"},
		"tomorrow's promotion stays": {1, aDay, 0, club, firstLists, firstLists},
		"so does yesterday's":        {-1, -aDay, 0, club, promoted, promoted},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClasses(t, attendance.Level)
			c.now += 3 * aDay
			c.done(attendance.PutGroup{Name: "Club", Kind: attendance.Department})
			today := c.today() + 1
			c.done(attendance.Promote{From: 1, To: 2, On: today + tt.promotion})
			c.now += aDay

			w := c.setClockWrong(tt.ahead)
			c.keyed("change", tt.change)
			w.correct()
			c.now += tt.waits
			w.carryOut()
			yesterdays, todays := c.lists(store.Member, today-1), c.lists(store.Member, today)
			if yesterdays != tt.yesterday || todays != tt.today {
				t.Errorf("yesterday %s, today %s", yesterdays, todays)
			}
		})
	}
}

func TestTimeCorrectionRedatesADeactivationAndAnActivation(t *testing.T) {
	c, day := newClass(t)
	for _, active := range []bool{false, true} {
		w := c.setClockWrong(40 * aDay)
		c.keyed(fmt.Sprint(active), attendance.PutUser{UserID: 2, Active: &active})
		w.correct()
		w.carryOut()
		c.now += 7 * aDay
		c.done(attendance.BeginDay{})
		if marks := c.marks(day + 2); (len(marks) > 0) != active {
			t.Errorf("active %t: %+v", active, marks)
		}
		day += 7
	}
}
