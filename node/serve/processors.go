package serve

import (
	"runtime"
	"sync"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

const (
	// longWork is how long a request or job runs before it counts as long. Most pages finish earlier.
	longWork = 20 * time.Millisecond
	// extraProcessors is the number of processors that are added during long work.
	extraProcessors = 6
	// keepProcessors is how long they remain afterwards. Each change briefly stops all goroutines, so a series of
	// reports should cause only two.
	keepProcessors = 2 * time.Second
)

// spareProcessors keeps reports from delaying check-ins, by raising GOMAXPROCS while long work runs.
//
// Go runs at most GOMAXPROCS goroutines at a time, and preempts one only after 10 ms. If two reports occupy both
// processors of a small server, each of the goroutines that a check-in passes through waits that long, or longer. With
// a spare processor, such a goroutine gets a thread at once, and the operating system prefers that thread to the busy
// ones.
//
// The processors are removed again, because more threads than cores lower the throughput of check-ins. Its methods may
// be called concurrently.
type spareProcessors struct {
	clock  clock.Clock
	add    func()
	remove func()

	mu      sync.Mutex
	holders int // long work that is running, or has ended within keepProcessors
}

// newSpareProcessors returns the spare processors of this process.
func newSpareProcessors(c clock.Clock) *spareProcessors {
	return &spareProcessors{
		clock:  c,
		add:    func() { runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + extraProcessors) },
		remove: runtime.SetDefaultGOMAXPROCS,
	}
}

// beginWork records the start of a request or job. The caller must call end exactly once. Neither function blocks.
func (p *spareProcessors) beginWork() (end func()) {
	stop := p.clock.AfterFunc(longWork, p.hold)
	return func() {
		if wasShort := stop(); !wasShort {
			p.clock.AfterFunc(keepProcessors, p.release)
		}
	}
}

// hold adds the processors for the first holder.
func (p *spareProcessors) hold() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.holders++
	if p.holders == 1 {
		p.add()
	}
}

// release removes the processors after the last holder.
func (p *spareProcessors) release() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.holders--
	if p.holders == 0 {
		p.remove()
	}
}
