package simulation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/store"
)

// The errors of clocks that a start may bring.
const (
	in2010 = -17 * 365 * 24 * time.Hour
	in2037 = 11 * 365 * 24 * time.Hour
)

// allowed is how far from its true time a check-in may count. Nodes follow drift unasked, and people type minutes.
const allowed = siteclock.Tolerance + 60_000

// clockStories work with any number of machines.
var clockStories = []story{
	{"machines start in 2010", func(w *world, all []*machine) error { return startInAnotherYear(w, all, in2010) }},
	{"machines start in 2037", func(w *world, all []*machine) error { return startInAnotherYear(w, all, in2037) }},
	{"all machines start seven hours ahead, and are corrected", startAhead},
	{"all clocks stand still while the power is off", standStill},
	drift,
	{"all clocks run ahead and are set back", clocksAhead},
}

var drift = story{"the clocks drift apart, and the middle one has the slowest disk", driftApart}

// TestDriftCausesNoElection is here because only virtual time rules out an election on a slow machine.
func TestDriftCausesNoElection(t *testing.T) {
	p := plan{seed: 1, nodes: 3, untilMidnight: 20 * time.Second, steps: []step{drift}}
	runPlan(t, "three nodes", p, newCoverage())
}

func TestRestartedLeaderTakesTheTimeOfItsFollower(t *testing.T) {
	restart := story{"the leader restarts beside a follower with a wrong clock", restartBesideWrongClock}
	p := plan{seed: 1, nodes: 3, untilMidnight: 20 * time.Second, steps: []step{restart}}
	runPlan(t, "three nodes", p, newCoverage())
}

// restartBesideWrongClock leaves two of three machines, whose clocks differ by hours. Only the follower knows the time,
// and it cannot win the election because it has missed entries.
func restartBesideWrongClock(w *world, machines []*machine) error {
	leader, follower := machines[0], machines[1]
	if err := w.awaitEach(machines, "the time is agreed", func(p *process) bool {
		site := p.node.Clock().Status()
		return site.Agreed && !site.Paused
	}); err != nil {
		return err
	}
	follower.offset.Store(int64(7 * time.Hour))
	w.network.change(follower.name, func(l *link) { l.deaf, l.mute = true, true })
	if err := w.checkProgress(w.all(follower)); err != nil {
		return err
	}

	machines[2].cutPower()
	restartWith([]*machine{leader}, 0)
	w.network.change(follower.name, func(l *link) { *l = link{} })
	return w.checkProgress(machines[:2])
}

// restartWith starts machines again after a power cut, with clocks that are ahead by offset.
func restartWith(machines []*machine, offset time.Duration) {
	for _, m := range machines {
		m.cutPower()
	}
	for _, m := range machines {
		m.offset.Store(int64(offset))
		m.world.network.change(m.name, func(l *link) { *l = link{} })
		m.start()
	}
}

// idle lets time pass without the workload, which would make that expensive.
func (w *world) idle(d time.Duration) {
	w.idleUntil.Store(new(time.Now().Add(d)))
	sleep(w.ctx, d)
}

// startInAnotherYear demands that one right clock is enough, and that without one nothing is decided before a person
// or a correction sets the time.
func startInAnotherYear(w *world, machines []*machine, offset time.Duration) error {
	wrong := machines[:oneOf(w.rand, []int{len(machines)/2 + 1, len(machines)})]
	restartWith(wrong, offset)
	if len(wrong) < len(machines) {
		return w.checkProgress(machines)
	}

	sleep(w.ctx, 5*time.Second)
	if len(machines) == 1 {
		w.idle(11 * time.Minute) // No timer may end the doubt.
	}
	w.coverage.reach(timeInDoubt)
	if w.rand.IntN(2) == 0 {
		return nil
	}
	if err := w.tellTime(machines[len(machines)-1]); err != nil {
		return err
	}
	return w.checkProgress(machines)
}

// tellTime sets the true time at a node, as an administrator's browser does.
func (w *world) tellTime(m *machine) error {
	return w.awaitEach([]*machine{m}, "a person has set the time", func(p *process) bool {
		p.node.SetTime(p.life, attendance.MillisOf(w.now()))
		return true
	})
}

func startAhead(w *world, machines []*machine) error {
	restartWith(machines, 7*time.Hour)
	if err := w.checkProgress(machines); err != nil {
		return err
	}
	sleep(w.ctx, 3*time.Second)
	for _, m := range machines {
		m.offset.Store(0)
	}
	return w.awaitTimeCorrections(machines[0])
}

func standStill(w *world, machines []*machine) error {
	const off = 15 * time.Minute
	for _, m := range machines {
		m.cutPower()
	}
	w.idle(off)
	restartWith(machines, -off)
	if err := w.checkProgress(machines); err != nil {
		return err
	}
	sleep(w.ctx, 3*time.Second)
	if err := w.tellTime(machines[0]); err != nil {
		return err
	}
	return w.awaitTimeCorrections(machines[0])
}

// awaitTimeCorrections waits until a time correction has ended and none is left. An administrator accepts the proposed
// corrections.
func (w *world) awaitTimeCorrections(m *machine) error {
	since := attendance.MillisOf(w.now()) - params().Skew
	ended := func(e attendance.Event) bool {
		note, _ := e.Detail.(attendance.AuditNote)
		return note.Action == attendance.ShiftedAction && e.At >= since
	}
	return w.awaitEach([]*machine{m}, "the wrong times are shifted", func(p *process) bool {
		var h history
		var open []attendance.TimeCorrection
		err := p.view(func(tx *store.ReadTx) (err error) {
			open, err = tx.TimeCorrections()
			return errors.Join(err, h.loadEvents(tx))
		})
		for _, s := range open {
			if s.State == attendance.TimeCorrectionOffered {
				s.State = attendance.TimeCorrectionRunning
				// It stays proposed.
				_, _ = w.send(p, w.command(user(head), attendance.PutTimeCorrection{TimeCorrection: s}))
			}
		}
		return err == nil && len(open) == 0 && slices.ContainsFunc(h.events, ended)
	})
}

// driftApart demands that the leader stays, although its clock is the slowest.
func driftApart(w *world, machines []*machine) error {
	apart := oneOf(w.rand, []time.Duration{5 * time.Second, time.Minute})
	for i, m := range machines {
		m.offset.Store(int64(time.Duration(i) * apart))
	}
	middle := machines[len(machines)/2]
	middle.disk.change(func() { middle.disk.delay = 20 * time.Millisecond })

	before := w.elections.Load()
	sleep(w.ctx, 10*time.Second)
	if err := w.checkProgress(machines); err != nil {
		return err
	}
	if n := w.elections.Load() - before; n > int64(len(machines)) { // The last step may have left one election.
		return fmt.Errorf("%w: the nodes have seen %d new leaders", errElections, n)
	}
	return nil
}

func clocksAhead(w *world, machines []*machine) error {
	for _, m := range machines {
		m.offset.Store(int64(maxClockStep / 2))
	}
	err := w.await("the replicated clock is ahead", w.clockIsAhead)
	if err == nil {
		w.coverage.reach(replicatedClockAhead)
	}
	return err
}

// clockIsAhead reports whether a wrong clock has moved the replicated one further ahead than nodes tolerate.
func (w *world) clockIsAhead() (ahead bool) {
	limit := attendance.MillisOf(w.now()) + params().Skew
	for _, m := range w.all() {
		if p := m.running(); p != nil {
			_ = p.view(func(tx *store.ReadTx) error { // fails if the process has just ended
				ahead = ahead || tx.Meta().Clock > limit
				return nil
			})
		}
	}
	return ahead
}

// checkDays demands that the attendance codes of past days and the planned lists are as after the setup.
func (w *world) checkDays() error {
	var days string
	if err := w.awaitEach(w.all()[:1], "the days are read", func(p *process) bool {
		ctx, cancel := context.WithTimeout(p.life, requestTimeout)
		defer cancel()
		_, err := p.node.Read(ctx, strong, func(tx *store.ReadTx) (err error) {
			days, err = storedDays(tx)
			return err
		})
		return err == nil
	}); err != nil {
		return err
	}
	if days != w.school.days {
		return fmt.Errorf("%w: %s, and were %s", errDayChanged, days, w.school.days)
	}
	return nil
}

// storedDays returns the attendance codes of all pupils on days that the workload leaves alone, and the planned lists.
func storedDays(tx *store.ReadTx) (text string, err error) {
	past := attendance.DayRange{Since: lastDay - 6, Until: lastDay - 1}
	register, err := tx.Register(past)
	if err != nil {
		return "", err
	}
	for id := uint64(firstPupil); id < firstLeaver; id++ {
		_, facts, err := register.Read(id)
		if err != nil {
			return "", err
		}
		for day := past.Since; day < past.Until; day++ {
			for _, m := range attendance.Evaluate(facts, day, attendance.MillisOf(midnight)).Marks {
				text += fmt.Sprint(id, " ", day, " ", m.Code, "; ")
			}
		}
	}
	for _, day := range []attendance.Day{promotionDay - 1, promotionDay} {
		people, err := tx.PeopleDuring(1, day.Only())
		if err != nil {
			return "", err
		}
		text += fmt.Sprint(day, " ", people[store.Member], "; ")
	}
	return text, nil
}

// checkTimes checks that no record and no duplicate is dated far from the true time. One that a time correction has
// replaced does not count, nor does one that a person has accepted with a time that was marked as doubtful.
func (h *history) checkTimes() error {
	for _, e := range h.events {
		tap, _ := e.Detail.(attendance.Tap)
		r := h.requests[e.Key]
		counts := e.Type == attendance.TapAccepted || e.Type == attendance.TapDuplicate
		if r == nil || r.sent == 0 || r.beyondRepair || !counts || tap.OwnTime || h.shifted[e.Seq] {
			continue
		}
		if tap.At < r.sent-allowed || tap.At > r.lastSent+allowed {
			return fmt.Errorf("%w: event %d counts at %s, and was sent at %s",
				errWrongTime, e.Seq, tap.At.Time(), r.sent.Time())
		}
	}
	return nil
}
