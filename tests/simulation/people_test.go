package simulation

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
)

// This file has the pupils, the kiosks and the teacher of a school in which people err.

// skip moves the true time and all clocks of all machines ahead at once. Timers are not due any earlier, so hours in
// which nothing happens cost nothing.
func (w *world) skip(d time.Duration) { w.skipped.Add(int64(d)) }

// pass skips some time while the nodes run. It waits for queued check-ins, because one that is between two nodes would
// not age.
func (w *world) pass(d time.Duration) error {
	if err := w.awaitEach(w.all(), "the queue is empty, or waits for the time", func(p *process) bool {
		return p.queue.Depth().Waiting == 0 || p.node.Clock().Status().Paused
	}); err != nil {
		return err
	}
	w.skip(d)
	if err := w.awaitLeader(); err != nil {
		return err
	}
	for i := range w.truth.kiosks {
		w.truth.kiosks[i].refresh(oneOf(w.rand, w.all()))
	}
	return nil
}

// reachesAll reports whether a node has a recent answer of each machine.
func (w *world) reachesAll(p *process) bool {
	isAway := func(n cluster.NodeStatus) bool { return !n.Reachable }
	return len(slices.DeleteFunc(p.node.Status().Nodes, isAway)) == len(w.all())
}

// goOn lets pupils come while the nodes notice an act, and again some minutes later.
func (w *world) goOn() error {
	const noticed = 1500 * time.Millisecond
	end := time.Now().Add(noticed)
	for range 2 {
		sleep(w.ctx, between(w.rand, 0, noticed/2))
		if err := w.admit(w.anyArrival()); err != nil {
			return err
		}
	}
	sleep(w.ctx, time.Until(end))

	if err := w.pass(between(w.rand, time.Minute, 20*time.Minute)); err != nil {
		return err
	}
	for range 1 + w.rand.IntN(2) {
		if err := w.admit(w.anyArrival()); err != nil {
			return err
		}
	}
	return nil
}

// endDay lets some pupils leave, and ends when the school closes.
func (w *world) endDay() error {
	today := w.today()
	closes := zone.At(w.truth.dayAt(w.millis()), attendance.Minute(closesAt/time.Minute))
	if err := w.pass((closes - w.millis()).Duration()); err != nil {
		return err
	}
	for pupil := range uint64(classSize) {
		if today.came[firstInClass+pupil] == 0 || w.rand.IntN(3) > 0 {
			continue
		}
		by := w.atKiosk
		if w.isAmbiguous(w.truth.site.ahead) {
			by = w.atGate
		}
		if err := w.deliver(by(firstInClass+pupil, attendance.Out)); err != nil {
			return err
		}
	}
	return nil
}

// way returns the check-in of a pupil at some device.
type way func(w *world, pupil uint64, kind attendance.Kind) attendance.Command

// arrival is a pupil who comes to school. The zero value is none.
type arrival struct {
	pupil   uint64
	at      attendance.Millis
	checkIn attendance.Command // zero for a pupil without a card
}

func (w *world) anyArrival() arrival {
	var noCard way
	return w.newArrival(oneOf(w.rand, []way{
		(*world).atKiosk, (*world).atKiosk, (*world).atKiosk, (*world).atGate, (*world).atGate, (*world).atTerminal,
		noCard,
	}))
}

// newArrival returns the arrival of a random pupil, or none if that one is at school.
func (w *world) newArrival(by way) arrival {
	a := arrival{pupil: firstInClass + w.rand.Uint64N(classSize), at: w.millis()}
	if w.today().came[a.pupil] != 0 {
		return arrival{}
	}
	if by != nil {
		a.checkIn = by(w, a.pupil, attendance.In)
	}
	return a
}

// admit adds an arrival to the truth, and delivers its check-in.
func (w *world) admit(a arrival) error {
	w.noteSiteTime()
	body, hasCard := a.checkIn.Body.(attendance.CheckIn)
	if a.pupil == 0 || body.ClientTime != 0 && w.isAmbiguous(body.ClientTime-a.at) {
		return nil
	}

	if synced := w.truth.synced[a.checkIn.Key]; w.isLeftOver(body.ClientTime-a.at, synced) {
		return nil
	}

	today := w.today()
	today.came[a.pupil], today.noCard[a.pupil] = a.at, !hasCard
	if !hasCard {
		return nil
	}
	w.truth.made[a.checkIn.Key] = a.at
	return w.deliver(a.checkIn)
}

// isAmbiguous reports whether the nodes could not place a device whose clock is ahead by so much. That happens when
// they go from one wrong time to another, perhaps through a doubt.
func (w *world) isAmbiguous(ahead attendance.Millis) bool {
	if _, known := w.siteAhead(); !known {
		return !isRight(w.truth.site.ahead)
	}
	return w.truth.site.isWrongTwice && !isNear(ahead, w.truth.site.ahead)
}

// isLeftOver reports whether a kiosk still has a wrong time that the nodes have left without noticing it.
func (w *world) isLeftOver(ahead, synced attendance.Millis) bool {
	site := &w.truth.site
	return synced != 0 && site.isUnnoticed(synced) && !isRight(ahead) && !isNear(ahead, site.ahead)
}

// atGate is a reader without a clock.
func (w *world) atGate(pupil uint64, kind attendance.Kind) attendance.Command {
	return w.command(device(kiosk), attendance.CheckIn{Badge: card(pupil), Kind: kind})
}

// atTerminal is an attendance machine, whose own clock is right.
func (w *world) atTerminal(pupil uint64, kind attendance.Kind) attendance.Command {
	line := lineOf(pupil, w.millis())
	body := attendance.CheckIn{Badge: line.Badge(), Kind: kind, ClientTime: zone.Instant(line.Wall), ClaimTrusted: true}
	return attendance.Command{Principal: device(terminal), Key: line.Key(w.school.terminal), Body: body}
}

// atKiosk is a tablet, which has its time from the nodes and leaves the direction to the schedule.
func (w *world) atKiosk(pupil uint64, kind attendance.Kind) attendance.Command {
	ahead, synced := w.truth.kiosks[w.rand.IntN(len(w.truth.kiosks))].read()
	if site, known := w.siteAhead(); known && !isNear(site, ahead) {
		w.coverage.reach(kioskLagged)
	}
	c := w.command(device(kiosk), attendance.CheckIn{
		Badge: card(pupil), Kind: kind, BySchedule: true, ClientTime: w.millis() + ahead, ClaimTrusted: true,
	})
	w.truth.synced[c.Key] = synced
	return c
}

// deliver sends a check-in until a node has decided or queued it.
func (w *world) deliver(c attendance.Command) error {
	return w.await("a check-in is taken", func() bool {
		out, err := w.send(oneOf(w.rand, w.all()).running(), c)
		if err != nil {
			return false
		}
		w.log.Info("CHECK-IN", "key", c.Key, "at", local(w.millis()), "seq", out.Seq)
		return true
	})
}

// tablet is the clock of a kiosk.
type tablet struct {
	mu     sync.Mutex
	ahead  attendance.Millis // of the true time
	synced attendance.Millis // when it has last read the time
}

func (t *tablet) read() (ahead, synced attendance.Millis) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.ahead, t.synced
}

// refresh takes the time of a node, unless that is off or in doubt.
func (t *tablet) refresh(m *machine) {
	p := m.running()
	if p == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if site := p.node.Clock().Status(); site.Doubt == "" {
		t.synced = m.world.millis()
		t.ahead = site.Time - t.synced
	}
}

// startKiosks lets each kiosk read the time as often as its page does.
func (w *world) startKiosks() (stop func()) {
	const every = 20 * time.Second
	ctx, cancel := context.WithCancel(w.ctx)
	var wg sync.WaitGroup
	for i := range w.truth.kiosks {
		r := w.newRand()
		wg.Go(func() {
			for pause := between(r, 0, every); sleep(ctx, pause); pause = every {
				w.truth.kiosks[i].refresh(oneOf(r, w.all()))
			}
		})
	}
	return func() {
		cancel()
		wg.Wait()
	}
}

// signIn returns a user who has just signed in at any node, on a route.
func (w *world) signIn(id uint64, route access.Access) (*access.Caller, *process, error) {
	p := oneOf(w.rand, w.all()).running()
	if p == nil {
		return nil, nil, errNotRunning
	}
	callers := &access.Callers{Cluster: access.Cluster{
		Node: p.node, Clock: p.node.Clock(), Rand: rand.Reader, Budget: 2 * requestTimeout,
		Incomplete: func() incomplete.Reasons { return 0 },
	}}
	now := p.node.Clock().Status().Time
	token := access.Claims{User: id, ID: 1, Issued: now, Expires: attendance.MaxMillis}.Sign(signInSecret)
	c, err := callers.ByToken(w.ctx, token, access.Purpose{Access: route}, now)
	return c, p, err
}

// takeRoll opens the form of today's roll call once a day, and saves who is there. The teacher overlooks a wrong date.
func (w *world) takeRoll() error {
	today := w.today()
	ahead, known := w.siteAhead()
	if today.roll != nil || !known || !w.mayDecide() {
		return nil
	}
	c, _, err := w.signIn(teacher, access.Staff.About(access.People))
	if err != nil {
		return err
	}

	var form register.RollCall
	var before uint64
	_, err = c.Read(w.ctx, access.Strong, func(s *access.Scope) (err error) {
		before = s.Meta().Seq
		form, err = register.ReadRollCall(s, class, 0, 0)
		return err
	})
	hasNoForm := err != nil || form.Obstacle != ""
	if hasNoForm && ahead.Duration().Abs() > year/2 {
		return nil //nolint:nilerr // The class did not exist last year.
	}
	if err != nil {
		return fmt.Errorf("read the roll: %w", err)
	}

	answers := register.Answers{GroupID: class, Day: form.Session.Day, Session: form.Session.Number}
	answers.Changes, answers.Opened = map[uint64]register.Change{}, map[uint64]register.OpenedRow{}
	for _, seat := range form.Rows {
		answers.Opened[seat.ID] = register.OpenedRow{Answer: seat.Answer} // The page sends unchanged rows, too.
		answer := register.Absent
		if today.came[seat.ID] != 0 {
			answer = register.Present
		}
		if answer != seat.Answer {
			answers.Changes[seat.ID] = register.Change{Answer: answer, Shown: true, Was: seat.Answer}
		}
	}
	call, err := register.TakeRollCall(w.ctx, c, w.history.newKey(), answers)
	if err != nil {
		return fmt.Errorf("save the roll: %w", err)
	}

	today.roll = &roll{first: before + 1, last: call.Seq, at: w.millis(), ahead: ahead, came: maps.Clone(today.came)}
	w.log.Info("ROLL", "day", form.Session.Day, "seq", call.Seq)
	if form.Session.Day != w.truth.dayAt(w.millis()) {
		w.coverage.reach(rollMisdated)
	}
	return nil
}

// awaitLeader waits until all nodes run, know a leader, and have compared their clocks.
func (w *world) awaitLeader() error {
	return w.awaitEach(w.all(), "the clocks are compared", func(p *process) bool {
		site := p.node.Clock().Status()
		hasEvaluated := site.Agreed || site.Doubt != ""
		return hasEvaluated && w.reachesAll(p) && w.readsStrong(p, func(*store.ReadTx) error { return nil }) == nil
	})
}

// readsStrong runs f on a state that has all decisions.
func (w *world) readsStrong(p *process, f func(*store.ReadTx) error) error {
	ctx, cancel := context.WithTimeout(p.life, requestTimeout)
	defer cancel()
	_, err := p.node.Read(ctx, strong, f)
	return err
}

// inspect waits until f has run on a state that has all decisions, and returns its error.
func (w *world) inspect(f func(*store.ReadTx) error) error {
	var failed error
	err := w.awaitEach(w.all()[:1], "the state is read", func(p *process) bool {
		failed = w.readsStrong(p, f)
		return !errors.Is(failed, cluster.ErrNoLeader) && !errors.Is(failed, cluster.ErrBehind)
	})
	return errors.Join(err, failed)
}

// hasLevel returns the condition that the state of a process has a command level.
func hasLevel(level uint32) func(*process) bool {
	return func(p *process) bool {
		var has uint32
		err := p.view(func(tx *store.ReadTx) error {
			has = tx.Meta().Level
			return nil
		})
		return err == nil && has == level
	}
}
