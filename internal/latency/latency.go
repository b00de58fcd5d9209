// Package latency estimates how long a repeated operation takes, such as a disk write or a round trip.
package latency

import (
	"slices"
	"sync"
	"time"
)

const (
	// samples is the size of a Window. Four slow operations change its median, and three do not.
	samples = 7
	// maxAge is how long a sample counts towards the median. Without this limit, a disk that was slow during the last
	// writes of a day would count as slow all night.
	maxAge = 10 * time.Minute
	// maxLatestAge is how long a single sample, which may be an outlier, counts by itself.
	maxLatestAge = 30 * time.Second
)

// Estimate summarizes recent operations. A zero duration means that it is unknown.
type Estimate struct {
	Typical time.Duration // the median, which ignores outliers
	Latest  time.Duration // the duration of the last operation, if it was recent
}

// Upper returns the longer of the two durations. It rises with the first slow operation, so it suits timeouts.
func (e Estimate) Upper() time.Duration { return max(e.Typical, e.Latest) }

// Window stores the durations of the last few operations. The zero value is empty and ready to use. It is safe for
// concurrent use.
type Window struct {
	mu     sync.Mutex
	recent [samples]sample // newest first
}

type sample struct {
	end  time.Time
	took time.Duration
}

// Add records an operation that has just ended. It ignores an operation that overlaps the previous one, so that a
// single pause of the process counts only once.
func (w *Window) Add(now time.Time, took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if now.Sub(w.recent[0].end).Abs() < took {
		return
	}
	copy(w.recent[1:], w.recent[:])
	w.recent[0] = sample{end: now, took: max(took, time.Microsecond)} // A coarse clock measures 0.
}

// Estimate summarizes the window. Missing and expired samples count as zero, so the typical duration is unknown until
// there are four recent samples.
func (w *Window) Estimate(now time.Time) Estimate {
	w.mu.Lock()
	defer w.mu.Unlock()
	var sorted [samples]time.Duration
	for i, s := range w.recent {
		if now.Sub(s.end) <= maxAge {
			sorted[i] = s.took
		}
	}
	slices.Sort(sorted[:])

	e := Estimate{Typical: sorted[samples/2]}
	if last := w.recent[0]; now.Sub(last.end) <= maxLatestAge {
		e.Latest = last.took
	}
	return e
}
