package fsm

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// observed returns a lesson that has just marked user 2 absent.
func (c *client) observed(day attendance.Day, from attendance.Minute) attendance.Lesson {
	l := lessonAt(day, from)
	miss := attendance.Observation{UserID: 2, Day: day, Session: 1, Saw: attendance.Absent, At: c.now, GroupID: 1}
	l.Observations.Added = []attendance.Observation{miss}
	return l
}

// observations returns those of the user 2.
func (c *client) observations() (all attendance.Observations) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		var err error
		if all, err = r.Observations(2, attendance.Always()); err != nil {
			c.t.Fatal(err)
		}
	})
	return all
}

// wantObservedBy checks the lessons that have an observation of the user 2.
func (c *client) wantObservedBy(want ...uint64) {
	c.t.Helper()
	var got []uint64
	for _, o := range c.observations() {
		got = append(got, o.LessonID)
	}
	if !slices.Equal(got, want) {
		c.t.Errorf("the observations are of the lessons %v, want %v", got, want)
	}
}

func TestObservationsComeAndGoWithTheirLesson(t *testing.T) {
	c, day := newClass(t)
	first := c.do(putOf(c.observed(day, 480)))[0]
	c.done(putOf(c.observed(day, 490)))
	c.refused(putOf(c.observed(day, 485)), attendance.LessonExists)
	stranger := c.observed(day, 600)
	stranger.Observations.Added[0].UserID = 99
	c.refused(putOf(stranger), attendance.UnknownUser)
	c.wantObservedBy(1, 2)
	c.wantValidBackup()

	c.done(attendance.DeleteFact{Kind: attendance.LessonFact, ID: first.ID, Seq: first.Seq})
	c.wantObservedBy(2)
}

func TestClosedMonthKeepsItsObservations(t *testing.T) {
	c, day := newClass(t)
	first := c.do(putOf(c.observed(day, 480)))[0]
	closing := attendance.Closing{GroupID: 1, Month: day.Month().Since, Revision: 1, Name: "7A"}
	c.done(attendance.PutFact{Content: closing})

	c.done(putOf(c.observed(day, 490)))
	c.done(attendance.DeleteFact{Kind: attendance.LessonFact, ID: first.ID, Seq: first.Seq})
	c.wantObservedBy(1)
}

func TestTimeCorrectionMovesAnObservationOnce(t *testing.T) {
	c, day := newClass(t)
	w := c.setClockWrong(10 * aMinute)
	l := c.observed(day, 480)
	c.done(putOf(l))
	w.correct()

	for range 2 {
		w.carryOut()
		if got, want := c.observations()[0].At, l.Observations.Added[0].At-10*aMinute; got != want {
			t.Errorf("the observation has the time %d, want %d", got, want)
		}
	}
}
