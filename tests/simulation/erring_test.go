package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file has the plans in which people err about clocks. A mistake stays until a later act fixes it.

// act is a step of such a plan.
type act struct {
	name string
	play func(*world) error
}

func (a act) String() string     { return a.name }
func (a act) run(w *world) error { return a.play(w) }

const (
	year = 365 * 24 * time.Hour
	// opensAt is the time of day at which the first pupils come, and closesAt that at which the last ones leave.
	opensAt  = 6*time.Hour + 35*time.Minute
	closesAt = 15*time.Hour + 20*time.Minute
)

// newErringPlans returns the plans of a seed. Most have a single node, as most schools do.
func newErringPlans(seed uint64) (all []plan) {
	r := rand.New(rand.NewPCG(seed, 3))
	for _, nodes := range []int{1, 1, 1, 3} {
		p := plan{seed: seed, nodes: nodes, untilMidnight: 24*time.Hour - opensAt, erring: true}
		p.upgrades = nodes > 1 && seed%3 == 0
		p.steps = newActs(r, p)
		all = append(all, p)
	}
	return all
}

// newActs returns the mornings of some days. In the end all nodes are upgraded, and the time is right.
func newActs(r *rand.Rand, p plan) (acts []step) {
	kinds := []func(*rand.Rand) act{
		newWrongClock, newWrongClock, newWrongYear, newPowerCut, newPowerCut, newRemedy, newRemedy, newRemedy,
		func(*rand.Rand) act { return act{"the teacher takes the roll", (*world).takeRoll} },
		func(*rand.Rand) act { return act{"the teacher takes the roll", (*world).takeRoll} },
		func(*rand.Rand) act { return act{"the administrator answers the offers", (*world).answerIfTimeIsRight} },
	}
	for day := range oneOf(r, []int{2, 2, 3}) {
		count := r.IntN(3)
		if day > 0 {
			acts = append(acts, newNight(r))
			count++
		}
		for range count {
			acts = append(acts, oneOf(r, kinds)(r))
		}
	}
	if p.upgrades {
		acts = slices.Insert(acts, len(acts)-r.IntN(2), step(act{"the last node is upgraded", (*world).upgrade}))
	}
	return append(acts, newRemedy(r))
}

// wrongBy returns the mistake of a person who sets a clock.
func wrongBy(r *rand.Rand) time.Duration {
	minutes := oneOf(r, []time.Duration{12, 25, 60, 60, 110, 3 * 60, 7 * 60})
	return oneOf(r, []time.Duration{-1, 1}) * minutes * time.Minute
}

// reach is the machines that an act concerns.
type reach string

const (
	allMachines reach = "all machines"
	oneMachine  reach = "one machine"
)

func newReach(r *rand.Rand) reach { return oneOf(r, []reach{allMachines, allMachines, oneMachine}) }

func (r reach) of(w *world) []*machine {
	if r == oneMachine {
		return []*machine{oneOf(w.rand, w.all())}
	}
	return w.all()
}

func newWrongClock(r *rand.Rand) act {
	where, by := newReach(r), wrongBy(r)
	return act{fmt.Sprintf("the clock of %s is set by %s", where, by), func(w *world) error {
		for _, m := range where.of(w) {
			m.synced.Store(false)
			m.offset.Add(int64(by))
		}
		return nil
	}}
}

func newWrongYear(r *rand.Rand) act {
	years := oneOf(r, []time.Duration{-1, 1})
	return act{fmt.Sprintf("the administrator mistypes the year by %+d", int(years)), func(w *world) error {
		return w.typeTime(years * year)
	}}
}

// fate is what becomes of a clock while its machine is off.
type fate struct {
	name   string
	offset func(before, off time.Duration) time.Duration
}

const standsStill = "stands still"

var setRight = fate{"is set right", func(_, _ time.Duration) time.Duration { return 0 }}

func newFate(r *rand.Rand) fate {
	by := wrongBy(r)
	runsOn := fate{"runs on", func(before, _ time.Duration) time.Duration { return before }}
	stands := fate{standsStill, func(before, off time.Duration) time.Duration { return before - off }}
	return oneOf(r, []fate{
		runsOn, runsOn, stands, stands, stands, stands,
		{fmt.Sprint("gets wrong by ", by), func(_, _ time.Duration) time.Duration { return by }},
		{"gets 12m fast", func(_, _ time.Duration) time.Duration { return 12 * time.Minute }},
		{"falls back to 2010", func(_, _ time.Duration) time.Duration { return in2010 }},
	})
}

func newPowerCut(r *rand.Rand) act {
	where, clock := newReach(r), newFate(r)
	off := oneOf(r, []time.Duration{time.Minute, time.Minute, 20 * time.Minute})
	return act{fmt.Sprintf("the power of %s is cut for %s, and the clock %s", where, off, clock.name),
		func(w *world) error { return w.switchOff(where.of(w), off, clock) }}
}

func newNight(r *rand.Rand) act {
	const night = 24*time.Hour - closesAt + opensAt
	if r.IntN(6) == 0 {
		return act{"the machines stay on overnight", func(w *world) error {
			if err := w.endDay(); err != nil {
				return err
			}
			return w.pass(night)
		}}
	}
	clock := newFate(r)
	return act{"the machines are off overnight, and the clock " + clock.name, func(w *world) error {
		if err := w.endDay(); err != nil {
			return err
		}
		return w.switchOff(w.all(), night, clock)
	}}
}

// switchOff leaves machines without power for some time, and starts them again.
func (w *world) switchOff(machines []*machine, off time.Duration, clock fate) error {
	w.noteSiteTime()
	before, wrong := w.truth.site.ahead, attendance.Span{From: w.truth.site.lastRight, Until: w.millis() + 1}
	for _, m := range machines {
		w.truth.site.noteReboot(m)
		m.cutPower()
	}
	isBlackout := len(machines) == len(w.all())
	last := min(off/2, 3*time.Minute)
	w.skip(off - last)
	var kept arrival
	hasBattery := w.rand.IntN(2) == 0 // A kiosk goes on without the nodes.
	if isBlackout && hasBattery && off < time.Hour && !w.truth.site.isWrongTwice {
		kept = w.newArrival((*world).atKiosk)
	}
	w.skip(last)

	for _, m := range machines {
		restartWith([]*machine{m}, clock.offset(time.Duration(m.offset.Load()), off))
	}
	if err := w.awaitLeader(); err != nil {
		return err
	}

	// A node cannot know that its clock was wrong before it was off, unless the mistake goes on.
	after, known := w.siteAhead()
	goesOn := known && (isRight(after-before) || clock.name == standsStill && after < before && before < 0)
	if isBlackout && !isRight(before) && !goesOn {
		w.truth.site.unnoticed = append(w.truth.site.unnoticed, wrong)
	}
	w.truth.site.hasJustStood = clock.name == standsStill
	return w.admit(kept)
}

// newRemedy returns an act that sets the time right. It may come when nothing is wrong.
func newRemedy(r *rand.Rand) act {
	where := newReach(r)
	byClock := act{"all clocks are set right", func(w *world) error {
		for _, m := range w.all() {
			m.offset.Store(0)
		}
		return nil
	}}
	remedy := oneOf(r, []act{
		byClock, byClock,
		{"the administrator gives the right time", func(w *world) error { return w.typeTime(0) }},
		{"all machines restart with the right time", func(w *world) error {
			return w.switchOff(w.all(), time.Minute, setRight)
		}},
		{fmt.Sprint("a time source answers on ", where), func(w *world) error {
			for _, m := range where.of(w) {
				m.offset.Store(0)
				m.synced.Store(true)
			}
			return nil
		}},
	})
	return act{remedy.name, func(w *world) error { return w.mend(remedy) }}
}

// mend plays a remedy. If no clock was off by more than two hours, the school must go on without further help.
func (w *world) mend(remedy act) error {
	const small = 2 * time.Hour
	ahead, known := w.siteAhead()
	isLarge := func(m *machine) bool { return time.Duration(m.offset.Load()).Abs() > small }
	mustGoOn := known && w.mayDecide() && ahead.Duration().Abs() <= small && !slices.ContainsFunc(w.all(), isLarge)

	if err := remedy.play(w); err != nil || !mustGoOn {
		return err
	}
	if err := w.await("the time is right", w.timeIsRight); err != nil {
		return fmt.Errorf("%w: it was off by %s: %w", errStopped, ahead.Duration(), err)
	}
	if err := w.checkProgress(w.all()); err != nil {
		return fmt.Errorf("%w: it was off by %s: %w", errStopped, ahead.Duration(), err)
	}
	return nil
}

// upgrade brings back the machine that has kept the cluster at the level of the previous release.
func (w *world) upgrade() error {
	m := w.truth.old
	w.mu.Lock()
	w.machines = append(w.machines, m)
	w.mu.Unlock()
	m.heal()
	if err := w.awaitLeader(); err != nil {
		return err
	}
	if err := w.awaitEach(w.all(), "the level is raised", hasLevel(attendance.Level)); err != nil {
		return err
	}

	w.truth.old = nil
	w.coverage.reach(nodeUpgraded)
	return nil
}

// followErring follows a plan of acts. Pupils come right after each act, and again some minutes later.
func (w *world) followErring() error {
	w.truth = newTruth()
	if w.plan.upgrades {
		w.truth.old = w.all()[0]
	}
	if err := w.awaitEach(w.all(w.truth.old), "the school is set up", w.school.load); err != nil {
		return err
	}
	if w.truth.old != nil {
		w.dropMachine(w.truth.old)
		if err := w.awaitEach(w.all(), "the level is the old one", hasLevel(attendance.MinLevel)); err != nil {
			return err
		}
	}
	defer w.startKiosks()()

	for i, s := range slices.Concat([]step{act{"the school opens", (*world).awaitLeader}}, w.plan.steps) {
		w.log.Info("STEP", "n", i, "step", s, "at", local(w.millis()), "ahead", w.truth.site.ahead.Duration())
		w.truth.site.hasJustStood = false
		for _, f := range []func(*world) error{s.run, (*world).goOn, (*world).checkUnmoved} {
			if err := f(w); err != nil {
				return fmt.Errorf("%w, in step %d", err, i)
			}
		}
	}
	return w.checkRepair()
}
