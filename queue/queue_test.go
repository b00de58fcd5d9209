package queue

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

const (
	in       = attendance.In
	out      = attendance.Out
	accepted = attendance.AcceptedStatus
)

func TestFreshNodeDecides(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.wantDecided(1, in, "k", accepted)
		if d := n.outbox.Depth(); d.Newest != 0 {
			t.Errorf("the outbox was used: %+v", d)
		}
		n.wantDecided(1, in, "k", accepted)
		if got := n.queue.Received(); got != 1 {
			t.Errorf("%d check-ins are received under one key, want 1", got)
		}
	})
}

func TestCutOffNodeRecordsAtOnceAndDrains(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		var changed []string
		n := s.node("n1", func(c *Config) {
			c.Changed = func(e store.OutboxEntry) { changed = append(changed, e.State.String()) }
		})
		defer n.stop()
		n.setLink(false)
		started := time.Now()
		n.wantQueued(1, in, "k")
		if took := time.Since(started); took != 0 {
			t.Errorf("a degraded node took %s", took)
		}
		time.Sleep(time.Minute)
		n.setLink(true)
		n.awaitDrained()
		_, decided := s.decision(1, "k")
		if want := attendance.MillisOf(started); decided.Claim != want || decided.At != want || !decided.Recorded || decided.WallClock {
			t.Errorf("decided as %+v, received at %d", decided, want)
		}
		if !slices.Equal(changed, []string{"waiting", "decided"}) {
			t.Errorf("reported changes: %v", changed)
		}
		e, err := n.queue.Find(attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, "k")
		if err != nil || e.State != store.OutboxDecided || e.Outcome.Status != accepted {
			t.Errorf("%+v, %v", e, err)
		}
	})
}

// The entries of a removed node are decided before it stops, and it records nothing more.
func TestRemovedNodeDrainsItsOutbox(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		first := n.wantQueued(1, in, "before")
		n.set(func(p *proc) { p.removed = true })
		n.setLink(true)
		time.Sleep(20 * time.Minute)
		if d := n.queue.Leave(); d.Waiting != 1 {
			t.Errorf("waiting at first: %+v", d)
		}
		// The same request gets that decision, and another one cannot take its key.
		if _, err := n.checkIn(1, out, "before"); !errors.Is(err, store.ErrKeyReused) {
			t.Errorf("another body: %v", err)
		}
		n.wantDecided(1, in, "before", accepted)
		n.awaitDrained()
		if d := n.queue.Leave(); d.Waiting != 0 {
			t.Errorf("waiting at the end: %+v", d)
		}
		if _, decided := s.decision(1, "before"); decided.Claim != first.Receipt.Wall {
			t.Errorf("decided as of %d, received at %d", decided.Claim, first.Receipt.Wall)
		}
		n.wantDecided(2, in, "now", accepted)
		n.setLink(false)
		if a, err := n.checkIn(3, in, "after"); !errors.Is(err, cluster.ErrNoLeader) {
			t.Errorf("recorded by a node that stops: %+v, %v", a, err)
		}
	})
}

// A fresh node without a leader records a check-in after the budget, with the time of its receipt.
func TestUndecidedCheckInIsRecordedAfterBudget(t *testing.T) {
	for name, refuse := range map[string]error{"no leader": cluster.ErrNoLeader, "unknown": cluster.ErrUnknown} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, s *testCluster) {
				n := s.node("n1")
				defer n.stop()
				n.set(func(p *proc) { p.refuse = refuse })
				started := time.Now()
				n.wantQueued(1, in, "k")
				time.Sleep(20 * time.Second)
				n.set(func(p *proc) { p.refuse = nil })
				n.awaitDrained()
				if _, decided := s.decision(1, "k"); decided.Claim != attendance.MillisOf(started) {
					t.Errorf("claim %d, received at %d", decided.Claim, attendance.MillisOf(started))
				}
			})
		})
	}
	simulate(t, func(t *testing.T, s *testCluster) {
		back := make(chan struct{})
		n := s.node("n1", func(c *Config) { c.Node = hangingNode{procOf(c), back} })
		defer n.stop()
		started := time.Now()
		n.wantQueued(1, in, "k")
		if took := time.Since(started); took != defaultBudget {
			t.Errorf("it took %s", took)
		}
		close(back)
		n.awaitDrained()
	})
}

// hangingNode is a node whose proposals get no response until back is closed.
type hangingNode struct {
	*proc
	back chan struct{}
}

func (s hangingNode) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	select {
	case <-ctx.Done():
		return cluster.Result{}, cluster.ErrUnknown
	case <-s.back:
		return s.proc.Propose(ctx, req)
	}
}

func TestRefusedCheckInIsNotRecorded(t *testing.T) {
	for _, refuse := range []error{cluster.ErrOverloaded, cluster.ErrClosing, cluster.ErrInvalid} {
		t.Run(refuse.Error(), func(t *testing.T) {
			simulate(t, func(t *testing.T, s *testCluster) {
				n := s.node("n1")
				defer n.stop()
				n.set(func(p *proc) { p.refuse = refuse })
				if a, err := n.checkIn(1, in, "k"); !errors.Is(err, refuse) || a.Queued != nil {
					t.Errorf("%+v, %v", a, err)
				}
				if n.outbox.Depth().Newest != 0 {
					t.Error("it was recorded")
				}
			})
		})
	}
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		for _, c := range []attendance.Command{{Body: attendance.CheckIn{UserID: 1, Kind: in}}, {Key: "k", Body: attendance.DeactivateUser{UserID: 1}}} {
			if _, err := n.queue.CheckIn(t.Context(), cluster.Request{Command: c}); !errors.Is(err, cluster.ErrInvalid) {
				t.Errorf("%+v: %v", c, err)
			}
		}
	})
}

func TestFullOutboxReturnsError(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		s.maxRows = 1
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		n.wantQueued(1, in, "k1")
		if _, err := n.checkIn(2, in, "k2"); !errors.Is(err, store.ErrOutboxFull) {
			t.Errorf("degraded: %v", err)
		}
		n.setLink(true)
		n.set(func(p *proc) { p.refuse = cluster.ErrUnknown })
		if _, err := n.checkIn(2, in, "k2"); !errors.Is(err, cluster.ErrUnknown) || !errors.Is(err, store.ErrOutboxFull) {
			t.Errorf("unknown and not recorded: %v", err)
		}
	})
}

// A node that has just started has no proof of freshness yet.
func TestStartedNodeProposesForTwoSeconds(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1", func(c *Config) { c.Node = unprovenNode{procOf(c)} })
		defer n.stop()
		n.wantDecided(1, in, "k1", accepted)
		time.Sleep(freshAtStart + time.Millisecond)
		n.wantQueued(2, in, "k2")
	})
}

type unprovenNode struct{ *proc }

func (unprovenNode) Freshness() cluster.Freshness { return cluster.Freshness{Age: -1, Stale: true} }

type nodeWithNewLeader struct{ *proc }

func (nodeWithNewLeader) Freshness() cluster.Freshness {
	return cluster.Freshness{Age: time.Minute, Stale: true, HasNewLeader: true}
}

func TestStaleNodeProposesToANewLeader(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1", func(c *Config) { c.Node = nodeWithNewLeader{procOf(c)} })
		defer n.stop()
		n.wantDecided(1, in, "k", accepted)
	})
}

// laggingNode is never fresh, like a follower with a slow disk under load.
type laggingNode struct{ *proc }

func (n laggingNode) Freshness() cluster.Freshness {
	return cluster.Freshness{Age: 3 * time.Second, Stale: true, Lags: !n.proc.Freshness().Stale}
}

func TestLaggingNodeProposesAndDrains(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1", func(c *Config) { c.Node = laggingNode{procOf(c)} })
		defer n.stop()
		n.setLink(false)
		n.wantQueued(1, in, "a")
		n.setLink(true)
		n.wantDecided(1, in, "b", attendance.DuplicateStatus)
	})
}

// While an entry of a user waits, the user's next check-in waits behind it, even on a fresh node.
func TestCheckInsOfOneUserKeepTheirOrder(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		n.wantQueued(1, in, "a")
		n.wantQueued(1, out, "b")
		n.setLink(true)
		last := n.wantDecided(1, in, "c", attendance.DuplicateStatus) // a is less than five minutes old
		a, _ := s.decision(1, "a")
		b, _ := s.decision(1, "b")
		if !(a.Seq < b.Seq && b.Seq < last.Outcome.Seq) || last.Outcome.Replayed {
			t.Errorf("decided as %d, %d, %d", a.Seq, b.Seq, last.Outcome.Seq)
		}
	})
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		n.wantQueued(1, in, "a")
		n.setLink(true)
		n.set(func(p *proc) { p.refuse = cluster.ErrNoLeader })
		started := time.Now()
		n.wantQueued(1, out, "b") // behind a, although nothing is decided
		if took := time.Since(started); took != defaultBudget {
			t.Errorf("it waited %s for the entry before it", took)
		}
	})
}

func TestDecidedKeyNeedsNoQuorum(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.wantDecided(1, in, "k", accepted)
		n.setLink(false)
		if again := n.wantDecided(1, in, "k", accepted); !again.Outcome.Replayed {
			t.Errorf("%+v", again)
		}
		if _, err := n.checkIn(1, out, "k"); !errors.Is(err, store.ErrKeyReused) {
			t.Errorf("another body: %v", err)
		}
		if d := n.outbox.Depth(); d.Newest != 0 {
			t.Errorf("recorded: %+v", d)
		}
	})
}

func TestRetryReturnsTheFirstEntry(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		first := n.wantQueued(1, in, "k")
		time.Sleep(time.Second)
		if again := n.wantQueued(1, in, "k"); again.N != first.N || again.Receipt != first.Receipt {
			t.Errorf("%+v, then %+v", first, again)
		}
		if _, err := n.checkIn(1, out, "k"); !errors.Is(err, store.ErrKeyReused) {
			t.Errorf("another body: %v", err)
		}
		n.setLink(true)
		n.wantDecided(1, in, "k", accepted)
		if _, decided := s.decision(1, "k"); decided.Claim != first.Receipt.Wall {
			t.Errorf("decided as of %d, received at %d", decided.Claim, first.Receipt.Wall)
		}
		if again := n.wantDecided(1, in, "k", accepted); !again.Outcome.Replayed {
			t.Errorf("after the decision: %+v", again)
		}
		n.setLink(false)
		if again := n.wantDecided(1, in, "k", accepted); !again.Outcome.Replayed {
			t.Errorf("cut off: %+v", again)
		}
		if got := n.queue.Received(); got != 1 {
			t.Errorf("%d check-ins are received under one key, want 1", got)
		}
	})
}

// One check-in is queued at 06:58, and another one accepted at 07:02.
func TestQueuedDuplicateLowersFirstSeenTime(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		offline, online := s.node("n3"), s.node("n1")
		defer offline.stop()
		defer online.stop()
		offline.setLink(false)
		at0658 := attendance.MillisOf(time.Now())
		offline.wantQueued(1, in, "queued")
		time.Sleep(4 * time.Minute)
		winner := online.wantDecided(1, in, "live", accepted)
		offline.setLink(true)
		offline.awaitDrained()
		e, decided := s.decision(1, "queued")
		if e.Type != attendance.TapDuplicate || decided.Winner != winner.Outcome.Seq || decided.Delta != -240_000 {
			t.Errorf("the queued check-in: %s %+v", e.Type, decided)
		}
		err := s.state.View(func(tx *store.ReadTx) error {
			r, err := tx.Record(winner.Outcome.Seq)
			if err == nil && (r.FirstSeenAt != at0658 || r.At != at0658+240_000 || tx.Meta().Records != 1) {
				t.Errorf("the record: %+v, %d records", r, tx.Meta().Records)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		s.decision(1, "live")
	})
}

func TestAgeSurvivesRestarts(t *testing.T) {
	for _, reboot := range []bool{false, true} {
		t.Run(fmt.Sprintf("reboot %v", reboot), func(t *testing.T) {
			simulate(t, func(t *testing.T, s *testCluster) {
				n := s.node("n1")
				n.setLink(false)
				received := attendance.MillisOf(time.Now())
				n.wantQueued(1, in, "k")
				time.Sleep(10 * time.Minute)
				if reboot {
					n.clock.reboot()
				}
				n = n.restart()
				defer func() { n.stop() }()
				time.Sleep(time.Minute)
				n.setLink(true)
				n.awaitDrained()
				if _, decided := s.decision(1, "k"); decided.Claim != received || decided.WallClock != reboot || !decided.Recorded {
					t.Errorf("received at %d, decided as %+v", received, decided)
				}
			})
		})
	}
}

func TestLostResponsesDoNotRepeatDecisions(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		for i := range 8 {
			n.wantQueued(uint64(i%users+1), in, fmt.Sprint("k", i))
		}
		n.set(func(p *proc) { p.loseResponses = 5 })
		n.setLink(true)
		n.awaitDrained()
		for i := range 8 {
			s.decision(uint64(i%users+1), fmt.Sprint("k", i))
		}
	})
}

// The drain proposes at most 64 entries at a time, one of each user, in their order.
func TestDrainLimitsConcurrentProposals(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		const entries = 1_500
		var keys []string
		for i := range entries {
			// Half of them are of different, unknown users: each becomes a review.
			user := uint64(i%users + 1)
			if i%2 == 0 {
				user = uint64(1_000 + i)
			}
			keys = append(keys, fmt.Sprint("k", i))
			n.wantQueued(user, in, keys[i])
		}
		n.setLink(true)
		n.awaitDrained()
		if n.maxRunning != maxInFlight || n.overlaps != 0 {
			t.Errorf("%d at a time, %d overlaps of one user", n.maxRunning, n.overlaps)
		}
		if len(n.proposed) != entries {
			t.Errorf("%d proposals for %d entries", len(n.proposed), entries)
		}
		place := map[string]int{}
		for i, k := range n.proposed {
			place[k] = i
		}
		for i := range entries {
			for j := i + 1; j < entries; j++ {
				sameUser := i%2 == 1 && j%2 == 1 && i%users == j%users
				if sameUser && place[keys[i]] > place[keys[j]] {
					t.Fatalf("%s overtook %s of the same user", keys[j], keys[i])
				}
			}
		}
		last := -1
		for i := 0; i < entries; i += 2 { // users with one entry are proposed in the order of the outbox
			if d := place[keys[i]] - last; d < -maxInFlight {
				t.Fatalf("%s is %d places late", keys[i], -d)
			}
			last = max(last, place[keys[i]])
		}
	})
}

func TestInvalidEntryDelaysNoOther(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		poison := n.wantQueued(1, in, "poison")
		n.wantQueued(1, out, "behind")
		n.wantQueued(2, in, "other")
		n.set(func(p *proc) { p.invalid["poison"] = true })
		n.setLink(true)
		n.awaitDrained()
		s.decision(1, "behind")
		s.decision(2, "other")
		failed, err := n.outbox.Failed(0, 10)
		if err != nil || len(failed) != 1 || failed[0].N != poison.N || failed[0].Reason == "" {
			t.Fatalf("failed: %+v, %v", failed, err)
		}
		if got := s.audits("queue.poison"); !slices.Equal(got, []string{"n1 outbox 1"}) {
			t.Errorf("audit trail: %v", got)
		}
		// A retry changes the state of the entry and creates no other one.
		n.set(func(p *proc) { p.invalid["poison"] = false })
		if found, err := n.queue.Retry(poison.N); !found || err != nil {
			t.Fatal(found, err)
		}
		n.awaitDrained()
		if _, decided := s.decision(1, "poison"); decided.Claim != poison.Receipt.Wall {
			t.Errorf("decided as %+v", decided)
		}
	})
}

func TestEntryFailsOnlyAfterTheAuditRecord(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		n.wantQueued(1, in, "poison")
		n.set(func(p *proc) {
			p.invalid["poison"] = true
			p.invalid["poison-"+n.file.Incarnation()+"-1"] = true // the audit record
		})
		n.setLink(true)
		time.Sleep(5 * time.Second)
		if d := n.outbox.Depth(); d.Waiting != 1 || d.Failed != 0 {
			t.Fatalf("depth %+v", d)
		}
		n.set(func(p *proc) { delete(p.invalid, "poison-"+n.file.Incarnation()+"-1") })
		n.awaitDrained()
		if got := s.audits("queue.poison"); len(got) != 1 || n.outbox.Depth().Failed != 1 {
			t.Errorf("audit trail %v, depth %+v", got, n.outbox.Depth())
		}
	})
}

func TestRunStopsDuringProposals(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1", func(c *Config) { c.Node = hangingNode{procOf(c), nil} })
		n.setLink(false)
		for i := range 10 {
			n.wantQueued(uint64(i+1), in, "k")
		}
		n.setLink(true)
		time.Sleep(time.Second)
		started := time.Now()
		n.stop()
		if took := time.Since(started); took > time.Millisecond {
			t.Errorf("it took %s", took)
		}
		next := s.start("n1", filepath.Join(s.dir, "n1.db"), n.clock)
		defer next.stop()
		next.awaitDrained()
		for i := range 10 {
			s.decision(uint64(i+1), "k")
		}
	})
}

// The drain could not record the decisions.
func TestDrainPausesWhileOutboxIsBroken(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1", func(c *Config) { c.Outbox = brokenOutbox{procOf(c).outbox} })
		defer n.stop()
		n.setLink(false)
		n.wantQueued(1, in, "k")
		n.setLink(true)
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if len(n.proposals()) != 0 {
			t.Errorf("proposed: %v", n.proposed)
		}
	})
}

type brokenOutbox struct{ *store.Outbox }

func (brokenOutbox) Usable() error { return store.ErrOutboxBroken }

func TestRewindSkipsEntriesInFlight(t *testing.T) {
	simulate(t, func(t *testing.T, s *testCluster) {
		n := s.node("n1")
		defer n.stop()
		n.setLink(false)
		n.wantQueued(1, in, "a")
		n.wantQueued(2, in, "b")
		n.setLink(true)
		for len(n.proposals()) == 0 {
			time.Sleep(time.Millisecond)
			synctest.Wait()
		}
		n.queue.rewind.Store(true)
		n.queue.wakeUp()
		n.awaitDrained()
		time.Sleep(time.Second)
		synctest.Wait()
		if len(n.proposals()) != 2 {
			t.Errorf("proposed: %v", n.proposed)
		}
	})
}
