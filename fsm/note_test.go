package fsm

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func tripOn(day attendance.Day) attendance.Note {
	dates := attendance.Dates{First: day, Last: day}
	return attendance.Note{Dates: dates, Code: attendance.OnDuty, State: attendance.Approved, Text: "museum"}
}

// newTrip returns a client of a school with a class and pupil 3, since user 1 sends the commands.
func newTrip(t *testing.T) (*client, attendance.Day) {
	c, day := newClass(t)
	c.done(attendance.PutUser{Name: "Citra", Role: attendance.Student, Active: new(true)})
	return c, day
}

// wantBatch checks the notes of a batch, each written as its user and its code.
func (c *client) wantBatch(id uint64, want string) {
	c.t.Helper()
	view(c.t, c.Machine, func(r *store.ReadTx) {
		notes, err := r.Batch(id)
		var got []any
		for _, f := range notes {
			got = append(got, f.Subject(), f.Content.(attendance.Note).Code)
		}
		if fmt.Sprint(got) != want || err != nil {
			c.t.Errorf("batch %d: %v, %v, want %s", id, got, err, want)
		}
	})
}

func TestBatchIsStoredWholeOrNotAtAll(t *testing.T) {
	c, day := newTrip(t)
	trip := tripOn(day)
	c.refused(attendance.PutBatch{Note: trip, Users: []uint64{2, 3, 99}}, attendance.UnknownUser)
	c.refused(attendance.PutBatch{Note: trip, Users: []uint64{1, 2}}, attendance.OwnCase)
	c.done(attendance.PutBatch{Note: trip, Users: []uint64{2}, Groups: []uint64{1}, Members: []uint64{3}})
	c.wantBatch(1, "[2 on_duty 3 on_duty]")

	seen := c.meta().Seq
	trip.Code = attendance.Excused
	c.done(attendance.PutBatch{ID: 1, Seq: seen, Note: trip})
	c.wantBatch(1, "[2 excused 3 excused]")
	c.refused(attendance.PutBatch{ID: 1, Seq: seen, Delete: true}, attendance.FactChanged)

	c.done(attendance.PutBatch{ID: 1, Seq: c.meta().Seq, Delete: true})
	c.wantBatch(1, "[]")
	c.refused(attendance.PutBatch{ID: 1, Seq: c.meta().Seq, Note: trip}, attendance.UnknownFact)
}

func TestNoteLeavesItsBatchByAChangeOrAnErasure(t *testing.T) {
	c, day := newTrip(t)
	c.done(attendance.PutBatch{Note: tripOn(day), Users: []uint64{2, 3}})
	c.done(attendance.PutFact(c.factsAbout(3)[0]))
	c.wantBatch(1, "[2 on_duty 3 on_duty]")

	f := c.factsAbout(3)[0]
	own := f.Content.(attendance.Note)
	own.State = attendance.Withdrawn
	c.done(attendance.PutFact{ID: f.ID, Seq: f.Seq, Content: own})
	c.done(attendance.PutBatch{ID: 1, Seq: c.meta().Seq, Note: tripOn(day + 1)})
	c.wantBatch(1, "[2 on_duty]")
	if got := c.factsAbout(3)[0].Content; got != own.Entered() {
		t.Errorf("the note that has left: %+v", got)
	}

	c.erase(2)
	c.wantBatch(1, "[]")
}

func TestNewLastDayKeepsTheAttendanceCodesOfPastDays(t *testing.T) {
	c, day := newClass(t)
	sick := sickOn(2, day, attendance.Approved).Content.(attendance.Note)
	sick.Last = day + 20
	id := c.done(attendance.PutFact{Content: sick})
	seq := c.meta().Seq
	c.done(attendance.PutFact{Content: attendance.PutBatch{Note: tripOn(day + 1)}.For(2)})
	c.now = attendance.DefaultParams().Zone.At(day+15, 9*60)

	for _, step := range []struct {
		last attendance.Day
		code attendance.Code
		want attendance.Code // on the day of the trip
	}{
		{day + 25, attendance.Sick, attendance.OnDuty},
		{day + 14, attendance.Sick, attendance.OnDuty},
		{day + 15, attendance.Excused, attendance.Excused},
	} {
		sick.Last, sick.Code = step.last, step.code
		c.done(attendance.PutFact{ID: id, Seq: seq, Content: sick})
		seq = c.meta().Seq
		if trip, last := c.marks(day + 1)[0].Code, c.marks(step.last)[0].Code; trip != step.want || last != step.code {
			t.Errorf("%+v: %s on the day of the trip, and %s on the last one", step, trip, last)
		}
	}
}

func TestNewEndOrTextKeepsTheRankOfANote(t *testing.T) {
	_, day := newClass(t)
	today := day + 3
	sick := sickOn(2, today, attendance.Approved).Content.(attendance.Note)
	home, morning := sick, sick
	home.Reason, home.From = attendance.SentHome, attendance.Bound{Set: true, At: 12 * 60}
	morning.Until = attendance.Bound{Set: true, At: 20 * 60}
	long, hours := sick, morning
	long.Last, hours.Code = today+1, attendance.OnDuty
	trip := func(on attendance.Day) attendance.Note { return attendance.PutBatch{Note: tripOn(on)}.For(2) }
	present := attendance.Correction{UserID: 2, Day: today, Session: 1, Code: attendance.Present, Reason: "back"}
	extend := func(n *attendance.Note) { n.Last++ }

	for name, x := range map[string]struct {
		note  attendance.Note
		later attendance.Content
		edit  func(*attendance.Note)
		on    attendance.Day
		want  attendance.Code
	}{
		"sent home": {home, present, extend, today, attendance.Present},
		"added day": {sick, trip(today + 1), extend, today + 1, attendance.OnDuty},
		"shortened": {long, trip(today), func(n *attendance.Note) { n.Last-- }, today, attendance.OnDuty},
		"until":     {morning, hours, func(n *attendance.Note) { n.Until.At++ }, today, attendance.OnDuty},
		"text":      {sick, trip(today), func(n *attendance.Note) { n.Text = "flu" }, today, attendance.OnDuty},
	} {
		c, _ := newClass(t)
		c.now = attendance.DefaultParams().Zone.At(today, 13*60)
		id := c.done(attendance.PutFact{Content: x.note})
		seq := c.meta().Seq
		if fix, ok := x.later.(attendance.Correction); ok {
			fix.After = seq
			x.later = fix
		}
		c.done(attendance.PutFact{Content: x.later})
		x.edit(&x.note)
		c.done(attendance.PutFact{ID: id, Seq: seq, Content: x.note})
		if got := c.marks(x.on)[0].Code; got != x.want {
			t.Errorf("%s: %s, want %s", name, got, x.want)
		}
	}
}

func TestExtensionKeepsCameAlthoughExcused(t *testing.T) {
	c, day := newClass(t)
	sick := sickOn(2, day+1, attendance.Approved)
	sick.ID, sick.Seq = c.done(sick), c.meta().Seq
	c.now = attendance.DefaultParams().Zone.At(day+1, 7*60)
	c.do(attendance.CheckIn{UserID: 2, Kind: attendance.In})
	longer := sick.Content.(attendance.Note)
	longer.Last++
	sick.Content = longer
	c.done(sick)
	if got := c.marks(day + 1)[0].Flags; got&attendance.CameAlthoughExcused == 0 {
		t.Errorf("flags %v", got.Names())
	}
}
