package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// newOldSchool returns a client at level 1 whose pupil has checked in five years ago, and the seq of that check-in.
func newOldSchool(t *testing.T, first ...attendance.Body) (*client, uint64) {
	t.Helper()
	c := newClient(t)
	c.level = 1
	c.do(append(first, person(0, "a@x.id", attendance.Student, true), person(0, "b@x.id", attendance.Student, true))...)
	seq := c.do(arrivalOf(1))[0].Seq
	c.now += 5 * year
	return c, seq
}

func (c *client) raise(levels ...uint32) {
	c.t.Helper()
	for _, level := range levels {
		c.done(attendance.SetLevel{Level: level})
		c.level = level
	}
}

func (c *client) keep(years, days uint32) {
	c.t.Helper()
	p := attendance.DefaultParams()
	p.School, p.KeepYears, p.CoordinateDays = "SMA 1", years, days
	c.done(attendance.SetParams{Params: p})
}

// wantKept fails if a check-in or its coordinates are deleted within a month, or if a deletion is announced.
func (c *client) wantKept(when string, seq uint64) {
	c.t.Helper()
	last := c.meta().Seq
	for range 4 {
		c.pruneAfter(noticeDays * attendance.DayMillis)
		c.done(attendance.Prune{}) // a leader may have proposed it for an erasure
	}
	if m := c.meta(); m.Seq != last || m.PruneThrough != 0 || c.tap(seq).Location != atHome {
		c.t.Errorf("%s: %+v, last event %+v", when, c.tap(seq), c.last())
	}
}

func TestOldDataIsHeldUntilAnAdministratorChooses(t *testing.T) {
	c, seq := newOldSchool(t)
	c.raise(1, attendance.Level, attendance.Level)
	c.wantKept("after the upgrade", seq)
	c.keep(0, 0)
	c.wantKept("after other settings were saved", seq)
	c.erase(2)
	c.wantKept("after the erasure of another person", seq)
	if eventsContain(c, "b@x.id") {
		t.Error("the hold has stopped an erasure")
	}

	c.keep(10, attendance.MaxCoordinateDays)
	c.wantKept("within the chosen limits", seq)
	c.keep(0, 0)
	c.wantKept("after parameters from before the choice", seq)

	c.keep(3, 30)
	c.pruneAfter(0)
	if c.tap(seq).Location.Known {
		t.Error("the coordinates outlast the chosen days")
	}
	c.pruneAfter(noticeDays * attendance.DayMillis)
	if first := c.meta().FirstSeq; first <= seq {
		t.Errorf("event %d outlasts the chosen years", first)
	}
}

func TestOnlyDataFromBeforeRetentionIsHeld(t *testing.T) {
	empty := newClient(t)
	empty.raise(attendance.Level)
	upgraded, _ := newOldSchool(t)
	upgraded.raise(attendance.ClaimLevel, attendance.Level)
	late, _ := newOldSchool(t, attendance.Audit{Action: attendance.FoundedAction})
	late.raise(attendance.Level)

	for name, c := range map[string]*client{"new": empty, "of level 13": upgraded, "with a late founder": late} {
		view(t, c.Machine, func(r *store.ReadTx) {
			if r.IsHeld() {
				t.Errorf("a cluster %s is held", name)
			}
		})
	}
}

// newFiveYearSchool returns a client at a level whose pupil has checked in five years ago, and that check-in's seq.
func newFiveYearSchool(t *testing.T, level uint32) (*client, uint64) {
	t.Helper()
	c := newGateAt(t, level)
	seq := c.do(arrivalOf(2))[0].Seq
	c.now += 5 * year
	return c, seq
}

func TestSchoolYearsAreKeptUntilAnAdministratorChooses(t *testing.T) {
	for name, prepare := range map[string]func() (*client, uint64){
		"new school": func() (*client, uint64) { return newFiveYearSchool(t, attendance.Level) },
		"announced before the upgrade": func() (*client, uint64) {
			c, seq := newFiveYearSchool(t, attendance.KeepYearsLevel-1)
			c.pruneAfter(0)
			c.raise(attendance.Level)
			return c, seq
		},
	} {
		c, seq := prepare()
		view(t, c.Machine, func(r *store.ReadTx) {
			if before := r.Retention().Before; before != 0 {
				t.Errorf("%s: the deletion before %s is announced", name, before)
			}
		})
		c.keep(0, 60)
		for range 3 {
			c.pruneAfter(noticeDays * attendance.DayMillis)
		}
		if c.meta().FirstSeq != 1 || c.tap(seq).Location.Known {
			t.Errorf("%s: first event %d, check-in %+v", name, c.meta().FirstSeq, c.tap(seq))
		}

		c.keep(3, 60)
		c.pruneAfter(attendance.DayMillis)
		c.pruneAfter(noticeDays * attendance.DayMillis)
		if first := c.meta().FirstSeq; first <= seq {
			t.Errorf("%s: event %d outlasts the chosen years", name, first)
		}
	}
}

func TestStoredLogDeletesSchoolYearsWithoutAChoice(t *testing.T) {
	wantRuleChange(t, attendance.KeepYearsLevel, "true", "false", func(level uint32) any {
		c, seq := newFiveYearSchool(t, level)
		c.pruneAfter(0)
		c.pruneAfter(noticeDays * attendance.DayMillis)
		return c.meta().FirstSeq > seq
	})
}

func TestCoordinatesFollowTheSetting(t *testing.T) {
	c := newPupils(t, attendance.Level)
	c.keep(0, 60)
	c.pruneAfter(40 * attendance.DayMillis)
	second := c.do(arrivalOf(1))[0].Seq
	want := func(when string, first, later bool) {
		t.Helper()
		if a, b := c.tap(3).Location.Known, c.tap(second).Location.Known; a != first || b != later {
			t.Errorf("%s: coordinates %v and %v", when, a, b)
		}
	}
	want("day 41 of 60", true, true)

	c.keep(0, 1)
	c.pruneAfter(0)
	want("shortened to one day", false, true)

	c.keep(0, 90)
	c.pruneAfter(89 * attendance.DayMillis)
	want("day 90 of 90", false, true)
	c.pruneAfter(attendance.DayMillis)
	want("day 91 of 90", false, false)
}
