package queue

import (
	"slices"
	"sync"
	"time"
)

const (
	rateSpan  = 10        // seconds over which the rate is measured
	maxWaits  = 1024      // number of waiting times that are kept
	waitsSpan = time.Hour // older waiting times are ignored
)

// meter measures how fast the outbox, this node's queue of undecided check-ins, drains. It counts the decided entries
// of each recent second, and samples how long they waited.
type meter struct {
	mu      sync.Mutex
	total   uint64
	seconds [rateSpan + 1]int64 // the Unix time to which each element of counts belongs
	counts  [rateSpan + 1]int   // decisions per second; the extra element is for the current second
	waits   []wait              // ring buffer of the newest samples
	next    int                 // index of the oldest, once the ring is full
}

type wait struct {
	at   time.Time // when the entry was decided
	took time.Duration
}

// decided adds the decision of an entry that waited for took.
func (m *meter) decided(now time.Time, took time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.total++
	second := now.Unix()
	i := second % int64(len(m.seconds))
	if m.seconds[i] != second {
		m.seconds[i], m.counts[i] = second, 0
	}
	m.counts[i]++
	if len(m.waits) < maxWaits {
		m.waits = append(m.waits, wait{now, took})
		return
	}
	m.waits[m.next] = wait{now, took}
	m.next = (m.next + 1) % maxWaits
}

// rate returns the number of decisions in the last rateSpan whole seconds, and the total number.
func (m *meter) rate(now time.Time) (lately int, total uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	second := now.Unix()
	for i, s := range m.seconds {
		if s < second && s >= second-rateSpan {
			lately += m.counts[i]
		}
	}
	return lately, m.total
}

// waited returns the number of samples within waitsSpan, and the median and 99th percentile of their waiting times. All
// are zero if there are no such samples.
func (m *meter) waited(now time.Time) (count int, median, p99 time.Duration) {
	m.mu.Lock()
	var took []time.Duration
	for _, e := range m.waits {
		if now.Sub(e.at) < waitsSpan {
			took = append(took, e.took)
		}
	}
	m.mu.Unlock()
	if count = len(took); count == 0 {
		return 0, 0, 0
	}
	slices.Sort(took)
	// The percentiles use the nearest rank: of 200 samples, p99 is the 198th.
	return count, took[(count-1)/2], took[(count*99+99)/100-1]
}
