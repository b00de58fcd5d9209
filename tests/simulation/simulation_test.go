package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/scratch"
)

// TestSimulation runs the plan of HADIR_SEED. With a duration in HADIR_SIMULATE it continues with the following seeds
// for that time, and then demands that all faults and rare states have occurred.
func TestSimulation(t *testing.T) {
	first, err := strconv.ParseUint(cmp.Or(os.Getenv("HADIR_SEED"), "1"), 10, 64)
	if err != nil {
		t.Fatalf("HADIR_SEED: %v", err)
	}
	c := newCoverage()
	if os.Getenv("HADIR_SIMULATE") == "" {
		runSeed(t, first, c)
		return
	}
	duration, err := time.ParseDuration(os.Getenv("HADIR_SIMULATE"))
	if err != nil {
		t.Fatalf("HADIR_SIMULATE: %v", err)
	}

	// A slow machine takes longer, and so does a run in which a state is late by chance.
	const maxRounds = 10
	end := time.Now().Add(duration)
	wanted := func(n int) bool {
		return n < seedsForAll || time.Now().Before(end) || (n < maxRounds*seedsForAll && len(c.missing()) > 0)
	}
	var seeds atomic.Int64
	var wg sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		wg.Go(func() {
			for n := seeds.Add(1) - 1; !t.Failed() && wanted(int(n)); n = seeds.Add(1) - 1 {
				runSeed(t, first+uint64(n), c)
			}
		})
	}
	wg.Wait()
	t.Log(c)
	if missing := c.missing(); len(missing) > 0 && !t.Failed() {
		t.Errorf("never occurred: %s", strings.Join(missing, "; "))
	}
}

// TestRareClockErrors repeats plans that random seeds rarely produce.
func TestRareClockErrors(t *testing.T) {
	longtest.NotInSample(t)
	runPlan(t, "an error shrinks to drift", newErringPlans(179930498)[0], newCoverage())
	runPlan(t, "a slow clock starts at the time of queued cards", newErringPlans(7102)[2], newCoverage())
	runPlan(t, "the leader is replaced just after a step", newPlan(148674878), newCoverage())
	runPlan(t, "nodes sleep while their clocks disagree", newErringPlans(281)[3], newCoverage())
	runPlan(t, "the median drifts back just before a step", newErringPlans(122104709)[3], newCoverage())
	runPlan(t, "a slow clock seems ahead of a mistyped year", newErringPlans(5066)[3], newCoverage())
	runPlan(t, "a misdated form shows a pupil who seemed to skip", newErringPlans(50000041)[0], newCoverage())
	runPlan(t, "a second step amends the correction of a card", newErringPlans(20270125)[1], newCoverage())
	runPlan(t, "a voter without data starts while the time is unknown", newErringPlans(10635921)[3], newCoverage())
}

func runSeed(t *testing.T, seed uint64, c *coverage) {
	runPlan(t, fmt.Sprint(seed), newPlan(seed), c)
	runPlan(t, fmt.Sprint(seed, " alone"), newPlanAlone(seed), c)
	if longtest.IsSample() {
		return
	}

	runPlan(t, fmt.Sprint(seed, " slow"), newSlowPlan(seed), c)
	for i, p := range newErringPlans(seed) {
		runPlan(t, fmt.Sprint(seed, " erring ", i+1), p, c)
	}
}

func runPlan(t *testing.T, name string, p plan, c *coverage) {
	t.Run(name, func(t *testing.T) {
		w := &world{plan: p, root: scratch.Dir(t), origin: time.Now(), coverage: c}
		w.journal, w.history.window = &journal{coverage: c}, p.params().Window
		took, err := runInBubble(t, w)
		if err == nil {
			err = w.history.check()
		}
		if err != nil {
			t.Fatal(describe(w, err))
		}
		c.add(&w.history, took)
	})
}

// frozenAfter is how much real time may pass while virtual time stands still.
const frozenAfter = 2 * time.Minute

var errFrozen = errors.New("virtual time stands still: a goroutine spins, or waits for a mutex whose holder sleeps")

// runInBubble runs a world in virtual time, and returns how much of that has passed.
func runInBubble(t *testing.T, w *world) (took time.Duration, err error) {
	var seconds atomic.Int64
	done := make(chan struct{})
	defer close(done)
	go func() {
		for last := int64(-1); seconds.Load() != last; {
			last = seconds.Load()
			select {
			case <-done:
				return
			case <-time.After(frozenAfter):
			}
		}
		debug.SetTraceback("all")
		panic(describe(w, errFrozen))
	}()

	ended := false
	defer func() {
		// raft forgets some futures when it stops, and their goroutines stay. A bubble panics for that.
		if p := recover(); p != nil && !(ended && strings.HasPrefix(fmt.Sprint(p), "deadlock")) {
			panic(describe(w, fmt.Errorf("%v", p)))
		}
	}()
	synctest.Test(t, func(*testing.T) {
		began := time.Now()
		var tick func()
		tick = func() {
			if seconds.Add(1) < int64(time.Hour/time.Second) { // a run that never ends counts as frozen
				time.AfterFunc(time.Second, tick)
			}
		}
		tick()
		err = w.run()
		took, ended = time.Since(began), true
	})
	return took, err
}

// describe saves the log of a run that has failed, and returns the report.
func describe(w *world, failure error) string {
	file, err := os.CreateTemp("", fmt.Sprintf("hadir-simulation-%d-*.log", w.plan.seed))
	if err == nil {
		_, err = file.Write(w.journal.bytes())
		err = errors.Join(err, file.Close())
	}
	where := fmt.Sprint(err)
	if err == nil {
		where = file.Name()
	}
	return fmt.Sprintf("check failed: %v\n%s\nlog of all nodes: %s\n"+
		"again: HADIR_SEED=%d go test -count=10 ./tests/simulation", failure, w.plan, where, w.plan.seed)
}
