// Package plan generates the fault schedule of a chaos run. The same options always produce the same plan, and every
// fault ends before the plan ends.
//
// A plan is a sequence of episodes, each of which occupies one or a few time slots. The faults of an episode begin at
// about the same time. After its last fault ends, the cluster gets time to elect a leader and catch up. Faults refer
// to nodes by role, and roles are resolved when the episode begins. For example, a leader fault affects the node that
// leads at that moment.
//
// In a cluster of three or more nodes, a single-node fault lasts until the other nodes have decided a check-in, even
// if that takes longer than planned. Every plan for such a cluster ends with a single-node fault.
package plan

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Kind is a kind of fault.
type Kind string

// The kinds of faults. Each of them can be undone.
const (
	Kill    Kind = "kill"    // without warning, like a power failure; ends with a start
	Pause   Kind = "pause"   // keeps its sockets but does not respond
	Stop    Kind = "stop"    // graceful shutdown; ends with a start
	Restart Kind = "restart" // graceful shutdown, followed by a start at once
	Cut     Kind = "cut"     // disconnected from its network; comes back with the same address
	Slow    Kind = "slow"    // runs only part of the time, as if behind a bad network

	// A node injects the following faults into itself. Clients can still reach it.
	Firewall Kind = "firewall"  // it can connect to other nodes, but they cannot connect to it
	Mute     Kind = "mute"      // it receives from other nodes; what it sends arrives when the fault ends
	Lossy    Kind = "lossy"     // a tenth of what it sends to other nodes arrives late
	SlowDisk Kind = "slow-disk" // each write to its log takes 300 ms longer
	FullDisk Kind = "full-disk"
	Ahead    Kind = "clock+7h"
	Behind   Kind = "clock-7h"
	Early    Kind = "clock+3s"
	Late     Kind = "clock-3s"

	// These need an administrator.
	Remove Kind = "remove" // a mute node is removed, hands over its queued check-ins, and rejoins with an empty disk
	Reset  Kind = "reset"  // the SQL databases are emptied and exported to again
)

// Exports is the part that Reset applies to: all exports to SQL databases.
const Exports = "exports"

// disables reports whether a part cannot respond at all while the fault lasts.
func (k Kind) disables() bool { return slices.Contains([]Kind{Kill, Pause, Stop, Cut}, k) }

// Leader is the role of the node that leads when an episode begins.
const Leader = "leader"

const followerPrefix = "follower-"

// Follower returns the role of the n-th other node, counted from 1.
func Follower(n int) string { return followerPrefix + strconv.Itoa(n) }

// FollowerNumber returns the number in the role of a follower, or 0 for any other part.
func FollowerNumber(part string) int {
	rest, ok := strings.CutPrefix(part, followerPrefix)
	n, err := strconv.Atoi(rest)
	if !ok || err != nil {
		return 0
	}
	return n
}

// Fault is a fault of one part, which is a role or the name of a service.
type Fault struct {
	Part string        `json:"part"`
	Kind Kind          `json:"kind"`
	At   time.Duration `json:"at"` // since the load began
	For  time.Duration `json:"for"`
	// Stays is set if the fault lasts beyond its planned end, until the other nodes have decided a check-in.
	Stays bool `json:"stays"`
}

// End returns when the fault is undone, counted from the beginning of the load.
func (f Fault) End() time.Duration { return f.At + f.For }

// String implements fmt.Stringer.
func (f Fault) String() string {
	s := fmt.Sprintf("%s %s at %.1f s for %.1f s", f.Kind, f.Part, f.At.Seconds(), f.For.Seconds())
	if f.Stays {
		s += ", and until the majority decides"
	}
	return s
}

// Episode is a group of faults that overlap in time.
type Episode struct {
	Name   string  `json:"name"`
	Faults []Fault `json:"faults"`
}

// At returns when the first fault begins.
func (e Episode) At() time.Duration {
	return slices.MinFunc(e.Faults, func(a, b Fault) int { return int(a.At - b.At) }).At
}

// The names of episodes.
const (
	OneNode        = "one node"
	NoQuorum       = "no quorum" // a majority of the nodes
	AllNodes       = "all nodes"
	OneService     = "one service"
	NodeAndService = "node and service"
	AllPaused      = "all nodes paused" // for 2.2 s, like virtual machines that are migrated
	SlowFollowers  = "slow followers"   // slow disks, for longer than the cluster may go without a decision
	NodeRemoved    = "node removed"
	ExportReset    = "export reset" // while the leader is down
	Minority       = "minority"     // the single-node fault that ends a plan
)

// Options are what a plan depends on.
type Options struct {
	Seed      uint64
	Duration  time.Duration
	Nodes     int
	NodeKinds []Kind            // supported by nodes
	Services  map[string][]Kind // supported by other services, by name
	Exports   bool              // the cluster exports to SQL databases
}

// The timing of a plan. The faults of an episode begin at most maxDelay after its slot does, last at least minFault,
// and end RecoveryTime before its slot does.
const (
	Warmup       = 2 * time.Second // before the first slot
	Tail         = 4 * time.Second // after the last slot
	Slot         = 7 * time.Second
	RecoveryTime = 2500 * time.Millisecond
	maxDelay     = 500 * time.Millisecond
	minFault     = 1500 * time.Millisecond

	pauseTime = 2200 * time.Millisecond // duration of AllPaused
	longSlots = 3                       // slots that SlowFollowers and NodeRemoved take
)

// Shortest is the shortest duration with time for an episode.
const Shortest = Warmup + Slot + Tail

// Make returns the plan of a seed. As far as the duration allows, a plan has every episode once
// before it repeats any: first the loss of a majority, of all nodes and of the leader, then each
// kind of fault and each service, shuffled by the seed.
func Make(o Options) ([]Episode, error) {
	if o.Nodes < 1 || !slices.ContainsFunc(o.NodeKinds, Kind.disables) {
		return nil, fmt.Errorf("a plan needs nodes and one of the faults kill, pause, stop and cut: got %d nodes, faults %v", o.Nodes, o.NodeKinds)
	}
	slots := int((o.Duration - Warmup - Tail) / Slot)
	if slots < 1 {
		return nil, fmt.Errorf("duration %s is too short for a fault and the recovery: use at least %s", o.Duration, Shortest)
	}
	removes := slices.Contains(o.NodeKinds, Remove) && o.Nodes > 2
	o.NodeKinds = slices.DeleteFunc(slices.Clone(o.NodeKinds), func(k Kind) bool { return k == Remove }) // has episodes of its own
	// The second seed is arbitrary: it is "hadir" in ASCII.
	m := &maker{Options: o, removes: removes, r: rand.New(rand.NewPCG(o.Seed, 0x6861646972)), at: Warmup}
	var episodes []Episode
	// Each pass takes the templates that still fit, the most important first, and schedules them in random order.
	for slots > 0 {
		var fit []template
		for _, t := range m.templates() {
			if t.slots <= slots {
				fit = append(fit, t)
				slots -= t.slots
			}
		}
		m.r.Shuffle(len(fit), func(i, j int) { fit[i], fit[j] = fit[j], fit[i] })
		for _, t := range fit {
			episodes = append(episodes, t.episode())
			m.at += time.Duration(t.slots) * Slot
		}
	}
	// End with the failure of one node, which the majority must survive.
	if o.Nodes > 2 {
		last := Fault{Part: m.role(), Kind: m.pick(m.disabling()), At: m.at, Stays: true}
		last.For = o.Duration - RecoveryTime - last.At
		episodes = append(episodes, Episode{Minority, []Fault{last}})
	}
	return episodes, nil
}

// template makes an episode that begins at maker.at.
type template struct {
	slots   int
	episode func() Episode
}

// maker generates the episodes of one plan.
type maker struct {
	Options
	removes bool // whether the plan may remove a node
	r       *rand.Rand
	at      time.Duration // beginning of the next slot
}

// templates returns the templates of all episodes, the most important ones first.
func (m *maker) templates() []template {
	first := []template{{1, m.noQuorum}, {1, m.allNodes}, {1, func() Episode { return m.one(Leader, m.pick(m.disabling())) }}}
	var rest []template
	for _, k := range m.NodeKinds {
		rest = append(rest, template{1, func() Episode { return m.one(Leader, k) }})
		if m.Nodes > 1 {
			rest = append(rest, template{1, func() Episode { return m.one(m.follower(), k) }})
		}
	}
	if slices.Contains(m.NodeKinds, Pause) {
		rest = append(rest, template{1, func() Episode { return m.together(AllPaused, m.parts(), Pause, pauseTime) }})
	}
	if slices.Contains(m.NodeKinds, SlowDisk) && m.Nodes > 1 {
		rest = append(rest, template{longSlots, func() Episode {
			return m.together(SlowFollowers, m.parts()[1:], SlowDisk, longSlots*Slot-RecoveryTime)
		}})
	}
	if m.removes {
		// The fault lasts one slot. The node needs the other slots to shut down and to join again.
		rest = append(rest, template{longSlots, func() Episode {
			return m.together(NodeRemoved, []string{m.follower()}, Remove, Slot)
		}})
	}
	if m.Exports {
		rest = append(rest, template{1, func() Episode {
			return Episode{ExportReset, []Fault{m.fault(Exports, Reset), m.fault(Leader, m.pick(m.disabling()))}}
		}})
	}
	for _, s := range slices.Sorted(maps.Keys(m.Services)) {
		rest = append(rest,
			template{1, func() Episode { return Episode{OneService, []Fault{m.fault(s, m.pick(m.Services[s]))}} }},
			template{1, func() Episode {
				return Episode{NodeAndService, []Fault{m.fault(s, m.pick(m.Services[s])), m.fault(m.role(), m.pick(m.NodeKinds))}}
			}})
	}
	m.r.Shuffle(len(rest), func(i, j int) { rest[i], rest[j] = rest[j], rest[i] })
	return append(first, rest...)
}

// one returns an episode with a single fault. With three or more nodes, the fault lasts until the other nodes have
// decided a check-in.
func (m *maker) one(part string, k Kind) Episode {
	f := m.fault(part, k)
	f.Stays = m.Nodes > 2
	return Episode{OneNode, []Fault{f}}
}

// noQuorum disables a majority of the nodes. The faults overlap for long enough that the remaining nodes queue
// check-ins, which they do after waiting 2.5 s for a decision.
func (m *maker) noQuorum() Episode {
	e := Episode{Name: NoQuorum}
	parts := m.parts()
	m.r.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
	for _, part := range parts[:m.Nodes/2+1] {
		f := m.fault(part, m.pick(m.disabling()))
		// Extend the fault to at most maxDelay before the latest end that the slot allows.
		f.For = max(f.For, m.at+Slot-RecoveryTime-f.At-m.upTo(maxDelay))
		e.Faults = append(e.Faults, f)
	}
	return e
}

// allNodes disables all nodes: all at once, as in a power failure of the building, or one after the
// other.
func (m *maker) allNodes() Episode {
	e := Episode{Name: AllNodes}
	atOnce := m.fault(Leader, m.pick(m.disabling()))
	if slices.Contains(m.NodeKinds, Kill) {
		atOnce.Kind = Kill
	}
	together := m.r.IntN(2) == 0
	for _, part := range m.parts() {
		f := atOnce
		if !together {
			f = m.fault(part, m.pick(m.disabling()))
		}
		f.Part = part
		e.Faults = append(e.Faults, f)
	}
	return e
}

// together returns an episode of the same fault for all parts, from the beginning of the slot.
func (m *maker) together(name string, parts []string, k Kind, d time.Duration) Episode {
	e := Episode{Name: name}
	for _, part := range parts {
		e.Faults = append(e.Faults, Fault{Part: part, Kind: k, At: m.at, For: d})
	}
	return e
}

// fault returns a fault at a random time of the slot. Any two faults of an episode overlap by at
// least minFault.
func (m *maker) fault(part string, k Kind) Fault {
	start := m.at + m.upTo(maxDelay)
	end := m.at + maxDelay + minFault + m.upTo(Slot-RecoveryTime-maxDelay-minFault)
	return Fault{Part: part, Kind: k, At: start, For: end - start}
}

// upTo returns a random duration from 0 to d, in tenths of a second to keep plans readable.
func (m *maker) upTo(d time.Duration) time.Duration {
	const step = 100 * time.Millisecond
	return time.Duration(m.r.Int64N(int64(d/step)+1)) * step
}

func (m *maker) pick(kinds []Kind) Kind { return kinds[m.r.IntN(len(kinds))] }

// disabling returns the supported kinds of faults that keep a node from responding at all.
func (m *maker) disabling() []Kind {
	return slices.DeleteFunc(slices.Clone(m.NodeKinds), func(k Kind) bool { return !k.disables() })
}

// parts returns the roles of all nodes, the leader first.
func (m *maker) parts() []string {
	parts := []string{Leader}
	for i := 1; i < m.Nodes; i++ {
		parts = append(parts, Follower(i))
	}
	return parts
}

// role returns the leader or a follower, with equal probability.
func (m *maker) role() string {
	if m.Nodes == 1 || m.r.IntN(2) == 0 {
		return Leader
	}
	return m.follower()
}

func (m *maker) follower() string { return Follower(1 + m.r.IntN(m.Nodes-1)) }
