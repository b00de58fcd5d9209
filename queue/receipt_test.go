package queue

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

// wantOneRecord fails unless user 1 has one record, which was first seen at the given time.
func (s *testCluster) wantOneRecord(at attendance.Millis) {
	s.t.Helper()
	var records []attendance.Record
	err := s.state.View(func(tx *store.ReadTx) (err error) {
		records, _, err = tx.Attendances(store.Query{UserID: 1, To: attendance.Forever, Limit: 9})
		return err
	})
	if err != nil || len(records) != 1 || records[0].FirstSeenAt != at {
		s.t.Errorf("the records are %+v, %v, want one from %d", records, err, at)
	}
}

func TestResentCheckInKeepsItsFirstReceipt(t *testing.T) {
	for name, comeBack := range map[string]func(t *testing.T, first, second *proc, e store.OutboxEntry){
		"the node returns": func(_ *testing.T, first, _ *proc, _ store.OutboxEntry) {
			first.setLink(true)
			first.awaitDrained()
		},
		"the machine has rebooted": func(_ *testing.T, first, _ *proc, _ store.OutboxEntry) {
			first.clock.reboot()
			first.setLink(true)
			first.awaitDrained()
		},
		"the phone asks before the drain": func(t *testing.T, first, _ *proc, e store.OutboxEntry) {
			first.setLink(true)
			if got := first.wantDecided(1, in, "k", accepted).Outcome; got.At != e.Receipt.Wall {
				t.Errorf("the phone is told %d, want %d", got.At, e.Receipt.Wall)
			}
		},
		"another node imports the outbox": func(t *testing.T, _, second *proc, e store.OutboxEntry) {
			for _, want := range []bool{false, true} {
				if known, err := second.queue.Import(e); err != nil || known != want {
					t.Errorf("the entry is known: %t, %v, want %t", known, err, want)
				}
			}
			second.awaitDrained()
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, s *testCluster) {
				first, second := s.node("n1"), s.node("n2")
				defer first.stop()
				defer second.stop()
				first.setLink(false)
				second.setLink(false)
				e := first.wantQueued(1, in, "k")
				time.Sleep(20 * time.Minute)
				second.wantQueued(1, in, "k")
				second.setLink(true)
				second.awaitDrained()

				comeBack(t, first, second, e)
				s.wantOneRecord(e.Receipt.Wall)
			})
		})
	}
}

// n1 reads the request and freezes. When it continues, it knows the decision, but has lost its leader.
func TestFrozenNodeQueuesOnlyAnEarlierReceipt(t *testing.T) {
	for frozen, isQueued := range map[time.Duration]bool{time.Second: false, 3 * time.Minute: true} {
		simulate(t, func(t *testing.T, s *testCluster) {
			first, second := s.node("n1"), s.node("n2")
			defer first.stop()
			defer second.stop()
			req := cluster.Request{ReceivedAt: time.Now(), Command: attendance.Command{
				Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, Key: "k", Node: "n1",
				Body: attendance.CheckIn{UserID: 1, Kind: in},
			}}
			time.Sleep(frozen)
			want := second.wantDecided(1, in, "k", accepted).Outcome.At
			if isQueued {
				want = attendance.MillisOf(req.ReceivedAt)
			}

			first.setLink(false)
			if a, err := first.queue.CheckIn(t.Context(), req); err != nil || a.Result.Outcome.Status != accepted {
				t.Fatalf("%+v, %v", a, err)
			}
			if d := first.outbox.Depth(); (d.Newest > 0) != isQueued {
				t.Errorf("after %s, the outbox has %+v", frozen, d)
			}
			first.setLink(true)
			first.awaitDrained()
			s.wantOneRecord(want)
		})
	}
}

func TestQueuedCheckInMatchesItsOfflineCopy(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		pressed := attendance.MillisOf(time.Now())
		for _, isOffline := range []bool{false, true} {
			a, err := n.queue.CheckIn(t.Context(), cluster.Request{ReceivedAt: time.Now(), Command: attendance.Command{
				Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, Key: "k", Node: "n1",
				Body: attendance.CheckIn{UserID: 1, Kind: in, ClientTime: pressed - 1, Offline: isOffline},
			}})
			if err != nil || a.Queued == nil || a.Queued.Receipt.Wall != pressed {
				t.Fatalf("%+v, %v", a, err)
			}
			time.Sleep(time.Minute)
		}
		n.setLink(true)
		n.awaitDrained()
		s.wantOneRecord(pressed)
	})
}
