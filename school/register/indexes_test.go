package register

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/register/today"
	"github.com/hadir-school/hadir/school/register/untaken"
	"github.com/hadir-school/hadir/tests/longtest"
)

const teacher = 2 + pupils // the id

// indexes is a school with the indexes that its pages keep in memory.
type indexes struct {
	*school
	rolls    Rolls
	suspects Suspects
	feed     Feed
	counter  today.Counter
	untaken  untaken.Index
	past     past.Index
	requests facts.Requests

	founded int            // the number of entries in the oldest backup
	seen    map[string]int // how often each case has occurred
}

func newIndexes(t *testing.T, seed uint64) *indexes {
	x := &indexes{school: newSchool(t, seed), seen: make(map[string]int)}
	x.Do(attendance.PutUser{Name: "Teacher", Role: attendance.Teacher, Active: new(true)})
	for x.Meta().Seq < 100 { // A history of some length keeps the recent events from being pruned.
		x.Do(attendance.Audit{Action: "noise"})
	}
	x.founded = x.Entries()
	return x
}

func doubtfulCheckIn(user uint64) attendance.CheckIn {
	at := attendance.Location{Known: true}
	return attendance.CheckIn{UserID: user, Kind: attendance.In, Location: at, Place: attendance.Outside}
}

// request returns a new request of the teacher, or the decision about an earlier one.
func (x *indexes) request() attendance.Body {
	note := attendance.Note{
		UserID: teacher, Dates: attendance.Dates{First: x.Today(), Last: x.Today()}, Code: attendance.Sick,
		State: attendance.Requested,
	}
	put := attendance.PutFact{Content: note}
	x.view(func(s *access.Scope) {
		listed, err := new(facts.Requests).List(s)
		x.Must(err)
		if len(listed) > x.IntN(3) {
			old := pick(x.school, listed...)
			old.Note.State = pick(x.school, attendance.Approved, attendance.Refused, attendance.Requested)
			put = attendance.PutFact{ID: old.ID, Seq: old.Seq, Content: old.Note.Entered()}
		}
	})
	return put
}

// live lets some time pass, in which commands are decided. The indexes are read after only some of them.
func (x *indexes) live(commands int) {
	for range commands {
		x.Clock.Advance(time.Duration(x.IntN(600)) * time.Second)
		x.Try(pick(x.school, x.event(), x.event(), x.request(), attendance.Body(doubtfulCheckIn(x.pupil()))))
		if x.IntN(2) == 0 {
			x.view(x.check)
		}
	}
}

// restore goes back to a backup, and lets the new history grow past the old one before the next read.
func (x *indexes) restore() {
	x.Restore(max(x.founded, x.Entries()-x.IntN(15)))
	for range pick(x.school, 0, 20) {
		x.Try(x.event())
	}
}

// prune deletes the old events after a holiday. The indexes have read them, or not.
func (x *indexes) prune() {
	x.Try(x.request())
	before, floor := x.Meta(), x.Now()+1
	x.Clock.Advance(30 * 24 * time.Hour)
	for range 8 { // The generator refers to so many events.
		x.Do(attendance.Audit{Action: "noise"})
	}
	if x.IntN(2) == 0 {
		x.view(x.check)
	}

	x.Do(attendance.Prune{Floor: floor, ThroughSeq: before.Seq})
	x.Do(attendance.Audit{Action: "noise"}) // A later entry deletes the events.
	if x.Meta().FirstSeq > before.FirstSeq {
		x.seen["pruning"]++
	}
}

// shift runs the school with a clock that is ahead, corrects the clock, and moves what the clock has dated wrongly.
func (x *indexes) shift() {
	ahead := pick(x.school, 20*time.Minute, 24*time.Hour)
	x.Clock.Advance(ahead)
	s := attendance.TimeCorrection{First: x.Meta().Seq + 1, By: -attendance.Millis(ahead.Milliseconds())}
	s.From, s.State = x.Now(), attendance.TimeCorrectionRunning
	x.live(10)
	x.Do(attendance.Audit{Action: "noise"})
	s.Last, s.Until = x.Meta().Seq, x.Now()+1

	x.Clock.Advance(-ahead)
	x.Do(attendance.SetClock{Clock: x.Now()})
	x.view(func(scope *access.Scope) {
		x.check(scope)
		for _, err := range unchecked.Tx(scope).Shifted(s) {
			x.Must(err)
			x.seen["shifted event"]++
		}
	})
	x.Do(attendance.PutTimeCorrection{TimeCorrection: s})
}

// readOlderState reads the indexes in one state after they have followed a newer one.
func (x *indexes) readOlderState() {
	x.view(func(older *access.Scope) {
		x.Try(pick(x.school, x.event(), x.lateEvent(), x.request(), attendance.Body(doubtfulCheckIn(x.pupil()))))
		x.view(x.check)

		x.compare(&x.rolls, older)
		x.checkSuspects(older)
		_, err := x.feed.Totals(older)
		x.Must(err)
		// These may return the newer result. The next check shows that the older state has not damaged them.
		_, err = x.requests.List(older)
		x.Must(err)
		x.totals(&x.counter, older)
		x.recent(&x.untaken, older)
		days := attendance.DayRange{Since: x.Today() - 20, Until: x.Today()}
		_, err = x.past.Read(unchecked.Tx(older), []uint64{2, 3, 4, 5}, days, x.Now())
		x.Must(err)
	})
}

// check fails unless each index returns what a new one does.
func (x *indexes) check(s *access.Scope) {
	x.compare(&x.rolls, s)
	x.checkSuspects(s)
	x.checkFeed(s)
	x.checkUntaken(s)
	x.checkPast(s)

	totals := x.totals(new(today.Counter), s)
	x.equal("totals", x.totals(&x.counter, s), totals)
	x.seen["arrival"] += totals.People.Arrived

	got, err := x.requests.List(s)
	x.Must(err)
	want, err := new(facts.Requests).List(s)
	x.Must(err)
	x.equal("requests", got, want)
	x.seen["request"] += len(want)
}

func (x *indexes) checkSuspects(s *access.Scope) {
	got, err := x.suspects.Doubtful(s)
	x.Must(err)
	want, err := new(Suspects).Doubtful(s)
	x.Must(err)
	x.equal("doubts", got, want)
	x.seen["doubt"] += len(want.Flagged)
}

func (x *indexes) checkFeed(s *access.Scope) {
	read := func(f *Feed) (FeedTotals, []Position, []Attempt) {
		totals, err := f.Totals(s)
		x.Must(err)
		positions, err := f.Positions(s, 5)
		x.Must(err)
		page, _, err := f.Page(s, NewList())
		x.Must(err)
		return totals, positions, page
	}
	gotTotals, gotPositions, gotPage := read(&x.feed)
	totals, positions, page := read(new(Feed))
	x.equal("totals of the feed", gotTotals, totals)
	x.equal("positions", gotPositions, positions)
	x.equal("check-ins", gotPage, page)

	x.seen["position"] += len(positions)
	for _, a := range page {
		if a.Winner != 0 {
			x.seen["duplicate"]++
		}
	}
}

func (x *indexes) checkUntaken(s *access.Scope) {
	want := x.recent(new(untaken.Index), s)
	x.equal("sessions not taken", x.recent(&x.untaken, s), want)
	x.seen["session not taken"] += len(want)
}

func (x *indexes) recent(index *untaken.Index, s *access.Scope) (all []untaken.Session) {
	groups, err := s.AllGroups()
	x.Must(err)
	for _, g := range groups {
		sessions, err := index.Recent(s, g)
		x.Must(err)
		all = append(all, sessions...)
	}
	return all
}

func (x *indexes) totals(c *today.Counter, s *access.Scope) today.Totals {
	totals, done, err := c.Step(unchecked.Tx(s), s.Now())
	x.Must(err)
	if !done {
		x.T.Fatal("a small school is not counted in one step")
	}
	return totals
}

func (x *indexes) equal(what string, got, want any) {
	x.T.Helper()
	if !reflect.DeepEqual(got, want) {
		x.T.Fatalf("%s at %v:\n got %+v\nwant %+v", what, x.Clock.Now(), got, want)
	}
}

func TestIndexesEqualFreshOnesAfterRestoresPruningAndTimeCorrections(t *testing.T) {
	longtest.NotInSample(t)
	t.Parallel()
	schools := uint64(3)
	if longtest.Enabled(t) {
		schools = 30
	}
	seen := make(map[string]int)
	for seed := range schools {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			x := newIndexes(t, seed)
			x.seen = seen
			x.Do(attendance.PutGroup{GroupID: 1, AddMembers: []uint64{2, 3, 4, 5, 6, 7}}) // It can be not taken.
			x.founded = x.Entries()
			for range 30 {
				x.live(8)
				pick(x.school, x.restore, x.prune, x.shift, x.shift, x.readOlderState)()
				x.view(x.check)
			}
		})
	}
	for _, name := range []string{
		"pruning", "shifted event", "arrival", "request", "doubt", "session not taken", "position", "duplicate",
	} {
		if seen[name] == 0 {
			t.Errorf("the schools had no %s", name)
		}
	}
}

// The clock is two days ahead during a check-in, and is then corrected. The list is next read two days later.
func TestDoubtOfAWrongClockIsForgottenWhenItsDayComes(t *testing.T) {
	x := newIndexes(t, 0)
	x.Clock.Advance(48 * time.Hour)
	x.Do(doubtfulCheckIn(2))
	x.view(x.checkSuspects)
	if x.seen["doubt"] != 1 {
		t.Fatal("the check-in is not doubtful")
	}

	x.Clock.Advance(-48 * time.Hour)
	x.Do(attendance.SetClock{Clock: x.Now()})
	x.Clock.Advance(48 * time.Hour)
	x.view(x.checkSuspects)
}

// Class 1 has a night from 22:00 to 06:00. Pupil 2 has a session of its own that starts at 00:30, and so leaves the
// night while it goes on for the others.
func TestPersonWhoLeavesARunningNightIsNoLongerCounted(t *testing.T) {
	x := newIndexes(t, 0)
	day := x.Today() + 10
	assign := func(a attendance.Assignment, hours ...attendance.Hours) {
		v := attendance.Version{Since: day, Week: attendance.Week{hours, hours, hours, hours, hours, hours, hours}}
		x.Do(attendance.PutFact{Content: attendance.Schedule{Name: "N", Versions: []attendance.Version{v}}})
		x.Do(attendance.PutFact{Content: a})
	}
	night, early := attendance.NewHours(22*60, 30*60), attendance.NewHours(30, 5*60)
	assign(attendance.Assignment{ScheduleID: classes + 1, GroupID: 1, DayRange: day.Onwards()}, night)
	assign(attendance.Assignment{ScheduleID: classes + 2, UserID: 2, DayRange: (day + 1).Only()}, early)

	x.Clock.Set(x.zone.At(day, 22*60).Time())
	x.Do(attendance.CheckIn{UserID: 2, Kind: attendance.In})
	x.Do(attendance.CheckIn{UserID: 3, Kind: attendance.In})
	for _, step := range []struct {
		minute  attendance.Minute
		arrived int
	}{{29, 2}, {30, 1}} {
		x.Clock.Set(x.zone.At(day+1, step.minute).Time())
		x.view(func(s *access.Scope) { x.equal("arrived", x.totals(&x.counter, s).People.Arrived, step.arrived) })
	}
}
