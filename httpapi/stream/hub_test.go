package stream

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/internal/clock/clocktest"
)

func TestEventsArriveInOrder(t *testing.T) {
	s, clock := newSource(), clocktest.New()
	for range 3 {
		s.add(7, Permissions{})
	}
	h := newTestHub(t, s, clock, nil)
	_, w := connect(t, h, 1, admin(1))
	expectFrames(t, w, "hello 3 ok")
	commit(h, s, 7, Permissions{})
	commit(h, s, 0, Permissions{})
	expectFrames(t, w, "event 4", "event 5")
	// Several commits can be read at once.
	s.add(8, Permissions{})
	s.add(9, Permissions{})
	h.catchUp()
	expectFrames(t, w, "event 6", "event 7")
}

func TestEventsAreReadForConnectionsOnly(t *testing.T) {
	s, clock := newSource(), clocktest.New()
	h := newTestHub(t, s, clock, nil)
	before := s.reads
	s.add(7, Permissions{})
	h.readNew()
	if s.reads != before {
		t.Error("events are read without a connection")
	}
	// A new connection starts at the newest event, with the permissions of that time.
	sub := admin(1)
	sub.Audience.AsOf = 1
	rechecked := false
	sub.Recheck = func(context.Context) (Audience, error) {
		rechecked = true
		return admin(1).Audience, nil
	}
	s.add(0, Permissions{Users: []uint64{1}})
	c, w := connect(t, h, 1, sub)
	expectFrames(t, w, "hello 2 ok")
	if !rechecked {
		t.Error("rights that event 2 may have changed were not read again")
	}
	s.add(7, Permissions{})
	h.readNew()
	expectFrames(t, w, "event 3")
	h.detach(c)
	before = s.reads
	s.add(7, Permissions{})
	h.readNew()
	if s.reads != before {
		t.Error("events are read after the last connection has ended")
	}
}

func TestResumeFromAnyPosition(t *testing.T) {
	s, clock := newSource(), clocktest.New()
	for i := range 3000 {
		s.add(uint64(i%3), Permissions{})
	}
	s.set(func() { s.oldest = 11 })
	h := newTestHub(t, s, clock, nil)
	if first := h.log.chunks[0].first; first < 1000 {
		t.Fatalf("memory begins at %d: the test needs older events in the store", first)
	}
	for name, tc := range map[string]struct {
		epoch  string
		after  uint64
		hello  string
		events uint64 // how many follow
	}{
		"at the head":       {"c7f2-1", 3000, "hello 3000 ok", 0},
		"from memory":       {"c7f2-1", 2990, "hello 2990 ok", 10},
		"from the store":    {"c7f2-1", 500, "hello 500 ok", 2500},
		"the oldest there":  {"c7f2-1", 10, "hello 10 ok", 2990},
		"older than that":   {"c7f2-1", 9, "hello 3000 resetpruned", 0},
		"from the start":    {"c7f2-1", 0, "hello 3000 resetpruned", 0},
		"of another epoch":  {"c7f2-2", 2990, "hello 3000 resetepoch", 0},
		"of another system": {"", 2990, "hello 3000 resetepoch", 0},
	} {
		t.Run(name, func(t *testing.T) {
			c, w := connect(t, h, 1, admin(1).at(tc.epoch, tc.after))
			defer h.detach(c)
			got := w.take(t)
			if first := describe(got[:1])[0]; first != tc.hello {
				t.Fatalf("%s, want %s", first, tc.hello)
			}
			for i, f := range got[1:] {
				if f.T != "event" || f.Seq != tc.after+uint64(i)+1 {
					t.Fatalf("frame %d is %s %d", i, f.T, f.Seq)
				}
			}
			if n := uint64(len(got) - 1); n != tc.events {
				t.Fatalf("%d events, want %d", n, tc.events)
			}
		})
	}
}

func TestResumeAheadOfTheNode(t *testing.T) {
	results := map[string]int{}
	s, clock := newSource(), clocktest.New()
	s.add(7, Permissions{})
	h := newTestHub(t, s, clock, func(c *Config) { c.Observe = observed{resumed: func(r string) { results[r]++ }} })
	// The node catches up in time.
	_, w := connect(t, h, 1, admin(1).at("c7f2-1", 3))
	expectFrames(t, w)
	commit(h, s, 7, Permissions{})
	expectFrames(t, w)
	h.Publish(Progress, []uint64{1}, []byte(`1`)) // not subscribed
	s.add(7, Permissions{})
	s.add(7, Permissions{})
	h.catchUp()
	expectFrames(t, w, "hello 3 ok", "event 4")
	// The node does not catch up.
	_, w = connect(t, h, 1, admin(1).at("c7f2-1", 9).with(Progress))
	h.Publish(Progress, []uint64{1}, []byte(`1`))
	clock.Advance(1900 * time.Millisecond)
	h.tick()
	expectFrames(t, w)
	clock.Advance(200 * time.Millisecond)
	h.tick()
	expectFrames(t, w, "close 4010")
	// The node is current: the position is beyond the history.
	s.set(func() { s.current = true })
	_, w = connect(t, h, 1, admin(1).at("c7f2-1", 9).with(Progress))
	h.Publish(Progress, []uint64{1}, []byte(`1`))
	clock.Advance(2 * time.Second)
	h.tick()
	expectFrames(t, w, "hello 4 resetfuture", "progress 1")
	// The position is in the state and not yet in memory.
	s.add(7, Permissions{})
	s.add(7, Permissions{})
	_, w = connect(t, h, 2, admin(2).at("c7f2-1", 6))
	clock.Advance(2 * time.Second)
	h.tick()
	expectFrames(t, w)
	h.catchUp()
	expectFrames(t, w, "hello 6 ok")
	if fmt.Sprint(results) != "map[behind:1 future:1 ok:2]" {
		t.Errorf("resumes: %v", results)
	}
}

type observed struct {
	resumed func(string)
	closed  func(Code)
	sent    func(int, time.Duration)
}

func (o observed) Resumed(r string) {
	if o.resumed != nil {
		o.resumed(r)
	}
}

func (o observed) Closed(c Code) {
	if o.closed != nil {
		o.closed(c)
	}
}

func (o observed) Sent(n int, age time.Duration) {
	if o.sent != nil {
		o.sent(n, age)
	}
}

func TestFilteredSubscriberGetsMarks(t *testing.T) {
	s, clock := newSource(), clocktest.New()
	h := newTestHub(t, s, clock, nil)
	_, w := connect(t, h, 3, student(3))
	expectFrames(t, w, "hello 0 ok")
	commit(h, s, 4, Permissions{})
	commit(h, s, 0, Permissions{})
	commit(h, s, 3, Permissions{})
	commit(h, s, 4, Permissions{})
	expectFrames(t, w, "event 3")
	h.tick()
	expectFrames(t, w) // no mark within a second
	clock.Advance(time.Second)
	h.tick()
	expectFrames(t, w, "mark 4")
	h.tick()
	expectFrames(t, w)
	// After a pause the mark is sent at once, and the next one a second later.
	clock.Advance(time.Minute)
	commit(h, s, 4, Permissions{})
	h.tick()
	got := describe(w.take(t))
	if fmt.Sprint(got) != "[mark 5 ping]" && fmt.Sprint(got) != "[ping mark 5]" {
		t.Fatalf("got %q", got)
	}
	commit(h, s, 4, Permissions{})
	h.tick()
	expectFrames(t, w)
	clock.Advance(time.Second)
	h.tick()
	expectFrames(t, w, "mark 6")
	// An event replaces a mark.
	clock.Advance(time.Second)
	commit(h, s, 3, Permissions{})
	expectFrames(t, w, "event 7")
	h.tick()
	expectFrames(t, w)
}

func TestFilteredResumeFromTheStore(t *testing.T) {
	s, clock := newSource(), clocktest.New()
	for i := range 5000 {
		s.add(uint64(i%1000), Permissions{})
	}
	h := newTestHub(t, s, clock, nil)
	_, w := connect(t, h, 3, student(3).at("c7f2-1", 0))
	expectFrames(t, w, "hello 0 ok", "event 4", "event 1004", "event 2004", "event 3004", "event 4004")
	clock.Advance(time.Second)
	h.tick()
	expectFrames(t, w, "mark 5000")
}

// fakePermissions counts the calls of Recheck.
type fakePermissions struct {
	source  *fakeSource
	people  func() map[uint64]struct{}
	err     error
	lookups int
}

func (r *fakePermissions) recheck(context.Context) (Audience, error) {
	r.lookups++
	return Audience{Self: 2, People: r.people(), Epoch: r.source.epoch, AsOf: r.source.applied}, r.err
}

func set(ids ...uint64) map[uint64]struct{} {
	m := make(map[uint64]struct{})
	for _, id := range ids {
		m[id] = struct{}{}
	}
	return m
}

func TestGroupChangeCountsFromItsEvent(t *testing.T) {
	s, clock := newSource(), clocktest.New()
	h := newTestHub(t, s, clock, nil)
	people := set(3)
	r := &fakePermissions{source: s, people: func() map[uint64]struct{} { return people }}
	sub := Subscriber{Topics: Topics(0).With(Attendance), Audience: Audience{Self: 2, People: people, Epoch: epochNow}, Recheck: r.recheck}
	_, w := connect(t, h, 2, sub)
	commit(h, s, 3, Permissions{})
	commit(h, s, 4, Permissions{})
	expectFrames(t, w, "hello 0 ok", "event 1")
	if r.lookups != 0 {
		t.Error("rights were read again without a reason")
	}
	// User 4 joins the group, and has an event in the same commit.
	people = set(3, 4)
	s.add(0, Permissions{Groups: true})
	s.add(4, Permissions{})
	h.catchUp()
	// The scope frame contains the last seq that was filtered by the old permissions. Event 2, of user 4, is after it.
	expectFrames(t, w, "scope 1", "event 2", "event 4")
	// A change of another group has no effect.
	s.add(0, Permissions{Groups: true})
	h.catchUp()
	clock.Advance(time.Second)
	h.tick()
	expectFrames(t, w, "mark 5")
	// User 3 leaves the group: no later event of theirs is sent.
	people = set(4)
	s.add(0, Permissions{Groups: true})
	s.add(3, Permissions{})
	s.add(4, Permissions{})
	h.catchUp()
	expectFrames(t, w, "scope 5", "event 8")
	if r.lookups != 3 {
		t.Errorf("rights were read %d times, want 3", r.lookups)
	}
}

func TestLostPermissionsEndTheConnection(t *testing.T) {
	for name, tc := range map[string]struct {
		permissions Permissions
		err         error
		want        string
	}{
		"of the user":    {Permissions{Users: []uint64{2}}, ErrForbidden, "close 4003"},
		"of everyone":    {Permissions{Everyone: true}, ErrForbidden, "close 4003"},
		"cannot be read": {Permissions{Users: []uint64{2}}, errors.New("disk"), "close 1011"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSource()
			h := newTestHub(t, s, clocktest.New(), nil)
			r := &fakePermissions{source: s, people: func() map[uint64]struct{} { return set(3) }, err: tc.err}
			sub := Subscriber{
				Topics: Topics(0).With(Attendance), Audience: Audience{Self: 2, People: set(3), Epoch: epochNow}, Recheck: r.recheck,
			}
			c, w := connect(t, h, 2, sub)
			expectFrames(t, w, "hello 0 ok")
			commit(h, s, 3, Permissions{Users: []uint64{9}})
			expectFrames(t, w, "event 1")
			s.add(0, tc.permissions)
			s.add(3, Permissions{})
			h.catchUp()
			expectFrames(t, w, tc.want)
			select {
			case <-c.done:
			default:
				t.Error("the connection has not ended")
			}
			commit(h, s, 3, Permissions{})
			expectFrames(t, w)
		})
	}
}

// Permissions may change after the caller has read them and before the client is connected.
func TestPermissionsChangeWhileConnecting(t *testing.T) {
	s := newSource()
	h := newTestHub(t, s, clocktest.New(), nil)
	r := &fakePermissions{source: s, people: func() map[uint64]struct{} { return nil }, err: ErrForbidden}
	sub := student(2)
	sub.Audience.AsOf, sub.Recheck = 0, r.recheck
	commit(h, s, 0, Permissions{Users: []uint64{2}})
	_, w := connect(t, h, 2, sub)
	expectFrames(t, w, "close 4003")
}

func TestExpiredSignInEndsTheConnection(t *testing.T) {
	s, clock := newSource(), clocktest.New()
	h := newTestHub(t, s, clock, nil)
	sub := student(3)
	sub.Until = clock.Now().Add(time.Second)
	_, w := connect(t, h, 3, sub)
	h.tick()
	expectFrames(t, w, "hello 0 ok")
	clock.Advance(time.Second)
	h.tick()
	expectFrames(t, w, "close 4003")
}

func TestSlowClientIsClosed(t *testing.T) {
	s := newSource()
	var codes []Code
	h := newTestHub(t, s, clocktest.New(), func(c *Config) { c.Observe = observed{closed: func(c Code) { codes = append(codes, c) }} })
	// The client does not read at all.
	c, w := connect(t, h, 2, admin(2))
	w.take(t)
	w.limit = 0
	commit(h, s, 7, Permissions{})
	<-c.done
	if !w.closed || fmt.Sprint(codes) != "[4008]" {
		t.Errorf("closed %v, codes %v", w.closed, codes)
	}
}

// A client that resumes from far behind is not slow while it catches up.
func TestCatchingUpIsNotSlow(t *testing.T) {
	const events, maxBehind = 20, 5
	s := newSource()
	h := newTestHub(t, s, clocktest.New(), func(c *Config) { c.Limits.MaxBehind = maxBehind })
	for range events {
		commit(h, s, 7, Permissions{})
	}
	h.maxWrite, h.spawn = 1, func(func()) {}
	c, _ := connect(t, h, 2, admin(2).at(epochNow, 0))
	steps := 0
	for c.step(false) {
		steps++
		if passed := c.position.Load(); c.caughtUp.Load() != (events-passed <= maxBehind) {
			t.Errorf("after event %d of %d: live %v", passed, events, c.caughtUp.Load())
		}
	}
	if steps < events || !c.caughtUp.Load() {
		t.Errorf("%d steps, live %v", steps, c.caughtUp.Load())
	}
}

func TestSlowClientGetsWholeFrames(t *testing.T) {
	s := newSource()
	h := newTestHub(t, s, clocktest.New(), nil)
	_, w := connect(t, h, 1, admin(1))
	expectFrames(t, w, "hello 0 ok")
	w2 := &stallingWire{fakeWire: w}
	for c := range h.clients {
		c.wire = w2
	}
	for range 5 {
		s.add(7, Permissions{})
	}
	h.catchUp()
	// 60 bytes were sent before the deadline: the second event is completed, and the others are
	// not started.
	expectFrames(t, w, "event 1", "event 2", "close 4008")
	if !w.halfClosed || w.closed {
		t.Error("the client cannot end the connection itself")
	}
}

// stallingWire stops in the middle of the first write.
type stallingWire struct {
	*fakeWire
	failed bool
}

func (w *stallingWire) Write(b []byte) (int, error) {
	if !w.failed {
		w.failed = true
		w.limit = 60
		n, err := w.fakeWire.Write(b)
		w.limit = -1
		return n, err
	}
	return w.fakeWire.Write(b)
}

func TestPublishReachesSubscribers(t *testing.T) {
	s := newSource()
	h := newTestHub(t, s, clocktest.New(), nil)
	h.Publish(Queue, nil, []byte(`{"depth":1}`))
	_, both := connect(t, h, 1, admin(1).with(Queue, Pending))
	_, none := connect(t, h, 2, admin(2))
	_, mine := connect(t, h, 3, student(3).with(Pending))
	expectFrames(t, both, "hello 0 ok", `queue {"depth":1}`)
	expectFrames(t, none, "hello 0 ok")
	expectFrames(t, mine, "hello 0 ok")
	h.Publish(Queue, nil, []byte(`{"depth":2}`))
	h.Publish(Pending, []uint64{3, 9}, []byte(`{"key":"a"}`))
	h.Publish(Pending, []uint64{}, []byte(`{"key":"b"}`))
	expectFrames(t, both, `queue {"depth":2}`)
	expectFrames(t, mine, `pending {"key":"a"}`)
	expectFrames(t, none)
	h.Publish(Cluster, nil, []byte(`{}`))
	if h.DropUnused(Queue) || !h.DropUnused(Cluster) {
		t.Error("DropUnused is wrong")
	}
	_, late := connect(t, h, 4, admin(4).with(Queue, Cluster))
	expectFrames(t, late, "hello 0 ok", `queue {"depth":2}`)
	if got := h.People(); len(got) != 4 || got[3] != 1 || h.Connections() != 4 {
		t.Errorf("people: %v", got)
	}
}

func TestStateDependsOnTheAudience(t *testing.T) {
	s := newSource()
	h := newTestHub(t, s, clocktest.New(), nil)
	people := set(3)
	r := &fakePermissions{source: s, people: func() map[uint64]struct{} { return people }}
	_, all := connect(t, h, 1, admin(1).with(Presence))
	_, some := connect(t, h, 2, Subscriber{
		Topics: Topics(0).With(Presence), Audience: Audience{Self: 2, People: people, Epoch: epochNow}, Recheck: r.recheck,
	})
	all.take(t)
	some.take(t)
	h.Show(Presence, func(a *Audience) []byte {
		seen := []string{}
		for id := uint64(1); id < 6; id++ {
			if a.Sees(id) {
				seen = append(seen, fmt.Sprint(id))
			}
		}
		return []byte("[" + strings.Join(seen, ",") + "]")
	})
	expectFrames(t, all, "presence [1,2,3,4,5]")
	expectFrames(t, some, "presence [2,3]")
	people = set(4)
	commit(h, s, 0, Permissions{Groups: true})
	expectFrames(t, some, "presence [2,4]")
	expectFrames(t, all, "event 1")
}

// A state that is replaced before it is sent is skipped; a message is always sent.
func TestOnlyStatesReplaceEachOther(t *testing.T) {
	s := newSource()
	h := newTestHub(t, s, clocktest.New(), nil)
	c, w := connect(t, h, 1, admin(1).with(Queue, Pending))
	w.take(t)
	c.mu.Lock()
	c.busy = true // as during a long write
	c.mu.Unlock()
	for i := range 3 {
		h.Publish(Queue, nil, fmt.Append(nil, i))
		h.Publish(Pending, []uint64{1}, fmt.Append(nil, i))
	}
	c.flush()
	expectFrames(t, w, "queue 2", "pending 0", "pending 1", "pending 2")
	c.mu.Lock()
	c.busy = true
	c.mu.Unlock()
	for i := range maxMessages + 1 {
		h.Publish(Pending, []uint64{1}, fmt.Append(nil, i))
	}
	c.flush()
	expectFrames(t, w, "close 4008")
}

func TestCheckInsOfProgressSubscribersAreReported(t *testing.T) {
	s := newSource()
	var got []string
	h := newTestHub(t, s, clocktest.New(), func(c *Config) {
		c.CheckedIn = func(seq, user uint64) { got = append(got, fmt.Sprintf("%d of %d", seq, user)) }
	})
	connect(t, h, 3, student(3).with(Progress))
	connect(t, h, 4, student(4))
	commit(h, s, 3, Permissions{})
	commit(h, s, 4, Permissions{})
	commit(h, s, 0, Permissions{})
	commit(h, s, 3, Permissions{})
	if fmt.Sprint(got) != "[1 of 3 4 of 3]" {
		t.Errorf("got %v", got)
	}
}

func TestConnectionsAreLimited(t *testing.T) {
	s := newSource()
	h := newTestHub(t, s, clocktest.New(), func(c *Config) { c.Limits = Limits{PerPerson: 2, PerNode: 3} })
	c, _ := connect(t, h, 1, admin(1))
	slot, err := h.Reserve(1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := h.Reserve(1); !errors.Is(err, ErrTooMany) {
		t.Errorf("third connection of one user: %v", err)
	}
	if _, err := h.Reserve(2); err != nil {
		t.Errorf("another user: %v", err)
	}
	if _, err := h.Reserve(3); !errors.Is(err, ErrFull) {
		t.Errorf("fourth connection to the node: %v", err)
	}
	slot.Release()
	h.detach(c)
	h.detach(c) // has no effect
	for range 2 {
		if _, err := h.Reserve(1); err != nil {
			t.Error(err)
		}
	}
}

func TestSilentClientIsDropped(t *testing.T) {
	s, clock := newSource(), clocktest.New()
	h := newTestHub(t, s, clock, nil)
	c, w := connect(t, h, 1, admin(1))
	expectFrames(t, w, "hello 0 ok")
	clock.Advance(24 * time.Second)
	h.tick()
	expectFrames(t, w)
	clock.Advance(time.Second)
	h.tick()
	expectFrames(t, w, "ping")
	clock.Advance(7 * time.Second)
	c.pongAt.Store(int64(h.now()))
	clock.Advance(10 * time.Second)
	h.tick()
	expectFrames(t, w)
	clock.Advance(8 * time.Second)
	h.tick()
	expectFrames(t, w, "ping")
	clock.Advance(8*time.Second + time.Millisecond)
	h.tick()
	if <-c.done; !w.closed {
		t.Error("the connection of a silent client is open")
	}
}

// A follower that was away for long gets a snapshot. Its clients get all events after that, too.
func TestSnapshotLeavesNoGap(t *testing.T) {
	for name, tc := range map[string]struct {
		jump   int
		oldest uint64
		want   string
	}{
		"a few events":        {100, 1, "event 102"},
		"more than in memory": {maxGap + 100, 1, fmt.Sprintf("event %d", maxGap+102)},
		"and pruned":          {5000, 3000, "close 4010"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSource()
			s.add(7, Permissions{})
			h := newTestHub(t, s, clocktest.New(), nil)
			sub := admin(1)
			sub.Audience.AsOf = 1
			sub.Recheck = func(context.Context) (Audience, error) {
				return Audience{All: true, Self: 1, Epoch: s.epoch, AsOf: s.applied}, nil
			}
			_, w := connect(t, h, 1, sub)
			expectFrames(t, w, "hello 1 ok")
			for range tc.jump {
				s.add(7, Permissions{})
			}
			s.set(func() { s.oldest = tc.oldest })
			h.catchUp()
			commit(h, s, 7, Permissions{})
			got := describe(w.take(t))
			if len(got) == 0 || got[len(got)-1] != tc.want {
				t.Fatalf("%d frames, the last %q, want %q", len(got), got[max(0, len(got)-1):], tc.want)
			}
			for i, f := range got[:len(got)-1] {
				if f != fmt.Sprintf("event %d", i+2) {
					t.Fatalf("frame %d is %q", i, f)
				}
			}
		})
	}
}

// A restore replaces the history: positions in the old one are invalid.
func TestRestoreEndsConnections(t *testing.T) {
	s := newSource()
	for range 20 {
		s.add(7, Permissions{})
	}
	h := newTestHub(t, s, clocktest.New(), nil)
	r := &fakePermissions{source: s, people: func() map[uint64]struct{} { return nil }}
	_, all := connect(t, h, 1, admin(1))
	_, quiet := connect(t, h, 2, Subscriber{
		Topics: Topics(0).With(Cluster), Audience: Audience{Self: 2, Epoch: epochNow, AsOf: 20}, Recheck: r.recheck,
	})
	expectFrames(t, all, "hello 20 ok")
	expectFrames(t, quiet, "hello 20 ok")
	s.set(func() { s.epoch, s.events, s.applied = "c7f2-2", s.events[:10], 10 })
	// This client's permissions are from the new history, which the hub has not read yet.
	early := Subscriber{Topics: Topics(0).With(Attendance), Audience: Audience{Self: 2, Epoch: "c7f2-2", AsOf: 10}, Recheck: r.recheck}
	_, w := connect(t, h, 2, early)
	expectFrames(t, w, "close 4010")
	h.catchUp()
	expectFrames(t, all, "close 4010")
	expectFrames(t, quiet, "close 4010")
	_, w = connect(t, h, 2, early.at(epochNow, 20))
	expectFrames(t, w, "hello 10 resetepoch")
	// Permissions from the old history are read again.
	late := early
	late.Audience = Audience{Self: 2, Epoch: epochNow, AsOf: 20}
	looked := r.lookups
	_, w = connect(t, h, 2, late)
	expectFrames(t, w, "hello 10 ok")
	if r.lookups != looked+1 {
		t.Error("rights were not read in the new history")
	}
	commit(h, s, 2, Permissions{})
	expectFrames(t, w, "event 11")
}

func TestFailedReadIsRetried(t *testing.T) {
	s, clock := newSource(), clocktest.New()
	h := newTestHub(t, s, clock, nil)
	_, w := connect(t, h, 1, admin(1))
	expectFrames(t, w, "hello 0 ok")
	s.set(func() { s.err = errors.New("disk") })
	commit(h, s, 7, Permissions{})
	expectFrames(t, w)
	s.set(func() { s.err = nil })
	h.tick()
	<-h.wake // signalled by the tick
	h.catchUp()
	expectFrames(t, w, "event 1")
	s.set(func() { s.err = errors.New("disk") })
	if _, err := newHub(h.cfg); err == nil {
		t.Error("newHub accepts a source that fails")
	}
	if _, err := New(Config{}); err == nil {
		t.Error("New accepts an empty configuration")
	}
}

// The age of an event is the time from its commit to the end of the write.
func TestAgeIsMeasuredFromTheCommit(t *testing.T) {
	s, clock := newSource(), clocktest.New()
	var ages []time.Duration
	h := newTestHub(t, s, clock, func(c *Config) {
		c.Observe = observed{sent: func(_ int, age time.Duration) { ages = append(ages, age) }}
	})
	clock.Advance(time.Second)
	_, w := connect(t, h, 1, admin(1))
	s.add(7, Permissions{})
	h.Wake()
	clock.Advance(5 * time.Millisecond)
	h.Wake()
	h.catchUp()
	// For a client that connects later the age has no meaning.
	clock.Advance(time.Second)
	connect(t, h, 1, admin(1).at("c7f2-1", 0))
	if fmt.Sprint(ages) != "[5ms -1ns]" {
		t.Errorf("ages %v", ages)
	}
	w.take(t)
}

func TestParseTopic(t *testing.T) {
	for topic := range topics {
		if got, ok := ParseTopic(topic.String()); !ok || got != topic {
			t.Errorf("%s", topic)
		}
	}
	if _, ok := ParseTopic("all"); ok {
		t.Error("ParseTopic accepts all")
	}
}
