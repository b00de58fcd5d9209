package register

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/register/today"
	"github.com/hadir-school/hadir/school/register/untaken"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/slots"
)

const teacher = 2 + pupils // the id

// indexes is a school with the indexes that its pages keep in memory.
type indexes struct {
	*school
	rolls    Rolls
	suspects Suspects
	counter  today.Counter
	untaken  untaken.Index
	past     past.Index
	requests facts.Requests

	founded int            // the number of entries in the oldest backup
	seen    map[string]int // how often each case has occurred
}

func newIndexes(t *testing.T, seed uint64) *indexes {
	x := &indexes{school: newSchool(t, seed), seen: make(map[string]int)}
	x.mustDo(attendance.PutUser{Name: "Teacher", Role: attendance.Teacher, Active: new(true)})
	for x.meta().Seq < 100 { // A history of some length keeps the recent events from being pruned.
		x.mustDo(attendance.Audit{Action: "noise"})
	}
	x.founded = len(x.log)
	return x
}

func (x *indexes) mustDo(body attendance.Body) {
	x.t.Helper()
	if !x.do(body) {
		x.t.Fatalf("refused: %+v", body)
	}
}

func (x *indexes) meta() (m store.Meta) {
	x.view(func(s *access.Scope) { m = s.Meta() })
	return m
}

func doubtfulCheckIn(user uint64) attendance.CheckIn {
	at := attendance.Location{Known: true}
	return attendance.CheckIn{UserID: user, Kind: attendance.In, Location: at, Place: attendance.Outside}
}

// request returns a new request of the teacher, or the decision about an earlier one.
func (x *indexes) request() attendance.Body {
	note := attendance.Note{
		UserID: teacher, Dates: attendance.Dates{First: x.today(), Last: x.today()}, Code: attendance.Sick,
		State: attendance.Requested,
	}
	put := attendance.PutFact{Content: note}
	x.view(func(s *access.Scope) {
		listed, err := new(facts.Requests).List(s)
		x.must(err)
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
		x.clock.Advance(time.Duration(x.IntN(600)) * time.Second)
		x.do(pick(x.school, x.event(), x.event(), x.request(), attendance.Body(doubtfulCheckIn(x.pupil()))))
		if x.IntN(2) == 0 {
			x.view(x.check)
		}
	}
}

// restore goes back to a backup, and lets the new history grow past the old one before the next read.
func (x *indexes) restore() {
	before := x.meta()
	x.log = x.log[:max(x.founded, len(x.log)-x.IntN(15))]
	x.openState()
	_, err := x.machine.Apply(x.log)
	x.must(err)
	x.must(x.state.Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Epoch = before.Epoch + 1 })
		return nil
	}))

	for range pick(x.school, 0, 20) {
		x.do(x.event())
	}
}

// prune deletes the old events after a holiday. The indexes have read them, or not.
func (x *indexes) prune() {
	x.do(x.request())
	before, floor := x.meta(), x.now()+1
	x.clock.Advance(30 * 24 * time.Hour)
	for range 8 { // The generator refers to so many events.
		x.mustDo(attendance.Audit{Action: "noise"})
	}
	if x.IntN(2) == 0 {
		x.view(x.check)
	}

	x.mustDo(attendance.Prune{Floor: floor, ThroughSeq: before.Seq})
	x.mustDo(attendance.Audit{Action: "noise"}) // A later entry deletes the events.
	if x.meta().FirstSeq > before.FirstSeq {
		x.seen["pruning"]++
	}
}

// shift runs the school with a clock that is ahead, corrects the clock, and moves what the clock has dated wrongly.
func (x *indexes) shift() {
	ahead := pick(x.school, 20*time.Minute, 24*time.Hour)
	x.clock.Advance(ahead)
	s := attendance.Shift{First: x.meta().Seq + 1, By: -attendance.Millis(ahead.Milliseconds())}
	s.From, s.State = x.now(), attendance.ShiftRunning
	x.live(10)
	x.mustDo(attendance.Audit{Action: "noise"})
	s.Last, s.Until = x.meta().Seq, x.now()+1

	x.clock.Advance(-ahead)
	x.mustDo(attendance.SetClock{Clock: x.now()})
	x.view(func(scope *access.Scope) {
		x.check(scope)
		for _, err := range scope.Shifted(s) {
			x.must(err)
			x.seen["shifted event"]++
		}
	})
	x.mustDo(attendance.PutShift{Shift: s})
}

// readOlderState reads the indexes in one state after they have followed a newer one.
func (x *indexes) readOlderState() {
	x.view(func(older *access.Scope) {
		x.do(pick(x.school, x.event(), x.lateEvent(), x.request(), attendance.Body(doubtfulCheckIn(x.pupil()))))
		x.view(x.check)

		x.compare(&x.rolls, older)
		x.checkSuspects(older)
		// These may return the newer result. The next check shows that the older state has not damaged them.
		_, err := x.requests.List(older)
		x.must(err)
		x.totals(&x.counter, older)
		x.recent(&x.untaken, older)
		days := attendance.Period{Since: x.today() - 20, Until: x.today()}
		_, err = x.past.Read(older.ReadTx, []uint64{2, 3, 4, 5}, days, x.now())
		x.must(err)
	})
}

// check fails unless each index returns what a new one does.
func (x *indexes) check(s *access.Scope) {
	x.compare(&x.rolls, s)
	x.checkSuspects(s)
	x.checkUntaken(s)
	x.checkPast(s)

	totals := x.totals(new(today.Counter), s)
	x.equal("totals", x.totals(&x.counter, s), totals)
	x.seen["arrival"] += totals.People.Arrived

	got, err := x.requests.List(s)
	x.must(err)
	want, err := new(facts.Requests).List(s)
	x.must(err)
	x.equal("requests", got, want)
	x.seen["request"] += len(want)
}

func (x *indexes) checkSuspects(s *access.Scope) {
	got, err := x.suspects.Doubtful(s)
	x.must(err)
	want, err := new(Suspects).Doubtful(s)
	x.must(err)
	x.equal("doubts", got, want)
	x.seen["doubt"] += len(want.Flagged)
}

func (x *indexes) checkUntaken(s *access.Scope) {
	want := x.recent(new(untaken.Index), s)
	x.equal("sessions not taken", x.recent(&x.untaken, s), want)
	x.seen["session not taken"] += len(want)
}

func (x *indexes) recent(index *untaken.Index, s *access.Scope) (all []untaken.Session) {
	groups, err := s.AllGroups()
	x.must(err)
	for _, g := range groups {
		sessions, err := index.Recent(s, g)
		x.must(err)
		all = append(all, sessions...)
	}
	return all
}

func (x *indexes) totals(c *today.Counter, s *access.Scope) today.Totals {
	totals, done, err := c.Step(s.ReadTx, s.Now())
	x.must(err)
	if !done {
		x.t.Fatal("a small school is not counted in one step")
	}
	return totals
}

func (x *indexes) equal(what string, got, want any) {
	x.t.Helper()
	if !reflect.DeepEqual(got, want) {
		x.t.Fatalf("%s at %v:\n got %+v\nwant %+v", what, x.clock.Now(), got, want)
	}
}

func TestIndexesEqualFreshOnesAfterRestoresPruningAndShifts(t *testing.T) {
	t.Parallel()
	schools := uint64(3)
	if slots.Long(t) {
		schools = 30
	}
	seen := make(map[string]int)
	for seed := range schools {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			x := newIndexes(t, seed)
			x.seen = seen
			x.mustDo(attendance.PutGroup{GroupID: 1, AddMembers: []uint64{2, 3, 4, 5, 6, 7}}) // It can be not taken.
			x.founded = len(x.log)
			for range 30 {
				x.live(8)
				pick(x.school, x.restore, x.prune, x.shift, x.shift, x.readOlderState)()
				x.view(x.check)
			}
		})
	}
	for _, name := range []string{"pruning", "shifted event", "arrival", "request", "doubt", "session not taken"} {
		if seen[name] == 0 {
			t.Errorf("the schools had no %s", name)
		}
	}
}

// The clock is two days ahead during a check-in, and is then corrected. The list is next read two days later.
func TestDoubtOfAWrongClockIsForgottenWhenItsDayComes(t *testing.T) {
	x := newIndexes(t, 0)
	x.clock.Advance(48 * time.Hour)
	x.mustDo(doubtfulCheckIn(2))
	x.view(x.checkSuspects)
	if x.seen["doubt"] != 1 {
		t.Fatal("the check-in is not doubtful")
	}

	x.clock.Advance(-48 * time.Hour)
	x.mustDo(attendance.SetClock{Clock: x.now()})
	x.clock.Advance(48 * time.Hour)
	x.view(x.checkSuspects)
}

// Class 1 has a night from 22:00 to 06:00. Pupil 2 has a session of its own that starts at 00:30, and so leaves the
// night while it goes on for the others.
func TestPersonWhoLeavesARunningNightIsNoLongerCounted(t *testing.T) {
	x := newIndexes(t, 0)
	day := x.today() + 10
	assign := func(a attendance.Assignment, hours ...attendance.Hours) {
		v := attendance.Version{Since: day, Week: attendance.Week{hours, hours, hours, hours, hours, hours, hours}}
		x.mustDo(attendance.PutFact{Content: attendance.Schedule{Name: "N", Versions: []attendance.Version{v}}})
		x.mustDo(attendance.PutFact{Content: a})
	}
	night, early := attendance.NewHours(22*60, 30*60), attendance.NewHours(30, 5*60)
	assign(attendance.Assignment{ScheduleID: classes + 1, GroupID: 1, Period: day.Onwards()}, night)
	assign(attendance.Assignment{ScheduleID: classes + 2, UserID: 2, Period: (day + 1).Only()}, early)

	x.clock.Set(x.zone.At(day, 22*60).Time())
	x.mustDo(attendance.CheckIn{UserID: 2, Kind: attendance.In})
	x.mustDo(attendance.CheckIn{UserID: 3, Kind: attendance.In})
	for _, step := range []struct {
		minute  attendance.Minute
		arrived int
	}{{29, 2}, {30, 1}} {
		x.clock.Set(x.zone.At(day+1, step.minute).Time())
		x.view(func(s *access.Scope) { x.equal("arrived", x.totals(&x.counter, s).People.Arrived, step.arrived) })
	}
}
