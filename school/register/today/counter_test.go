package today_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/register/today"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// testState is a school with a counter.
type testState struct {
	*schooltest.School
	t       fatal
	counter today.Counter
}

type fatal interface {
	Helper()
	Fatal(...any)
	Fatalf(string, ...any)
}

const morning attendance.Millis = 1_770_000_000_000 // 2026-02-02, 09:40 in Jakarta

func newSite(t *testing.T, f fatal) *testState {
	t.Helper()
	return &testState{School: schooltest.NewAt(t, morning.Time()), t: f}
}

func (s *testState) step() (totals today.Totals, done bool) {
	s.t.Helper()
	if err := s.State.View(func(tx *store.ReadTx) (err error) {
		totals, done, err = s.counter.Step(tx, s.Now())
		return err
	}); err != nil {
		s.t.Fatal(err)
	}
	return totals, done
}

func (s *testState) totals() today.Totals {
	s.t.Helper()
	for range 10_000 {
		if totals, done := s.step(); done {
			return totals
		}
	}
	s.t.Fatal("the counter does not catch up")
	return today.Totals{}
}

// want counts all records of the day.
func (s *testState) want() today.Totals {
	s.t.Helper()
	want := today.Totals{Groups: make(map[uint64]today.Count)}
	if err := s.State.View(func(tx *store.ReadTx) error {
		want.Day, _ = tx.Params().Zone.Day(s.Now())
		want.Seq = tx.Meta().Seq
		in, out := make(map[uint64]attendance.Millis), make(map[uint64]attendance.Millis)
		people := make(map[uint64]bool)
		for q := (store.Query{From: want.Day, To: want.Day, Limit: store.MaxPage}); ; {
			page, next, err := tx.Attendances(q)
			if err != nil {
				return err
			}
			for _, r := range page {
				people[r.UserID] = true
				times := map[attendance.Kind]map[uint64]attendance.Millis{attendance.In: in, attendance.Out: out}[r.Kind]
				for _, seq := range append(tx.Trail(r.ID, 0, store.MaxPage), r.ID) { // its duplicates, and itself
					e, err := tx.Event(seq)
					if err != nil {
						return err
					}
					times[r.UserID] = max(times[r.UserID], e.Detail.(attendance.Tap).At)
				}
			}
			if q.Before = next; next.IsZero() {
				break
			}
		}
		for id := range people {
			count := func(c today.Count) today.Count {
				if in[id] > 0 {
					c.Arrived++
				}
				if out[id] > 0 {
					c.Left++
				}
				if in[id] > out[id] {
					c.Present++
				}
				return c
			}
			want.People = count(want.People)
			for _, g := range tx.GroupsOf(id, store.Member) {
				want.Groups[g] = count(want.Groups[g])
			}
		}
		return nil
	}); err != nil {
		s.t.Fatal(err)
	}
	return want
}

func (s *testState) check(when string) {
	s.t.Helper()
	if diff := cmp.Diff(s.want(), s.totals()); diff != "" {
		s.t.Fatalf("%s:\n%s", when, diff)
	}
}

func (s *testState) people(n int) {
	s.t.Helper()
	for i := range n {
		s.AddUser(fmt.Sprint("P", i), attendance.Student)
	}
}

// People arrive, leave and come back, groups change, a check-in of yesterday is late, and a new day
// begins.
func TestWholeDay(t *testing.T) {
	s := newSite(t, t)
	s.people(5)
	a := s.AddGroup("A", attendance.Class, []uint64{1, 2, 3})
	b := s.AddGroup("B", attendance.Department, []uint64{3})
	checkIn := func(user uint64, kind attendance.Kind) { s.Do(attendance.CheckIn{UserID: user, Kind: kind}) }
	expect := func(when string, all, inA, inB today.Count) {
		t.Helper()
		got := s.totals()
		if got.People != all || got.Groups[a] != inA || got.Groups[b] != inB {
			t.Errorf("%s: %+v, A %+v, B %+v", when, got.People, got.Groups[a], got.Groups[b])
		}
		s.check(when)
	}
	count := func(arrived, left, present int) today.Count {
		return today.Count{Arrived: arrived, Left: left, Present: present}
	}
	none := today.Count{}
	expect("in the morning", none, none, none)
	checkIn(1, attendance.In)
	checkIn(3, attendance.In)
	checkIn(5, attendance.In)
	checkIn(5, attendance.In) // a duplicate
	expect("three arrive", count(3, 0, 3), count(2, 0, 2), count(1, 0, 1))
	s.Clock.Advance(time.Hour)
	checkIn(3, attendance.Out)
	checkIn(2, attendance.Out) // without a check-in
	expect("two leave", count(3, 2, 2), count(2, 2, 1), count(1, 1, 0))
	s.Clock.Advance(time.Hour)
	checkIn(3, attendance.In)
	expect("one comes back", count(3, 2, 3), count(2, 2, 2), count(1, 1, 1))
	s.Do(attendance.PutGroup{
		GroupID: a, Name: "A", Kind: attendance.Class, RemoveMembers: []uint64{3}, AddMembers: []uint64{4, 5},
	})
	expect("groups change", count(3, 2, 3), count(2, 1, 2), count(1, 1, 1))
	s.Do(attendance.DeleteGroup{GroupID: b})
	expect("a group is deleted", count(3, 2, 3), count(2, 1, 2), none)
	s.Do(attendance.CheckIn{UserID: 4, Kind: attendance.In, Age: 24 * 3_600_000, Recorded: true})
	expect("a check-in of yesterday is decided", count(3, 2, 3), count(2, 1, 2), none)
	s.Clock.Advance(24 * time.Hour)
	expect("the next day", none, none, none)
	checkIn(1, attendance.In)
	expect("one arrives on the next day", count(1, 0, 1), count(1, 0, 1), none)
	// In this zone it is still the day before.
	params := attendance.DefaultParams()
	params.Zone = attendance.Zone{Name: "Pacific/Honolulu", Changes: []attendance.ZoneChange{{OffsetS: -10 * 3600}}}
	s.Do(attendance.SetParams{Params: params})
	if got := s.totals().Day.String(); got != "2026-02-02" {
		t.Errorf("the day in Honolulu is %s", got)
	}
	s.check("in Honolulu")
}

func TestPresentFollowsReturnsAndEarlierCopies(t *testing.T) {
	s := newSite(t, t)
	s.people(1)
	send := func(key string, kind attendance.Kind, ago time.Duration, present int) {
		t.Helper()
		s.Clock.Advance(time.Minute)
		body := attendance.CheckIn{UserID: 1, Kind: kind, Age: attendance.Millis(ago.Milliseconds())}
		command := attendance.SystemCommand("n1", key, body)
		_, err := s.Propose(t.Context(), cluster.Request{Command: command, ReceivedAt: s.Clock.Now().Add(-ago)})
		s.Must(err)

		followed := s.totals().People.Present
		s.counter = today.Counter{}
		if loaded := s.totals().People.Present; followed != present || loaded != present {
			t.Errorf("after %s, %d are present, and %d after a restart, want %d", key, followed, loaded, present)
		}
	}
	send("arrival", attendance.In, 0, 1)
	send("mistake", attendance.Out, 0, 0)
	send("return", attendance.In, 0, 1)
	send("return", attendance.In, 150*time.Second, 0) // Another node received it before the departure.

	s.Clock.Advance(time.Hour)
	send("second departure", attendance.Out, 0, 0)
	send("second arrival", attendance.In, 0, 1)
	send("second arrival", attendance.In, 150*time.Second, 0) // This lowers its first_seen_at below the departure.
	send("another press", attendance.In, 150*time.Second, 1)  // This one follows the departure.
}

// A long day is read in several steps while new events arrive. After that only new events are read.
func TestStepsAreBounded(t *testing.T) {
	s := newSite(t, t)
	s.people(3*store.MaxPage - 1)
	for i := range 3*store.MaxPage - 1 {
		s.Do(attendance.CheckIn{UserID: uint64(i) + 1, Kind: attendance.In})
	}
	steps := 0
	for ; ; steps++ {
		if _, done := s.step(); done {
			break
		}
		// A check-out that is newer than the records that are being read.
		s.Do(attendance.CheckIn{UserID: uint64(steps) + 1, Kind: attendance.Out})
	}
	if steps+1 != 3 {
		t.Errorf("%d steps for three pages", steps+1)
	}
	s.check("after the first count")
	s.Do(attendance.CheckIn{UserID: 1, Kind: attendance.In})
	s.Clock.Advance(time.Second)
	if _, done := s.step(); !done {
		t.Error("one event takes more than one step")
	}
	s.people(0)
	for i := range 2_500 {
		s.Do(attendance.Audit{Action: "noise", Subject: fmt.Sprint(i)})
	}
	steps = 1
	for ; ; steps++ {
		if _, done := s.step(); done {
			break
		}
	}
	if steps != 3 {
		t.Errorf("%d steps for 2 500 events", steps)
	}
}

// A caller with an older snapshot gets the newer totals, or none during the first count, and does not
// change the counter.
func TestOlderSnapshotGetsNewerTotals(t *testing.T) {
	s := newSite(t, t)
	const people = store.MaxPage + 50
	s.people(people)
	for i := range people - 2 {
		s.Do(attendance.CheckIn{UserID: uint64(i) + 1, Kind: attendance.In})
	}
	older, release, ended := make(chan *store.ReadTx), make(chan struct{}), make(chan error)
	go func() {
		ended <- s.State.View(func(tx *store.ReadTx) error {
			older <- tx
			<-release
			return nil
		})
	}()
	tx := <-older
	s.Do(attendance.CheckIn{UserID: people - 1, Kind: attendance.In})
	s.Do(attendance.CheckIn{UserID: people, Kind: attendance.In})
	if _, done := s.step(); done {
		t.Fatal("the day is read in one step")
	}
	if _, done, err := s.counter.Step(tx, s.Now()); err != nil || done {
		t.Errorf("during the first count: done %v, %v", done, err)
	}
	s.check("after the first count")
	got, done, err := s.counter.Step(tx, s.Now())
	if err != nil || !done || got.People.Arrived != people {
		t.Errorf("for an older snapshot: %+v %v %v", got.People, done, err)
	}
	close(release)
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	s.check("afterwards")
}

// A restored state has another history.
func TestRestoreStartsTheCounterAgain(t *testing.T) {
	s := newSite(t, t)
	s.people(2)
	s.Do(attendance.CheckIn{UserID: 1, Kind: attendance.In})
	s.check("before")
	for range 50 {
		s.Do(attendance.Audit{Action: "noise"})
	}
	s.Restore(s.Entries())
	s.Do(attendance.CheckIn{UserID: 2, Kind: attendance.In})
	s.check("after")
}

// After any sequence of events and steps the totals equal those of a full count.
func TestCounterMatchesAFullCount(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		s := newSite(t, rt)
		s.people(6)
		groups := []uint64{}
		id := rapid.Uint64Range(1, 6)
		some := func(name string) []uint64 {
			set := make(map[uint64]bool)
			for _, v := range rapid.SliceOfN(id, 0, 3).Draw(rt, name) {
				set[v] = true
			}
			return slices.Sorted(maps.Keys(set))
		}
		for range rapid.IntRange(1, 40).Draw(rt, "acts") {
			switch rapid.IntRange(0, 9).Draw(rt, "act") {
			case 0:
				groups = append(groups, s.AddGroup("G", attendance.Class, some("members")))
			case 1:
				if len(groups) > 0 {
					s.Try(attendance.PutGroup{
						GroupID: rapid.SampledFrom(groups).Draw(rt, "group"), Name: "G", Kind: attendance.Class,
						AddMembers: some("more"), RemoveMembers: some("less"),
					})
				}
			case 2:
				if len(groups) > 0 {
					s.Try(attendance.DeleteGroup{GroupID: rapid.SampledFrom(groups).Draw(rt, "group")})
				}
			case 3:
				later := rapid.Int64Range(0, (30*time.Hour).Milliseconds()).Draw(rt, "later")
				s.Clock.Advance(time.Duration(later) * time.Millisecond)
			case 4:
				s.step()
			case 5:
				s.check("in between")
			default:
				s.Do(attendance.CheckIn{
					UserID: id.Draw(rt, "who"), Kind: rapid.SampledFrom([]attendance.Kind{attendance.In, attendance.Out}).Draw(rt, "kind"),
					Age: attendance.Millis(rapid.Int64Range(0, int64(10*time.Hour/time.Millisecond)).Draw(rt, "age")), Recorded: true,
				})
				s.Clock.Advance(time.Second)
			}
		}
		s.check("at the end")
	})
}
