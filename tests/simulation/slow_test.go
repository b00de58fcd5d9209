package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

const (
	// slowest is the longest sync or round trip at which the whole cluster must work.
	slowest = 300 * time.Millisecond
	// recoveredWithin bounds a failover after a kill on such hardware, and the move away from a slow disk.
	recoveredWithin = 10 * time.Second
	// measuredWithin is how long nodes may need to notice a change of their links.
	measuredWithin = 5 * time.Second
)

// hardware is the speed of the disks and links.
type hardware struct {
	sync, roundTrip time.Duration
	loss            float64
}

func (h hardware) String() string {
	return fmt.Sprintf("sync %s, round trip %s, loss %g", h.sync, h.roundTrip, h.loss)
}

func (h hardware) installOn(machines ...*machine) {
	for _, m := range machines {
		m.disk.setDelay(h.sync)
		m.world.network.change(m.name, func(l *link) { l.delayOut, l.loss = h.roundTrip/2, h.loss })
	}
}

// newSlowPlan returns the plan of a seed in which all machines are slow, and then the leader fails.
func newSlowPlan(seed uint64) plan {
	r := rand.New(rand.NewPCG(seed, 4))
	h := oneOf(r, []hardware{
		{sync: between(r, slowest/10, slowest)},
		{roundTrip: between(r, slowest/10, slowest)},
		{sync: between(r, 0, slowest/2), roundTrip: between(r, 0, slowest/2)},
	})
	name := oneOf(r, []string{"killed", "power cut", "shut down", "cut off", "deaf", "mute"})
	f := allFaults[slices.IndexFunc(allFaults, func(f fault) bool { return f.name == name })]

	s := story{fmt.Sprintf("%s; then the leader is %s", h, name), func(w *world, machines []*machine) error {
		h.installOn(machines...)
		if err := w.checkServes(machines, calmFor); err != nil {
			return err
		}
		f.inject(w, machines[0], func() { w.coverage.strike(name) })
		return w.checkProgress(machines[1:])
	}}
	return plan{seed: seed, nodes: oneOf(r, []int{3, 3, 5}), untilMidnight: wholeSeconds(r, 5, 45), steps: []step{s}}
}

// decides reports whether a write that cannot be queued succeeds through a machine.
func (w *world) decides(m *machine) bool {
	unchanged := attendance.PutUser{UserID: head, Role: attendance.Admin, Active: new(true)}
	_, err := w.send(m.running(), w.command(user(head), unchanged))
	return err == nil
}

// checkServes demands that the machines make progress for a time, under the workload, and that the leader stays.
func (w *world) checkServes(machines []*machine, d time.Duration) error {
	before := latestTerm(machines)
	for end := time.Now().Add(d); time.Now().Before(end) && sleep(w.ctx, time.Second); {
		if err := w.checkProgress(machines); err != nil {
			return err
		}
	}
	if now := latestTerm(machines); now != before {
		return fmt.Errorf("%w: term %d became %d", errElections, before, now)
	}
	return nil
}

// latestTerm returns the highest term among the machines that run.
func latestTerm(machines []*machine) (term uint64) {
	for _, m := range machines {
		if p := m.running(); p != nil {
			term = max(term, p.node.Status().Term)
		}
	}
	return term
}

// awaitRecovery demands that a condition holds within recoveredWithin.
func (w *world) awaitRecovery(what string, holds func() bool) error {
	began := time.Now()
	if err := w.await(what, holds); err != nil {
		return err
	}
	if took := time.Since(began); took > recoveredWithin {
		return fmt.Errorf("%w: waited %s until %s", errNoProgress, took, what)
	}
	return nil
}

// checkNamed demands that the status of each of the machines describes another machine in a certain way.
func (w *world) checkNamed(machines []*machine, other *machine, holds func(cluster.NodeStatus) bool) error {
	return w.awaitEach(machines, "the status names "+other.name, func(p *process) bool {
		return slices.ContainsFunc(p.node.Status().Nodes, func(s cluster.NodeStatus) bool {
			return s.Name == other.name && holds(s)
		})
	})
}

// The hardware becomes slow at the moment of the kill, so the nodes have not measured it yet.
func TestKilledLeaderIsReplacedOnSlowHardware(t *testing.T) {
	for _, h := range []hardware{{sync: slowest / 3}, {sync: slowest}, {roundTrip: slowest}} {
		runStory(t, h.String(), 3, func(w *world, machines []*machine) error {
			h.installOn(machines...)
			machines[0].stop()
			return w.awaitRecovery("a write is decided", func() bool { return w.decides(machines[1]) })
		})
	}
}

func TestLeaderStaysOnSlowLinksWithLoss(t *testing.T) {
	runStory(t, "one node is off", 3, func(w *world, machines []*machine) error {
		machines[2].stop()
		hardware{roundTrip: slowest}.installOn(machines...)
		sleep(w.ctx, measuredWithin)
		// Rare losses may miss every heartbeat, so begin with a burst in which each write is lost once.
		term := latestTerm(machines)
		hardware{roundTrip: slowest, loss: 1}.installOn(machines...)
		sleep(w.ctx, 2*slowest)
		hardware{roundTrip: slowest, loss: 0.01}.installOn(machines...)
		if err := w.checkServes(machines[:2], 2*time.Minute); err != nil {
			return err
		}
		if now := latestTerm(machines); now != term {
			return fmt.Errorf("%w: term %d became %d", errElections, term, now)
		}
		return w.checkNamed(machines[:1], machines[1], func(s cluster.NodeStatus) bool { return s.SlowLink })
	})
}

// Among five voters, a read index takes up to three round trips: the request, the rest of the leader's current proof
// of leadership, and its next proof. A follower must not conclude meanwhile that it has lost the leader.
func TestFollowersForwardCheckInsOnSlowLinks(t *testing.T) {
	runStory(t, "400 ms per round trip", 5, func(w *world, machines []*machine) error {
		// The links slow down in two steps, so that the timeouts adapt and no election intervenes.
		for _, roundTrip := range []time.Duration{slowest, 400 * time.Millisecond} {
			hardware{roundTrip: roundTrip}.installOn(machines...)
			sleep(w.ctx, measuredWithin)
		}
		for end := time.Now().Add(calmFor); time.Now().Before(end) && sleep(w.ctx, pollEvery); {
			for _, m := range machines {
				if fresh := m.running().node.Freshness(); fresh.Stale && !fresh.Lags {
					return fmt.Errorf("%w: %s would queue its check-ins: %+v", errNoProgress, m.name, fresh)
				}
			}
		}
		return nil
	})
}

func TestLeaderStaysWhenAllDisksAreSlow(t *testing.T) {
	runStory(t, "its own is the slowest", 3, func(w *world, machines []*machine) error {
		hardware{sync: slowest / 2}.installOn(machines...)
		hardware{sync: slowest}.installOn(machines[0])
		return w.checkServes(machines, time.Minute)
	})
}

func TestLeadershipLeavesASlowDisk(t *testing.T) {
	runStory(t, "700 ms per sync", 3, func(w *world, machines []*machine) error {
		slow, others := machines[0], machines[1:]
		hardware{sync: 700 * time.Millisecond}.installOn(slow)
		if err := w.awaitRecovery("another node leads", func() bool {
			return slices.ContainsFunc(others, func(m *machine) bool { return leads(m.running()) })
		}); err != nil {
			return err
		}
		sleep(w.ctx, recoveredWithin) // The slow node learns of its successor late.
		if err := w.checkServes(others, calmFor); err != nil {
			return err
		}
		return w.checkNamed(machines, slow, func(s cluster.NodeStatus) bool { return s.SlowDisk })
	})
}

// The failed transfer outlasts the time after which a leader would halt because of hashicorp/raft#696.
func TestLeaderSurvivesATransferToASilentVoter(t *testing.T) {
	runStory(t, "the target does not respond", 3, func(w *world, machines []*machine) error {
		hardware{sync: slowest / 3}.installOn(machines...)
		if err := w.passMidnight(); err != nil {
			return err
		}
		w.idleUntil.Store(new(time.Now().Add(measuredWithin)))
		sleep(w.ctx, measuredWithin)

		leader := machines[0].running()
		w.all(machines[0])[0].isolate() // raft chooses the first of the voters with equal logs.
		if err := w.transfer(machines[:1]); err != nil {
			return err
		}
		sleep(w.ctx, measuredWithin)
		if leader.life.Err() != nil {
			return errHalted
		}
		return nil
	})
}

func TestSnapshotArrivesOverAThinLink(t *testing.T) {
	runStory(t, "256 kbit per second", 3, func(w *world, machines []*machine) error {
		follower := machines[1]
		if err := w.passMidnight(); err != nil {
			return err
		}
		if err := w.leaveBehind(follower); err != nil {
			return err
		}
		w.network.change(follower.name, func(l *link) { l.perByte = time.Second / 32_000 })
		term := machines[0].running().node.Status().Term
		follower.start()
		if err := w.checkProgress(machines); err != nil {
			return err
		}
		if now := machines[0].running().node.Status().Term; now != term {
			return fmt.Errorf("%w: term %d became %d", errElections, term, now)
		}
		return nil
	})
}
