package queue

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"

	"github.com/hadir-school/hadir/store"
)

// allPeers are findPeers that answer every question.
type allPeers struct{ findPeers }

func (d allPeers) Ask(ctx context.Context, member, question string, body []byte) ([]byte, error) {
	p := d.others[member]
	switch {
	case p == nil:
		return nil, cluster.ErrUnknownServer
	case question == questionView:
		return p.queue.answerView(ctx, body)
	case question == questionAct:
		return p.queue.answerAct(ctx, body)
	}
	return nil, errors.New("unexpected question")
}

// failEntries records check-ins at a node and makes them fail.
func failEntries(t *testing.T, n *proc, keys ...string) {
	t.Helper()
	n.setLink(false)
	for i, key := range keys {
		n.wantQueued(uint64(i+1), in, key)
		n.set(func(p *proc) { p.invalid[key] = true })
	}
	n.setLink(true)
	n.awaitDrained()
	n.set(func(p *proc) { p.invalid = map[string]bool{} })
}

func TestViewsOfAllNodes(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		a, b := s.node("a"), s.node("b")
		defer a.stop()
		defer b.stop()
		a.queue.cfg.Peers = allPeers{findPeers{"a", map[string]*proc{"b": b}}}
		failEntries(t, b, "bad")
		b.setLink(false)
		b.wantQueued(1, in, "k1")
		time.Sleep(90 * time.Second)
		b.wantQueued(2, in, "k2")
		views, err := a.queue.Views(t.Context())
		if err != nil || len(views) != 3 {
			t.Fatalf("%+v, %v", views, err)
		}
		if v := views[0]; v.Node != "a" || v.Waiting != 0 || v.EmptyIn != 0 || v.Mirror != nil {
			t.Errorf("a: %+v", v)
		}
		for _, v := range views[1:] {
			switch v.Node {
			case "gone":
				if v.Error == "" {
					t.Errorf("unreachable node: %+v", v)
				}
			case "b":
				if v.Waiting != 2 || v.Failed != 1 || v.OldestAge != 90*time.Second || v.EmptyIn >= 0 || v.Error != "" || v.Bytes == 0 {
					t.Errorf("b: %+v", v)
				}
				if len(v.FailedList) != 1 || v.FailedList[0].Key != "bad" || v.FailedList[0].Principal != "user:1" || v.FailedList[0].Reason == "" {
					t.Errorf("failed: %+v", v.FailedList)
				}
			}
		}
		b.setLink(true)
		b.awaitDrained()
		time.Sleep(time.Second)
		if v, err := b.queue.View(); err != nil || v.Decided != 2 || v.PerSecond <= 0 || v.EmptyIn != 0 || v.OldestAge != 0 {
			t.Errorf("after the drain: %+v, %v", v, err)
		}
		// One entry waited for a little more than 90 s, the other one for a few milliseconds.
		if v, err := b.queue.View(); err != nil || v.Waited != 2 || v.WaitHalf > time.Second || v.Wait99 < 90*time.Second || v.Wait99 > 91*time.Second {
			t.Errorf("waits after the drain: %+v, %v", v, err)
		}
	})
}

func TestActOnFailedEntries(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		a, b := s.node("a"), s.node("b")
		defer a.stop()
		defer b.stop()
		a.queue.cfg.Peers = allPeers{findPeers{"a", map[string]*proc{"b": b}}}
		failEntries(t, b, "k1", "k2", "k3", "k4")
		failed, err := b.outbox.Failed(0, 10)
		if err != nil || len(failed) != 4 {
			t.Fatal(failed, err)
		}
		act := func(want int, what Act) {
			t.Helper()
			if done, err := a.queue.Act(t.Context(), "b", what); err != nil || done != want {
				t.Errorf("%+v: %d, %v", what, done, err)
			}
		}
		act(1, Act{Numbers: []uint64{failed[0].N, 99}})
		b.awaitDrained()
		s.decision(1, "k1")
		act(1, Act{Dismiss: true, Numbers: []uint64{failed[1].N}})
		act(0, Act{Dismiss: true, Numbers: []uint64{failed[1].N}})
		act(0, Act{Reason: "another reason"})
		act(2, Act{Reason: failed[2].Reason})
		b.awaitDrained()
		s.decision(3, "k3")
		s.decision(4, "k4")
		act(0, Act{All: true})
		if all := s.decisions(); len(all) != 3 {
			t.Errorf("a dismissed entry was decided: %v", all)
		}
		if _, err := a.queue.Act(t.Context(), "c", Act{All: true}); err == nil {
			t.Error("no error for an unknown node")
		}
	})
	for _, a := range []Act{{}, {All: true, Reason: "x"}, {Numbers: []uint64{1}, All: true}} {
		if a.Check() == nil {
			t.Errorf("%+v is valid", a)
		}
	}
	if (Act{Reason: "x"}).Check() != nil || (Act{All: true}).Check() != nil || (Act{Numbers: []uint64{1}}).Check() != nil {
		t.Error("a valid act is rejected")
	}
}

// unwritableOutbox finds an entry, and fails to store that it is dismissed.
type unwritableOutbox struct{ *store.Outbox }

func (unwritableOutbox) Dismiss(uint64) (bool, error) { return true, store.ErrOutboxBroken }

// countingMirror counts the copies that are dropped.
type countingMirror struct {
	Mirror
	dropped atomic.Int64
}

func (m *countingMirror) Drop(store.OutboxEntry) { m.dropped.Add(1) }

func TestFailedDismissalKeepsTheCopy(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		failEntries(t, n, "k")
		for want, outbox := range []Outbox{unwritableOutbox{n.outbox}, n.outbox} {
			mirror := &countingMirror{}
			q := &Queue{cfg: Config{Outbox: outbox, Mirror: mirror}}
			_, err := q.dismiss(1)
			if dropped := mirror.dropped.Load(); (err == nil) != (want == 1) || dropped != int64(want) {
				t.Errorf("%T: %v, and %d copies are dropped", outbox, err, dropped)
			}
		}
	})
}

func TestActByReasonCoversAllPages(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		for i := range actPage + 10 {
			e := n.wantQueued(uint64(1_000+i), in, "k")
			if err := n.outbox.Fail(e.N, "no", 1); err != nil {
				t.Fatal(err)
			}
		}
		if done, err := n.queue.Act(t.Context(), "n1", Act{Dismiss: true, Reason: "no"}); err != nil || done != actPage+10 {
			t.Errorf("%d, %v", done, err)
		}
		if d := n.outbox.Depth(); d.Failed != 0 || d.Waiting != 0 {
			t.Errorf("depth %+v", d)
		}
	})
}

func TestImportedEntryKeepsItsTime(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		dead, n := s.node("n3"), s.node("n1")
		defer n.stop()
		dead.setLink(false)
		want := attendance.MillisOf(time.Now())
		e := dead.wantQueued(1, in, "k")
		dead.stop()
		n.clock.reboot() // another machine
		time.Sleep(time.Hour)
		for i, known := range []bool{false, true} {
			if got, err := n.queue.Import(e); err != nil || got != known {
				t.Errorf("import %d: %v, %v", i, got, err)
			}
			n.awaitDrained()
		}
		if _, decided := s.decision(1, "k"); decided.Claim != want || !decided.WallClock {
			t.Errorf("decided as %+v, received at %d", decided, want)
		}
	})
}

func TestViewSurvivesJSON(t *testing.T) {
	v := View{Node: "n", Waiting: 3, EmptyIn: -1, Mirror: &MirrorView{Up: true}, FailedList: []Failed{{N: 7, Reason: "x"}}}
	b, err := json.Marshal(v)
	var got View
	if err == nil {
		err = json.Unmarshal(b, &got)
	}
	if err != nil || fmt.Sprintf("%+v %+v", got, *got.Mirror) == "" || got.FailedList[0] != v.FailedList[0] || got.EmptyIn != -1 || !got.Mirror.Up {
		t.Errorf("%+v, %v", got, err)
	}
}
