package fsm

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func earlierTotalsOf(pupil uint64, first, last attendance.Day) attendance.PutFact {
	return attendance.PutFact{Content: attendance.EarlierTotals{
		UserID: pupil, Dates: attendance.Dates{First: first, Last: last}, Missed: attendance.Missed{Sick: 3, Absent: 1},
	}}
}

func TestEarlierTotalsOfAPupilNeverOverlap(t *testing.T) {
	c := newPupils(t, attendance.Level)
	day := attendance.UTCDay(c.now)
	first := c.do(earlierTotalsOf(1, day-20, day-10))[0]
	c.refused(earlierTotalsOf(1, day-10, day), attendance.TooMany)
	c.done(earlierTotalsOf(1, day-9, day))
	c.done(earlierTotalsOf(2, day-20, day))

	longer := earlierTotalsOf(1, day-20, day-9)
	longer.ID, longer.Seq = first.ID, first.Seq
	c.refused(longer, attendance.TooMany)
	shorter := earlierTotalsOf(1, day-20, day-11)
	shorter.ID, shorter.Seq = first.ID, first.Seq
	c.done(shorter)

	if facts := c.factsAbout(1); len(facts) > 0 {
		t.Errorf("a read for attendance codes returns %v", facts)
	}
	c.wantValidBackup()
}

func TestErasureRemovesEarlierTotals(t *testing.T) {
	c := newPupils(t, attendance.Level)
	day := attendance.UTCDay(c.now)
	stored := c.do(earlierTotalsOf(1, day-20, day), earlierTotalsOf(2, day-20, day))
	c.erase(1)

	for _, when := range []string{"at once", "after Prune"} {
		view(t, c.Machine, func(r *store.ReadTx) {
			for i, want := range []struct{ facts, days int }{{0, 0}, {1, 4}} {
				facts, err := r.EarlierTotals(uint64(i+1), attendance.Always())
				if err != nil || len(facts) != want.facts {
					t.Errorf("%s: pupil %d has %v, %v; want %d facts", when, i+1, facts, err, want.facts)
				}
				e, err := r.Event(stored[i].Seq)
				if err != nil {
					t.Fatal(err)
				}
				f, _ := e.Detail.(attendance.Fact)
				if x, ok := f.Content.(attendance.EarlierTotals); !ok || x.Sum() != want.days {
					t.Errorf("%s: the event of pupil %d contains %+v, want %d days", when, i+1, f.Content, want.days)
				}
			}
		})
		c.wantValidBackup()
		c.pruneAfter(0)
	}
	c.refused(earlierTotalsOf(1, day-20, day), attendance.ErasedUser)
}
