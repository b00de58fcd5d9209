package simulation

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing/synctest"
	"time"
)

const (
	// progressWithin bounds every wait for the cluster, in virtual time.
	progressWithin = 30 * time.Second
	pollEvery      = 100 * time.Millisecond
)

// world is everything in the run of one plan. It lives in a bubble of virtual time.
type world struct {
	plan     plan
	root     string    // of all data directories
	origin   time.Time // a real time, for its monotonic reading
	journal  *journal
	coverage *coverage

	began   time.Time
	log     *slog.Logger
	rand    *rand.Rand // of the goroutine that follows the plan
	network *network
	school  *school
	history history
	truth   *truth          // nil unless people err
	ctx     context.Context // ends with the first failure, which is its cause
	fail    context.CancelCauseFunc

	processes sync.WaitGroup
	dirs      atomic.Int64
	skipped   atomic.Int64              // see skip
	elections atomic.Int64              // new leaders that all nodes have seen
	idleUntil atomic.Pointer[time.Time] // the workload pauses until then
	still     chan struct{}             // has a value during whileStill

	mu       sync.Mutex
	machines []*machine
	added    int
}

// run follows the plan and returns the first failed check. Afterwards the history is complete.
func (w *world) run() error {
	w.began, w.still = time.Now(), make(chan struct{}, 1)
	w.ctx, w.fail = context.WithCancelCause(context.Background())
	defer w.fail(nil)
	w.log = slog.New(slog.NewTextHandler(w.journal, nil))
	w.rand = rand.New(rand.NewPCG(w.plan.seed, 1))
	w.network, w.school = newNetwork(w.newRand()), &school{}
	for range w.plan.nodes {
		w.addMachine()
	}
	if w.plan.upgrades {
		w.network.change(w.machines[0].name, func(l *link) { l.gossipOnly = true })
	}
	for _, m := range w.all() {
		m.start()
	}

	if w.plan.erring {
		w.report(w.followErring())
	} else {
		w.report(w.follow())
	}
	for _, m := range w.all() {
		m.stop()
	}
	w.processes.Wait()
	return context.Cause(w.ctx)
}

func (w *world) follow() error {
	if err := w.awaitEach(w.all(), "the school is set up", w.school.load); err != nil {
		return err
	}
	stop := w.startWorkload()
	defer stop()
	for i, s := range w.plan.steps {
		w.log.Info("STEP", "n", i+1, "step", s)
		if err := s.run(w); err != nil {
			return fmt.Errorf("%w, in step %d", err, i+1)
		}
	}
	if err := w.passMidnight(); err != nil {
		return err
	}
	stop()
	return w.checkEnd()
}

// passMidnight waits until all nodes have purged what midnight deletes.
func (w *world) passMidnight() error {
	sleep(w.ctx, midnight.Add(time.Second).Sub(w.now()))
	return w.awaitEach(w.all(), "the deletions of midnight are purged", w.isAtRest)
}

// report ends the run unless err is nil.
func (w *world) report(err error) {
	if err != nil {
		w.log.Error("FAILED", "error", err)
		w.fail(err)
	}
}

func (w *world) elapsed() time.Duration { return time.Since(w.began) + time.Duration(w.skipped.Load()) }

// now returns the true time of day.
func (w *world) now() time.Time { return midnight.Add(w.elapsed() - w.plan.untilMidnight) }

func (w *world) newRand() *rand.Rand { return rand.New(rand.NewPCG(w.plan.seed, w.rand.Uint64())) }

func (w *world) newDir(name string) string {
	return filepath.Join(w.root, fmt.Sprint(name, "-", w.dirs.Add(1)))
}

// whileStill calls f while all other goroutines wait.
func (w *world) whileStill(f func()) {
	w.still <- struct{}{}
	defer func() { <-w.still }()
	synctest.Wait()
	f()
}

func (w *world) addMachine() *machine {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.added++
	m := &machine{world: w, name: fmt.Sprint("n", w.added), disk: newDisk(w.newRand()), booted: w.elapsed()}
	w.machines = append(w.machines, m)
	return m
}

func (w *world) dropMachine(m *machine) {
	m.stop()
	rest := w.all(m)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.machines = rest
}

// all returns the machines, except some.
func (w *world) all(except ...*machine) []*machine {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(w.machines), func(m *machine) bool { return slices.Contains(except, m) })
}

// roles waits for a leader. It returns all machines: that one first, the others in a random order.
func (w *world) roles() ([]*machine, error) {
	machines := w.all()
	w.rand.Shuffle(len(machines), func(i, j int) { machines[i], machines[j] = machines[j], machines[i] })
	return machines, w.await("a leader is elected", func() bool {
		for i, m := range machines {
			if p := m.running(); p != nil && leads(p) {
				machines[0], machines[i] = m, machines[0]
				return true
			}
		}
		return false
	})
}

func leads(p *process) bool {
	_, ok := p.node.IsLeader()
	return ok
}

// await waits for a condition.
func (w *world) await(what string, holds func() bool) error {
	for deadline := time.Now().Add(progressWithin); !holds(); {
		if !sleep(w.ctx, pollEvery) {
			return context.Cause(w.ctx)
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%w: waited %s until %s", errNoProgress, progressWithin, what)
		}
	}
	return nil
}

// awaitEach waits until a condition has held for the process of each of the machines.
func (w *world) awaitEach(machines []*machine, what string, holds func(*process) bool) error {
	left := slices.Clone(machines)
	err := w.await(what, func() bool {
		left = slices.DeleteFunc(left, func(m *machine) bool {
			p := m.running()
			return p != nil && holds(p)
		})
		return len(left) == 0
	})
	if err != nil {
		return fmt.Errorf("%w on %s", err, left[0].name)
	}
	return nil
}

// sleep waits for d and reports whether ctx is still alive.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

func between(r *rand.Rand, lo, hi time.Duration) time.Duration {
	return lo + time.Duration(r.Int64N(int64(hi-lo)))
}

func oneOf[T any](r *rand.Rand, all []T) T { return all[r.IntN(len(all))] }
