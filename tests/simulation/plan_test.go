package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/cluster"
)

// plan is what happens in one run. It depends only on the seed.
type plan struct {
	seed          uint64
	nodes         int
	untilMidnight time.Duration
	snapshots     cluster.SnapshotPolicy
	steps         []step

	erring   bool // its steps are those of people who err, in a quiet school
	upgrades bool // one node stays down until its upgrade
}

// step is a part of a plan. A story and a trouble end with all faults healed, and an act leaves its mistake.
type step interface {
	fmt.Stringer
	run(*world) error
}

// Consecutive seeds take turns at all stories, and at all faults on a leader. The other steps are random.
const (
	storiesPerPlan = 2
	faultsPerPlan  = 4
	randomPerPlan  = 2
)

// seedsForAll is how many consecutive seeds have every story and every fault.
var seedsForAll = max((len(stories)-1)/storiesPerPlan, (len(allFaults)-1)/faultsPerPlan) + 1

func newPlan(seed uint64) plan {
	r := rand.New(rand.NewPCG(seed, 0))
	p := plan{seed: seed, nodes: oneOf(r, []int{3, 3, 5}), untilMidnight: wholeSeconds(r, 5, 45)}
	if seed%5 == 0 {
		p.snapshots = cluster.SnapshotPolicy{Share: 1e-9, MinGrowth: 16 << 10, Trailing: 16}
	}

	minority := p.nodes / 2
	for i := range uint64(storiesPerPlan) {
		p.steps = append(p.steps, inTurn(stories, seed*storiesPerPlan+i))
	}
	for i := range uint64(faultsPerPlan) {
		t := newTrouble(r, 1+r.IntN(minority), true)
		t.faults[0] = []fault{inTurn(allFaults, seed*faultsPerPlan+i)}
		p.steps = append(p.steps, t)
	}
	for range randomPerPlan {
		victims := 1 + r.IntN(oneOf(r, []int{minority, p.nodes}))
		p.steps = append(p.steps, newTrouble(r, victims, r.IntN(2) == 0))
	}
	r.Shuffle(len(p.steps), func(i, j int) { p.steps[i], p.steps[j] = p.steps[j], p.steps[i] })
	return p
}

// newPlanAlone returns the plan of a seed for a single node.
func newPlanAlone(seed uint64) plan {
	r := rand.New(rand.NewPCG(seed, 2))
	p := plan{seed: seed, nodes: 1, untilMidnight: wholeSeconds(r, 5, 45)}
	for i := range uint64(storiesPerPlan) {
		t := newTrouble(r, 1, true)
		t.faults[0] = []fault{oneOf(r, slices.DeleteFunc(slices.Clone(allFaults), fault.needsOthers))}
		p.steps = append(p.steps, inTurn(clockStories, seed*storiesPerPlan+i), t)
	}
	return p
}

func inTurn[T any](all []T, turn uint64) T { return all[turn%uint64(len(all))] }

func wholeSeconds(r *rand.Rand, lo, hi int) time.Duration {
	return time.Duration(lo+r.IntN(hi-lo+1)) * time.Second
}

func (p plan) String() string {
	text := fmt.Sprintf("seed %d: %d nodes, %s before midnight, snapshots %+v",
		p.seed, p.nodes, p.untilMidnight, p.snapshots)
	if p.upgrades {
		text += ", one node not upgraded"
	}
	for i, s := range p.steps {
		text += fmt.Sprintf("\n%d. %s", i+1, s)
	}
	return text
}

// trouble injects faults into some machines. If those are a minority, the others must decide while the faults stay.
type trouble struct {
	faults    [][]fault // of each victim
	leader    bool      // is the first victim
	lasts     time.Duration
	meanwhile operation
}

func newTrouble(r *rand.Rand, victims int, leader bool) trouble {
	t := trouble{faults: make([][]fault, victims), leader: leader, lasts: wholeSeconds(r, 3, 6)}
	t.meanwhile = oneOf(r, operations)
	for i := range t.faults {
		for range 1 + r.IntN(2) {
			t.faults[i] = append(t.faults[i], oneOf(r, allFaults))
		}
	}
	return t
}

func (t trouble) String() string {
	var victims []string
	for i, faults := range t.faults {
		who, names := "follower", []string{}
		if i == 0 && t.leader {
			who = "leader"
		}
		for _, f := range faults {
			names = append(names, f.name)
		}
		victims = append(victims, fmt.Sprintf("%s (%s)", who, strings.Join(names, ", ")))
	}
	return fmt.Sprintf("%s for %s; with a majority, %s", strings.Join(victims, ", "), t.lasts, t.operation().name)
}

// operation returns what is done while the faults stay.
func (t trouble) operation() operation {
	for _, faults := range t.faults {
		for _, f := range faults {
			if f.needs != nil {
				return *f.needs
			}
		}
	}
	return t.meanwhile
}

// run does not wait for the victims to recover: the next step meets them while they do.
func (t trouble) run(w *world) error {
	machines, err := w.roles()
	if err != nil {
		return err
	}
	if !t.leader {
		machines = append(machines[1:], machines[0])
	}
	victims, healthy := machines[:len(t.faults)], machines[len(t.faults):]
	for i, m := range victims {
		defer m.heal()
		for _, f := range t.faults[i] {
			w.log.Info("FAULT", "node", m.name, "fault", f.name)
			f.inject(w, m, sync.OnceFunc(func() { w.coverage.strike(f.name) }))
		}
	}

	sleep(w.ctx, t.lasts)
	if len(healthy) <= len(victims) {
		return nil
	}
	healthy = slices.DeleteFunc(healthy, func(m *machine) bool { return w.network.hasCutLink(m.name) })
	if err := w.checkProgress(healthy); err != nil {
		return err
	}
	if err := t.operation().run(w, healthy); err != nil {
		return err
	}
	return w.checkProgress(healthy)
}
