package simulation

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
)

const (
	// replacedWithin bounds the time until the others decide without an unreachable leader. It allows a split vote.
	replacedWithin = 7 * time.Second
	// calmFor is longer than a node needs to resign, to stop abstaining, and to be elected again.
	calmFor = 15 * time.Second
)

// firewallCase injects faults into the machines, of which the first one leads.
type firewallCase struct {
	nodes  int
	inject func(machines []*machine)
}

func (f firewall) enableOn(machines ...*machine) {
	for _, m := range machines {
		m.world.network.change(m.name, func(l *link) { l.firewall = f })
	}
}

var (
	dropsInbound  = firewall{inbound: true}
	dropsOutbound = firewall{outbound: true}
)

// runStory plays one story. Like every story, it ends with all faults healed, and demands that all nodes decide.
func runStory(t *testing.T, name string, nodes int, play func(*world, []*machine) error) {
	p := plan{seed: 1, nodes: nodes, untilMidnight: 5 * time.Second, steps: []step{story{name, play}}}
	runPlan(t, name, p, newCoverage())
}

func TestUnreachableLeaderIsReplaced(t *testing.T) {
	for name, c := range map[string]firewallCase{
		"dropped":    {3, func(m []*machine) { dropsInbound.enableOn(m[0]) }},
		"rejected":   {3, func(m []*machine) { firewall{inbound: true, rejects: true}.enableOn(m[0]) }},
		"five nodes": {5, func(m []*machine) { dropsInbound.enableOn(m[0]) }},
		"from the start": {3, func(m []*machine) {
			restartWith(m, 0)
			dropsInbound.enableOn(m[0])
		}},
	} {
		runStory(t, name, c.nodes, func(w *world, machines []*machine) error {
			blocked, others := machines[0], machines[1:]
			c.inject(machines)
			began := time.Now()
			if err := w.checkProgress(others); err != nil {
				return err
			}
			if took := time.Since(began); took > replacedWithin {
				return fmt.Errorf("%w for %s", errNoProgress, took)
			}
			if err := w.checkCalm(); err != nil {
				return err
			}
			if err := w.checkReported(others, blocked, cluster.BlockedTo); err != nil {
				return err
			}
			return w.checkReported(machines[:1], others[0], cluster.BlockedFrom)
		})
	}
}

func TestFirewallCausesNoUselessElection(t *testing.T) {
	for name, c := range map[string]firewallCase{
		"leader of two":              {2, func(m []*machine) { dropsInbound.enableOn(m[0]) }},
		"a follower":                 {3, func(m []*machine) { dropsInbound.enableOn(m[1]) }},
		"leader and a follower":      {3, func(m []*machine) { dropsInbound.enableOn(m[0], m[1]) }},
		"leader blocks one follower": {3, func(m []*machine) { firewall{from: m[1].name}.enableOn(m[0]) }},
		"one follower, outbound":     {3, func(m []*machine) { dropsOutbound.enableOn(m[1]) }},
		"both followers, outbound":   {3, func(m []*machine) { dropsOutbound.enableOn(m[1], m[2]) }},
		"leader, and a dead follower": {3, func(m []*machine) {
			dropsInbound.enableOn(m[0])
			m[1].stop()
		}},
	} {
		runStory(t, name, c.nodes, func(w *world, machines []*machine) error {
			c.inject(machines)
			if err := w.checkCalm(); err != nil {
				return err
			}
			return w.checkProgress(machines[:1])
		})
	}
}

func TestClusterRecoversFromFirewallsOnAllNodes(t *testing.T) {
	runStory(t, "three nodes", 3, func(w *world, machines []*machine) error {
		dropsInbound.enableOn(machines...)
		return w.checkCalm()
	})
}

func TestTransferAvoidsAVoterBehindAFirewall(t *testing.T) {
	for name, f := range map[string]firewall{"inbound": dropsInbound, "outbound": dropsOutbound} {
		runStory(t, name, 3, func(w *world, machines []*machine) error {
			followers := w.all(machines[0]) // raft would choose the first one
			f.enableOn(followers[0])
			w.idle(5 * time.Second)
			term := machines[0].running().node.Status().Term
			if err := w.transfer(machines[:1]); err != nil {
				return err
			}
			return w.awaitEach(followers[1:], "the next term has this leader", func(p *process) bool {
				return leads(p) && p.node.Status().Term == term+1
			})
		})
	}
}

// checkCalm demands that no node sees a new leader for calmFor.
func (w *world) checkCalm() error {
	before := w.elections.Load()
	w.idle(calmFor)
	if seen := w.elections.Load() - before; seen > 0 {
		return fmt.Errorf("%w: the nodes have seen %d new leaders", errElections, seen)
	}
	return nil
}

// checkReported demands that the status of each of the machines names another one, with a cause.
func (w *world) checkReported(machines []*machine, other *machine, cause cluster.Cause) error {
	return w.awaitEach(machines, "the status shows "+string(cause), func(p *process) bool {
		return slices.Contains(p.node.Status().Refusals, cluster.Refusal{Node: other.name, Cause: cause})
	})
}
