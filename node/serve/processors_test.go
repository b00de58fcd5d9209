package serve

import (
	"runtime"
	"testing"
	"time"

	"github.com/hadir-school/hadir/internal/clock/clocktest"
)

// fakeProcessors counts the changes that a spareProcessors makes.
type fakeProcessors struct {
	*spareProcessors
	clock          *clocktest.Clock
	added, removed int
}

func newFakeProcessors() *fakeProcessors {
	f := &fakeProcessors{clock: clocktest.New()}
	f.spareProcessors = &spareProcessors{clock: f.clock, add: func() { f.added++ }, remove: func() { f.removed++ }}
	return f
}

func (f *fakeProcessors) work(d time.Duration) {
	end := f.beginWork()
	f.clock.Advance(d)
	end()
}

func (f *fakeProcessors) want(t *testing.T, when string, added, removed int) {
	t.Helper()
	if f.added != added || f.removed != removed {
		t.Fatalf("%s: added %d times and removed %d times, want %d and %d", when, f.added, f.removed, added, removed)
	}
}

func TestShortWorkAddsNoProcessors(t *testing.T) {
	p := newFakeProcessors()
	p.work(longWork - time.Millisecond)
	if n := p.clock.Timers(); n != 0 {
		t.Errorf("%d timers remain", n)
	}
	p.clock.Advance(time.Minute)
	p.want(t, "after short work", 0, 0)
}

func TestProcessorsRemainUntilAllLongWorkHasEnded(t *testing.T) {
	p := newFakeProcessors()
	endDownload := p.beginWork()
	p.work(longWork)
	p.clock.Advance(time.Minute)
	p.want(t, "during the download", 1, 0)

	endDownload()
	p.clock.Advance(keepProcessors)
	p.want(t, "after the download", 1, 1)

	p.work(longWork)
	p.want(t, "after the next report", 2, 1)
}

func TestSeriesOfReportsChangesTheProcessorsTwice(t *testing.T) {
	p := newFakeProcessors()
	for range 10 {
		p.work(300 * time.Millisecond)
		p.clock.Advance(keepProcessors / 2)
	}
	p.clock.Advance(keepProcessors)
	p.want(t, "after ten reports", 1, 1)
}

func TestSpareProcessorsChangeTheRuntime(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	runtime.SetDefaultGOMAXPROCS()
	usual := runtime.GOMAXPROCS(0)
	clock := clocktest.New()

	end := newSpareProcessors(clock).beginWork()
	clock.Advance(longWork)
	if got := runtime.GOMAXPROCS(0); got != usual+extraProcessors {
		t.Errorf("GOMAXPROCS is %d during long work, want %d", got, usual+extraProcessors)
	}

	end()
	clock.Advance(keepProcessors)
	if got := runtime.GOMAXPROCS(0); got != usual {
		t.Errorf("GOMAXPROCS is %d afterwards, want %d", got, usual)
	}
}
